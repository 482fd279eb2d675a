//go:build databases

package source

import (
	"database/sql"
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
)

// The servers are the test's own, because the transactions of other tests would hold its cursors.
func TestACursorDoesNotPassAnOpenTransaction(t *testing.T) {
	t.Parallel()
	for _, part := range seeds.Plus([]string{"postgres", "mysql"}, "mariadb") {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			env, prefix := parts.Own(t, part, "TZ=JST-9").Env, strings.ToUpper(part)
			db := fmt.Sprintf("%s?user=%s&password=%s", env[prefix+"_JDBC_URL"], env[prefix+"_USER"], env[prefix+"_PASSWORD"])
			unprivileged := env[prefix+"_JDBC_URL"] + "?user=reader&password=pw"
			setup := []string{"CREATE TABLE t (id int PRIMARY KEY, instant timestamp NULL DEFAULT now(), wall datetime(6) DEFAULT now(6))",
				"CREATE USER reader IDENTIFIED BY 'pw'"}
			zone, identify := "SET time_zone = '-08:00'", "SELECT CONNECTION_ID()"
			analyze := "ANALYZE TABLE t"
			if part == "postgres" {
				setup = []string{"CREATE TABLE t (id int PRIMARY KEY, instant timestamptz DEFAULT now(), wall timestamp DEFAULT now())",
					"CREATE USER reader PASSWORD 'pw'"}
				zone, identify = "SET TIME ZONE -8", "SELECT pg_backend_pid()"
				analyze = "ANALYZE t"
			}
			jdbctest.Exec(t, db, append(setup, "GRANT SELECT ON t TO reader", "INSERT INTO t VALUES (1, '2020-01-01', '2020-01-01')",
				"INSERT INTO t VALUES (0, '2019-01-01', '2019-01-01')")...)
			slow, session := beginIn(t, db, zone, "INSERT INTO t (id) VALUES (2)"), ""
			if err := slow.QueryRowContext(t.Context(), identify).Scan(&session); err != nil {
				t.Fatal(err)
			}
			jdbctest.Exec(t, db, zone, "INSERT INTO t (id) VALUES (3)", "INSERT INTO t (id) VALUES (4)", "INSERT INTO t (id) VALUES (5)", analyze)

			cases := []struct {
				job                                *earlier
				db, column, during, warning, after string
			}{
				{&earlier{}, db, "instant", "0 1 3 4 5", "", "2"},
				{&earlier{}, db, "wall", "0 1 3 4 5", "", "2"},
				{&earlier{}, db, "id", "0 1 3 4 5", "", "2"},
				{&earlier{mixed: true}, db, "instant", "0 1", "session " + session + " ", "2 3 4 5"},
				{&earlier{overwrites: true}, db, "instant", "0 1 3 4 5", "", "2"},
				{&earlier{overwrites: true}, db, "id", "0 1 3 4 5", "", "2"},
				{&earlier{overwrites: true, mixed: true}, db, "instant", "0 1 3 4 5", "", "2 3 4 5"},
				{&earlier{overwrites: true}, unprivileged, "wall", "0 1 3 4 5", "", "2"},
				{&earlier{}, unprivileged, "wall", "0 1 3 4 5", "does not reveal", "2"},
				{&earlier{}, unprivileged, "id", "0 1 3 4 5", "", "2"},
			}
			const options = "table_path = t, split.size = 1, incremental_column = "
			for i, c := range cases {
				got := c.job.run(t, c.db, options+c.column, true)
				if log := c.job.log.String(); got != c.during || !strings.Contains(log, c.warning) || (c.warning == "" && log != "") {
					t.Errorf("case %d: the first run reads %q and warns %q, want %q and %q", i, got, log, c.during, c.warning)
				}
				c.job.finish()
			}
			if got := cases[0].job.run(t, db, options+"instant", false); got != "" {
				t.Errorf("another run during the transaction reads %q", got)
			}
			cases[0].job.finish()
			trailing := cases[len(cases)-1].job
			if part == "postgres" && !strings.Contains(fmt.Sprint(trailing.known), "undated") {
				t.Errorf("a writer whose start is hidden does not hold the cursor: %v", trailing.known)
			}
			if _, err := slow.ExecContext(t.Context(), "COMMIT"); err != nil {
				t.Fatal(err)
			}
			for i, c := range cases {
				got := c.job.run(t, c.db, options+c.column, false)
				if rereads := c.job.overwrites && strings.HasPrefix(got, c.after); got != c.after && !rereads {
					t.Errorf("case %d: the run after the commit reads %q, want %q", i, got, c.after)
				}
			}
			jdbctest.Exec(t, db, "DELETE FROM t WHERE id > 1")
			trailing.expectWith(t, unprivileged, options+"id", "", "is below the cursor")
			if part == "postgres" {
				return
			}
			beginIn(t, db, "SELECT COUNT(*) FROM t")
			jdbctest.Exec(t, db, "INSERT INTO t (id) VALUES (6)")
			job := &earlier{mixed: true}
			if got := job.run(t, db, options+"instant", false); strings.Contains(got, "6") {
				t.Errorf("a run during a transaction that has only read gets %q", got)
			}
			jdbctest.Exec(t, db, "SET GLOBAL read_only = 1")
			job = &earlier{}
			job.run(t, db, options+"wall", false)
			if log := job.log.String(); !strings.Contains(log, "is a replica") {
				t.Errorf("a run on a read-only server warns %q", log)
			}
		})
	}
}

func beginIn(t *testing.T, db string, statements ...string) *sql.Conn {
	t.Helper()
	conn, err := jdbctest.Pool(t, db).Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	for _, statement := range append([]string{"BEGIN"}, statements...) {
		if _, err := conn.ExecContext(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	return conn
}
