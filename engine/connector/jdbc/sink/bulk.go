package sink

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
)

// minBulk is the number of rows from which a bulk writer is faster than statements.
const minBulk = 16

// bulkTable returns the table's bulk writer, or nil.
func (w *tableWriter) bulkTable(ctx context.Context) (dialect.BulkTable, error) {
	d := w.s.Dialect.Abilities().BulkWriter
	if d == nil || w.s.own != nil || w.bulkOf == w.s {
		return w.bulk, nil
	}
	var err error
	w.bulk, err = d.Bulk(ctx, w.conn, &w.s.Target)
	if err == nil {
		w.bulkOf = w.s
	}
	return w.bulk, err
}

// openBulkTables saves bulkTable a query for each waiting table. Staging tables may not exist yet.
func (w *writer) openBulkTables(ctx context.Context) error {
	d := w.d.Abilities().QuickCatalog
	if d == nil || len(w.waiting) == 1 {
		return nil
	}
	lacking := slices.DeleteFunc(slices.Clone(w.waiting), func(t *tableWriter) bool {
		return t.bulkOf == t.s || t.s.own != nil || t.stages() || t.held
	})
	for some := range slices.Chunk(lacking, maxOpenTables) {
		targets := make([]*dialect.Target, len(some))
		for i, t := range some {
			targets[i] = &t.s.Target
		}
		tables, err := d.BulkAll(ctx, w.conn, targets)
		if err != nil {
			return err
		}
		for i, t := range some {
			t.bulk = tables[i]
			t.bulkOf = t.s
		}
	}
	return nil
}

// bulkFor returns the bulk writer for n rows, or nil if statements are better.
func (w *tableWriter) bulkFor(ctx context.Context, n int) (dialect.BulkTable, error) {
	table, err := w.bulkTable(ctx)
	if table != nil && w.fold.active && n > 1 && table.ForChanges() != nil {
		return table.ForChanges(), err
	}
	if n < minBulk && !w.avoidsStatements() {
		return nil, err
	}
	return table, err
}

// abandonBulk answers dialect.ErrNoBulk. The rows are repeated as after a lost race, with statements.
func (w *tableWriter) abandonBulk(err error) error {
	w.bulk = nil
	return errors.Join(dialect.ErrRaced, err)
}

// insert writes the rows that are collected in inserts.
func (w *tableWriter) insert(ctx context.Context) error {
	pieces := w.exactPieces(w.inserts, put)
	w.inserts = w.inserts[:0]
	for {
		err := w.unchecked(ctx, uncheckedPuts, func() error { return w.insertPieces(ctx, pieces) })
		if err != nil || len(w.collisions) == 0 {
			return err
		}
		pieces, err = w.displace(ctx) // returns a row only after it has deleted another
		if err != nil {
			return err
		}
	}
}

func (w *tableWriter) insertPieces(ctx context.Context, pieces []dialect.Piece) error {
	if len(pieces) == 0 {
		return nil
	}
	table, err := w.bulkFor(ctx, dialect.CountRows(pieces))
	if err != nil {
		return err
	}
	if w.bulk != nil && w.bulk.Required() {
		table = w.bulk
	}
	if table != nil && w.expectsKeys {
		table = cmp.Or(table.ForKnownKeys(), table)
	}
	if table != nil {
		return w.putAll(ctx, table, pieces)
	}
	for _, p := range pieces {
		if err := w.insertWithStatements(ctx, p); err != nil {
			return err
		}
	}
	return nil
}

func (w *tableWriter) insertWithStatements(ctx context.Context, p dialect.Piece) error {
	deletesFirst := w.s.deletesFirst()
	if deletesFirst || (w.d.Traits().BatchedStatements && w.s.Upserts()) {
		p.Rows = dialect.LastOfEach(p.Batch, w.s.Keys, slices.Clone(p.Rows))
	}
	if deletesFirst {
		known := len(w.rejected)
		if err := w.writeRun(ctx, p.Batch, remove, p.Rows); err != nil {
			return err
		}
		w.rejected = w.rejected[:known] // the INSERT rejects the same rows
	}
	return w.writeRun(ctx, p.Batch, put, p.Rows)
}

// putAll writes rows in bulk. If the database refuses one, the rows before and after it are written separately; if it
// does not say which one, the two halves are.
func (w *tableWriter) putAll(ctx context.Context, table dialect.BulkTable, pieces []dialect.Piece) error {
	for len(pieces) > 0 {
		if err := w.savepoint(ctx); err != nil {
			return err
		}
		known := len(w.rejected)
		bad, refused := table.Put(ctx, pieces, w.refuse)
		if refused == nil {
			return nil
		}
		if err := w.continueAfterPut(ctx, refused); err != nil {
			return err
		}
		w.rejected = w.rejected[:known] // Put will find these rows again
		n := dialect.CountRows(pieces)
		if n == 1 {
			w.refuse(pieces[0].Batch, pieces[0].Rows[0], refused)
			return nil
		}
		located := bad >= 0 && bad < n
		if !located {
			bad = n / 2
		}
		before, after := dialect.CutPieces(pieces, bad)
		if err := w.putAll(ctx, table, before); err != nil {
			return err
		}
		if located {
			var one []dialect.Piece
			one, after = dialect.CutPieces(after, 1)
			w.refuse(one[0].Batch, one[0].Rows[0], refused)
		}
		pieces = after
	}
	return nil
}

// continueAfterPut returns nil if a bulk write failed because of a row, and the transaction can go on without that row.
func (w *tableWriter) continueAfterPut(ctx context.Context, err error) error {
	if errors.Is(err, dialect.ErrNoBulk) {
		return w.abandonBulk(err)
	}
	if w.d.Classify(err) != dialect.RejectedRow || errors.Is(err, dialect.ErrRaced) {
		return err
	}
	if change := w.escalateRefusal(err); isStrategyChange(change) {
		return change
	}
	return w.continueAfter(ctx, err)
}
