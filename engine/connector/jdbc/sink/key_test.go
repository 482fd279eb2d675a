package sink

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestChangesAreAppliedByKey(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int", "v string")
	lines := []string{"+I|1|a", "+I|2|b", "-U|1|a", "+U|1|a2", "+I|3|c", "-D|2|b", "+I|2|again", "-D|3|c", "+I|1|a3", "-D|9|none"}
	for _, more := range []string{"", "enable_upsert = false\n", "batch_size = 1\n"} {
		path := t.TempDir() + "/out.db"
		lines := lines
		if strings.HasPrefix(more, "enable") {
			lines = lines[:8] // an INSERT of an existing row is rejected
		}
		err := write(t, mustSink(t, path, in, generated+"primary_keys = [id]\n"+more), plugintest.Task(t, 1), batch(t, in, lines...))
		if err != nil {
			t.Fatalf("%s: %v", more, err)
		}
		want := []string{"1|a3", "2|again"}
		if strings.HasPrefix(more, "enable") {
			want[0] = "1|a2"
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT id, v FROM t ORDER BY id"), want...)
	}
}

func TestOfRowsWithOneKeyTheLastWins(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id string", "v int")
	var lines []string
	for i := range 2000 {
		lines = append(lines, fmt.Sprintf("+U|k%d|%d", i%10, i))
	}
	path := t.TempDir() + "/out.db"
	jdbctest.Exec(t, path, "CREATE TABLE t (id TEXT PRIMARY KEY, v INT)", "CREATE TABLE log (n INT)",
		"CREATE TRIGGER count AFTER INSERT ON t BEGIN INSERT INTO log VALUES (new.v); END",
		"CREATE TRIGGER again AFTER UPDATE ON t BEGIN INSERT INTO log VALUES (new.v); END")
	if err := write(t, mustSink(t, path, in, generated+"primary_keys = [id]"), plugintest.Task(t, 1), batch(t, in, lines...)); err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT min(v), max(v), count(*) FROM t"), "1990|1999|10")
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT count(*) FROM log"), "10")
}

func TestWithoutAKeyEveryRowIsInserted(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int", "v string")
	path := t.TempDir() + "/out.db"
	if err := write(t, mustSink(t, path, in, generated), plugintest.Task(t, 1), batch(t, in, "+I|1|a", "-U|1|a", "+U|1|b", "-D|1|b")); err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT id, v FROM t ORDER BY rowid"), "1|a", "1|a", "1|b", "1|b")
}

func TestRowsWithANullKeyAreNotTakenForOne(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int", "v string")
	in.Constraints = []record.ConstraintKey{{Name: "u", Kind: record.UniqueKey, Columns: []record.KeyColumn{{Name: "id"}}}}
	path := t.TempDir() + "/out.db"
	err := write(t, mustSink(t, path, in, generated), plugintest.Task(t, 1), batch(t, in, "+I|∅|a", "+I|1|b", "+I|∅|c", "+I|1|d"))
	if err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT id, v FROM t ORDER BY v"), "∅|a", "∅|c", "1|d")
}
