//go:build faults

package faults

import (
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/netns"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// olderSchema is an unreleased commit that cannot read today's schema of the state store, as all releases can.
const olderSchema = "a5a11f9"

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

// upgrading is under for a cluster with old programs, which have no gates. The job is so slow that it would take five minutes,
// and is restored with a higher read limit after the upgrade.
func upgrading(t *testing.T, commit string, to Target, upgrade func(*scene)) {
	l := ledger(to)
	l.Rate, l.SkipCounters = 50, true
	under(t, 3, upgradeFrom(t, commit, oldProgram), l, func(s *scene) {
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
			upgrading(t, release, fileTarget(), func(s *scene) {
				for _, n := range s.Nodes {
					n.Stop()
					n.Program = newProgram
				}
				s.StartAll()
				s.WaitHealthy()
				s.more()
			})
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

// TestTheSchemaFollowsTheOldestProgram upgrades from a program with an older schema: the schema must change
// once no node of the old version is left.
func TestTheSchemaFollowsTheOldestProgram(t *testing.T) {
	upgrading(t, olderSchema, fileTarget(), func(s *scene) {
		migrated := func() bool {
			return s.Logged("migrated the schema of the state store")+s.Logged("schema of the state store was raised") > 0
		}
		last := s.Others(s.home)[1]
		s.becomes(s.Others(s.home)[0], newProgram)
		s.becomes(s.home, newProgram)
		if migrated() {
			s.t.Error("the schema was migrated beside an old program")
		}
		s.becomes(last, newProgram)
		wait.For(s.t, "the schema is migrated", migrated)
		s.more()
	})
}

// TestOldNodeCannotDamageANewerStore adds a node of an old version that does not support the current schema: it
// never becomes ready, and the other nodes are not affected.
func TestOldNodeCannotDamageANewerStore(t *testing.T) {
	under(t, 3, upgradeFrom(t, olderSchema, newProgram), loud(fileTarget()), func(s *scene) {
		s.apart()
		n := s.Others(s.master, s.home)[0]
		a := testbed.Answer(s.Cluster, n.About)
		n.Stop()
		n.Program = oldProgram
		n.Start()
		s.more()
		if err := s.master.Transfer(a.Node); err != nil {
			s.t.Log(err)
		}
		s.more()
		s.becomes(n, newProgram)
		s.undisturbed()
	})
}
