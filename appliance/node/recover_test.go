package node

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/testlog"
	"seikan/appliance/testbed/wait"

	"seikan/appliance/cluster"
	"seikan/appliance/config"
	"seikan/db/state"
	"seikan/engine/manage/submit"
)

// stopAt stops a node without a drain or a transfer of leadership.
func (c *testCluster) stopAt(i int) {
	c.nodes[i].close()
	c.nodes[i] = nil
}

func (c *testCluster) configOf(i int) *config.Config {
	return &config.Config{StateDir: filepath.Join(c.dir, "node-"+string(rune('0'+i)))}
}

// When the majority is lost for good, the surviving disk becomes its own cluster. It logs this as an
// error, does not reuse numbers, and rejects the lost nodes with their old disks.
func TestALostMajorityIsRecoveredLoudly(t *testing.T) {
	c := startCluster(t, 3)
	log := testlog.New()
	c.also = slog.NewTextHandler(log, nil)
	j, err := c.nodes[0].services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: `
		env { parallelism = 1 }
		source { FakeSource { row.num = 10, schema { fields { id = bigint } } } }
		sink { Assert { rules { row_rules = [ { rule_type = MIN_ROW, rule_value = 10 } ] } } }`})
	if err != nil {
		t.Fatal(err)
	}
	c.ended(j.ID)
	old := c.nodes[0].Disk.ClusterID()
	epoch, err := c.nodes[0].Jobs().Epoch(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	survivor, lost := c.nodes[0].Raft.ID(), c.configOf(1).StateDir
	if _, err := cluster.Recover(c.configOf(0)); err == nil || !strings.Contains(err.Error(), "is running") {
		t.Errorf("a running node is recovered: %v", err)
	}
	for i := range 3 {
		c.stopAt(i)
	}
	kept := t.TempDir()
	if err := os.CopyFS(kept, os.DirFS(lost)); err != nil {
		t.Fatal(err)
	}
	for i := 1; i < 3; i++ {
		if err := os.RemoveAll(c.configOf(i).StateDir); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := cluster.Recover(c.configOf(1)); err == nil || !strings.Contains(err.Error(), "no state") {
		t.Errorf("an empty directory is recovered: %v", err)
	}
	if _, err := cluster.Recover(c.configOf(0)); err != nil {
		t.Fatal(err)
	}

	c.start(0)
	wait.For(c.t, "the surviving node serves", func() bool { return c.nodes[0].Ready(t.Context()) })
	log.Wait(t, "THIS CLUSTER WAS RECOVERED FROM ONE DISK", old)
	wait.For(c.t, "it begins a new incarnation", func() bool {
		now, err := c.nodes[0].Jobs().Epoch(t.Context())
		i, err2 := c.nodes[0].Jobs().Incarnation(t.Context())
		return err == nil && err2 == nil && now > epoch+1000 && i.Settled && i.ID == c.nodes[0].Disk.ClusterID() && strings.Contains(i.RestoredFrom, old)
	})
	if got, err := c.nodes[0].Jobs().Job(t.Context(), j.ID); err != nil || got.Status != state.Finished {
		t.Errorf("job is %s (%v)", got.Status, err)
	}
	wait.For(t, "the node has noted on its disk that the recovery is complete", func() bool { return c.nodes[0].Disk.LostCluster() == "" })
	if c.nodes[0].Disk.ClusterID() == old {
		t.Errorf("the cluster still has the ID %s", old)
	}

	c.start(2) // with an empty disk
	wait.For(c.t, "the node with an empty disk has joined", func() bool { return c.nodes[2].Disk.ClusterID() == c.nodes[0].Disk.ClusterID() })
	if err := os.CopyFS(lost, os.DirFS(kept)); err != nil {
		t.Fatal(err)
	}
	c.start(1) // with its old disk
	wait.For(c.t, "the lost node stops", func() bool { return c.outdated.Load() != nil })
	if err := *c.outdated.Load(); !strings.Contains(err.Error(), c.nodes[0].Disk.ClusterID()) || !strings.Contains(err.Error(), filepath.Join(lost, "raft")) {
		t.Error(err)
	}
	if c.nodes[1].Disk.ClusterID() != old || c.nodes[1].Ready(t.Context()) {
		t.Error("a lost node takes part again")
	}
	members, err := c.nodes[0].Raft.Members()
	if err != nil || len(members) != 2 {
		t.Errorf("members are %v (%v)", members, err)
	}
	for _, m := range members {
		if m.ID == survivor && !m.Voter {
			t.Error("the survivor has no vote")
		}
	}
}

// lostOfTwo starts two nodes and stops them. The one without the vote is recovered, so that the other one is lost. From now
// on, a node has only itself in its member list, as the lost one in SeaTunnel's guide.
func lostOfTwo(t *testing.T) (c *testCluster, lost, recovered int) {
	t.Helper()
	c = startCluster(t, 2)
	recovered = 1
	if c.voters()[0] == c.nodes[1].Raft.ID() {
		lost, recovered = 1, 0
	}
	c.stopAt(lost)
	c.stopAt(recovered)
	if _, err := cluster.Recover(c.configOf(recovered)); err != nil {
		t.Fatal(err)
	}
	return c, lost, recovered
}

func (c *testCluster) startAlone(i int) {
	c.t.Helper()
	c.listed = c.ports[i : i+1]
	c.start(i)
}

// When a lost node returns, it asks the nodes that it was in a cluster with before it runs jobs, also if its member list does
// not have them.
func TestALostNodeThatListsOnlyItselfDoesNotRunItsJobs(t *testing.T) {
	c, lost, recovered := lostOfTwo(t)
	c.startAlone(recovered)
	wait.For(c.t, "the recovered node serves", func() bool { return c.nodes[recovered].Ready(t.Context()) })
	log := testlog.New()
	c.also = slog.NewTextHandler(log, nil)
	c.startAlone(lost)
	wait.For(c.t, "the lost node stops", func() bool { return c.outdated.Load() != nil })
	if log.Has("this node is the master") {
		t.Error("it was master before that")
	}
}

// If it cannot reach them, it continues alone. It stops as soon as it can.
func TestALostNodeStopsWhenItReachesTheRecoveredOne(t *testing.T) {
	c, lost, recovered := lostOfTwo(t)
	c.startAlone(lost)
	wait.For(c.t, "the lost node serves", func() bool { return c.nodes[lost].Ready(t.Context()) })
	c.startAlone(recovered)
	wait.For(c.t, "the lost node stops", func() bool { return c.outdated.Load() != nil })
}
