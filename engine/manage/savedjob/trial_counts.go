package savedjob

import (
	"context"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"

	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// countRows adds the numbers of rows that the servers tell within countWithin.
func countRows(ctx context.Context, p *plan.Plan, tables []TriedTable) {
	ctx, cancel := context.WithTimeout(ctx, countWithin)
	defer cancel()
	var counting errgroup.Group
	counting.SetLimit(countAtOnce)
	for _, pipeline := range p.Pipelines {
		counting.Go(func() error {
			estimateRows(ctx, pipeline, tables)
			return nil
		})
	}
	for i := range tables {
		t := &tables[i]
		if t.Obstacle != change.WouldDuplicate || ctx.Err() != nil {
			continue
		}
		counting.Go(func() error {
			t.Duplicates = rowsOfTargets(ctx, p.Pipelines[t.Pipeline-1], t)
			return nil
		})
	}
	_ = counting.Wait() // a count that fails stays unknown
}

// estimateRows sets Rows of the tables that a pipeline would copy, as far as its source has statistics.
func estimateRows(ctx context.Context, p *plan.Pipeline, tables []TriedTable) {
	copied := map[string]*TriedTable{}
	for i := range tables {
		if t := &tables[i]; t.Pipeline == p.ID && (t.Kind == change.Added || t.Kind == change.CopiedAgain) {
			copied[t.Table] = t
		}
	}
	if len(copied) == 0 {
		return
	}
	source := p.Source.Source
	if captured := p.Source.SnapshotSource; captured != nil {
		source, _ = captured.Snapshot(ctx) // nil if the tables cannot be read by themselves
	}
	estimator := plugin.ResolveSource(source).TableCounter
	if estimator == nil {
		return
	}
	estimates, _ := estimator.EstimateRows(ctx, slices.Sorted(maps.Keys(copied))) // the others stay unknown
	for name, rows := range estimates {
		copied[name].Rows = &rows
	}
}

// rowsOfTargets returns how many rows the append-only targets of a table have, or nil if that is unknown.
func rowsOfTargets(ctx context.Context, p *plan.Pipeline, t *TriedTable) *int64 {
	var sum int64
	for i, target := range p.Targets(t.Table) {
		if !slices.Contains(t.AppendOnly, t.Targets[i]) {
			continue
		}
		counter := p.Sinks[target.Sink].Tables[target.Table].Pruner
		if counter == nil {
			return nil
		}
		rows, err := counter.CountRows(ctx)
		if err != nil {
			return nil
		}
		sum += rows
	}
	return &sum
}
