//go:build faults

package faults

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// withoutReplicas waits until five nodes that are online hold a replica, and returns the others that are online.
func (s *scene) withoutReplicas() (without []*testbed.Node) {
	s.t.Helper()
	wait.NoError(s.t, "five nodes hold a replica", func() error {
		status, err := s.Status()
		without = nil
		replicas := 0
		for _, m := range status.Nodes {
			switch {
			case !m.NoReplica && !m.Reachable:
				return fmt.Errorf("the replica on %s is offline", m.Addr)
			case !m.NoReplica:
				replicas++
			case m.Reachable:
				without = append(without, s.NodeAt(m.Addr))
			}
		}
		if replicas != 5 {
			return fmt.Errorf("%d do (%v)", replicas, err)
		}
		return nil
	})
	return without
}

// beyondReplicas is under for a cluster of six nodes whose job starts on the node without a replica.
func beyondReplicas(t *testing.T, o testbed.Options, l ledgerJob, fault func(*scene)) {
	t.Helper()
	t.Parallel()
	s := &scene{Cluster: testbed.NewCluster(t, 6, o), t: t, ledger: l}
	if err := os.Mkdir(filepath.Join(s.Nodes[0].Data, "backup"), 0o755); err != nil { // see backedUp
		t.Fatal(err)
	}
	s.StartAll()
	s.WaitHealthy()
	s.home = s.withoutReplicas()[0]
	s.master = s.WaitMaster()
	l.Place = s.home
	l.Write(t, s.home.Data)
	s.allow(1)
	s.id = s.Submit(s.home, l.Text())
	s.waitCommitted(1)
	fault(s)
	l.Count(t, s.home.Data, s.finish())
}

func backedUp() testbed.Options {
	o := calm()
	o.Backups = testbed.LocalStorage(testbed.IsolatedData + "/backup")
	return o
}

// loseDisks restarts nodes with empty disks.
func loseDisks(nodes []*testbed.Node) {
	for _, n := range nodes {
		n.Kill()
	}
	for _, n := range nodes {
		n.Wipe()
		n.Start()
	}
}

// restoreAfterLosing takes a backup, destroys disks, and waits until the restored cluster moves rows.
func (s *scene) restoreAfterLosing(nodes []*testbed.Node) {
	s.t.Helper()
	wait.NoError(s.t, "a backup is taken", func() error { return s.master.Call("cluster.backup", "{}", nil) })
	loseDisks(nodes)
	s.WaitHealthy()
	s.withoutReplicas()
	s.more()
	if restores := s.Logged("restored the cluster from a backup"); restores != 1 {
		s.t.Errorf("the backup was restored %d times", restores)
	}
}

// TestANodeWithoutAReplicaOutlivesTheReplicas: a hanging master touches none of its tasks (P4), and after the loss of all
// replicas the node joins the cluster that is restored from the backup.
func TestANodeWithoutAReplicaOutlivesTheReplicas(t *testing.T) {
	beyondReplicas(t, backedUp(), loud(fileTarget()), func(s *scene) {
		old := s.master
		s.succeed("master paused", old.Pause)
		old.Continue()
		s.more()
		firstAttempt(s.t, s.id, s.Others(old))
		s.restoreAfterLosing(s.Others(s.home))
	})
}

// TestFaultsBeyondTheReplicas injects the other faults into a cluster that has a node without a replica. (P1 to P4)
func TestFaultsBeyondTheReplicas(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	t.Run("master", func(t *testing.T) {
		beyondReplicas(t, calm(), loud(sqliteTarget()), func(s *scene) {
			old := s.master
			s.succeed("master cut off", func() { s.Partition(old) })
			s.Heal()
			s.WaitHealthy()
			s.master = s.WaitMaster()
			s.more()
			s.succeed("master killed", s.master.Kill)
			s.home.WaitLogged("this node holds a replica")
			s.more()
			s.undisturbed()
		})
	})
	t.Run("worker", func(t *testing.T) {
		beyondReplicas(t, shared(), ledger(sqliteTarget()), func(s *scene) {
			s.home.Kill()
			s.home.Start()
			s.more()
			s.home.Pause()
			s.hold(3 * shortLease)
			s.home.Continue()
			s.more()
			s.Partition(s.home)
			s.hold(3 * shortLease)
			s.Heal()
			s.more()
		})
	})
	t.Run("spare", func(t *testing.T) {
		o := calm()
		o.Masters = 3
		beyondReplicas(t, o, ledger(fileTarget()), func(s *scene) {
			spare := s.Others(s.home)[3]
			spare.Kill()
			s.withoutReplicas()
			spare.Start()
			spare.WaitLogged("this node holds no replica")
			s.WaitHealthy()
			if !slices.Contains(s.withoutReplicas(), spare) {
				s.t.Error("the former spare still holds a replica")
			}
			s.undisturbed()
		})
	})
	t.Run("all disks", func(t *testing.T) {
		beyondReplicas(t, backedUp(), ledger(sqliteTarget()), func(s *scene) { s.restoreAfterLosing(s.Nodes) })
	})
	t.Run("no backups", func(t *testing.T) {
		t.Parallel()
		s := &scene{Cluster: testbed.StartCluster(t, 6, calm()), t: t}
		survivor := s.withoutReplicas()[0]
		loseDisks(s.Others(survivor))
		for _, n := range s.Nodes {
			n.WaitLogged("no backups are configured", "To start with an empty state")
		}
		if metrics, err := survivor.Metrics("node_count"); err != nil || metrics["node_count"] != 6 {
			t.Errorf("without a replica anywhere, the metrics are %v: %v", metrics, err)
		}
		if formed := s.Logged("formed a new cluster"); formed != 1 {
			t.Errorf("%d clusters were formed", formed)
		}
		loseDisks([]*testbed.Node{survivor}) // the remedy
		s.WaitHealthy()
	})
}

// TestAClusterBeyondItsReplicasIsUpgraded upgrades six nodes one by one, beginning with the node that has no replica.
func TestAClusterBeyondItsReplicasIsUpgraded(t *testing.T) {
	seeds.Variation(t)
	upgradingNodes(t, 6, testbed.Previous, fileTarget(), func(s *scene) {
		first := s.withoutReplicas()[0]
		s.becomes(first, newProgram)
		for _, n := range s.Others(first) {
			s.becomes(n, newProgram)
		}
		s.withoutReplicas()
	})
}

// TestAnUpgradeDropsSurplusReplicas stops and upgrades six nodes of 0.3.0, each of which has a replica.
func TestAnUpgradeDropsSurplusReplicas(t *testing.T) {
	const beforeBoundedReplicas = "eca912ca"
	upgradingNodes(t, 6, beforeBoundedReplicas, fileTarget(), func(s *scene) {
		s.upgradeStopped()
		s.withoutReplicas()[0].WaitLogged("holds no replica")
		s.more()
	})
}
