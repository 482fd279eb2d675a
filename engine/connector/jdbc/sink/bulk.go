package sink

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
)

// minBulk is the number of rows from which it pays to leave statements.
const minBulk = 16

// bulkTable returns the table's bulk writer, or nil.
func (w *tableWriter) bulkTable(ctx context.Context) (dialect.BulkTable, error) {
	d, ok := w.s.Dialect.(dialect.BulkWriter)
	if !ok || w.s.own != nil || w.bulkOf == w.s {
		return w.bulk, nil
	}
	var err error
	w.bulk, err = d.Bulk(ctx, w.conn, &w.s.Target)
	if err == nil {
		w.bulkOf = w.s
	}
	return w.bulk, err
}

// bulkFor returns the bulk writer for n rows, or nil if statements are better.
func (w *tableWriter) bulkFor(ctx context.Context, n int) (dialect.BulkTable, error) {
	table, err := w.bulkTable(ctx)
	if c, ok := table.(dialect.ChangingTable); ok && w.fold.active && n > 1 && c.ForChanges() != nil {
		return c.ForChanges(), err
	}
	if n < minBulk {
		return nil, err
	}
	return table, err
}

// insert writes the collected rows.
func (w *tableWriter) insert(ctx context.Context) error {
	pieces := w.exactPieces(w.inserts, put)
	w.inserts = w.inserts[:0]
	err := w.insertPieces(ctx, pieces)
	for err == nil && len(w.collisions) > 0 {
		if pieces, err = w.displace(ctx); err == nil {
			err = w.insertPieces(ctx, pieces)
		}
	}
	return err
}

func (w *tableWriter) insertPieces(ctx context.Context, pieces []dialect.Piece) error {
	if len(pieces) == 0 {
		return nil
	}
	table, err := w.bulkFor(ctx, dialect.CountRows(pieces))
	if err != nil {
		return err
	}
	if r, ok := w.bulk.(dialect.RequiredTable); ok && r.Required() {
		table = w.bulk
	}
	if table != nil {
		return w.putAll(ctx, table, pieces)
	}
	for _, p := range pieces {
		if w.s.deletesFirst() || w.c.Bridged && w.s.Upserts() {
			p.Rows = dialect.LastOfEach(p.Batch, w.s.Keys, slices.Clone(p.Rows))
		}
		if w.s.deletesFirst() {
			known := len(w.rejected)
			if err := w.writeRun(ctx, p.Batch, remove, p.Rows); err != nil {
				return err
			}
			w.rejected = w.rejected[:known] // the INSERT rejects the same rows
		}
		if err := w.writeRun(ctx, p.Batch, put, p.Rows); err != nil {
			return err
		}
	}
	return nil
}

// putAll writes rows, and sets those aside that the database refuses.
func (w *tableWriter) putAll(ctx context.Context, table dialect.BulkTable, pieces []dialect.Piece) error {
	for len(pieces) > 0 {
		if err := w.savepoint(ctx); err != nil {
			return err
		}
		known := len(w.rejected)
		bad, err := table.Put(ctx, pieces, w.refuse)
		if err == nil {
			return nil
		}
		if errors.Is(err, dialect.ErrNoBulk) {
			w.bulk = nil
			return errors.Join(dialect.ErrRaced, err)
		}
		if w.s.Dialect.Classify(err) != dialect.RejectedRow || errors.Is(err, dialect.ErrRaced) {
			return err
		}
		if err := w.escalateRefusal(err); isStrategyChange(err) {
			return err
		}
		w.rejected = w.rejected[:known]
		if err := w.transactionOpen(ctx, err); err != nil {
			return err
		}
		n := dialect.CountRows(pieces)
		if n == 1 {
			w.refuse(pieces[0].Batch, pieces[0].Rows[0], err)
			return nil
		}
		exact := bad >= 0 && bad < n
		if !exact {
			bad = n / 2
		}
		before, after := dialect.CutPieces(pieces, bad)
		if err := w.putAll(ctx, table, before); err != nil {
			return err
		}
		if exact {
			var one []dialect.Piece
			one, after = dialect.CutPieces(after, 1)
			w.refuse(one[0].Batch, one[0].Rows[0], err)
		}
		pieces = after
	}
	return nil
}
