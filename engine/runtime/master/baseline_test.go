package master

import (
	"crypto/sha256"
	"encoding/hex"
	"log/slog"
	"testing"

	"seikan/db/state"
	"seikan/engine/plan"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
)

// A restored run starts with the counters of its checkpoints, and rates must leave them out.
func TestRestoredRunKnowsItsBaselineCounters(t *testing.T) {
	t.Parallel()
	c, _ := leading(t)
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	job, err := c.Jobs.CreateJob(ctx, state.Submit{ID: "1", Name: "n", Mode: "BATCH", Text: "{}", TextFormat: "json"}, "op")
	must(err)
	for id := range int64(2) { // the second has no checkpoint
		p, err := c.Jobs.StartAttempt(ctx, "1", id+1)
		must(err)
		if id > 0 {
			break
		}
		rows := checkpoint.NewRows(c.Jobs, "1", 1, p.Attempt)
		n, err := rows.Begin(ctx, record.Checkpoint, 0)
		must(err)
		m := checkpoint.Manifest{JobID: "1", Pipeline: 1, Checkpoint: n, Counters: map[string]int64{"SourceReceivedCount#t": 7}}
		text, err := m.Encode()
		must(err)
		sum := sha256.Sum256(text)
		must(rows.Complete(ctx, n, checkpoint.Ref{Name: "m", Size: int64(len(text)), SHA256: hex.EncodeToString(sum[:]), Inline: text}))
	}
	built := &plan.Plan{Pipelines: []*plan.Pipeline{{ID: 1}, {ID: 2}}}
	before := func() map[string]int64 {
		s := PlanSummary{Baseline: baselineFromManifests(ctx, c.Jobs, c.Blobs, job, built, slog.New(slog.DiscardHandler))}
		job.Shape = s.encode()
		return BaselineCounters(job)
	}
	if got := before(); got != nil {
		t.Errorf("a fresh run begins with %v", got)
	}
	job.RestoredFrom = "latest"
	if got := before(); len(got) != 1 || got["SourceReceivedCount#t"] != 7 {
		t.Errorf("a restored run begins with %v", got)
	}
}
