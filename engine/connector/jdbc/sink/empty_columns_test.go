//go:build databases

package sink

import (
	"slices"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
)

func TestOnlyATableWithRowsHasEmptyColumns(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int", "sparse int", "added int")
	everywhere(t, func(t *testing.T, db string) {
		const columns = " (id int NOT NULL, sparse int, added int, own int)"
		jdbctest.Exec(t, db, "CREATE TABLE blank"+columns, "CREATE TABLE filled"+columns, "INSERT INTO filled (id, sparse) VALUES (1, NULL), (2, 2)")
		for table, want := range map[string][]string{"filled": {"added"}, "blank": nil, "missing": nil} {
			s := mustSink(t, db, in, "generate_sink_sql = true\n table = "+table)
			if got, err := s.(plugin.EmptyColumnFinder).EmptyColumns(t.Context()); err != nil || !slices.Equal(got, want) {
				t.Errorf("table %s: got %v and %v, want %v", table, got, err, want)
			}
		}
	})
}
