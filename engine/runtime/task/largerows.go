package task

import (
	"context"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// processWithinLimit is processBatch for the rows of a reader's batch that are within the job's limit.
func (c *Subtask) processWithinLimit(ctx context.Context, b *record.Batch) error {
	part := b.IsPart()
	b, err := c.withoutLargeRows(ctx, b)
	if err != nil {
		return err
	}
	if part && b.Rows() == 0 { // barriers and ledgers would take it for the last part
		b.Release()
		c.withinPart = true
		return nil
	}
	return c.processBatch(ctx, b)
}

// withoutLargeRows rejects the rows of a reader's batch that exceed the job's limit, before transforms and sinks copy them. It takes
// over b's reference.
func (c *Subtask) withoutLargeRows(ctx context.Context, b *record.Batch) (*record.Batch, error) {
	limit := c.cfg.Env.RowLimit
	if !limit.Refuses(b.Bytes) {
		return b, nil
	}
	defer b.Release()
	keep := make([]bool, b.Rows())
	for i := range keep {
		size := b.RowBytes(i)
		keep[i] = !limit.Refuses(size)
		if keep[i] {
			continue
		}
		if err := c.rejectLargeRow(ctx, b, i, limit.Exceeded(size)); err != nil {
			return nil, inVertex(c.cfg.Pipeline.Source.Action, err)
		}
	}
	return record.Filter(b, keep)
}

// rejectLargeRow rejects a row without its large values. A change is an error instead: the target would keep the old row.
func (c *Subtask) rejectLargeRow(ctx context.Context, b *record.Batch, i int, reason error) error {
	table := b.Schema.Table()
	cells := plugin.CellsOf(b.Schema, func(column int) string {
		values := b.Data.Column(column)
		if size := record.ValueBytes(values, i); size > plugin.ShownValueBytes {
			return plugin.OmittedValue(size)
		}
		return values.ValueStr(i)
	})
	row := plugin.DirtyRow{
		Raw:   cells.Text(),
		Cells: cells,
		Err:   advice.Errorf("table %s: %w", advice.Table(table), reason),
		Table: table,
		Split: b.Split,
		At:    record.Position{Rows: b.Ordinal(i) - 1},
	}
	row.Locate = func(ctx context.Context) string { return c.locate(ctx, row) }
	if b.FromLog || b.Kind(i) != record.Insert {
		return errorWithLocation(ctx, row)
	}
	return c.rejectRead(ctx, row)
}
