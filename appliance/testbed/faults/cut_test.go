//go:build faults

package faults

import (
	"testing"

	"seikan/appliance/testbed/seeds"
)

// TestACutNetworkTouchesNoTaskElsewhere disconnects nodes without tasks of the job. (P3, P4)
func TestACutNetworkTouchesNoTaskElsewhere(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for name, cut := range map[string]func(*scene){
		"leader": func(s *scene) {
			old := s.master
			s.succeed("master cut off", func() { s.Partition(old) })
			s.more()
		},
		// Its workers have only just connected to it.
		"new leader": func(s *scene) {
			s.lead(s.Others(s.master, s.home)[0])
			old := s.master
			s.succeed("new master cut off", func() { s.Partition(old) })
			s.more()
		},
		"follower": func(s *scene) {
			s.Partition(s.Others(s.master, s.home)[0])
			s.more()
			s.more()
		},
		"leader to follower": func(s *scene) {
			s.OneWay(s.master, s.Others(s.master, s.home)[0])
			s.more()
			s.hold(3 * shortLease)
		},
		"follower to leader": func(s *scene) {
			s.OneWay(s.Others(s.master, s.home)[0], s.master)
			s.more()
			s.hold(3 * shortLease)
		},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "new leader" && name != "follower to leader" {
				seeds.Variation(t)
			}
			under(t, 3, calm(), loud(sqliteTarget()), func(s *scene) {
				s.apart()
				cut(s)
				s.Heal()
				s.undisturbed()
			})
		})
	}
}

// TestACutNetworkSplitsNothing disconnects the node with the tasks, or each direction between it and the
// master, for shorter and for much longer than the lease. (P3)
func TestACutNetworkSplitsNothing(t *testing.T) {
	t.Parallel()
	for name, cut := range map[string]func(*scene){
		"worker":           func(s *scene) { s.Partition(s.home) },
		"worker to leader": func(s *scene) { s.OneWay(s.home, s.master) },
		"leader to worker": func(s *scene) { s.OneWay(s.master, s.home) },
		"leader with the tasks": func(s *scene) {
			s.together()
			s.Partition(s.home)
		},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "leader to worker" && name != "leader with the tasks" {
				seeds.Variation(t)
			}
			under(t, 3, shared(), ledger(sqliteTarget()), func(s *scene) {
				s.apart()
				cut(s)
				s.hold(5 * shortLease)
				s.Heal()
				s.more()
			})
		})
	}
}
