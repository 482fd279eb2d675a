package task

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/engine/plan"
	"seikan/engine/plugin"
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

func (t *comparedTarget) sink() plugin.Sink { return t.table(t.tables[0]).Sink }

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

// countTargets counts targets of one pipeline whose sinks are plugin.CountedSinks, together where they can be.
func countTargets(
	ctx context.Context, task plugin.Task, targets []*comparedTarget, limit int64, timeout time.Duration,
) map[*comparedTarget]plugin.TargetCount {
	if len(targets) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	wanted := map[plan.Target]*comparedTarget{}
	for _, t := range targets {
		wanted[t.tables[0]] = t
	}
	out := make(map[*comparedTarget]plugin.TargetCount, len(targets))
	for i, s := range targets[0].pipeline.Sinks {
		task.Action = s.Action
		for _, g := range s.Groups() {
			var indexes []int
			for index, table := range g.Tables {
				if wanted[plan.Target{Sink: i, Table: table}] != nil {
					indexes = append(indexes, index)
				}
			}
			for k, count := range countGroup(ctx, task, s, g, indexes, limit) {
				out[wanted[plan.Target{Sink: i, Table: g.Tables[indexes[k]]}]] = count
			}
		}
	}
	return out
}

// countsAtOnce is how many tables of a sink that is no plugin.JoinedCounter are counted at the same time.
const countsAtOnce = 4

// countGroup counts some tables of a group.
func countGroup(
	ctx context.Context, task plugin.Task, s *plan.SinkNode, g plan.SinkGroup, indexes []int, limit int64,
) []plugin.TargetCount {
	if counter, ok := g.Joined.(plugin.JoinedCounter); ok && len(indexes) > 0 {
		return counter.CountTargets(ctx, task, indexes, limit)
	}
	counts := make([]plugin.TargetCount, len(indexes))
	var group errgroup.Group
	group.SetLimit(countsAtOnce)
	for i, index := range indexes {
		sink := s.Tables[g.Tables[index]].Sink.(plugin.CountedSink)
		group.Go(func() error {
			counts[i].Err = CatchPanic(task.Log, func() (err error) {
				counts[i].Rows, err = sink.CountTarget(ctx, task, limit)
				return err
			})
			return nil
		})
	}
	_ = group.Wait() // the errors are in counts
	return counts
}
