//go:build databases

package sink

import (
	"fmt"
	"slices"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func wantCount(t *testing.T, s plugin.Sink, task plugin.Task, want int64) {
	t.Helper()
	if got, err := s.(plugin.CountedSink).CountTarget(t.Context(), task, 0); got != want || err != nil {
		t.Errorf("counted %d rows, want %d (%v)", got, want, err)
	}
}

func TestTablesAreCountedTogether(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int")
	everywhere(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE three (id int)", "INSERT INTO three VALUES (1), (2), (3)", "CREATE TABLE blank (id int)")
		var sinks []plugin.Sink
		for _, table := range []string{"three", "blank", "missing", "unseen\n schema_save_mode = IGNORE"} {
			sinks = append(sinks, mustSink(t, db, in, "generate_sink_sql = true\n table = "+table))
		}
		sinks = append(sinks, mustSink(t, db, in, `query = "INSERT INTO three VALUES (?)"`))
		counter := sinks[0].Join(sinks).(plugin.JoinedCounter)
		for _, c := range []struct {
			tables []int
			limit  int64
			want   []string
		}{
			{[]int{1, 0}, 0, []string{"0", "3"}},
			{[]int{0, 1}, 2, []string{"2", "0"}},
			{[]int{2, 3, 4, 0}, 0, []string{"0", "error", "uncountable", "3"}},
		} {
			var got []string
			for _, count := range counter.CountTargets(t.Context(), plugintest.Task(t, 1), c.tables, c.limit) {
				switch {
				case plugin.IsUncountable(count.Err):
					got = append(got, "uncountable")
				case count.Err != nil:
					got = append(got, "error")
				default:
					got = append(got, fmt.Sprint(count.Rows))
				}
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("tables %v up to %d have %v, want %v", c.tables, c.limit, got, c.want)
			}
		}
	})
}

func TestStagedRowsAreCountedBeforeTheyArePublished(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int", "n int")
	everywhere(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES (9, 9)")
		s := mustSink(t, db, in, "generate_sink_sql = true\n table = t\n primary_keys = [id]\n data_save_mode = DROP_DATA")
		task := plugintest.Task(t, 1)
		emptied := false
		task.Emptied = func(string) { emptied = true }
		if err := s.(plugin.TablePreparer).PrepareTable(t.Context(), task); err != nil || !emptied {
			t.Fatalf("emptied: %v (%v)", emptied, err)
		}
		w, err := plugin.OpenWriter(t.Context(), s, task, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close()
		b := batch(t, in, "+I|1|1", "+I|2|2", "+I|1|3")
		defer b.Release()
		if err := w.Write(t.Context(), 0, b); err != nil {
			t.Fatal(err)
		}
		prepared, err := plugintest.Prepare(t.Context(), w, record.Barrier{Kind: record.CompletedPoint})
		if err != nil {
			t.Fatal(err)
		}
		if rows, err := s.(plugin.StagedCounter).CountStaged(t.Context(), task); rows != 2 || err != nil {
			t.Errorf("%d rows are staged (%v)", rows, err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM t"), "9")
		if err := (committer{s.(*sink), task}).Commit(t.Context(), prepared.Commits); err != nil {
			t.Fatal(err)
		}
		if _, err := s.(plugin.StagedCounter).CountStaged(t.Context(), task); !plugin.IsUncountable(err) {
			t.Errorf("after the commit, the error is %v", err)
		}
		wantCount(t, s, task, 2)
	})
}

func TestHeldRowsAreCounted(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE t (id int PRIMARY KEY, parent int REFERENCES t)")
	in := jdbctest.SchemaOf("id int", "parent int")
	s := mustSink(t, db, in, "generate_sink_sql = true\n table = t\n primary_keys = [id]\n batch_size = 1")
	task := plugintest.Task(t, 1)
	task.Completes = true
	batches := []*record.Batch{batch(t, in, "+I|1|∅"), batch(t, in, "+I|2|3"), batch(t, in, "+I|3|∅"), batch(t, in, "+I|1|3")}
	if err := write(t, s, task, batches...); err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT count(*) FROM t WHERE id = 2"), "0")
	wantCount(t, s, task, 3)
}

func TestHiddenRowsAreNotCounted(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE t (id int)", "INSERT INTO t VALUES (1)", "ALTER TABLE t ENABLE ROW LEVEL SECURITY",
		"GRANT SELECT ON t TO PUBLIC")
	s := mustSink(t, as(t, db, "counter"), jdbctest.SchemaOf("id int"), "generate_sink_sql = true\n table = t")
	if rows, err := s.(plugin.CountedSink).CountTarget(t.Context(), plugintest.Task(t, 1), 0); !plugin.IsUncountable(err) {
		t.Errorf("counted %d rows (%v)", rows, err)
	}
}
