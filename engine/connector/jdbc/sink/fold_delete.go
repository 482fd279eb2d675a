package sink

import (
	"context"
	"errors"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// keyedTable returns the table's bulk writer if it should look for the keys of n rows, or nil.
func (w *tableWriter) keyedTable(ctx context.Context, n int) (dialect.BulkTable, error) {
	table, err := w.bulkFor(ctx, n)
	if table != nil && table.Keyed() {
		return table, err
	}
	return nil, err
}

// remove deletes the rows of the table that have the keys of some buffered rows.
func (w *tableWriter) remove(ctx context.Context, rows []dialect.Piece) error {
	if len(rows) == 0 {
		return nil
	}
	removed, err := w.removeInBulk(ctx, rows)
	if err != nil || removed {
		return err
	}
	for _, p := range rows {
		if err := w.writeRun(ctx, p.Batch, remove, p.Rows); err != nil {
			return err
		}
	}
	return nil
}

// removeInBulk returns false if statements must delete the rows. After a refusal, for example by a foreign key, the
// statements will show which row it is.
func (w *tableWriter) removeInBulk(ctx context.Context, rows []dialect.Piece) (bool, error) {
	table, err := w.keyedTable(ctx, dialect.CountRows(rows))
	if err != nil || table == nil {
		return false, err
	}
	if err := w.savepoint(ctx); err != nil {
		return false, err
	}
	err = w.unchecked(ctx, uncheckedDeletes, func() error { return table.Remove(ctx, rows, w.refuse) })
	switch {
	case err == nil:
		return true, nil
	case errors.Is(err, dialect.ErrNoBulk):
		return false, w.abandonBulk(err)
	case w.d.Classify(err) != dialect.RejectedRow:
		return false, err
	}
	if change := w.escalate(bulkDeleteRefused, err); isStrategyChange(change) {
		return false, change
	}
	return false, w.continueAfter(ctx, err)
}

// anyLeft reports whether the table has a row with the key of one of some deleted rows.
func (w *tableWriter) anyLeft(ctx context.Context, rows []dialect.Piece) (bool, error) {
	table, err := w.keyedTable(ctx, dialect.CountRows(rows))
	if err != nil {
		return false, err
	}
	if table != nil {
		return table.Left(ctx, rows)
	}
	count := "SELECT COUNT(*)" + strings.TrimPrefix(w.s.statement(remove, 1), "DELETE")
	for _, p := range rows {
		cells, err := w.cells(p.Batch, w.s.Keys)
		if err != nil {
			return false, err
		}
		for _, row := range p.Rows {
			key, valid := w.keyArguments(cells, p.Batch, row)
			if !valid {
				continue
			}
			var n int
			if err := w.conn.QueryRowContext(ctx, count, key...).Scan(&n); err != nil {
				return false, dialect.Failed(w.d, err, count)
			}
			if n > 0 {
				return true, nil
			}
		}
	}
	return false, nil
}

// keyArguments returns the key of a row from the cells of the key, or false if a value is null or invalid.
func (w *tableWriter) keyArguments(cells []dialect.Cell, b *record.Batch, row int) ([]any, bool) {
	args := make([]any, len(cells))
	for i, cell := range cells {
		if b.Data.Column(w.s.Keys[i]).IsNull(row) {
			return nil, false
		}
		value, err := cell(row)
		if err != nil {
			return nil, false
		}
		args[i] = value
	}
	return args, true
}
