package source

import (
	"slices"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestQueriesThatReturnNoRowTwice(t *testing.T) {
	t.Parallel()
	d := mustSource(t, ":memory:", `query = "select 1"`).(*Source).dialect
	for query, want := range map[string]bool{
		"select * from t": true,
		`SELECT id FROM main."t" AS a WHERE id IN (SELECT id FROM u, v) -- union`: true,
		"select id from t a where v = ' union ' order by 1, 2":                    true,
		"select * from v":                          false,
		"select a.* from t a, u":                   false,
		"select t.* from t, u":                     false,
		"select t.* from t join u":                 false,
		"select * from t where a union all select": false,
		"select * from (select * from t, u) t":     false,
		"with t as (select 1) select * from t":     false,
		"select * from":                            false,
	} {
		if got := outlineOf(d, query).readsOnly("t"); got != want {
			t.Errorf("%s: %t", query, got)
		}
	}
}

func TestAQueryResumesInItsOwnOrder(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, v INT)", "INSERT INTO t VALUES (1, 10), (2, 30), (3, 20), (4, 20)")
	s := mustSource(t, db, `query = "select * from t order by v desc -- best first", split.size = 1`)
	for _, c := range []struct {
		rows  int64
		token string
		want  []string // nil if the position is refused
	}{
		{0, "", []string{"+I|2|30", "+I|3|20", "+I|4|20", "+I|1|10"}},
		{2, `{"k":null,"n":1,"l":[["i","3"]]}`, []string{"+I|4|20", "+I|1|10"}},
		{1, `{"k":null,"n":1,"l":[["i","3"]]}`, nil},
		{5, `{"k":null,"n":1,"l":[["i","1"]]}`, nil},
		{2, `{"k":[["i","2"]],"n":1}`, []string{"+I|3|20", "+I|4|20"}}, // a release of format 2 read by the key
	} {
		splits := jdbctest.SplitsOf(t, s)
		splits[0].At = record.Position{Rows: c.rows, Token: []byte(c.token)}
		got, err := jdbctest.ReadAll(t, s, plugintest.Task(t, 1), splits...)
		if c.want == nil {
			jdbctest.WantError(t, err, "cannot resume", "from the start")
		} else if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("after %s: %v, want %v (%v)", c.token, got, c.want, err)
		}
	}
	if splits := jdbctest.SplitsOf(t, mustSource(t, db, `query = "select * from t order by id asc", split.size = 1`)); len(splits) < 2 {
		t.Error("a query in the order of its key is not divided")
	}
}
