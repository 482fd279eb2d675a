package sink

import (
	"slices"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// Both writers of a table apply a schema change; the second one finds it already applied.
func TestWritersFollowTheirTablesColumns(t *testing.T) {
	t.Parallel()
	before := jdbctest.SchemaOf("id int", "a string", "b int", "c int")
	after := jdbctest.SchemaOf("key int", "b double", "c int", "d decimal(10,2)")
	change := &record.SchemaChange{Before: before, After: after, Changes: []record.ColumnChange{
		{Kind: record.RenameColumn, OldName: "id", Column: after.Columns[0]},
		{Kind: record.DropColumn, OldName: "a"},
		{Kind: record.ModifyColumn, OldName: "b", Column: after.Columns[1]},
		{Kind: record.AddColumn, Column: after.Columns[3]},
	}}
	path := t.TempDir() + "/out.db"
	s := mustSink(t, path, before, generated+"primary_keys = [id]\n is_exactly_once = true\n field_ide = UPPERCASE")
	task := plugintest.Task(t, 1)
	if err := s.(plugin.TablePreparer).PrepareTable(t.Context(), task); err != nil {
		t.Fatal(err)
	}
	var writers []plugin.Writer
	splits := []struct{ id, rowBefore, rowAfter string }{
		{"s0", "+I|1|x|1|1", "+U|1|1.5|1|0.5"},
		{"s1", "+I|2|y|2|2", "+I|3|3|3|3"},
	}
	for _, split := range splits {
		w, err := plugin.OpenWriter(t.Context(), s, task, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close()
		b := batch(t, before, split.rowBefore)
		b.Split = split.id
		if err := w.Write(t.Context(), 0, b); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Prepare(t.Context(), record.Barrier{Kind: record.SchemaBefore}); err != nil {
			t.Fatal(err)
		}
		writers = append(writers, w)
	}
	for i, w := range writers {
		if err := w.(plugin.SchemaChanger).ChangeSchema(t.Context(), 0, change); err != nil {
			t.Fatal(err)
		}
		b := batch(t, after, splits[i].rowAfter)
		b.Split = splits[i].id
		b.From = record.Position{Rows: 1}
		b.To = record.Position{Rows: 2}
		if err := w.Write(t.Context(), 0, b); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Prepare(t.Context(), record.Barrier{}); err != nil {
			t.Fatal(err)
		}
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT * FROM T ORDER BY 1"), "1|1.5|1|0.5", "2|2|2|∅", "3|3|3|3")
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT name FROM pragma_table_info('T')"), "KEY", "B", "C", "D")
}

func TestChangesThatCannotBeFollowedAreErrors(t *testing.T) {
	t.Parallel()
	before := jdbctest.SchemaOf("id int", "a string")
	after := jdbctest.SchemaOf("a string")
	change := &record.SchemaChange{Before: before, After: after, Statement: "DROP id", Changes: []record.ColumnChange{{Kind: record.DropColumn, OldName: "id"}}}
	for text, want := range map[string]string{
		generated + "primary_keys = [id]":         "key column id",
		"query = \"insert into t values (?, ?)\"": "custom query",
	} {
		path := t.TempDir() + "/out.db"
		jdbctest.Exec(t, path, "CREATE TABLE t (id INT PRIMARY KEY, a TEXT)")
		w, err := plugin.OpenWriter(t.Context(), mustSink(t, path, before, text), plugintest.Task(t, 1), nil)
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close()
		err = w.(plugin.SchemaChanger).ChangeSchema(t.Context(), 0, change)
		jdbctest.WantError(t, err, want, "DROP id")
	}
}

// TestRowsWithOtherColumnsAlone: a job that ignores schema changes leaves the target as it is.
func TestRowsWithOtherColumnsAlone(t *testing.T) {
	t.Parallel()
	before := jdbctest.SchemaOf("id int", "a string", "b int")
	after := jdbctest.SchemaOf("id int", "b int")
	for _, more := range []string{"", "data_save_mode = DROP_DATA\n"} {
		path := t.TempDir() + "/out.db"
		jdbctest.Exec(t, path, "CREATE TABLE t (id INTEGER PRIMARY KEY, a TEXT, b INT)")
		s := mustSink(t, path, before, generated+more+"primary_keys = [id]")
		task := plugintest.Task(t, 1)
		if err := s.(plugin.TablePreparer).PrepareTable(t.Context(), task); err != nil {
			t.Fatal(err)
		}
		w, err := plugin.OpenWriter(t.Context(), s, task, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close()
		var commits []plugin.State
		put := func(b *record.Batch, barrier record.Barrier) {
			defer b.Release()
			if err := w.Write(t.Context(), 0, b); err != nil {
				t.Fatal(err)
			}
			p, err := plugintest.Prepare(t.Context(), w, barrier)
			if err != nil {
				t.Fatal(err)
			}
			commits = append(commits, p.Commits...)
		}
		put(batch(t, before, "+I|1|x|1", "+I|2|y|2"), record.Barrier{})
		if err := w.(plugin.SchemaChanger).ChangeSchema(t.Context(), 0, &record.SchemaChange{Before: before, After: after}); err != nil {
			t.Fatal(err)
		}
		put(batch(t, after, "+U|1|5", "+I|3|3"), record.Barrier{Kind: record.CompletedPoint})
		if c, err := s.Committer(t.Context(), task); err != nil {
			t.Fatal(err)
		} else if c != nil {
			if err := c.Commit(t.Context(), commits); err != nil {
				t.Fatal(err)
			}
		}
		got := jdbctest.Rows(t, path, "SELECT id, a, b FROM t ORDER BY id")
		if !slices.Equal(got, []string{"1|x|5", "2|y|2", "3|∅|3"}) {
			t.Errorf("%s: %v", more, got)
		}
	}
}
