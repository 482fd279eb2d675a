//go:build cdc

package postgrescdc

import (
	"context"
	"testing"

	"seikan/appliance/testbed/wait"
)

// The statements get their lock when the update commits, and commit while the job's lookup waits for that lock. So the
// lookup was written with names that are no longer valid.
func TestALookupFollowsARenameThatOvertakesIt(t *testing.T) {
	for name, statements := range map[string]string{
		"table":  "ALTER TABLE t RENAME TO u",
		"column": "ALTER TABLE t RENAME body TO text",
		"swap":   "ALTER TABLE t RENAME TO u; " + documents + "; INSERT INTO t VALUES (1, 'other', 'other')",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newServer(t, "postgres", documents, "INSERT INTO t VALUES (1, 'new', repeat('x', 9000))")
			r := s.follow(one, nil)
			r.Rows(1)
			updater, renamer := s.connect(s.name), s.connect(s.name)
			defer func() { _ = updater.Close(context.Background()) }()
			defer func() { _ = renamer.Close(context.Background()) }()
			waitsFor := func(mode string) bool {
				return len(s.rows("SELECT 1 FROM pg_locks l JOIN pg_database d ON d.oid = l.database "+
					"WHERE d.datname = current_database() AND NOT granted AND mode = '"+mode+"'")) > 0
			}
			var got []string
			step := func() {
				rows, err := r.Step()
				if err != nil {
					t.Fatal(err)
				}
				got = append(got, rows...)
			}

			run(t, updater, "BEGIN; UPDATE t SET state = 'ready'")
			renaming := renamer.Exec(t.Context(), "BEGIN; "+statements)
			wait.For(t, "the rename waits for the update", func() bool { return waitsFor("AccessExclusiveLock") })
			run(t, updater, "COMMIT")
			if _, err := renaming.ReadAll(); err != nil {
				t.Fatal(err)
			}
			wait.For(t, "the lookup waits for the rename", func() bool {
				step()
				return waitsFor("AccessShareLock")
			})
			run(t, renamer, "COMMIT")
			wait.For(t, "the update", func() bool {
				step()
				return len(got) > 0
			})
			same(t, "changes", shortened(got), "+U|1|ready|x")
		})
	}
}
