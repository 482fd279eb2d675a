//go:build faults

package faults

import (
	"regexp"
	"testing"

	"seikan/appliance/testbed"
)

// alarm matches log lines that may page someone.
var alarm = regexp.MustCompile(`(?m)^\[[^\]]*\] \S+ \S+ (WARN|ERROR) .*$`)

// TestOrdinaryStartsAndStopsAlarmNobody forms a cluster, restarts a follower and the master gracefully, and
// stops all nodes. Nothing is wrong, so the logs must have no warnings, except about connections to a stopped
// node.
func TestOrdinaryStartsAndStopsAlarmNobody(t *testing.T) {
	t.Parallel()
	c := testbed.StartCluster(t, 3, calm())
	again := func(n *testbed.Node) {
		n.Stop()
		c.WaitMaster(c.Others(n)...)
		n.Start()
		c.WaitHealthy()
	}
	again(c.Others(c.WaitMaster())[0])
	again(c.WaitMaster())
	for _, n := range c.Nodes {
		n.Stop()
	}
	for _, n := range c.Nodes {
		for _, line := range alarm.FindAllString(n.Log(), -1) {
			t.Errorf("node %d: %s", n.Index, line)
		}
	}
}
