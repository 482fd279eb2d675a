package node

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/api"
	"seikan/db"
	"seikan/db/state"
	"seikan/engine/manage/submit"
)

// TestADrainedNodeIsLeftWithoutARowReadTwice drains every node that has tasks, including the master. The job
// must not fail, and resumes from a checkpoint each time.
func TestADrainedNodeIsLeftWithoutARowReadTwice(t *testing.T) {
	c := startCluster(t, 3)
	ctx := t.Context()
	job, err := c.nodes[0].services.Jobs.SubmitText(ctx, submit.Request{Format: "hocon", Text: `
		env { parallelism = 2, job.retry.times = 0, read_limit.rows_per_second = 600 }
		source { FakeSource { row.num = 3000, split.num = 3, schema { fields { id = bigint, name = string } } } }
		sink { Assert { rules { field_rules = [ { field_name = id, field_type = bigint, field_value = [ { rule_type = NOT_NULL } ] } ] } } }`})
	if err != nil {
		t.Fatal(err)
	}
	tasksOn := func(addr string) (n int) {
		views, err := c.nodes[0].clusterAPI.Nodes(ctx)
		if err != nil {
			return -1
		}
		for _, v := range views {
			for _, task := range v.Tasks {
				if v.Info.Addr == addr && !task.State.Ended() {
					n++
				}
			}
		}
		return n
	}
	nodes := slices.Clone(c.nodes)
	slices.SortFunc(nodes, func(a, b *Server) int { // the master first
		switch {
		case a.Raft.IsLeader():
			return -1
		case b.Raft.IsLeader():
			return 1
		}
		return 0
	})
	for _, s := range nodes[:2] {
		wait.For(c.t, "the pipeline runs", func() bool {
			rows, err := s.Jobs().Pipelines(ctx, job.ID)
			return err == nil && slices.ContainsFunc(rows, func(p state.Pipeline) bool { return p.ID == 1 && p.Status == state.PipelineRunning })
		})
		if _, err := s.placement.drainNode(ctx, api.NodeRequest{Node: s.Addr(), On: true}); err != nil {
			t.Fatal(err)
		}
		wait.For(c.t, "no task is on the drained node, nor is it the master", func() bool {
			return tasksOn(s.Addr()) == 0 && !s.Raft.IsLeader() && c.nodes[0].MasterAddr() != ""
		})
		wait.For(c.t, "the node knows its master, which refuses", func() bool {
			_, err := nodes[2].clusterAPI.transfer(ctx, api.NodeRequest{Node: s.Addr()})
			if err == nil {
				t.Error("leadership is handed to a drained node")
			}
			return err == nil || strings.Contains(err.Error(), "is drained")
		})
	}
	if j := c.ended(job.ID); j.Status != state.Finished || !strings.Contains(j.Metrics, `"SourceReceivedCount#fake":6000`) {
		t.Errorf("job is %s: %s %s", j.Status, j.Error, j.Metrics)
	}
	events, err := c.nodes[2].Jobs().Events(ctx, job.ID, 0, 1000)
	if err != nil {
		t.Fatal(err)
	}
	moved := 0
	for _, e := range events {
		switch state.FailureReason(e.Kind) {
		case state.ReasonMoved:
			moved++
		case state.ReasonFailure, state.ReasonOffline:
			t.Errorf("%s: %s", e.Kind, e.Message)
		}
	}
	if moved == 0 {
		t.Error("nothing was moved")
	}
}

// A request for a transfer reaches a former master if its sender has not heard of the election yet.
func TestANodeThatMustNotLeadRefusesATransferToItself(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 2) // only the master votes, so no election can change the roles
	master, other := c.masterAndOther()
	toItself := func(s *Server) error {
		_, err := s.quorum.HandOver(t.Context(), api.NodeRequest{Node: s.Raft.ID()})
		return err
	}
	if err := toItself(c.nodes[other]); !errors.Is(err, db.ErrNotLeader) {
		t.Errorf("a follower answers a transfer to itself with %v", err)
	}
	wait.NoError(t, "the master accepts a transfer to itself", func() error { return toItself(master) })
	master.placement.drained.Store(true)
	wait.For(t, "the drained master refuses a transfer to itself", func() bool {
		err := toItself(master)
		return err != nil && strings.Contains(err.Error(), "is drained")
	})
}
