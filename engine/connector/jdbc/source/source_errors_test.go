//go:build databases

package source

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// asUser returns the URL of a database for another user.
func asUser(t *testing.T, db, user string) string {
	t.Helper()
	base, query, _ := strings.Cut(db, "?")
	values, err := url.ParseQuery(query)
	if err != nil {
		t.Fatal(err)
	}
	values.Set("user", user)
	values.Set("password", "pw")
	return base + "?" + values.Encode()
}

// TestAnErrorOfASourceNamesTheOptionOrTheGrant also checks that the job can continue where it was.
func TestAnErrorOfASourceNamesTheOptionOrTheGrant(t *testing.T) {
	t.Parallel()
	for _, part := range []string{"postgres", "mysql", "mariadb"} {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			var db, grants string
			user := fmt.Sprintf("reader%d", jdbctest.Schemas.Add(1))
			create := "CREATE USER " + user + " IDENTIFIED BY 'pw'"
			drop := "DROP USER " + user
			if part == "postgres" {
				db = jdbctest.PostgresDB(t, jdbctest.PostgresSeries("orders", "id int PRIMARY KEY, v int, gone text", 900, "i, i, 'x'")...)
				create = "CREATE ROLE " + user + " LOGIN PASSWORD 'pw'"
				drop = "DROP OWNED BY " + user + "; DROP ROLE " + user
				grants = jdbctest.Rows(t, db, "SELECT 'GRANT USAGE ON SCHEMA ' || current_schema() || ' TO "+user+"'")[0]
			} else {
				db = jdbctest.MySQLDB(t, part, jdbctest.MySQLSeries("orders", "id int PRIMARY KEY, v int, gone text", 900, "i, i, 'x'")...)
				grants = jdbctest.Rows(t, db, "SELECT CONCAT('GRANT INSERT ON ', DATABASE(), '.orders TO "+user+"')")[0]
			}
			jdbctest.Exec(t, db, create)
			t.Cleanup(func() { jdbctest.Exec(t, db, drop) })
			jdbctest.Exec(t, db, grants, "CREATE TABLE other (id int)")

			check := func(what string, err error, parts ...string) {
				t.Helper()
				t.Logf("%s: %v", what, err)
				for _, p := range parts {
					if err == nil || !strings.Contains(err.Error(), p) {
						t.Errorf("%s: the error lacks %q", what, p)
					}
				}
				if !retry.IsPermanent(err) {
					t.Errorf("%s: would be tried again: %v", what, err)
				}
			}
			_, err := openSource(t, db, "table_path = order")
			check("missing table", err, "test.conf:2:", "order not found", "did you mean orders?")
			s, err := openSource(t, asUser(t, db, user), "table_path = orders")
			if err == nil {
				_, err = jdbctest.ReadAll(t, s, plugintest.Task(t, 1), plugin.Split{ID: "orders", Table: "orders", Data: []byte("{}")})
			}
			check("missing privilege", err, "GRANT SELECT ON TABLE")

			s = mustSource(t, db, "table_path = orders\n split.size = 10000")
			split := jdbctest.SplitsOf(t, s)[0]
			task := plugintest.Task(t, 1)
			task.BatchRows = 100
			if err := readPart(t, s, task, &split, true, func(string) {}); err != nil || split.At.Rows == 0 {
				t.Fatal(split.At, err)
			}
			jdbctest.Exec(t, db, "ALTER TABLE orders DROP COLUMN gone")
			at := split.At
			check("dropped column", readPart(t, s, task, &split, false, func(string) {}), "column gone of table orders was dropped", "restore the job")
			if split.At.Rows != at.Rows {
				t.Errorf("the position is %d, was %d", split.At.Rows, at.Rows)
			}
			s = mustSource(t, db, "table_path = orders\n split.size = 10000") // as after a restart
			n := int64(0)
			if err := readPart(t, s, task, &split, false, func(string) { n++ }); err != nil || n != 900-at.Rows {
				t.Errorf("%d rows after row %d (%v)", n, at.Rows, err)
			}
			jdbctest.Exec(t, db, "DROP TABLE orders")
			split.At = record.Position{}
			check("dropped table", readPart(t, s, task, &split, false, func(string) {}), "table orders was dropped", "table_path")
		})
	}
}
