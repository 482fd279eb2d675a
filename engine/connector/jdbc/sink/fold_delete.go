package sink

import (
	"context"
	"errors"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
)

// keyedTable returns the table's bulk writer if it should look for the keys of n rows, or nil.
func (w *tableWriter) keyedTable(ctx context.Context, n int) (dialect.KeyedTable, error) {
	table, err := w.bulkFor(ctx, n)
	if k, ok := table.(dialect.KeyedTable); ok && k.Keyed() {
		return k, err
	}
	return nil, err
}

// remove deletes the rows with the keys of these.
func (w *tableWriter) remove(ctx context.Context, rows []dialect.Piece) error {
	if len(rows) == 0 {
		return nil
	}
	table, err := w.keyedTable(ctx, dialect.CountRows(rows))
	if err != nil {
		return err
	}
	if table != nil {
		if err := w.savepoint(ctx); err != nil {
			return err
		}
		err := table.Remove(ctx, rows, w.refuse)
		if errors.Is(err, dialect.ErrNoBulk) {
			w.bulk = nil
			return errors.Join(dialect.ErrRaced, err)
		}
		if err == nil || w.s.Dialect.Classify(err) != dialect.RejectedRow {
			return err
		}
		if err := w.escalate(bulkDeleteRefused, err); isStrategyChange(err) {
			return err
		}
		if err := w.transactionOpen(ctx, err); err != nil { // such as for a foreign key: the statements will show which row it is
			return err
		}
	}
	for _, p := range rows {
		if err := w.writeRun(ctx, p.Batch, remove, p.Rows); err != nil {
			return err
		}
	}
	return nil
}

// anyLeft reports whether the table still has a row with the key of a deleted one. Then the target takes it for equal to a key that was
// written.
func (w *tableWriter) anyLeft(ctx context.Context, rows []dialect.Piece) (bool, error) {
	table, err := w.keyedTable(ctx, dialect.CountRows(rows))
	if err != nil {
		return false, err
	}
	if table != nil {
		return table.Left(ctx, rows)
	}
	find := "SELECT COUNT(*)" + strings.TrimPrefix(w.s.statement(remove, 1), "DELETE")
	for _, p := range rows {
		cells, err := w.cells(p.Batch, w.s.Keys)
		if err != nil {
			return false, err
		}
	next:
		for _, row := range p.Rows {
			args := make([]any, len(cells))
			for i, cell := range cells {
				if p.Batch.Data.Column(w.s.Keys[i]).IsNull(row) {
					continue next
				}
				if args[i], err = cell(row); err != nil { // it was refused
					continue next
				}
			}
			var n int
			if err := w.conn.QueryRowContext(ctx, find, args...).Scan(&n); err != nil {
				return false, dialect.Failed(w.s.Dialect, err, find)
			}
			if n > 0 {
				return true, nil
			}
		}
	}
	return false, nil
}
