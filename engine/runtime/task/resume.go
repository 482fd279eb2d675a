package task

import (
	"context"
	"fmt"
	"slices"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// resume asks the writers that keep positions how much of a split they hold. It runs on the runner's goroutine, behind the rows
// that wait there.
//
// In a job's first attempt they hold nothing, and the reader does not wait for the answer: the queue would run empty before
// each split, and the target would be idle until the source has its first rows.
func (r *sinkRunner) resume(ctx context.Context, s plugin.Split) (at record.Position, found bool, err error) {
	if !r.resumes() {
		return record.Position{}, false, nil
	}
	if r.subtask.cfg.Task.Attempt == 1 {
		return record.Position{}, false, r.queue.send(ctx, item{call: func(ctx context.Context) error {
			_, _, err := r.askLedgers(ctx, s)
			return err
		}})
	}
	var answer struct {
		at    record.Position
		found bool
		err   error
	}
	err = r.queue.call(ctx, func(ctx context.Context) { answer.at, answer.found, answer.err = r.askLedgers(ctx, s) })
	if err != nil { // the writer may still be busy with it
		return record.Position{}, false, err
	}
	return answer.at, answer.found, answer.err
}

// askLedgers returns the smallest position of a split in the targets. Rows beyond the split's checkpoint are counted as written:
// an earlier attempt wrote them, and its counts are lost. No earlier barrier counts these rows.
func (r *sinkRunner) askLedgers(ctx context.Context, s plugin.Split) (at record.Position, found bool, err error) {
	groups, table := r.groups, plugin.AllTables
	if t := r.tables[s.Table]; t != nil && s.Table != "" && len(r.subtask.cfg.Pipeline.Transforms) == 0 { // a transform may send rows to any table
		groups, table = []*groupWriter{t.group}, t.index
	}
	for _, g := range groups {
		if g.ledger == nil {
			continue
		}
		p, known, err := g.ledger.Resume(ctx, table, s.ID)
		if err != nil {
			return at, false, r.subtask.located(r.wrap(g, err), r.subtask.sinkVertex(r.index))
		}
		if !known {
			p = record.Position{}
		}
		for i, held := range g.ledger.StoredRows(s.ID) {
			t := g.tables[i]
			t.counter.Written.Add(max(0, held-s.Held[writerKey(r.index, t.name, r.replica)]))
		}
		if !found || at.After(p) {
			at = p
		}
		found = true
	}
	return at, found, nil
}

// writerKey identifies a writer in plugin.Split.Held without its subtask, because splits move between subtasks.
func writerKey(sink int, table string, replica int) string {
	return fmt.Sprintf("%d/%d/%s", sink, replica, table)
}

// held returns, by table, how many rows the writer's target has of each split that was open at a barrier.
func (r *sinkRunner) held(g *groupWriter, checkpoint int64) map[int]map[string]int64 {
	if g.ledger == nil {
		return nil
	}
	out := map[int]map[string]int64{}
	for _, split := range r.subtask.openAt(checkpoint) {
		for table, n := range g.ledger.StoredRows(split) {
			if n == 0 {
				continue
			}
			if out[table] == nil {
				out[table] = map[string]int64{}
			}
			out[table][split] = n
		}
	}
	return out
}

// resumes reports whether a writer keeps positions.
func (r *sinkRunner) resumes() bool {
	return slices.ContainsFunc(r.groups, func(g *groupWriter) bool { return g.ledger != nil })
}
