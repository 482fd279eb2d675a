package node

import (
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/api"
	"seikan/engine/runtime/rpc"
)

// Changes of a node's tags, and the end of its drain, apply to the next job that is submitted: the master knows
// about them when the call returns.
func TestTheMasterKnowsOfANodeWhatWasAnswered(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 2)
	ctx, node := t.Context(), c.nodes[1]
	known := func() (i rpc.NodeInfo) {
		views, err := c.nodes[0].clusterAPI.Nodes(ctx)
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range views {
			if v.Info.ID == node.Raft.ID() {
				i = v.Info
			}
		}
		return i
	}
	for _, zone := range []string{"a", "b"} {
		if err := (restBackend{node}).UpdateTags(ctx, map[string]string{"zone": zone}); err != nil {
			t.Fatal(err)
		}
		if got := known().Tags["zone"]; got != zone {
			t.Errorf("tagged over REST %s, known as %q", zone, got)
		}
		if _, err := c.nodes[0].placement.tagNode(ctx, api.NodeRequest{Node: node.Addr(), Tags: map[string]string{"zone": zone + zone}}); err != nil {
			t.Fatal(err)
		}
		if got := known().Tags["zone"]; got != zone+zone {
			t.Errorf("tagged %s, known as %q", zone+zone, got)
		}
	}
	if _, err := c.nodes[0].placement.drainNode(ctx, api.NodeRequest{Node: node.Addr(), On: true}); err != nil {
		t.Fatal(err)
	}
	wait.For(c.t, "the node is drained", func() bool { return known().Draining })
	if _, err := c.nodes[0].placement.drainNode(ctx, api.NodeRequest{Node: node.Addr()}); err != nil || known().Draining {
		t.Errorf("the node takes tasks again, and the master thinks it is drained (%v)", err)
	}
}
