package node

import (
	"errors"
	"testing"
	"time"

	"seikan/appliance/config"
	"seikan/db/state"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/checkpoint"
)

// Retention fails on a follower; what the leader deletes disappears on all nodes.
func TestHistoryLeavesACluster(t *testing.T) {
	c := startCluster(t, 3, func(cfg *config.Config) {
		cfg.HistoryJobExpire = time.Millisecond
		cfg.History = config.History{MaxJobs: 10, MaxEvents: 1000, Archive: true}
	})
	j, err := c.nodes[1].services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: `env {}
		source { FakeSource { row.num = 10, schema { fields { id = bigint } } } }
		sink { Assert { rules { row_rules = [ { rule_type = MIN_ROW, rule_value = 10 } ] } } }`})
	if err != nil {
		t.Fatal(err)
	}
	c.ended(j.ID)
	for _, s := range c.nodes {
		if err := s.leader.retention().Pass(t.Context()); (err == nil) != s.Raft.IsLeader() {
			t.Errorf("leader %v: %v", s.Raft.IsLeader(), err)
		}
	}
	for i, s := range c.nodes {
		if _, err := s.Jobs().Job(t.Context(), j.ID); !errors.Is(err, state.ErrNotFound) {
			t.Errorf("node %d knows the job: %v", i, err)
		}
	}
	files, err := c.nodes[0].Blobs.List(t.Context(), checkpoint.History+state.ArchiveRuns+"/", "", 10)
	if err != nil || len(files.Objects) != 1 {
		t.Errorf("archived are %+v (%v)", files.Objects, err)
	}
}
