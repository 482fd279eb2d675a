//go:build processes

package endtoend

import (
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"

	"seikan/storage/open"
)

// Disaster recovery: every node is killed and loses its disk. Only the configuration and the storage with
// checkpoints and backups are left.

func TestAllDisksLost(t *testing.T) {
	t.Parallel()
	seeds.Each(t, 1, 5, func(t *testing.T, seed uint64) { loseAllDisks(t, open.Local, rand.New(rand.NewPCG(seed, 2))) })
}

// TestABackupIsForAClusterWithoutState: a backup never overwrites live data, and another cluster cannot use it.
// (P1)
func TestABackupIsForAClusterWithoutState(t *testing.T) {
	t.Parallel()
	keys, folder := storageKeys(t, open.Local)
	c := startCluster(t, 3, withBackups(keys, folder, "recovery"))
	one := c.file("one.conf", oneRow)
	c.Nodes[0].Run("seatunnel.sh", "-c", one, "--set-job-id", "1")
	if out := c.Nodes[1].Run("seikan", "backup", "now"); !strings.Contains(out, "copied/state/") || !strings.Contains(out, "verified") {
		t.Errorf("backup now: %s", out)
	}
	c.Nodes[0].Run("seatunnel.sh", "-c", one, "--set-job-id", "2") // the backup does not have it yet if this is fast enough
	c.KillAll()
	c.StartAll()
	if got := c.status("2"); got != "FINISHED" {
		t.Errorf("after all nodes were killed a job that had ended is %q", got)
	}

	c.Nodes[2].Wipe()
	c.Nodes[2].Start()
	c.WaitHealthy()
	for i := range c.Nodes {
		if restored(c.Nodes[i]) {
			t.Errorf("node %d has restored a backup over live data", i)
		}
	}
	for _, want := range []string{"is running: stop it first", "never restored over live data"} {
		if out, err := c.Nodes[2].Try("seikan", "restore"); err == nil || !strings.Contains(out, want) {
			t.Errorf("seikan restore on a node with state, expected %q: %v, %s", want, err, out)
		}
		c.Nodes[2].Kill()
	}
	c.Nodes[2].Start()
	c.WaitHealthy()
	for _, args := range [][]string{{"backup", "list"}, {"backup", "verify"}, {"checkpoint", "list", "-m", "cluster"}, {"checkpoint", "verify", "-m", "cluster"}} {
		c.Nodes[0].Run("seikan", args...)
	}

	other := newCluster(t, 1, withBackups(keys, folder, "another"))
	other.Nodes[0].Start()
	wait.For(other.t, "the backup is refused", func() bool { return strings.Contains(other.Nodes[0].Log(), "the backup belongs to another cluster") })
	if text := other.Nodes[0].Log(); !strings.Contains(text, "clusterName") || restored(other.Nodes[0]) {
		t.Errorf("another cluster says:\n%s", text)
	}

	// A smaller cluster, restored by command after the first one is dead.
	o := withBackups(keys, folder, "recovery")
	o.Backups = nil
	smaller := newCluster(t, 1, o)
	smaller.takeKey(c)
	if out, err := smaller.Nodes[0].Try("seikan", "restore", "--from", filepath.Join(folder, "imap"), "--cluster", "copied"); err == nil || !strings.Contains(out, "still running") || !strings.Contains(out, "--force") {
		t.Errorf("a cluster that lives is begun a second time: %v, %s", err, out)
	}
	c.KillAll()
	smaller.Nodes[0].Run("seikan", "restore", "--from", filepath.Join(folder, "imap"), "--cluster", "copied")
	smaller.StartAll()
	if got := smaller.status("1"); got != "FINISHED" || !restored(smaller.Nodes[0]) {
		t.Errorf("in the smaller cluster the job is %q", got)
	}
}
