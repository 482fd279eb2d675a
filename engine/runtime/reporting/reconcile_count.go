package reporting

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/fault"
)

// comparedTarget is a destination with those tables of one pipeline that write to it. The first table stands for all.
type comparedTarget struct {
	*plan.Destination
	pipeline *plan.Pipeline
	tables   []plan.Target
}

func (t *comparedTarget) node() *plan.SinkNode { return t.pipeline.Sinks[t.tables[0].Sink] }

func (t *comparedTarget) table(at plan.Target) plan.SinkTable {
	return t.pipeline.Sinks[at.Sink].Tables[at.Table]
}

func (t *comparedTarget) sink() plugin.ResolvedSink { return t.table(t.tables[0]).ResolvedSink }

// targetsOf returns the targets of a pipeline, or nothing if it is not compared.
func targetsOf(p *plan.Pipeline) (targets []*comparedTarget) {
	byDestination := map[*plan.Destination]*comparedTarget{}
	for i, s := range p.Sinks {
		for k, table := range s.Tables {
			if table.Destination == nil {
				continue
			}
			t := byDestination[table.Destination]
			if t == nil {
				t = &comparedTarget{Destination: table.Destination, pipeline: p}
				byDestination[table.Destination] = t
				targets = append(targets, t)
			}
			t.tables = append(t.tables, plan.Target{Sink: i, Table: k})
		}
	}
	return targets
}

// countTargets is CountTables for the targets of one pipeline.
func countTargets(
	ctx context.Context, task plugin.Task, targets []*comparedTarget, limit int64, timeout time.Duration,
) map[*comparedTarget]plugin.TargetCount {
	if len(targets) == 0 {
		return nil
	}
	wanted := map[plan.Target]bool{}
	for _, t := range targets {
		wanted[t.tables[0]] = true
	}
	counts := CountTables(ctx, task, targets[0].pipeline, wanted, limit, timeout)
	out := make(map[*comparedTarget]plugin.TargetCount, len(targets))
	for _, t := range targets {
		out[t] = counts[t.tables[0]]
	}
	return out
}

// CountTables counts the rows in the targets of the wanted tables, together where their sinks can do that. The sinks must be
// plugin.CountedSinks. A count may stop at limit, unless that is 0.
func CountTables(
	ctx context.Context, task plugin.Task, p *plan.Pipeline, wanted map[plan.Target]bool, limit int64, timeout time.Duration,
) map[plan.Target]plugin.TargetCount {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	out := make(map[plan.Target]plugin.TargetCount, len(wanted))
	for i, s := range p.Sinks {
		task.Action = s.Action
		for _, g := range s.Groups() {
			var indexes []int
			for index, table := range g.Tables {
				if wanted[plan.Target{Sink: i, Table: table}] {
					indexes = append(indexes, index)
				}
			}
			for k, count := range countGroup(ctx, task, s, g, indexes, limit) {
				out[plan.Target{Sink: i, Table: g.Tables[indexes[k]]}] = count
			}
		}
	}
	return out
}

// CountsAtOnce is how many tables of a sink that is no plugin.JoinedCounter are counted at the same time.
const CountsAtOnce = 4

// countGroup counts some tables of a group.
func countGroup(
	ctx context.Context, task plugin.Task, s *plan.SinkNode, g plan.SinkGroup, indexes []int, limit int64,
) []plugin.TargetCount {
	if counter := g.JoinedCounter; counter != nil && len(indexes) > 0 {
		return counter.CountTargets(ctx, task, indexes, limit)
	}
	counts := make([]plugin.TargetCount, len(indexes))
	var group errgroup.Group
	group.SetLimit(CountsAtOnce)
	for i, index := range indexes {
		sink := s.Tables[g.Tables[index]].CountedSink
		group.Go(func() error {
			counts[i].Err = fault.CatchPanic(task.Log, func() (err error) {
				counts[i].Rows, err = sink.CountTarget(ctx, task, limit)
				return err
			})
			return nil
		})
	}
	_ = group.Wait() // the errors are in counts
	return counts
}
