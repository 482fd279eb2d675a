package file

import (
	"context"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/record"
)

// withoutRejected returns b without the rows that the format cannot write, which it rejects. The caller owns the result.
func (w *writer) withoutRejected(ctx context.Context, b *record.Batch) (*record.Batch, error) {
	checker, ok := w.sink.writing.(plugin.RowChecker)
	if !ok {
		b.Retain()
		return b, nil
	}
	body := w.project(b)
	defer body.Release()
	bad, losses := checker.Check(body)
	w.task.ReportFor(b.Schema.Table(), losses...)
	if len(bad) == 0 {
		b.Retain()
		return b, nil
	}
	keep := make([]bool, b.Rows())
	for row := range keep {
		err, rejected := bad[row]
		keep[row] = !rejected
		if !rejected {
			continue
		}
		err = retry.Permanent(advice.Errorf("table %s, row %d: %w",
			advice.Table(b.Schema.Table()), advice.Plain(b.Ordinal(row)), bulk.WithKey(err, b, row)))
		if w.task.Dirty == nil {
			return nil, err
		}
		if err := w.task.Dirty(ctx, plugin.DirtyRow{Raw: body.RowText(row), Err: err, Table: b.Schema.Table(), Split: b.Split, At: record.Position{Rows: b.Ordinal(row) - 1}}); err != nil {
			return nil, err
		}
	}
	return record.Filter(b, keep)
}
