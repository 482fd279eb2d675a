//go:build faults

package faults

import (
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

// TestAFullDiskStopsItsNodeAlone fills the state disk of a node: the node exits with an error that says why,
// the others keep running, and the node comes back once there is space again.
func TestAFullDiskStopsItsNodeAlone(t *testing.T) {
	t.Parallel()
	for name, choose := range map[string]func(*scene) *testbed.Node{
		"master":   func(s *scene) *testbed.Node { return s.master },
		"follower": func(s *scene) *testbed.Node { return s.Others(s.master, s.home)[0] },
		"worker":   func(s *scene) *testbed.Node { return s.home },
	} {
		t.Run(name, func(t *testing.T) {
			if name == "follower" {
				seeds.Variation(t)
			}
			o := calm()
			o.StateMiB = 64
			under(t, 3, o, loud(fileTarget()), func(s *scene) {
				s.apart()
				n := choose(s)
				n.FillDisk()
				n.WaitExit()
				n.WaitLogged("disk")
				s.WaitMaster(s.Others(n)...)
				if n != s.home {
					s.more()
				}
				n.FreeDisk()
				n.Start()
				s.more()
				if n != s.home {
					s.undisturbed()
				}
			})
		})
	}
}

// TestASlowDiskIsWaitedFor gives nodes disks with slow syncs: operations take longer, but nothing is lost.
func TestASlowDiskIsWaitedFor(t *testing.T) {
	t.Parallel()
	for name, choose := range map[string]func(*scene) ([]*testbed.Node, time.Duration){
		"follower": func(s *scene) ([]*testbed.Node, time.Duration) {
			return s.Others(s.master, s.home)[:1], 200 * time.Millisecond
		},
		"worker": func(s *scene) ([]*testbed.Node, time.Duration) {
			return []*testbed.Node{s.home}, 200 * time.Millisecond
		},
		"all": func(s *scene) ([]*testbed.Node, time.Duration) { return s.Nodes, 20 * time.Millisecond },
	} {
		t.Run(name, func(t *testing.T) {
			if name != "worker" {
				seeds.Variation(t)
			}
			under(t, 3, shared(), ledger(fileTarget()), func(s *scene) {
				s.apart()
				slow, sync := choose(s)
				for _, n := range slow {
					n.Kill()
					n.Sync = sync
				}
				for _, n := range slow {
					n.Start()
				}
				s.more()
				s.more()
			})
		})
	}
}

// TestSlowDisksEverywhereElectAMaster gives every node a disk whose syncs take 200 ms, from the start or after
// the nodes have measured a fast one. They must replace a master that dies, and finish a job. (P1, P2)
func TestSlowDisksEverywhereElectAMaster(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const sync = 200 * time.Millisecond
	l := ledger(fileTarget())
	l.Every = 2 * time.Second
	for name, later := range map[string]bool{"from the start": false, "later": true} {
		t.Run(name, func(t *testing.T) {
			if !later {
				seeds.Variation(t)
			}
			o := calm()
			if !later {
				o.Sync = sync
			}
			under(t, 3, o, l, func(s *scene) {
				s.apart()
				if later {
					for _, n := range s.Nodes {
						n.SlowDown(sync)
					}
				}
				s.master.Kill()
				s.measure("master killed, all disks slow, new master", func() { s.master = s.WaitMaster(s.Others(s.master)...) })
				s.more()
			})
		})
	}
}
