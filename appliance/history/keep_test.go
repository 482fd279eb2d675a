package history

import (
	"context"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/db/views"
)

// A node that has just started gets the reports of the others before it knows their jobs.
func TestReportsWaitForTheirJobs(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 1)
	now := time.Now()
	rows := int64(5)
	reported := []views.Batch{{Tasks: []views.Task{{JobID: "9", Pipeline: 1, Attempt: 1, Role: "chain", Node: "n2", Status: "FINISHED", StartMS: now.UnixMilli()}},
		Checkpoints: []views.Checkpoint{{JobID: "9", Pipeline: 1, ID: 1, Status: "COMPLETED", TriggerMS: now.UnixMilli()}},
		Measures:    []views.Measures{{Node: "n2", AtMS: now.UnixMilli(), Minute: true, Jobs: []views.Sample{{JobID: "9", Pipeline: 1, Vertex: 1, RowsOut: &rows}}}}}}
	k := &Keeper{Copy: c.Copy, Log: c.Log, Now: func() time.Time { return now }, Kept: time.Hour, MetricsKept: time.Hour,
		Self:  func() views.Node { return views.Node{ID: "n1"} },
		Nodes: func() []views.Node { return nil }, Collect: func(context.Context) ([]views.Batch, error) {
			out := reported
			reported = nil
			return out, nil
		}}
	const counts = "SELECT (SELECT count(*) FROM tasks), (SELECT count(*) FROM checkpoints), (SELECT count(*) FROM metrics_1m)"
	for _, want := range []string{"0 0 0", "1 1 1", "1 1 1"} {
		if err := k.Pass(t.Context()); err != nil {
			t.Fatal(err)
		}
		c.expect(counts, want)
		if want == "0 0 0" {
			c.past.ended("9", state.Finished)
		}
		now = now.Add(step)
	}
	if len(k.waiting) > 0 {
		t.Error("reports still wait")
	}
}
