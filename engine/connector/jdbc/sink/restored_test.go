//go:build databases

package sink

import (
	"testing"
	"time"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// The next attempt must find the older position, in order to copy the lost rows again.
func TestAWriterKeepsThePositionOfARestoredTarget(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, db string) {
		s, task := mustSink(t, db, plugintest.Schema(), exactlyOnce), plugintest.Task(t, 1)
		if err := s.(plugin.TablePreparer).PrepareTable(t.Context(), task); err != nil {
			t.Fatal(err)
		}
		w, err := plugin.OpenWriter(t.Context(), s, task, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close()
		commit := func(from, to int64) error {
			b := plugintest.Batch(plugintest.Schema(), "s", from, to)
			defer b.Release()
			if err := w.Write(t.Context(), 0, b); err != nil {
				return err
			}
			_, err := w.Prepare(t.Context(), record.Barrier{})
			return err
		}
		for from := range int64(2) {
			if err := commit(from, from+1); err != nil {
				t.Fatal(err)
			}
		}
		jdbctest.Exec(t, db, "DELETE FROM t WHERE id = 2", "UPDATE seikan_ledger SET position_rows = 1, written_rows = 1 WHERE split_id = 's'")
		err = commit(2, 3)
		jdbctest.WantError(t, err, "restored", "seikan_ledger")
		if retry.IsPermanent(err) {
			t.Errorf("the job does not retry: %v", err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM t"), "1")
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT position_rows FROM seikan_ledger WHERE split_id = 's'"), "1")
	})
}

func TestAnIdleStreamNoticesARestoredTarget(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, db string) {
		s, task := mustSink(t, db, plugintest.Schema(), exactlyOnce), plugintest.Task(t, 1)
		if err := s.(plugin.TablePreparer).PrepareTable(t.Context(), task); err != nil {
			t.Fatal(err)
		}
		opened, err := plugin.OpenWriter(t.Context(), s, task, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer opened.Close()
		w := opened.(resumer)
		w.first.block.fenceable = true
		b := plugintest.Batch(plugintest.Schema(), "s", 0, 2)
		defer b.Release()
		if err := w.Write(t.Context(), 0, b); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Prepare(t.Context(), record.Barrier{}); err != nil {
			t.Fatal(err)
		}
		for _, step := range []struct {
			statement string
			isDue     bool
		}{
			{"DELETE FROM t WHERE id = 1", false},
			{"UPDATE seikan_ledger SET attempt = attempt", false},
			{"UPDATE seikan_ledger SET position_rows = 1", false},
			{"UPDATE seikan_ledger SET position_rows = 2", false}, // the restore of a current dump has finished
			{"UPDATE seikan_ledger SET position_rows = 1", false},
			{"DROP TABLE seikan_ledger", true},
		} {
			jdbctest.Exec(t, db, step.statement)
			w.idleCheck.due = time.Unix(0, 0)
			w.PrepareDue()
			w.idleCheck.running.Wait()
			if w.PrepareDue() != step.isDue {
				t.Fatalf("after %s, a checkpoint is due: %v", step.statement, !step.isDue)
			}
		}
		_, err = w.Prepare(t.Context(), record.Barrier{})
		jdbctest.WantError(t, err, "restored")
		if retry.IsPermanent(err) {
			t.Errorf("the job does not retry: %v", err)
		}
	})
}
