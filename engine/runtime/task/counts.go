package task

import (
	"context"
	"maps"
	"slices"
	"sync"

	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/reporting"
)

// transformRows is what a transform has done with the rows of a batch, except for passing them on.
type transformRows struct {
	step               plan.Step
	filtered, rejected int64
}

// addTransformRows counts what the transforms have done with a batch that the sinks have got. Only the reader's
// goroutine calls it.
func (c *Subtask) addTransformRows(rows []transformRows) {
	for _, r := range rows {
		counts := map[string]int64{
			reporting.CountKey(reporting.FilteredRows, r.step): r.filtered,
			reporting.CountKey(reporting.RejectedRows, r.step): r.rejected,
		}
		c.transformCounts = reporting.AddCounts(c.transformCounts, counts)
		c.uncertain.counts = reporting.AddCounts(c.uncertain.counts, counts)
	}
}

// readerAccount returns the part of the reader and the transforms in the answer to a barrier.
func (c *Subtask) readerAccount() checkpoint.Account {
	return checkpoint.Account{
		Differences: report.Merge(c.settledDifferences(), c.cfg.Task.Differences.Take()),
		Counts:      maps.Clone(c.transformCounts),
	}
}

// account returns the runner's part in the answer to a barrier.
func (r *sinkRunner) account() checkpoint.Account {
	out := checkpoint.Account{Differences: r.differences.Take(), Counts: map[string]int64{}}
	for _, t := range r.tables {
		r.addCounts(out.Counts, t)
	}
	maps.Copy(out.Counts, r.uncertainCounts())
	return out
}

// addCounts adds what checkpoint.Account has of one table to counts.
func (r *sinkRunner) addCounts(counts map[string]int64, t *sinkTable) {
	step := r.stepOf(t)
	t.observed.AddTo(counts, step, t.counter.Dirty.Load())
	if r.subtask.cfg.Env.Dirty.Sinks != nil {
		counts[reporting.CountKey(handledRows, step)] = t.counter.Dirty.Load()
		counts[reporting.CountKey(offeredRows, step)] = t.counter.Dirty.Load() + t.counter.Written.Load()
	}
	if len(r.subtask.cfg.Pipeline.Sinks) == 1 { // the counters are this sink's
		return
	}
	counts[reporting.CountKey(reporting.WrittenRows, step)] = t.counter.Written.Load()
	counts[reporting.CountKey(reporting.RejectedRows, step)] = t.counter.Dirty.Load()
	counts[reporting.CountKey(reporting.DeletedRows, step)] = t.counter.writtenKinds.deletes.Load()
}

func (r *sinkRunner) stepOf(t *sinkTable) plan.Step {
	return plan.Step{Vertex: r.subtask.cfg.Pipeline.SinkVertex(r.index), Table: t.name}
}

// watchKeys makes the runners look for repeated keys in the targets that will not be counted.
func (c *Subtask) watchKeys(ctx context.Context) {
	if c.cfg.Keys == nil {
		return
	}
	starts := sync.OnceValue(func() reporting.TargetStarts { return reporting.LoadStarts(ctx, c.cfg.Task) })
	for _, r := range slices.Concat(c.runners...) {
		for _, t := range r.node.Tables {
			if reporting.MayRepeatKeys(t) && (t.MayMergeFields() || !starts()[t.Destination.ID].Empty) {
				r.tables[t.Table].observed.WatchKeys(c.cfg.Keys, t.Destination)
			}
		}
	}
}

// watchAppends makes the runners look for the rows that earlier runs have appended.
func (c *Subtask) watchAppends(ctx context.Context) {
	watch := hazard.Watches(ctx, c.cfg.Jobs, c.cfg.Env, c.cfg.Pipeline, c.cfg.Task)
	for _, r := range slices.Concat(c.runners...) {
		for _, t := range r.tables {
			t.appended = watch(plan.Target{Sink: r.index, Table: t.position})
		}
	}
}
