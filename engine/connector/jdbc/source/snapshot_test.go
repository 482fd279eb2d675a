//go:build databases

package source

import (
	"fmt"
	"sync"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// snapshotTask returns the task of a reader. The lock of a server needs a name of its own for each test.
func snapshotTask(t *testing.T, attempt int64, subtask int) plugin.Task {
	task := plugintest.Task(t, attempt)
	task.RunID = t.Name()
	task.Subtask = subtask
	task.Parallelism = 3
	task.Attempt = attempt
	return task
}

// TestAllReadersSeeOneSnapshot changes the tables while three readers read them: rows are added, deleted, and moved by updates.
func TestAllReadersSeeOneSnapshot(t *testing.T) {
	t.Parallel()
	for _, part := range []string{"postgres", "mysql", "mariadb"} {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			const n = 900
			var db string
			fill := jdbctest.MySQLSeries
			if part == "postgres" {
				db, fill = jdbctest.PostgresDB(t), jdbctest.PostgresSeries
			} else {
				db = jdbctest.MySQLDB(t, part)
			}
			jdbctest.Exec(t, db, fill("a", "id int PRIMARY KEY, v int", n, "i, i")...)
			jdbctest.Exec(t, db, fill("b", "id int, v int", n, "i, i")...)
			if part == "postgres" {
				jdbctest.Exec(t, db, "ANALYZE a", "ANALYZE b")
			}
			s := mustSource(t, db, "table_list = [{table_path = a}, {table_path = b}]\n split.size = 150\n consistent_snapshot = true")
			if !s.Traits().Replayable {
				t.Error("rows of a snapshot could be read twice")
			}
			e, err := s.Enumerator(t.Context(), snapshotTask(t, 1, 0), nil)
			if err != nil {
				t.Fatal(err)
			}
			defer e.Close()
			var readers []plugin.Reader
			for i := range 3 {
				r, err := s.Reader(t.Context(), snapshotTask(t, 1, i))
				if err != nil {
					t.Fatal(err)
				}
				defer r.Close()
				readers = append(readers, r)
			}
			var splits []plugin.Split
			for round, done := 1, false; !done; round++ {
				d, err := e.Discover(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				splits, done = append(splits, d.Splits...), d.Done
				for _, table := range []string{"a", "b"} {
					jdbctest.Exec(t, db, "DELETE FROM "+table+" WHERE id % 10 = 3", "UPDATE "+table+" SET v = -v WHERE id % 10 = 4",
						fmt.Sprintf("INSERT INTO %[1]s SELECT id + %[2]d, -1 FROM %[1]s WHERE id %% 10 = 5 AND id < 1000", table, round*1000))
				}
			}
			if want := map[string]int{"postgres": 10}[part]; len(splits) < max(want, 7) {
				t.Errorf("%d splits", len(splits))
			}
			rows := make(chan string, 10*n)
			var all sync.WaitGroup
			for i, r := range readers {
				all.Go(func() {
					for j := i; j < len(splits); j += len(readers) {
						if err := drain(t, r, splits[j], rows); err != nil {
							t.Errorf("%s: %v", splits[j].ID, err)
							return
						}
					}
				})
			}
			all.Wait()
			close(rows)
			seen := map[string]int{}
			for row := range rows {
				seen[row]++
			}
			for i := 1; i <= n; i++ {
				if row := fmt.Sprintf("+I|%d|%d", i, i); seen[row] != 2 {
					t.Fatalf("%s came %d times; want 2, once from each table", row, seen[row])
				}
			}
			if len(seen) != n {
				t.Errorf("%d different rows, want %d", len(seen), n)
			}
			late, err := s.Reader(t.Context(), snapshotTask(t, 2, 0))
			if err != nil {
				t.Fatal(err)
			}
			defer late.Close()
			jdbctest.WantError(t, drain(t, late, splits[0], nil), "snapshot", "submit the job again", "consistent_snapshot = false")
			state, err := e.Snapshot()
			if err != nil {
				t.Fatal(err)
			}
			_, err = s.Enumerator(t.Context(), snapshotTask(t, 2, 0), &state)
			jdbctest.WantError(t, err, "submit the job again")
		})
	}
}

// drain reads a split and sends its rows.
func drain(t *testing.T, r plugin.Reader, split plugin.Split, rows chan<- string) error {
	if err := r.Add(t.Context(), split); err != nil {
		return err
	}
	for {
		e, err := r.Poll(t.Context())
		switch {
		case err != nil:
			return err
		case e.Batch == nil:
			continue
		}
		for _, row := range plugintest.Rows(e.Batch) {
			rows <- row
		}
		done := e.Batch.To.Done
		e.Batch.Release()
		if done {
			return nil
		}
	}
}
