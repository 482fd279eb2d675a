//go:build releases

package releases

import (
	"syscall"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
)

// TestAnInterruptedSwapIsCompleted lets an earlier release fill a staging table, and kills it before the switch. The job needs its
// replication slot, so there is no sample. The table wide moves the state of the capture into shared blobs.
func TestAnInterruptedSwapIsCompleted(t *testing.T) {
	t.Parallel()
	eachRelease(t, sinceSwaps, func(t *testing.T, s *site) {
		const stagingTables = "SELECT tablename FROM pg_tables WHERE tablename LIKE 'items_seikan%'"
		source := s.newDatabase("postgres")
		target := s.newDatabase("postgres")
		source.exec(wideTable())
		source.exec(`CREATE TABLE items (id INT, name TEXT);
			ALTER TABLE items REPLICA IDENTITY FULL;
			INSERT INTO items VALUES (1, 'a'), (1, 'a'), (2, 'b')`)
		follow := []string{"copy", source.address(), target.address(), "--follow", "--set", "checkpoint.interval=300"}
		old := s.start(follow...)
		await(old, func() error { return target.QueryRow("SELECT id FROM items").Scan(new(int)) })
		id := s.jobs()[0].ID
		s.waitForJob(id, "follows changes", hasTable("items", following))

		target.exec("UPDATE items SET name = 'stale'")
		gate, err := target.Begin()
		must(t, err)
		_, err = gate.Exec("LOCK TABLE items IN SHARE MODE")
		must(t, err)
		s.run("jobs", "resync", id, "items", "--yes")
		wait.For(t, "the switch waits for the table", func() bool {
			old.mustRun()
			return len(target.rows("SELECT 1 FROM pg_locks WHERE relation = 'items'::regclass AND NOT granted")) > 0
		})
		old.stop(syscall.SIGKILL)
		must(t, gate.Rollback())
		s.requireManifest(localCheckpoints, id, sharedManifest)
		staging := target.rows(stagingTables)
		if len(staging) != 1 {
			t.Fatalf("the interrupted swap has the staging tables %q, expected one", staging)
		}
		sameRows(t, "the staging table", target.rows("TABLE "+staging[0]), source.rows("TABLE items"))

		source.exec("DELETE FROM items WHERE id = 2; INSERT INTO items VALUES (3, 'c')")
		s.program = testbed.Seikan(t)
		target.waitForItems(s.start(follow...), "1,a", "1,a", "3,c")
		s.waitForJob(id, "follows changes", hasTable("items", following))
		wait.Equal(t, "the staging tables", func() string { return difference(target.rows(stagingTables), nil) })
	})
}
