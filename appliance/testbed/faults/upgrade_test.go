//go:build faults

package faults

import (
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/netns"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// Indexes of the programs below.
const (
	oldProgram = iota
	newProgram
)

// upgradeFrom returns the options for a cluster whose nodes can run a commit or the current program, and start with first.
func upgradeFrom(t *testing.T, commit string, first int) testbed.Options {
	t.Helper()
	netns.Require(t)
	o := calm()
	o.Programs = []string{testbed.At(t, commit), testbed.Failpoints(t)}
	o.Program = first
	return o
}

// becomes stops a node gracefully, starts it with another program, and waits until the job commits more rows.
func (s *scene) becomes(n *testbed.Node, program int) {
	s.t.Helper()
	n.Stop()
	n.Program = program
	n.Start()
	s.WaitHealthy()
	s.more()
}

// upgradeStopped stops all nodes, starts them with the current program, and waits until the job commits more rows.
func (s *scene) upgradeStopped() {
	s.t.Helper()
	for _, n := range s.Nodes {
		n.Stop()
		n.Program = newProgram
	}
	s.StartAll()
	s.WaitHealthy()
	s.more()
}

// upgrading is under for a cluster with old programs, which have no gates. The job is so slow that it would take five minutes,
// and is restored with a higher read limit after the upgrade.
func upgrading(t *testing.T, commit string, to Target, upgrade func(*scene)) {
	upgradingNodes(t, 3, commit, to, upgrade)
}

func upgradingNodes(t *testing.T, n int, commit string, to Target, upgrade func(*scene)) {
	l := ledger(to)
	l.Rate, l.SkipCounters = 50, true
	under(t, n, upgradeFrom(t, commit, oldProgram), l, func(s *scene) {
		upgrade(s)
		if err := s.home.Savepoint(s.id); err != nil {
			s.t.Fatal(err)
		}
		s.WaitStatus(s.id, "SAVEPOINT_DONE")
		fast := l
		fast.Rate = l.Rows
		if err := s.home.Restore(s.id, fast.Text()); err != nil {
			s.t.Fatal(err)
		}
	})
}

// TestNodesAreUpgradedOneByOne upgrades one node after the other from the previous release while a job runs, and
// downgrades one in between.
func TestNodesAreUpgradedOneByOne(t *testing.T) {
	upgrading(t, testbed.Previous, fileTarget(), func(s *scene) {
		third := s.Others(s.home)[1]
		s.becomes(s.Others(s.home)[0], newProgram)
		s.becomes(third, newProgram)
		s.becomes(third, oldProgram) // two versions, either may lead
		s.becomes(s.home, newProgram)
		s.becomes(third, newProgram)
	})
}

// TestAStoppedClusterIsUpgradedFromAnyRelease stops all nodes while a job runs, and starts them with the current program.
func TestAStoppedClusterIsUpgradedFromAnyRelease(t *testing.T) {
	seeds.Variation(t) // the package releases opens a node of each release
	t.Parallel()
	for _, release := range testbed.Releases() {
		t.Run(release, func(t *testing.T) {
			upgrading(t, release, fileTarget(), (*scene).upgradeStopped)
		})
	}
}

// TestUpgradeCanBeRolledBack upgrades all nodes but one, and then downgrades each of them.
func TestUpgradeCanBeRolledBack(t *testing.T) {
	seeds.Variation(t) // TestNodesAreUpgradedOneByOne downgrades one node
	upgrading(t, testbed.Previous, sqliteTarget(), func(s *scene) {
		changed := []*testbed.Node{s.home, s.Others(s.home)[0]}
		for _, program := range []int{newProgram, oldProgram} {
			for _, n := range changed {
				s.becomes(n, program)
			}
		}
	})
}

// TestARollingUpgradeCannotSkipARelease: the node exits, and works again with its former program.
func TestARollingUpgradeCannotSkipARelease(t *testing.T) {
	upgrading(t, testbed.Expired, fileTarget(), func(s *scene) {
		n := s.Others(s.home)[0]
		n.Stop()
		n.Program = newProgram
		n.Start()
		wait.For(s.t, "the node exits", func() bool { return n.Exit() != nil })
		if n.Exit().Success() || n.Logged("runs "+testbed.ExpiredVersion, "upgrade all nodes to", "stop all nodes") == 0 {
			s.t.Errorf("%v:\n%s", n.Exit(), n.Log())
		}
		n.Program = oldProgram
		n.Start()
		s.WaitHealthy()
		s.more()
	})
}

// TestAnExpiredNodeReturns: a node has missed the upgrade of its stopped cluster. The others reject it, and restart beside it.
func TestAnExpiredNodeReturns(t *testing.T) {
	upgrading(t, testbed.Expired, fileTarget(), func(s *scene) {
		old := s.Others(s.home)[0]
		for _, n := range s.Nodes {
			n.Stop()
		}
		for _, n := range s.Others(old) {
			n.Program = newProgram
			n.Start()
		}
		s.more()
		old.Start()
		wait.For(s.t, "the node is rejected", func() bool {
			return s.home.Logged("runs "+testbed.ExpiredVersion, "upgrade that node") > 0
		})
		s.more()
		s.home.Stop()
		s.home.Start()
		wait.For(s.t, "the restarted node has a master", func() bool {
			a, err := s.home.About()
			return err == nil && a.Ready
		})
		s.more()
		if a := testbed.Answer(s.Cluster, old.About); a.Ready || a.Master != "" {
			s.t.Errorf("the old node takes part: %+v", a)
		}
		s.becomes(old, newProgram)
	})
}
