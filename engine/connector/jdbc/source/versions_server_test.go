//go:build databases

package source

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
)

func TestOnlyAHistoryTableHasVersions(t *testing.T) {
	t.Parallel()
	eachDatabase(t, func(t *testing.T, _ string, newDatabase func() string) {
		db := newDatabase()
		jdbctest.Exec(t, db, "CREATE TABLE t (n int PRIMARY KEY, item int, code int)", "INSERT INTO t VALUES (1, 7, 1), (2, 7, NULL), (3, 8, NULL)")
		for _, c := range []struct {
			options, column string
			want            bool
		}{
			{`table_path = t, where_condition = "where n = 1"`, "item", true},
			{`query = "SELECT item AS id FROM t WHERE n < 3"`, "id", true},
			{`query = "SELECT n AS id FROM t WHERE n < 3"`, "id", false},
			{`query = "SELECT item + n AS id FROM t"`, "id", true},
			{`table_path = t`, "code", false},
		} {
			s := mustSource(t, db, c.options).(*Source)
			if got, err := s.MayHaveVersions(t.Context(), s.tables[0].schema.Table(), []string{c.column}); got != c.want || err != nil {
				t.Errorf("%s: got %v, %v", c.options, got, err)
			}
		}
	})
}
