//go:build databases

package sink

import (
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/record/fold"
)

func TestARowWithANullKeyIsNotTakenForOneThatReturns(t *testing.T) {
	t.Parallel()
	for key, want := range map[string]int{"2": 1, "∅": 0} {
		db := jdbctest.URL(jdbctest.SQLiteFile(t))
		jdbctest.Exec(t, db, "CREATE TABLE users (id int UNIQUE, ref int, note varchar(20))")
		m := newMarkedMirror(t, db, "users")
		m.window(false, "0 -D|"+key+"|0|a!", "0 +I|"+key+"|0|b")
		u := m.writer.units()[0]
		var keyers []fold.KeyFunc
		for _, a := range u.arrivals {
			keyers = append(keyers, dialect.Keyer(a.batch, a.table.s.Keys))
		}
		if got := len(u.returningRows(u.changesInOrder(), keyers)); got != want {
			t.Errorf("key %s: %d deletes are left out, want %d", key, got, want)
		}
	}
}
