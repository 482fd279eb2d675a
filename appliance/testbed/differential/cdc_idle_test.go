//go:build cdc

package differential

import (
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// TestAnIdleJobAdvancesItsSlotOnlyToStoredPositions: the job would refuse a slot that is ahead of its checkpoint. It has enough tables
// to share their definitions between manifests.
func TestAnIdleJobAdvancesItsSlotOnlyToStoredPositions(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	own := parts.Own(t, "postgres")
	s := contract.NewShell(t)
	query := func(text string) string {
		out, err := contract.Client("psql", own.Env["POSTGRES_URL"], "-Atqc", text)
		s.Must(err)
		return strings.TrimSpace(out)
	}
	query(`DO $$ BEGIN FOR i IN 1..20 LOOP
		EXECUTE format('CREATE TABLE t%s (id int PRIMARY KEY, a text, b text, c text)', i); END LOOP; END $$;
		CREATE TABLE other (id int)`)
	source := fmt.Sprintf(`Postgres-CDC { base-url = %q, username = %q, password = %q,
		table-pattern = ".*public.t[0-9]+", slot.name = idle }`,
		own.Env["POSTGRES_JDBC_URL"], own.Env["POSTGRES_USER"], own.Env["POSTGRES_PASSWORD"])
	job := s.Job("job.mode = STREAMING, checkpoint.interval = 100", source, "Console {}")

	s.Env = []string{"SEIKAN_POSITION_INTERVAL=1h"}
	running := s.Start("run", job, "--job-id", "1")
	wait.For(t, "the job is idle", func() bool {
		return s.Run("jobs", "show", "1") == nil && strings.Contains(s.Output(), "the pipeline is idle")
	})
	query("INSERT INTO other VALUES (1)")
	advanced := fmt.Sprintf("SELECT confirmed_flush_lsn >= '%s' FROM pg_replication_slots", query("SELECT pg_current_wal_lsn()"))

	// The server waits for its replication clients. If it has to be killed, it empties its unlogged tables.
	query("CREATE UNLOGGED TABLE witness AS SELECT 1")
	own.Run("stop")
	_, _ = running.Process.Kill(), running.Wait()
	own.Start()
	if query("TABLE witness") != "1" {
		t.Error("the job has kept the server from shutting down")
	}
	if query(advanced) != "f" {
		t.Error("the slot has advanced without a stored checkpoint")
	}

	s.Env = []string{"SEIKAN_POSITION_INTERVAL=1s"}
	s.Start("run", job, "--restore", "1")
	for range 3 { // more than the checkpoints with which an attempt begins
		query("INSERT INTO other VALUES (1)")
		advanced = fmt.Sprintf("SELECT confirmed_flush_lsn >= '%s' FROM pg_replication_slots", query("SELECT pg_current_wal_lsn()"))
		wait.For(t, "the slot advances", func() bool { return query(advanced) == "t" })
	}
	query("INSERT INTO t7 VALUES (1, 'after the restore')")
	wait.For(t, "the row arrives", func() bool { return strings.Contains(s.Output(), "after the restore") })
}
