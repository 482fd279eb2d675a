package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// awaitCleanups waits until the list of cleanups contains a text.
func (h *hunt) awaitCleanups(node *process, text string) {
	h.t.Helper()
	node.waitFor("cleanups with "+text, func() bool { return strings.Contains(h.output(0, "job", "cleanups", "-o", "json"), text) })
}

func TestRequestedDeletionsFollowTheCopy(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	node := h.startNode()
	h.query("in.db", "CREATE TABLE people (id INTEGER PRIMARY KEY, tax TEXT)")
	h.query("in.db", "INSERT INTO people VALUES (1, 'a'), (2, 'b')")
	write := func(fields, table, otherSink string) {
		h.file("crm.conf", fmt.Sprintf(`env { job.name = crm }
source { Jdbc { url = "jdbc:sqlite:in.db", table_path = people, incremental_column = id, plugin_output = all } }
transform { Filter { include_fields = [%s], plugin_input = all, plugin_output = some } }
sink {
  Jdbc { url = "jdbc:sqlite:out.db", generate_sink_sql = true, table = %s, primary_keys = [id], create_constraints = true,
    plugin_input = some }
  %s
}`, fields, table, otherSink))
	}
	runs := 0
	run := func() {
		h.output(0, "job", "run", "crm")
		runs++
		h.ended(node, runs)
	}
	const columns = "SELECT group_concat(name) FROM pragma_table_info('a')"
	write("id, tax", "a", "")
	h.output(0, "job", "save", "crm.conf")
	run()

	h.file("broken.conf", `env { job.name = broken }
source { Jdbc { url = "jdbc:sqlite:in.db", table_path = missing } }
sink { Console {} }`)
	h.output(0, "job", "save", "broken.conf") // it cannot be planned, but has nothing to do with the targets
	write("id", "a", "")
	h.output(0, "job", "save", "crm.conf", "--delete", "column:a.tax")
	h.says(0, `column tax of table a .* waiting`, "job", "cleanups")
	h.expect("out.db", columns, "id,tax")
	run()
	h.awaitCleanups(node, "[]")
	h.expect("out.db", columns, "id")

	h.file("reader.conf", `env { job.name = reader }
source { Jdbc { url = "jdbc:sqlite:out.db", table_path = a } }
sink { Console {} }`)
	h.output(0, "job", "save", "reader.conf")
	files := func(dir string) string {
		return fmt.Sprintf(`LocalFile { path = %q, file_format_type = json, plugin_input = some }`, dir)
	}
	write("id", "b", files("old"))
	h.output(0, "job", "save", "crm.conf", "--delete", "table:a")
	run()
	h.awaitCleanups(node, "job reader reads or writes the data")
	h.expect("out.db", "SELECT count(*) FROM a", "2")
	h.says(1, `cannot withdraw the deletion of table a .*cleanups --dismiss \d+`, "job", "save", "-n", "crm", "--delete", "none")

	h.file("old/mine.json", "{}")
	write("id", "c", files("new"))
	h.output(0, "job", "save", "crm.conf", "--delete", "table:b", "--delete", "table:old")
	run()
	node.waitFor("the deletions", func() bool {
		return h.query("node/state/history.db", "SELECT count(*) FROM events WHERE event_type = 'cleanup_done'") == "3"
	})
	h.expect("out.db", "SELECT group_concat(name) FROM sqlite_master WHERE name IN ('a', 'b', 'c')", "a,c")
	if left, _ := filepath.Glob(filepath.Join(h.dir, "old", "*.json")); len(left) != 1 || filepath.Base(left[0]) != "mine.json" {
		t.Errorf("the old directory has %v", left)
	}
	if copied, err := os.ReadDir(filepath.Join(h.dir, "new")); len(copied) == 0 {
		t.Errorf("the new directory is empty: %v", err)
	}

	h.says(0, `cursors .* kept: .*--purge`, "job", "remove", "crm", "--dry-run")
	h.says(0, `cursors .*: kept`, "job", "remove", "crm")
	h.output(0, "job", "save", "crm.conf")
	h.says(0, `cursors .*: released`, "job", "remove", "crm", "--purge")
	h.output(0, "job", "save", "crm.conf")
	if held := h.output(0, "job", "remove", "crm", "--dry-run"); strings.Contains(held, "cursors") {
		t.Errorf("after a purge:\n%s", held)
	}
}
