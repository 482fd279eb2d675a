//go:build processes

package growth

import (
	"flag"
	"fmt"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/appliance/api"
	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
)

var jobsEach = flag.Int("jobs-each", 50, "number of jobs with which each worker of BenchmarkJobsOfOtherNodes begins")

// BenchmarkJobsOfOtherNodes measures the CPU of two workers, with and without a replica, before and after two others get ten
// times the idle jobs. All nodes are processes. Run it with -benchtime 1x.
func BenchmarkJobsOfOtherNodes(b *testing.B) {
	c := &pinnedJobs{Cluster: testbed.StartCluster(b, masters+4, asInstalled(b)), b: b}
	without := c.WaitNode("a worker without a replica", func(n api.NodeStatus) bool { return n.NoReplica })
	c.start(*jobsEach, c.Nodes[masters:])
	with := c.WaitNode("a worker with a replica", func(n api.NodeStatus) bool { return !n.NoReplica && !n.Voter })
	before := cpuShares(b, *window, without.PID(), with.PID())
	c.start(9**jobsEach, c.Others(without, with)[masters:])
	after := cpuShares(b, *window, without.PID(), with.PID())
	for i, name := range []string{"no-replica", "replica"} {
		report(b, before[i], name+"-before-%core")
		report(b, after[i], name+"-after-%core")
		report(b, 100*(after[i]/before[i]-1), name+"-growth-%")
	}
}

// pinnedJobs is a cluster whose jobs each name their node.
type pinnedJobs struct {
	*testbed.Cluster
	b    *testing.B
	jobs int
}

// start starts a number of idle jobs on each node, and waits until they have come to rest.
func (c *pinnedJobs) start(each int, nodes []*testbed.Node) {
	master := c.WaitMaster()
	var submits errgroup.Group
	submits.SetLimit(clients)
	for i := range each * len(nodes) {
		c.jobs++
		id := c.jobs
		env := fmt.Sprintf("memory.bytes = 1048576, tag_filter { place = node-%d }", nodes[i%len(nodes)].Index)
		submits.Go(func() error { return master.Submit(fmt.Sprint(id), jobText(idle, id, env)) })
	}
	check(c.b, submits.Wait())
	time.Sleep(3 * defaultInterval) // no job skips a checkpoint before its third barrier, and the answer below is large
	wait.NoError(c.b, "all jobs skip their checkpoints", func() error {
		status, err := master.Status()
		skipping := 0
		for _, n := range status.Nodes {
			for _, task := range n.Tasks {
				if task.CurrentCheckpoint != 0 {
					skipping++
				}
			}
		}
		if err == nil && skipping != c.jobs {
			return fmt.Errorf("%d of %d", skipping, c.jobs)
		}
		return err
	})
}
