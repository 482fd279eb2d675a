package task

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// A pass ends by deleting the rows whose keys its sinks have not recorded, which would include the old version of a rejected row.
// The key of such a row may not be known, so the pass then deletes nothing. A note tells the subtask that ends the pass, also after
// a restart.

// The values of notekey.GuardedPass. A pass without one is guarded, because a restore may allow rejected rows that its start did not.
const (
	passEmpty    = "empty"
	passRejected = "rejected"
)

// passRejections notes the rows that one source, transform or sink rejects during passes.
type passRejections struct {
	subtask *Subtask
	action  string
	noted   sync.Map // by table, the newest barrier after which its note was read; a checkpoint separates passes
}

// note is called for each rejected row. passed is the newest barrier before it.
func (r *passRejections) note(ctx context.Context, row plugin.DirtyRow, passed int64) error {
	cfg := &r.subtask.cfg
	if noted, _ := r.noted.Load(row.Table); noted == passed || row.KeyRecorded || cfg.Task.Notes == nil {
		return nil
	}
	for _, table := range sourceTables(cfg.Pipeline, r.action, row.Table) {
		if cfg.Pipeline.Prunes(table) == nil {
			continue
		}
		key := notekey.GuardedPass(cfg.Task.Pipeline, table)
		state, err := cfg.Task.Notes.Get(ctx, key)
		if err == nil && state == "" {
			err = cfg.Task.Notes.Set(ctx, key, passRejected)
		}
		if err != nil {
			return fmt.Errorf("note a rejected row of table %s: %w", table, err)
		}
	}
	r.noted.Store(row.Table, passed)
	return nil
}

// sourceTables returns the tables of the source from which an action gets the rows of a table.
func sourceTables(p *plan.Pipeline, action, table string) []string {
	for i, t := range p.Transforms {
		if t.Action == action { // it may name the row after its input or its output
			return slices.Concat(p.Origins(t.Inputs, table), p.Origins([]int{i + 1}, table))
		}
	}
	for _, s := range p.Sinks {
		if s.Action == action {
			return p.Origins(s.Inputs, table)
		}
	}
	return []string{table}
}

// guardPass returns the kind of action that the sinks get in place of that of the source. A swap has no keys, and so no old versions.
func (c *Subtask) guardPass(ctx context.Context, action record.TableAction) (record.ActionKind, error) {
	task := c.cfg.Task
	beginsOrEnds := action.Kind == record.BeginPass || action.Kind == record.EndPass
	if !beginsOrEnds || action.Targets != "" || task.Notes == nil {
		return action.Kind, nil
	}
	key := notekey.GuardedPass(task.Pipeline, action.Table)
	state, err := task.Notes.Get(ctx, key)
	if err != nil {
		return "", fmt.Errorf("read whether rows of table %s were rejected: %w", action.Table, err)
	}
	if action.Kind == record.EndPass {
		if state != passRejected {
			return record.EndPass, nil
		}
		return record.AbandonPass, c.reportUnpruned(ctx, action.Table)
	}
	next := ""
	if c.cfg.Env.Dirty.AllowsAny() && !c.mayHaveRows(ctx, action.Table) {
		next = passEmpty
	}
	if next == state {
		return record.BeginPass, nil
	}
	return record.BeginPass, task.Notes.Set(ctx, key, next)
}

// mayHaveRows reports whether a target of a table is not known to be empty.
func (c *Subtask) mayHaveRows(ctx context.Context, table string) bool {
	p := c.cfg.Pipeline
	return slices.ContainsFunc(p.Targets(table), func(t plan.Target) bool {
		rows, err := p.Sinks[t.Sink].Tables[t.Table].Pruner.CountRows(ctx)
		return rows > 0 || err != nil // the user may only write
	})
}

// reportUnpruned marks a table whose pass deletes nothing, or reports it if the source has no states.
func (c *Subtask) reportUnpruned(ctx context.Context, table string) error {
	p := c.cfg.Pipeline
	if mark := c.cfg.Task.OutOfSync; mark != nil {
		first := p.Targets(table)[0]
		const reason = "the copy has rejected rows, so it has not deleted the rows that the source lacks; fix the cause, and resync the table"
		return mark(ctx, p.Sinks[first.Sink].Tables[first.Table].Table, reason, true)
	}
	task := c.cfg.Task
	task.Differences = &c.differences
	task.Report(report.Difference{
		Code:   report.OutOfSync,
		Table:  table,
		Cause:  "the copy has rejected rows, so it has not deleted the rows that the source lacks",
		Remedy: "fix the cause, and copy the table again",
	})
	return nil
}
