//go:build databases

package sink

import (
	"context"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// altered applies changes to a table with rows, and then again, as a restarted job does. It returns an error if the second time has
// anything left to do.
func altered(t *testing.T, db string, before, after *record.Schema, changes ...record.ColumnChange) error {
	t.Helper()
	w, err := plugin.OpenWriter(t.Context(), mustSink(t, db, before, generated+"primary_keys = [id]"), plugintest.Task(t, 1), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	if err := w.(plugin.SchemaChanger).ChangeSchema(t.Context(), 0, &record.SchemaChange{Before: before, After: after, Changes: changes}); err != nil {
		return err
	}
	again, err := plugin.OpenWriter(t.Context(), mustSink(t, db, before, generated+"primary_keys = [id]"), plugintest.Task(t, 2), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer again.Close()
	for _, c := range changes {
		if left, err := again.(*writer).tables[0].s.PendingAlterations(context.Background(), again.(*writer).conn, c); err != nil || len(left) > 0 {
			t.Errorf("the second time, %s of %s needs %q, %v", c.Kind, c.Column.Name, left, err)
		}
	}
	if err := again.(plugin.SchemaChanger).ChangeSchema(t.Context(), 0, &record.SchemaChange{Before: before, After: after, Changes: changes}); err != nil {
		return err
	}
	b := batch(t, after, "+U|1"+strings.Repeat("|∅", len(after.Columns)-1))
	defer b.Release()
	if err := again.Write(t.Context(), 0, b); err != nil {
		return err
	}
	_, err = again.Prepare(t.Context(), record.Barrier{})
	return err
}

func TestAddedColumnsFillOldRows(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1), (2), (3)")
		length := int64(20)
		var changes []record.ColumnChange
		after := jdbctest.SchemaOf("id int")
		for _, c := range []record.Column{
			{Name: "n", Type: record.Of(record.Int), Default: int64(5), NotNull: true, Comment: "it's new"},
			{Name: "word", Type: record.Of(record.String), Default: `it's a \ b`, Length: &length},
			{Name: "long_word", Type: record.Of(record.String), Default: "long"},
			{Name: "yes", Type: record.Of(record.Boolean), Default: true},
			{Name: "price", Type: record.DecimalOf(10, 2), Default: 1.5},
			{Name: "day", Type: record.Of(record.Date), Default: "2024-02-29", NotNull: true},
			{Name: "zero", Type: record.Of(record.BigInt), NotNull: true},
			{Name: "blank", Type: record.Of(record.String), Length: &length, NotNull: true},
			{Name: "moment", Type: record.Of(record.Timestamp), NotNull: true},
			{Name: "none", Type: record.Of(record.String)},
		} {
			changes = append(changes, record.ColumnChange{Kind: record.AddColumn, Column: c})
		}
		if err := altered(t, db, after, after, changes...); err != nil {
			t.Fatal(err)
		}
		if strings.HasPrefix(db, "jdbc:postgresql:") {
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT col_description('t'::regclass, 2)"), "it's new")
		}
		got := jdbctest.Rows(t, db, "SELECT n, word, long_word, CASE WHEN yes THEN 1 END, price, zero, blank, moment, none FROM t WHERE id = 3")
		got[0] = strings.Replace(got[0], "1.50", "1.5", 1)
		jdbctest.WantRows(t, got, `5|it's a \ b|long|1|1.5|0||∅|∅`)
		if day := jdbctest.Rows(t, db, "SELECT day FROM t WHERE id = 2")[0]; !strings.HasPrefix(day, "2024-02-29") {
			t.Error(day)
		}
	})
}

func TestColumnsWithRowsGetAnotherType(t *testing.T) {
	t.Parallel()
	columns := []string{"id int", "a smallint", "b string", "c int", "d boolean", "e decimal(10,2)", "f timestamp", "g int", "h string"}
	onServers(t, func(t *testing.T, db string) {
		before := jdbctest.SchemaOf(columns...)
		length := int64(10)
		for i := range before.Columns {
			if before.Columns[i].Type.Kind == record.String {
				before.Columns[i].Length = &length
			}
		}
		before.Columns[7].NotNull = true
		if err := write(t, mustSink(t, db, before, generated+"primary_keys = [id]"), plugintest.Task(t, 1),
			batch(t, before, "+I|1|1|1|1|true|1.00|2024-01-01 00:00:00|1|x", "+I|2|32000|123|77|true|12.50|2024-01-02 03:04:05|7|x")); err != nil {
			t.Fatal(err)
		}
		jdbctest.Exec(t, db, "ALTER TABLE t ALTER COLUMN b SET DEFAULT '0', ALTER COLUMN c SET DEFAULT 3")
		after := jdbctest.SchemaOf("id bigint", "a bigint", "b int", "c string", "d smallint", "e decimal(20,4)", "f date", "g int", "i string")
		longer := int64(300)
		after.Columns[8].Length = &longer
		var changes []record.ColumnChange
		for i, c := range after.Columns[:8] {
			changes = append(changes, record.ColumnChange{Kind: record.ModifyColumn, OldName: before.Columns[i].Name, Column: c})
		}
		changes = append(changes, record.ColumnChange{Kind: record.RenameColumn, OldName: "h", Column: after.Columns[8]})
		if err := altered(t, db, before, after, changes...); err != nil {
			t.Fatal(err)
		}
		got := jdbctest.Rows(t, db, "SELECT id, a, b, c, d, e, g, i FROM t ORDER BY id")
		jdbctest.WantRows(t, got, "1|∅|∅|∅|∅|∅|∅|∅", "2|32000|123|77|1|12.5000|7|x")
	})
}
