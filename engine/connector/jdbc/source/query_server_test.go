//go:build databases

package source

import (
	"slices"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
)

func TestQueriesOnServers(t *testing.T) {
	t.Parallel()
	for _, part := range seeds.Plus([]string{"postgres", "mysql"}, "mariadb") {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			var db string
			if part == "postgres" {
				db = jdbctest.PostgresDB(t)
				jdbctest.Exec(t, db, "CREATE TABLE docs (id int PRIMARY KEY, v json[])", "INSERT INTO docs VALUES (1, NULL)")
				jdbctest.WantRows(t, read(t, db, `query = "select * from docs"`), "+I|1|∅") // json[] cannot be sorted
			} else {
				db = jdbctest.MySQLDB(t, part)
			}
			jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, v int, n decimal(12,0), f decimal(30,2))",
				"INSERT INTO t VALUES (1, 10, 1, 0.5), (2, 30, 50, 7.25), (3, 20, 100, 99999999999999999999999.99)")
			for options, want := range map[string][]string{
				`query = "select id from t order by v desc"`:                                   {"+I|2", "+I|3", "+I|1"},
				`query = "select id from t order by v desc limit 2"`:                           {"+I|2", "+I|3"},
				`query = "select v from t order by v desc"`:                                    {"+I|30", "+I|20", "+I|10"},
				`query = "select id from t order by v desc", where_condition = "where id < 3"`: {"+I|2", "+I|1"},
			} {
				if got := read(t, db, options); !slices.Equal(got, want) {
					t.Errorf("%s: %v, want %v", options, got, want)
				}
			}
			for _, query := range []string{"id, now() as loaded from t", "count(*) as n from t", "id from t union select 9",
				"v + 1 as w from (select v from t) x"} {
				if got := mustSource(t, db, `query = "select `+query+`"`).Tables()[0].Table(); got != "t" {
					t.Errorf("the rows of select %s are called %s instead of t", query, got)
				}
			}
			for _, column := range []string{"n", "f"} {
				options := `query = "select * from t", partition_num = 4, partition_column = ` + column
				if splits, rows := jdbctest.SplitsOf(t, mustSource(t, db, options)), read(t, db, options); len(splits) < 4 || len(rows) != 3 {
					t.Errorf("%s: %d rows in %d splits", options, len(rows), len(splits))
				}
			}
		})
	}
}

func TestPatternsMatchOnlyTablesOfTheUser(t *testing.T) {
	t.Parallel()
	db := jdbctest.MySQLDB(t, "mariadb")
	jdbctest.Exec(t, db, "CREATE SEQUENCE s", "CREATE TABLE t (id int)", "CREATE TABLE seikan_ledger (id int)", "CREATE TABLE seikan_replaced (id int)",
		"CREATE TABLE t_seikan_new_0123abcd (id int)")
	if tables := mustSource(t, db, `table_path = ".*", use_regex = true`).Tables(); len(tables) != 1 || tables[0].Path.Table != "t" {
		t.Errorf("the pattern matches %d tables", len(tables))
	}
}
