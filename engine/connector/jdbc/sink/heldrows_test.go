package sink

import (
	"path/filepath"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
)

// TestAnOrphanAmongChangesIsRejected: rows with updates or deletes cannot be held, although the step with the orphan only inserts.
func TestAnOrphanAmongChangesIsRejected(t *testing.T) {
	t.Parallel()
	db := "jdbc:sqlite:" + filepath.Join(t.TempDir(), "out.db") + "?foreign_keys=on"
	jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, parent int REFERENCES t (id))")
	in := jdbctest.SchemaOf("id int", "parent int")
	task := plugintest.Task(t, 1)
	task.Completes = true
	err := write(t, mustSink(t, db, in, generated+"primary_keys = [id]"), task, batch(t, in, "+I|1|9", "-D|2|∅"))
	jdbctest.WantError(t, err, "FOREIGN KEY")
}
