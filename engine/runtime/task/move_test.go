package task

import (
	"context"
	"sync/atomic"
	"testing"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/cutover"
)

// The sink has no protection against repeated rows, and the job tolerates no failed checkpoint.
func TestReadersContinueAfterAnAbandonedMoveAndNoRowRepeats(t *testing.T) {
	t.Parallel()
	const rows = 3000
	source := &fakeSource{schema: table("t"), rounds: splits(2, rows), traits: plugin.SourceTraits{Unbounded: true, Stored: true}}
	sink := newSink(plugin.AtLeastOnce)
	p := newPipeline(t, source, 2, sink)
	p.plan.Env.TolerableFailures = 0
	var lastRecorded atomic.Bool // a reader that does not wait then reads the second half
	p.rows.recorded = func(checkpoint int64) error {
		if checkpoint == 1 {
			return errTest
		}
		lastRecorded.Store(true)
		return nil
	}
	first := p.next()
	var requests atomic.Int64
	source.poll = func(_ context.Context, _ string, at int64) (record.Event, error) {
		if requests.CompareAndSwap(0, 1) {
			first.Rebalance(1)
		}
		_, abandoned := first.LastRebalance()
		if abandoned != "" && requests.CompareAndSwap(1, 2) { // only a reader that has continued gets here
			first.Rebalance(2)
		}
		if at >= rows/2 && !lastRecorded.Load() {
			return record.Event{}, errSilence
		}
		return record.Event{}, nil
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if kind, err := first.Run(ctx); kind != record.Checkpoint || err != nil || requests.Load() != 2 {
		t.Fatalf("after %d requests, the attempt ended with %q, %v", requests.Load(), kind, err)
	}
	source.poll = nil
	source.traits.Unbounded = false
	if _, err := p.run(); err != nil {
		t.Fatal(err)
	}
	wantOnce(t, sink.rows(), 2, rows, nil)
}

func TestOnlyAPipelineThatResumesExactlyIsMovable(t *testing.T) {
	t.Parallel()
	stream := plugin.SourceTraits{Unbounded: true, Stored: true}
	for name, c := range map[string]struct {
		source  plugin.SourceTraits
		env     plan.Env
		table   plugin.TableState
		cutover *cutover.Attempt
		want    bool
	}{
		"following":   {source: stream, table: plugin.TableFollowing, want: true},
		"waiting":     {source: stream, table: plugin.TableWaiting},
		"copying":     {source: stream, table: plugin.TableCopying},
		"cutover":     {source: stream, cutover: &cutover.Attempt{}},
		"row limit":   {source: stream, env: plan.Env{MaxRows: 5}},
		"bounded":     {source: plugin.SourceTraits{Stored: true}},
		"no position": {source: plugin.SourceTraits{Unbounded: true}},
		"rereads":     {source: plugin.SourceTraits{Unbounded: true, Stored: true, Rereads: true}},
	} {
		pc := &PipelineCoordinator{traits: c.source, cfg: CoordinatorConfig{Plan: &plan.Plan{Env: c.env}}, enumeration: &Enumeration{}}
		pc.cfg.cutover = c.cutover
		pc.enumeration.reports.found(&plugin.TableReport{Tables: []plugin.TableStatus{{State: c.table}}})
		if got := pc.Movable(); got != c.want {
			t.Errorf("%s: Movable = %v", name, got)
		}
	}
}
