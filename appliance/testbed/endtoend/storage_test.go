//go:build files

package endtoend

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"

	"seikan/appliance/api"
	"seikan/engine/runtime/checkpoint"
	"seikan/storage"
	"seikan/storage/open"
)

// TestCheckpointsAreLateWhileTheirStorageIsAwayAndNothingElseIs kills the checkpoint storage, and then cuts the
// network to it, while ledger jobs run. Warnings name the storage, rows keep flowing, and at the end every row
// is there exactly once. Then it kills nodes, whose jobs can resume only from that storage. (P1, P2, P5)
func TestCheckpointsAreLateWhileTheirStorageIsAwayAndNothingElseIs(t *testing.T) {
	t.Parallel()
	for _, kind := range storages(open.S3) {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			r := remoteOf(t, kind)
			c := startCluster(t, 3, checkpointsAt(r.keys))
			c.rideOut(r, "4714", "while its server is dead", r.server.Kill, r.server.Start)
			c.rideOut(r, "4715", "while the network is cut", r.link.cut, r.link.heal)
			c.loseNodes(r, "4716")
		})
	}
}

// ledgerAt starts the ledger job in its own folder, and waits for its first checkpoints. rowsPerFile splits the input into files,
// unless it is 0. end releases the job, waits for it and checks its rows.
func (c *cluster) ledgerAt(id string, rowsPerFile int) (gate testbed.Gate, end func(what string)) {
	c.t.Helper()
	dir, to := filepath.Join(c.Dir, id), fileTarget()
	conf, gate := c.ledger(dir, to, "checkpoint.tolerable-failures = 100000")
	if rowsPerFile > 0 {
		splitInput(c.t, filepath.Join(dir, "in"), rowsPerFile)
		gate.HoldAt(ledgerRows - 1) // the files are read in no order
	}
	c.Nodes[0].Run("seatunnel.sh", "-c", conf, "--async", "--set-job-id", id)
	c.WaitStatus(id, "RUNNING")
	c.complete(id, 2)
	return gate, func(what string) {
		c.t.Helper()
		gate.Release()
		c.WaitStatus(id, "FINISHED")
		count(c.t, to, dir, what)
	}
}

// rideOut causes an outage of the checkpoint storage while the ledger job runs.
func (c *cluster) rideOut(r remote, id, when string, begin, heal func()) {
	c.t.Helper()
	gate, end := c.ledgerAt(id, 0)
	begin()
	words := []string{"WARN", "checkpoint failed", r.put + id + "/"}
	before := c.Logged(words...) // one may have been in progress
	wait.For(c.t, "warnings name the storage "+when, func() bool { return c.Logged(words...) >= before+2 })
	now := c.look(id)
	gate.HoldAt(ledgerRows - 1)
	wait.For(c.t, "rows go on "+when, func() bool { return c.look(id).Read > now.Read })
	if after := c.look(id); after.newest() != now.newest() {
		c.t.Errorf("checkpoint %d is complete %s", after.newest(), when)
	}
	heal()
	end(when)
	if n := c.Logged("pipeline failed"); n > 0 {
		c.t.Errorf("the pipeline was restarted %d times", n)
	}
}

// loseNodes kills the node that runs the ledger job, then the master. The checkpoints are too large for the
// rows of the state, so the job must be restored from the storage.
func (c *cluster) loseNodes(r remote, id string) {
	c.t.Helper()
	_, end := c.ledgerAt(id, 100)
	blobs := r.open(c.t)
	wait.For(c.t, "the state is large", func() bool {
		page, err := blobs.List(c.t.Context(), "seikan/"+id+"/", "", 1000)
		return err == nil && slices.ContainsFunc(page.Objects, func(o storage.Info) bool { return o.Size > checkpoint.InlineLimit })
	})
	for _, kill := range []struct {
		what string
		fits func(api.NodeStatus) bool
	}{
		{"a node with the tasks", hasTasks},
		{"a master", isMaster},
	} {
		c.complete(id, 1)
		n := c.WaitNode(kill.what, kill.fits)
		n.Kill()
		c.complete(id, 1)
		n.Start()
		c.WaitHealthy()
	}
	end("nodes are killed")
	if n := c.Logged("checkpoint is damaged"); n > 0 {
		c.t.Errorf("%d times a checkpoint could not be used", n)
	}
}

// manifests returns the manifests of a job, the newest first.
func manifests(t *testing.T, blobs storage.Store, id string) []checkpoint.Object {
	t.Helper()
	all, err := checkpoint.OfJob(t.Context(), blobs, id)
	if err != nil {
		t.Fatal(err)
	}
	slices.SortFunc(all, func(a, b checkpoint.Object) int { return int(b.Checkpoint - a.Checkpoint) })
	return all
}

// TestASlowStorageIsNoOutage: checkpoints take longer, but succeed. If the storage is slower than
// checkpoint.timeout, they fail with a warning that names it, and rows keep flowing until it is fast again.
// (P2, P5)
func TestASlowStorageIsNoOutage(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	r := remoteOf(t, open.S3)
	c := startCluster(t, 1, checkpointsAt(r.keys))
	_, end := c.ledgerAt("4714", 0)
	for _, p := range []pace{late(500 * time.Millisecond), thin(50 << 10)} {
		r.link.slow(p)
		c.complete("4714", 2)
	}
	if n := c.Logged("WARN", "checkpoint failed"); n > 0 {
		t.Errorf("%d checkpoints failed on a storage that answers in half a second", n)
	}
	r.link.heal()
	end("its storage is slow")
	c.rideOut(r, "4715", "while each answer takes three seconds", func() { r.link.slow(late(3 * time.Second)) }, r.link.heal)
	c.rideOut(r, "4716", "while 500 bytes a second get through", func() { r.link.slow(thin(500)) }, r.link.heal)
}

// TestOnlyTheConfiguredNumberOfFailedCheckpointsStopsAJob, whether the storage is offline or just slower than
// checkpoint.timeout. The job's error names the storage.
func TestOnlyTheConfiguredNumberOfFailedCheckpointsStopsAJob(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	r := remoteOf(t, open.S3)
	c := startCluster(t, 1, checkpointsAt(r.keys))
	for _, f := range []struct {
		id    string
		begin func()
	}{
		{"4716", func() { r.link.slow(late(3 * time.Second)) }},
		{"4717", r.server.Kill},
	} {
		r.link.heal()
		c.Nodes[0].Run("seatunnel.sh", "-c", c.file("endless.conf", strings.Replace(endless, "job.retry.times = 20", "job.retry.times = 0", 1)), "--async", "--set-job-id", f.id)
		c.WaitStatus(f.id, "RUNNING")
		c.complete(f.id, 1)
		f.begin()
		c.WaitStatus(f.id, "FAILED")
		j := c.look(f.id)
		if want := "4 checkpoints failed in a row"; !strings.Contains(j.Error, want) || !strings.Contains(j.Error, r.put) {
			t.Errorf("the job says %q, want %q and %q", j.Error, want, r.put)
		}
		failed := 0
		for failed < len(j.Checkpoints) && j.Checkpoints[failed].Status == "ABORTED" {
			failed++
		}
		if failed == 5 && strings.Contains(j.Checkpoints[0].Error, "the pipeline was started again") { // it had begun after the fourth failure
			failed--
		}
		if failed != 4 {
			t.Errorf("%d checkpoints failed in a row, of 4: %+v", failed, j.Checkpoints)
		}
	}
}

// TestADeletedManifestIsPassedOver: the log names the deleted object, the job resumes from the previous
// checkpoint, and the sink's ledger prevents duplicate rows. (P2)
func TestADeletedManifestIsPassedOver(t *testing.T) {
	t.Parallel()
	r := remoteOf(t, open.S3)
	c := startCluster(t, 1, checkpointsAt(r.keys))
	to := sqliteTarget()
	conf, gate := c.ledger(c.Dir, to)
	splitInput(t, filepath.Join(c.Dir, "in"), 100) // so many splits that the manifest does not fit into the checkpoint's row
	gate.HoldAt(ledgerRows - 1)
	const id = "4716"
	c.Nodes[0].Run("seatunnel.sh", "-c", conf, "--async", "--set-job-id", id)
	c.WaitStatus(id, "RUNNING")
	blobs := r.open(t)
	wait.For(c.t, "manifests are large", func() bool {
		all := manifests(t, blobs, id)
		return len(all) >= 4 && min(all[0].Size, all[1].Size, all[2].Size) > checkpoint.InlineLimit
	})
	c.Nodes[0].Kill()
	all := manifests(t, blobs, id)
	for _, m := range all[:2] { // the newest may not be recorded yet, but the second is
		if err := blobs.Delete(t.Context(), m.Name); err != nil {
			t.Fatal(err)
		}
	}
	gate.Release()
	c.Nodes[0].Start()
	c.WaitStatus(id, "FINISHED")
	count(t, to, c.Dir, "a manifest is deleted")
	if c.Logged("checkpoint is damaged", all[1].Name) == 0 {
		t.Errorf("no message names %s", all[1].Name)
	}
	if c.Logged("restoring from an older checkpoint", fmt.Sprintf("checkpoint=%d", all[2].Checkpoint)) == 0 {
		t.Error("no message says that an older checkpoint is taken")
	}
}

// splitInput splits the input of the ledger job into files with the given number of rows. Long names that do
// not compress make the state large.
func splitInput(t testing.TB, dir string, rows int) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.csv"))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		text, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		n := 0
		for part := range slices.Chunk(slices.Collect(strings.Lines(string(text))), rows) {
			var long [100]byte
			_, _ = rand.Read(long[:])
			if err := os.WriteFile(fmt.Sprintf("%s-%x-%d.csv", strings.TrimSuffix(f, ".csv"), long, n), []byte(strings.Join(part, "")), 0o600); err != nil {
				t.Fatal(err)
			}
			n++
		}
		if err := os.Remove(f); err != nil {
			t.Fatal(err)
		}
	}
}
