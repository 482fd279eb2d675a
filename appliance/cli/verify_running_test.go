//go:build cdc

package cli_test

import (
	"database/sql"
	"fmt"
	"os"
	"strings"
	"testing"

	_ "github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"

	"seikan/appliance/testbed/parts"
)

func newLive(t *testing.T) *live {
	t.Helper()
	pg := parts.Env(t, "postgres", "POSTGRES_URL", "POSTGRES_JDBC_URL", "POSTGRES_USER", "POSTGRES_PASSWORD")
	my := parts.Env(t, "mariadb", "MARIADB_ADDR", "MARIADB_DB", "MARIADB_JDBC_URL", "MARIADB_USER", "MARIADB_PASSWORD")
	l := &live{t: t, table: fmt.Sprintf("live%d", os.Getpid())}
	var err error
	if l.source, err = pgx.Connect(t.Context(), pg["POSTGRES_URL"]); err != nil {
		t.Fatal(err)
	}
	if l.target, err = sql.Open("mysql", fmt.Sprintf("%s:%s@tcp(%s)/%s", my["MARIADB_USER"], my["MARIADB_PASSWORD"], my["MARIADB_ADDR"], my["MARIADB_DB"])); err != nil {
		t.Fatal(err)
	}
	const columns = " (id BIGINT PRIMARY KEY, name VARCHAR(40), price DECIMAL(10,2), day DATE)"
	l.atSource("CREATE TABLE " + l.table + columns)
	l.atTarget("CREATE TABLE " + l.table + columns)
	t.Cleanup(func() {
		l.atSource("DROP TABLE " + l.table)
		l.atTarget("DROP TABLE " + l.table)
	})
	l.atSource(fmt.Sprintf("INSERT INTO %s SELECT i, 'n' || i, i / 4.0, DATE '2020-01-01' + i %% 999 FROM generate_series(1, %d) i", l.table, liveRows))
	l.atTarget(fmt.Sprintf("INSERT INTO %s SELECT seq, CONCAT('n', seq), seq / 4, DATE '2020-01-01' + INTERVAL seq %% 999 DAY FROM seq_1_to_%d", l.table, liveRows))
	job := func(source string) string {
		return fmt.Sprintf(`
env { job.mode = STREAMING, job.name = %[1]s, checkpoint.interval = 1000 }
source { `+source+` }
sink { Jdbc { url = "%[5]s", user = %[6]s, password = %[7]s, generate_sink_sql = true, table = %[1]s, primary_keys = [id] } }`,
			l.table, pg["POSTGRES_JDBC_URL"], pg["POSTGRES_USER"], pg["POSTGRES_PASSWORD"], my["MARIADB_JDBC_URL"], my["MARIADB_USER"], my["MARIADB_PASSWORD"])
	}
	l.job = job(`Jdbc { url = "%[2]s", user = %[3]s, password = %[4]s, table_path = "public.%[1]s" }`)
	l.cdc = job(`Postgres-CDC { base-url = "%[2]s", username = %[3]s, password = %[4]s, table-names = ["parts.public.%[1]s"], slot.name = %[1]s }`)
	return l
}

// TestVerifyARunningCopy: while rows change on both sides, exactly the planted differences are found, and repaired.
func TestVerifyARunningCopy(t *testing.T) {
	b := newBench(t)
	l := newLive(t)
	file := b.file("live.conf", l.job)
	defer l.change(t.Context())()
	b.run("verify", file, "--wait", "2s").check(t, 0, []string{"no differences"}, nil)
	l.atTarget("UPDATE " + l.table + " SET price = price + 1 WHERE id = 777")
	l.atTarget("DELETE FROM " + l.table + " WHERE id = 110007")
	l.atTarget("INSERT INTO " + l.table + " VALUES (-7, 'extra', null, null)")
	r := b.run("verify", file, "--wait", "2s", "--repair")
	r.check(t, 1, []string{"3 rows with differences", "-7", "only in the target", "price: 194.25 in the source, 195.25 in the target", "110007", "only in the source"},
		[]string{"inserts 1 row into table " + l.table + ", changes 1 and deletes 1", "Nothing was changed"})
	if n := strings.Count(r.out, "\n"); n != 6 {
		t.Errorf("%d lines:\n%s", n, r.out)
	}
	b.run("verify", file, "--wait", "2s", "--repair", "--yes").check(t, 0, []string{"3 rows with differences", "no differences"}, nil)
	b.run("verify", b.file("cdc.conf", l.cdc), "--wait", "2s").check(t, 0, []string{"no differences"}, nil)
}
