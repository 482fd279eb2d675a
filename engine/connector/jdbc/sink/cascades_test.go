//go:build databases

package sink

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

func TestACascadeThatMayMissASpellingHasItsTableCompared(t *testing.T) {
	t.Parallel()
	db := jdbctest.MySQLDB(t, "mariadb")
	jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, ref int, note varchar(9) COLLATE utf8mb4_general_ci)")
	m := newMarkedMirror(t, db, "t")
	m.must(m.apply("0 +I|1|0|a"))
	key := &record.Cascade{Table: m.inputs[0].Table(), Columns: []string{"note"}, OnDelete: record.CascadeRows}
	for collation, want := range map[string]bool{"utf8mb4_general_ci": false, "utf8mb4_bin": false, "utf8mb4_0900_ai_ci": true} {
		isSuspected := false
		m.writer.task.Suspect = func(string) { isSuspected = true }
		m.writer.tables[0].s.Input.Columns[2].Collation = collation
		c := &cascade{w: m.writer, deleted: map[deletedParent]bool{}}
		m.must(c.follow(t.Context(), key, []keyUpdate{{before: []any{"abc"}}}, 0))
		if isSuspected != want {
			t.Errorf("%s in the source: suspected is %v", collation, isSuspected)
		}
	}
}

func TestACascadeThatMayMissASpellingIsReportedIfNobodyCompares(t *testing.T) {
	t.Parallel()
	db := jdbctest.MySQLDB(t, "mariadb")
	jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, ref int, note varchar(9) COLLATE utf8mb4_general_ci)")
	for collation, want := range map[string]int{"utf8mb4_general_ci": 0, "utf8mb4_bin": 0, "utf8mb4_0900_ai_ci": 1} {
		m := newMarkedMirror(t, db, "t")
		m.writer.task.Differences = new(report.Set)
		m.writer.tables[0].s.Input.Columns[2].Collation = collation
		key := &record.Cascade{Table: m.inputs[0].Table(), Columns: []string{"note"}, OnDelete: record.CascadeRows}
		c := &cascade{w: m.writer, deleted: map[deletedParent]bool{}}
		m.must(c.follow(t.Context(), key, []keyUpdate{{before: []any{"abc"}}}, 0))
		if got := m.writer.task.Differences.List(); len(got) != want {
			t.Errorf("%s in the source: the differences are %v", collation, got)
		}
	}
}
