//go:build databases

package sink

import (
	"bytes"
	"log/slog"
	"regexp"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// mysqlAs returns the URL for another user of MySQL, who has the given privileges.
func mysqlAs(t testing.TB, db, grant string) string {
	t.Helper()
	database := regexp.MustCompile(`/(\w+)\?`).FindStringSubmatch(db)[1]
	user := "'u" + database + "'@'127.0.0.1'"
	jdbctest.Exec(t, db, "CREATE USER "+user+" IDENTIFIED BY 'another'", "GRANT "+grant+" ON `"+database+"`.* TO "+user)
	t.Cleanup(func() { jdbctest.Exec(t, db, "DROP USER "+user) })
	return regexp.MustCompile("user=[^&]*&password=[^&]*").ReplaceAllLiteralString(db, "user=u"+database+"&password=another")
}

// userOf returns the user in a URL.
func userOf(url string) string { return regexp.MustCompile("user=([^&]*)").FindStringSubmatch(url)[1] }

// TestAJobIsExactlyOnceIfItMayKeepALedger restores a job from its start, after it has written all of its rows. It never fails
// for lack of a ledger.
func TestAJobIsExactlyOnceIfItMayKeepALedger(t *testing.T) {
	t.Parallel()
	const table = "CREATE TABLE t (id int, name varchar(50))"
	type target struct{ admin, job string }
	restricted := func(grant string) func(t *testing.T) target {
		return func(t *testing.T) target {
			db := jdbctest.PostgresDB(t, table)
			user := as(t, db, "writer")
			schema := db[strings.LastIndexByte(db, '=')+1:]
			jdbctest.Exec(t, db, "GRANT INSERT, SELECT ON t TO "+schema+"_writer")
			if grant != "" {
				jdbctest.Exec(t, db, "GRANT "+grant+" ON SCHEMA "+schema+" TO "+schema+"_writer")
			}
			return target{db, user}
		}
	}
	mysql := func(part, grant string) func(t *testing.T) target {
		return func(t *testing.T) target {
			db := jdbctest.MySQLDB(t, part, table)
			return target{db, mysqlAs(t, db, grant)}
		}
	}
	for name, c := range map[string]struct {
		target func(t *testing.T) target
		want   plugin.Guarantee
		reason string // in the warning
	}{
		"SQLite": {func(t *testing.T) target {
			path := jdbctest.SQLiteFile(t, table)
			return target{path, path}
		}, plugin.Ledger, ""},
		"PostgreSQL":                 {restricted("CREATE"), plugin.Ledger, ""},
		"PostgreSQL without CREATE":  {restricted(""), plugin.AtLeastOnce, "GRANT USAGE, CREATE ON SCHEMA"},
		"MySQL":                      {mysql("mysql", "SELECT, INSERT, UPDATE, CREATE"), plugin.Ledger, ""},
		"MySQL without CREATE":       {mysql("mysql", "SELECT, INSERT, UPDATE"), plugin.AtLeastOnce, "GRANT CREATE ON TABLE"},
		"MariaDB without CREATE":     {mysql("mariadb", "SELECT, INSERT, UPDATE"), plugin.AtLeastOnce, "GRANT CREATE ON TABLE"},
		"MariaDB that cannot UPDATE": {mysql("mariadb", "SELECT, INSERT, CREATE"), plugin.AtLeastOnce, "GRANT UPDATE ON TABLE"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in := jdbctest.SchemaOf("id int", "name string")
			db := c.target(t)
			s := defaultSink(t, db.job, in, generated)
			if got, err := s.(plugin.GuaranteeReporter).Guarantee(t.Context()); got != c.want || err != nil {
				t.Errorf("the plan says %s, want %s", got, c.want)
			}
			want := "3"
			for attempt := int64(1); attempt <= 2; attempt++ {
				var log bytes.Buffer
				task := plugintest.Task(t, attempt)
				task.Log = slog.New(slog.NewTextHandler(&log, nil))
				if err := write(t, defaultSink(t, db.job, in, generated), task, batch(t, in, "+I|1|a", "+I|1|a", "+I|2|b")); err != nil {
					t.Fatal(err)
				}
				if (c.reason != "" && (strings.Count(log.String(), "\n") != 1 || !strings.Contains(log.String(), c.reason))) || (c.reason == "" && log.Len() > 0) {
					t.Errorf("log: %q, want %q", log.String(), c.reason)
				}
				jdbctest.WantRows(t, jdbctest.Rows(t, db.admin, "SELECT count(*) FROM t"), want)
				if c.want != plugin.Ledger {
					want = "6"
				}
			}
		})
	}
}
