package node

import (
	"slices"
	"strings"
	"testing"

	"seikan/appliance/api"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/rpc"
)

// restart stops a node for a restart, starts it again, and reports whether it has announced its return.
func (c *testCluster) restart(i int) (announced bool) {
	c.t.Helper()
	s := c.nodes[i]
	s.StopForRestart(c.t.Context())
	c.start(i)
	c.waitReady(len(c.nodes))
	return s.placement.restarting()
}

// Of two nodes, only the master votes, so it must hand over its vote before the other one can wait for it.
func TestARestartedMasterKeepsItsPipelineUnlessItIsDrained(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	c := startCluster(t, 2)
	ctx := t.Context()
	_, other := c.masterAndOther()
	first := 1 - other
	drain := func(on bool) {
		t.Helper()
		if _, err := c.nodes[first].placement.setDraining(ctx, api.NodeRequest{On: on}); err != nil {
			t.Fatal(err)
		}
	}
	waitForSubtasks := func(i, want int) {
		t.Helper()
		isOther := func(r rpc.TaskReport) bool { return r.Role != rpc.Subtask || r.State != rpc.Running }
		wait.For(t, "the node runs its subtasks", func() bool { return len(slices.DeleteFunc(c.nodes[i].worker.Tasks(), isOther)) == want })
	}
	for range 2 {
		_, err := c.nodes[first].services.Jobs.SubmitText(ctx, submit.Request{Format: "hocon", Text: `
			env { job.mode = STREAMING, job.retry.times = 0 }
			source { FakeSource { row.num = 1, schema { fields { id = bigint } } } }
			sink { Console {} }`})
		if err != nil {
			t.Fatal(err)
		}
	}
	waitForSubtasks(first, 1)
	waitForSubtasks(other, 1)
	wait.For(t, "the master has heard of the other node", func() bool { return len(c.nodes[first].gossip.Members()) == 2 })
	if !c.restart(first) {
		t.Fatal("the restart is not announced")
	}
	waitForSubtasks(first, 1)

	drain(true)
	if c.restart(first) {
		t.Error("a drained node announces its return")
	}
	waitForSubtasks(other, 2)
	wait.For(t, "the drained node is ready, and says how to end the drain", func() bool {
		h := c.nodes[first].Health(ctx)
		return h.Ready && strings.Contains(h.Doing, "--off")
	})
	drain(false)
	c.restart(first)
	if c.nodes[first].info().Draining {
		t.Error("the end of the drain is forgotten")
	}
}
