//go:build releases

package releases

import (
	"fmt"
	"syscall"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// TestAJobOfManyTablesMovesBetweenVersions kills a job in the middle of one table after the other, and continues it with the other
// version each time, as in a rolling upgrade. The release of format 2 has a writer for each table, and later ones have one for all. (P2, P10)
func TestAJobOfManyTablesMovesBetweenVersions(t *testing.T) {
	t.Parallel()
	for name, transform := range map[string]string{"direct": "", "transformed": "Filter { include_fields = [id, name] }"} {
		t.Run(name, func(t *testing.T) {
			if transform != "" {
				seeds.Variation(t)
			}
			t.Parallel()
			eachRelease(t, sinceCDC, func(t *testing.T, s *site) { moveBetweenVersions(t, s, transform) })
		})
	}
}

func moveBetweenVersions(t *testing.T, s *site, transform string) {
	const tables, rows = 5, 10_000
	programs := []string{s.program, testbed.Seikan(t)}
	source := s.sqlite("source.db")
	target := s.newDatabase("postgres")
	gate, err := target.Conn(t.Context())
	must(t, err)
	defer gate.Close()
	lock := func(function string, table int) {
		_, err := gate.ExecContext(t.Context(), fmt.Sprintf("SELECT %s(%d)", function, table))
		must(t, err)
	}
	target.exec("CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock(TG_ARGV[0]::int); RETURN NEW; END'")
	for i := range tables {
		source.exec(fmt.Sprintf(`CREATE TABLE t%d (id INTEGER PRIMARY KEY, name TEXT);
			WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d) INSERT INTO t%[1]d SELECT i, 'row ' || i FROM n`, i, rows))
		// Without a key, a row that is written again shows.
		target.exec(fmt.Sprintf(`CREATE TABLE t%d (id INT, name TEXT);
			CREATE TRIGGER hold BEFORE INSERT ON t%[1]d FOR EACH ROW WHEN (NEW.id = %d) EXECUTE FUNCTION hold(%[1]d)`, i, rows-1))
		if i > 0 {
			lock("pg_advisory_lock", i)
		}
	}
	conf := s.write("job.conf", `env { job.mode = BATCH, job.name = tables }
source { Jdbc { url = "jdbc:sqlite:source.db", use_regex = true, table_path = "t.", split.size = 100000 } }
transform { `+transform+` }
sink { `+target.sink("${table_name}", "is_exactly_once = true, enable_upsert = false, batch_size = 100")+` }`)

	how := "--job-id"
	for i := 1; i < tables; i++ {
		s.program = programs[(i-1)%2]
		p := s.start("run", "-q", conf, how, "402")
		target.waitForLock(p, i)
		if s.program == programs[1] { // the writer's, and at most one that the save modes have left idle
			wait.For(t, "the job has no more than two sessions", func() bool {
				return len(target.rows("SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'Seikan'")) <= 2
			})
		}
		p.stop(syscall.SIGKILL)
		lock("pg_advisory_unlock", i)
		how = "--restore"
	}
	s.run("run", "-q", conf, how, "402")
	for i := range tables {
		sameRows(t, fmt.Sprint("table ", i), target.rows(fmt.Sprint("SELECT id, name FROM t", i)), numbered(ledgerRow, 1, rows))
	}
}

// waitForLock returns when a process waits for an advisory lock of PostgreSQL.
func (d *database) waitForLock(p *process, key int) {
	d.t.Helper()
	wait.For(d.t, fmt.Sprint("the job waits for lock ", key), func() bool {
		p.mustRun()
		return len(d.rows(fmt.Sprintf(`SELECT 1 FROM pg_locks JOIN pg_database d ON d.oid = database
			WHERE datname = current_database() AND locktype = 'advisory' AND objsubid = 1 AND objid = %d AND NOT granted`, key))) > 0
	})
}
