//go:build databases

package source

import (
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
)

func TestTablesByPattern(t *testing.T) {
	t.Parallel()
	postgres := func(t testing.TB, statements ...string) string {
		return jdbctest.PostgresAlone(t, "postgres", statements...)
	}
	for _, create := range []func(testing.TB, ...string) string{jdbctest.SQLiteFile, postgres} {
		path := create(t, "CREATE TABLE order_2 (id int PRIMARY KEY)", "CREATE TABLE order_10 (id int PRIMARY KEY)", "CREATE TABLE orders (id int PRIMARY KEY)", "CREATE VIEW order_3 AS SELECT * FROM orders")
		names := func(text string) string {
			var out []string
			for _, s := range mustSource(t, path, text).Tables() {
				out = append(out, s.Table())
			}
			return strings.Join(out, " ")
		}
		if got := names(`table_path = "order_\\d+", use_regex = true`); got != "order_10 order_2" {
			t.Errorf("read %s", got)
		}
		if got := names(`table_list = [{table_path = orders}, {table_path = "order_\\d", use_regex = true}]`); got != "orders order_2" {
			t.Errorf("read %s", got)
		}
		if strings.HasPrefix(path, "jdbc:") {
			if got := names(`table_path = "t\\d+_\\d+\\.public\\.order.*", use_regex = true`); got != "order_10 order_2 orders" {
				t.Errorf("read %s", got)
			}
		}
		_, err := openSource(t, path, `table_path = "shop_.*", use_regex = true`)
		jdbctest.WantError(t, err, "none of the ", "matches shop_")
		_, err = openSource(t, path, `table_path = "order_(", use_regex = true`)
		jdbctest.WantError(t, err, "regular expression")
	}
}

func TestAQueryHasTheKeyOfItsTableUnlessItRepeatsRows(t *testing.T) {
	t.Parallel()
	path := jdbctest.PostgresDB(t, "CREATE TABLE t (id int PRIMARY KEY, v text, tags text[])")
	for query, want := range map[string]string{
		"select id, v from t":                          "id",
		"select id as k, upper(v) from t":              "k",
		"select v from t":                              "",
		"select id, unnest(tags) from t":               "",
		"select id, count(*) from t group by cube(id)": "",
		"select a.id from t a, t b":                    "",
	} {
		source := mustSource(t, path, `table_path = t, query = "`+query+`"`)
		if got := source.(plugin.KeyedSource).UniqueKey("t"); strings.Join(got, " ") != want {
			t.Errorf("%s: key %v, want %s", query, got, want)
		}
	}
}
