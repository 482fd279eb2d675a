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

// workTable returns s for a table beside its own.
func (s *Sink) workTable(kind string, id ...any) *Sink {
	work := *s
	work.Path.Table = fmt.Sprintf("%.30s_seikan_%s_%.6x", s.Path.Table, kind, sha256.Sum256(fmt.Append(nil, s.Path, id)))
	return &work
}

// Act implements plugin.TableActionWriter.
func (w *Writer) Act(ctx context.Context, table int, action record.TableAction) error {
	if err := w.drain(ctx, always); err != nil {
		return err
	}
	s := w.inputs[table].sink
	return s.fail(retry.Outage(w.task.Log).Do(ctx, func() error { return s.act(ctx, action.Kind, s.workTable("keys", w.task.JobID, action.Pass)) }))
}

func (s *Sink) act(ctx context.Context, kind record.ActionKind, keys *Sink) error {
	t, err := s.Server.Describe(ctx, s.Path)
	if t == nil {
		return err
	}
	if kind == record.Clear {
		return s.Server.Truncate(ctx, t)
	}
	recorded, err := s.Server.Describe(ctx, keys.Path)
	if recorded != nil && kind == record.EndPass {
		err = s.Server.Prune(ctx, t, recorded)
	}
	if recorded != nil && err == nil {
		err = target{keys}.Drop(ctx)
	}
	if err != nil || kind != record.BeginPass {
		return err
	}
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
	return s.Server.CreateKeyTable(ctx, t, keys.Path, columns)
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
	keys.Table, keys.Key = t, nil
	return w.load(ctx, keys)
}
