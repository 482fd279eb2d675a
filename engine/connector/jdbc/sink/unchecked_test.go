//go:build databases

package sink

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
)

func TestAUniqueValueThatOvertakesItsDeleteHasARemedy(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, tableFor("t"), "CREATE UNIQUE INDEX notes ON t (note)", "INSERT INTO t VALUES (1, 0, 'a')")
	fromTopic := func() *replica {
		r := newReplica(t, db, false, "is_exactly_once = false", "t")
		r.w.(*writer).first.block.unordered = true
		return r
	}
	jdbctest.WantError(t, fromTopic().apply("0 +I|2|0|a"), "no common order", "drop the unique")
	jdbctest.Exec(t, db, "DROP INDEX notes")
	r := fromTopic()
	r.must(r.apply("0 +I|2|0|a"))
	r.must(r.apply("0 -D|1|0|a"))
	r.has("t", "2|0|a")
}
