//go:build faults

package faults

import (
	"fmt"
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

// TestResumedNodeDoesNotDuplicateRows pauses nodes for shorter and longer than the lease. A node that resumes must
// not do what another one may be doing by then. (P3)
func TestResumedNodeDoesNotDuplicateRows(t *testing.T) {
	t.Parallel()
	for _, leases := range seeds.Plus([]float64{3}, 0.5, 8, 20) {
		long := time.Duration(leases * float64(shortLease))
		t.Run(fmt.Sprintf("worker/%v", long), func(t *testing.T) {
			under(t, 3, shared(), ledger(sqliteTarget()), func(s *scene) {
				s.apart()
				s.home.Pause()
				s.hold(long)
				s.home.Continue()
				s.more()
			})
		})
		t.Run(fmt.Sprintf("master/%v", long), func(t *testing.T) {
			under(t, 3, calm(), loud(fileTarget()), func(s *scene) {
				s.apart()
				old := s.master
				if long < shortLease { // too short for an election
					old.Pause()
					rows := printed(s.home)
					s.allow(rows)
					waitPrinted(s.t, s.home, rows+1)
				} else {
					s.succeed("master paused", old.Pause)
				}
				s.hold(long)
				old.Continue()
				s.WaitMaster()
				s.undisturbed()
			})
		})
		t.Run(fmt.Sprintf("master with the tasks/%v", long), func(t *testing.T) {
			under(t, 3, shared(), ledger(fileTarget()), func(s *scene) {
				s.together()
				s.home.Pause()
				s.hold(long)
				s.home.Continue()
				s.more()
			})
		})
	}
}

// TestIdleTaskOutlastsAPauseOfAllMasters pauses the only master until the worker's lease has expired. (P4)
func TestIdleTaskOutlastsAPauseOfAllMasters(t *testing.T) {
	t.Parallel()
	o := shared()
	o.Masters = 1
	o.Lease = 4 * shortLease
	c := testbed.StartCluster(t, 2, o)
	master, worker := c.Nodes[0], c.Nodes[1]
	id := c.Submit(master, `env { job.mode = STREAMING, checkpoint.interval = 200 }
source { FakeSource { row.num = 1, schema { fields { id = int } } } }
sink { Console {} }`)
	c.WaitTasks(id, 2)
	master.Pause()
	worker.WaitLogged("pausing the tasks on this node")
	master.Continue()
	worker.WaitLogged("the tasks that the master has confirmed continue")
	if worker.Logged("stopping task") > 0 {
		t.Error("the worker has stopped a task")
	}
	firstAttempt(t, id, c.Nodes)
}

// TestOnlyNodeKeepsItsTasksThroughAPause pauses a cluster of one node while it writes. (P4)
func TestOnlyNodeKeepsItsTasksThroughAPause(t *testing.T) {
	under(t, 1, shared(), ledger(sqliteTarget()), func(s *scene) {
		s.home.Pause()
		s.hold(3 * shortLease)
		s.home.Continue()
		s.undisturbed()
	})
}
