package sink

import (
	"path/filepath"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestAPassKeepsAndReportsTheRowsThatOthersReferTo(t *testing.T) {
	t.Parallel()
	for _, onDelete := range []string{"", "ON DELETE CASCADE", "ON DELETE SET NULL"} {
		db := "jdbc:sqlite:" + filepath.Join(t.TempDir(), "out.db") + "?foreign_keys=on"
		jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, parent int REFERENCES t)")
		jdbctest.Exec(t, db, "CREATE TABLE child (id int REFERENCES t "+onDelete+")")
		jdbctest.Exec(t, db, "INSERT INTO t VALUES (1, NULL), (2, NULL), (3, 2), (4, NULL)")
		jdbctest.Exec(t, db, "INSERT INTO child VALUES (1), (4)")
		in := jdbctest.SchemaOf("id int", "parent int")
		task := plugintest.Task(t, 1)
		task.Differences = &report.Set{}
		w, err := plugin.OpenWriter(t.Context(), mustSink(t, db, in, generated+"primary_keys = [id]"), task, nil)
		if err != nil {
			t.Fatal(err)
		}
		checkpoint := func(err error) {
			t.Helper()
			if err == nil {
				_, err = plugintest.Prepare(t.Context(), w, record.Barrier{})
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		act := func(kind record.ActionKind) error {
			return w.(plugin.TableActionWriter).Act(t.Context(), 0, record.TableAction{Kind: kind, Pass: 1})
		}
		copied := batch(t, in, "+I|4|∅")
		copied.Pass = 1
		checkpoint(act(record.BeginPass))
		checkpoint(w.Write(t.Context(), 0, copied))
		copied.Release()
		checkpoint(act(record.EndPass))
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM t ORDER BY id"), "1", "4")
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM child ORDER BY id"), "1", "4")
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT name FROM sqlite_master WHERE name LIKE '%seikan_keys%'"))
		reported := task.Differences.List()
		if len(reported) != 1 || reported[0].Code != report.RowsExtra || reported[0].Count != 1 {
			t.Errorf("%s: reported %v", onDelete, reported)
		}
	}
}
