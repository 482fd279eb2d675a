package warehouse

import (
	"context"
	"errors"
	"time"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/bulk"
	"seikan/engine/record"
)

// deliver folds and loads the rows of a queue, and releases them. It runs beside Write.
func (w *Writer) deliver(ctx context.Context, q *queue, p pending) error {
	defer p.release()
	deletes, err := separateDeletes(p)
	if err != nil {
		return err
	}
	defer deletes.Release()
	if p.Key != nil {
		if err := lastPerKey(p.Load); err != nil {
			return err
		}
	}
	if w.limits.Paced {
		remaining := q.started.Add(interval).Sub(w.task.Now())
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(min(interval, remaining)): // the clock may have been set back
		}
	}
	if err := w.recordKeys(ctx, p); err != nil {
		return err
	}
	q.started = w.task.Now()
	if err := w.loadInOrder(ctx, deletes, p.Load); err != nil {
		return err
	}
	for in, n := range p.counts {
		in.buffered.Add(-n)
	}
	return nil
}

// loadAccepted loads the rows that the server accepts, and rejects the others.
func (w *Writer) loadAccepted(ctx context.Context, l Load) error {
	n := l.Len()
	if n == 0 {
		return nil
	}
	err := w.load(ctx, l)
	refusal, refused := errors.AsType[*Refusal](err)
	if !refused {
		return err
	}
	needsBisection := refusal.Row < 0 && n > 1
	if refusal.Row >= n || (needsBisection && !w.allowsRejected) {
		return retry.Permanent(refusal.Err)
	}
	if needsBisection {
		if err := w.loadSome(ctx, l, func(row int, _ record.RowKind) bool { return row < n/2 }); err != nil {
			return err
		}
		return w.loadSome(ctx, l, func(row int, _ record.RowKind) bool { return row >= n/2 })
	}
	bad := max(refusal.Row, 0) // a load of one row needs no search
	batch, rowInBatch := l.locate(bad)
	var values []byte
	if given, row, found := l.asGiven(batch, rowInBatch); found {
		values = given.EncodeRow(row)
	}
	reason := bulk.WithKey(refusal.Err, l.Rows[batch], rowInBatch, l.Key...)
	if err := w.reject(ctx, l.Target, l.Rows[batch], rowInBatch, values, reason); err != nil {
		return err
	}
	return w.loadSome(ctx, l, func(row int, _ record.RowKind) bool { return row != bad })
}

func (w *Writer) loadSome(ctx context.Context, l Load, wanted func(int, record.RowKind) bool) error {
	some, err := l.Select(nil, wanted)
	if err != nil {
		return err
	}
	defer some.Release()
	return w.loadAccepted(ctx, some)
}
