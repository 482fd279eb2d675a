//go:build databases

package endtoend

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"seikan/appliance/testbed/wait"

	"github.com/jackc/pgx/v5"

	"seikan/appliance/testbed/parts"
)

const largeJob = `
env { job.name = "large", parallelism = 2 }
source { Jdbc { url = "%[1]s?currentSchema=%[4]s&ApplicationName=%[4]s", user = %[2]s, password = %[3]s, table_path = source } }
sink { Jdbc { url = "%[1]s?currentSchema=%[4]s&ApplicationName=%[4]s_writer", user = %[2]s, password = %[3]s, generate_sink_sql = true, table = target, enable_upsert = false, batch_size = 1000, is_exactly_once = true } }
`

// TestAJobKilledNearItsEndReadsLittleAgain kills a job without checkpoints while it writes the last rows of a table. Before it is
// restored, the table changes, so that it would be divided into other ranges. (P1, P2)
func TestAJobKilledNearItsEndReadsLittleAgain(t *testing.T) {
	t.Parallel()
	const rows, rangeRows, parallelism = 400000, 100000, 2
	e := parts.Env(t, "postgres", "POSTGRES_URL", "POSTGRES_JDBC_URL", "POSTGRES_USER", "POSTGRES_PASSWORD")
	db, err := pgx.Connect(t.Context(), e["POSTGRES_URL"])
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close(context.Background())
	schema := fmt.Sprintf("large%d", os.Getpid())
	run := func(statement string) {
		t.Helper()
		if _, err := db.Exec(context.Background(), fmt.Sprintf(statement, schema)); err != nil {
			t.Fatal(err)
		}
	}
	number := func(query string) (n int) {
		t.Helper()
		if err := db.QueryRow(t.Context(), fmt.Sprintf(query, schema)).Scan(&n); err != nil {
			t.Fatal(err)
		}
		return n
	}
	until := func(what, query string) {
		t.Helper()
		wait.For(t, what, func() bool { return number(query) > 0 })
	}
	run("CREATE SCHEMA %s")
	defer run("DROP SCHEMA %s CASCADE")
	run(fmt.Sprintf(`CREATE TABLE %%[1]s.source (id int PRIMARY KEY, v text); INSERT INTO %%[1]s.source SELECT i, 'row ' || i FROM generate_series(1, %[1]d) i;
		ANALYZE %%[1]s.source; CREATE TABLE %%[1]s.target (id int, v text);
		CREATE FUNCTION %%[1]s.stop() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(600); RETURN new; END';
		CREATE TRIGGER stop BEFORE INSERT ON %%[1]s.target FOR EACH ROW WHEN (new.id = %[1]d) EXECUTE FUNCTION %%[1]s.stop()`, rows))
	dir := t.TempDir()
	conf := filepath.Join(dir, "job.conf")
	if err := os.WriteFile(conf, fmt.Appendf(nil, largeJob, e["POSTGRES_JDBC_URL"], e["POSTGRES_USER"], e["POSTGRES_PASSWORD"], schema), 0o600); err != nil {
		t.Fatal(err)
	}
	const id = "871234567890123456"
	first := command(t, filepath.Join(dir, "state"), "run", conf, "--job-id", id)
	if err := first.Start(); err != nil {
		t.Fatal(err)
	}
	until("99 % of the rows to be written", fmt.Sprintf("SELECT (count(*) >= %d)::int FROM %%s.target", rows*99/100))
	until("the last row", "SELECT count(*)::int FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND application_name = '%s_writer'")
	_ = first.Process.Kill()
	_ = first.Wait()
	run("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = '%s_writer'")
	run("DROP TRIGGER stop ON %s.target")
	const read = "SELECT (seq_tup_read + idx_tup_fetch)::int FROM pg_stat_user_tables WHERE schemaname = '%s' AND relname = 'source'"
	gone := "SELECT (count(*) = 0)::int FROM pg_stat_activity WHERE application_name = '%s'"
	until("the readers to be gone", gone)
	run(fmt.Sprintf("INSERT INTO %%s.source VALUES (%d, 'new')", 10*rows))
	before := number(read)
	if out, err := command(t, filepath.Join(dir, "state"), "run", conf, "--restore", id).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	until("the readers to be gone", gone)
	if n, different := number("SELECT count(*) FROM %s.target"), number("SELECT count(DISTINCT id) FROM %s.target"); n != rows+1 || different != rows+1 {
		t.Errorf("the copy has %d rows, %d of them different; want %d", n, different, rows+1)
	}
	if again := number(read) - before; again > parallelism*rangeRows {
		t.Errorf("%d of %d rows were read again, more than one range for each reader", again, rows)
	} else {
		t.Logf("%d of %d rows were read again", again, rows)
	}
}
