package warehouse

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// During a pass of a resync, the key of each row is also loaded into a key table. At its end, the rows whose keys are not there are
// deleted. A table that is empty when the pass begins has no key table.

// workTable returns a copy of s for a temporary table in the same database. Its name depends only on the target, kind
// and id, so that a restarted job finds the table again.
func (s *Sink) workTable(kind string, id ...any) *Sink {
	work := *s
	work.Path.Table = fmt.Sprintf("%.30s_seikan_%s_%.6x", s.Path.Table, kind, sha256.Sum256(fmt.Append(nil, s.Path, id)))
	return &work
}

// Act implements plugin.TableActionWriter.
func (w *Writer) Act(ctx context.Context, table int, action record.TableAction) error {
	if err := w.drain(ctx, allQueues); err != nil {
		return err
	}
	s := w.inputs[table].sink
	keys := s.workTable("keys", w.task.JobID, action.Pass)
	err := retry.Outage(w.task.Log).Do(ctx, func() error {
		if action.Kind != record.Clear {
			if swapped, err := s.Swap(ctx, w.task, s, action, action.Targets != ""); swapped || err != nil {
				return err
			}
		}
		return s.act(ctx, action.Kind, keys)
	})
	return s.tableError(err)
}

// act applies an action to the target. Every action of a pass drops the old key table, so each can be repeated.
func (s *Sink) act(ctx context.Context, kind record.ActionKind, keys *Sink) error {
	t, err := s.Server.Describe(ctx, s.Path)
	if t == nil {
		return err
	}
	if kind == record.Clear {
		return s.Server.Truncate(ctx, t)
	}
	recorded, err := s.Server.Describe(ctx, keys.Path)
	if err != nil {
		return err
	}
	if recorded != nil {
		if kind == record.EndPass {
			if err := s.Server.Prune(ctx, t, recorded); err != nil {
				return err
			}
		}
		if err := (target{keys}).Drop(ctx); err != nil {
			return err
		}
	}
	if kind == record.BeginPass {
		return s.createKeyTable(ctx, t, keys.Path)
	}
	return nil
}

// createKeyTable creates the key table of a pass, unless t is empty.
func (s *Sink) createKeyTable(ctx context.Context, t *Table, path record.TablePath) error {
	if found, err := s.hasRows(ctx); !found {
		return err
	}
	var columns []string
	for _, name := range s.KeyNames {
		c := t.Find(name)
		if c == nil || t.Unprunable {
			return retry.Permanent(errors.New("rows that the source lacks cannot be deleted from this table; empty it, then resync"))
		}
		columns = append(columns, c.Name)
	}
	return s.Server.CreateKeyTable(ctx, t, path, columns)
}

// recordKeys loads the keys of rows that belong to a pass.
func (w *Writer) recordKeys(ctx context.Context, p pending) error {
	pass := p.Rows[len(p.Rows)-1].Pass // a checkpoint separates passes
	if pass == 0 || p.Key == nil {
		return nil
	}
	s := p.bound.sink.workTable("keys", w.task.JobID, pass)
	var t *Table
	err := retry.Outage(w.task.Log).Do(ctx, func() (err error) {
		t, err = s.Server.Describe(ctx, s.Path)
		return err
	})
	if t == nil {
		return err
	}
	keys, err := p.Select(p.Key, func(_ int, kind record.RowKind) bool { return kind == record.Insert })
	defer keys.Release()
	if err != nil || keys.Len() == 0 {
		return err
	}
	keys.Table = t
	keys.Target = record.TablePath{}
	keys.Key = nil // the key table accepts duplicates
	return w.load(ctx, keys)
}
