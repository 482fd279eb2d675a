//go:build faults

package faults

import (
	"slices"
	"testing"

	"seikan/appliance/testbed"
)

// TestMastersRunNoTasksAndWorkersDoNotVote kills a master and a worker of a cluster with separate roles. The
// job must finish with all rows.
func TestMastersRunNoTasksAndWorkersDoNotVote(t *testing.T) {
	o := shared()
	o.Masters = 3
	s := startSpread(t, 5, o, 2)
	masters, workers := s.Nodes[:3], s.Nodes[3:]
	for n := range s.tasks {
		if !slices.Contains(workers, n) {
			t.Errorf("tasks run on node %d, a master", n.Index)
		}
	}
	for _, m := range testbed.Answer(s.Cluster, workers[0].Status).Nodes {
		if slices.Contains(workers, s.NodeAt(m.Addr)) && m.Voter {
			t.Errorf("%s votes, a worker", m.Addr)
		}
	}
	master := s.WaitMaster(masters...)
	master.Kill()
	s.WaitMaster(s.Others(master, workers[0], workers[1])...)
	workers[1].Kill()
	left := s.Others(master, workers[1])
	waitMoved(t, s.Cluster, s.id, workers[1], left)
	s.finish(left)
}
