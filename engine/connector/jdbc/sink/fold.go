package sink

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
	"seikan/engine/record/fold"
)

// Of the changes of a transaction, only the last one of each key is written. If the database refuses that row, its key
// is set apart: all rows of the key are then written in their order, so that the result is the same as without folding.

// folding is a table's state for that.
type folding struct {
	folder fold.Batches
	active bool                // the running statements write folded rows
	apart  map[string]struct{} // keys whose rows are written in their order, until the commit

	reinserted int64 // see countReinserted; it lasts for one attempt
}

// foldedRows are the rows that remain of a transaction, each list in the order of the source.
type foldedRows struct {
	deletes []dialect.Piece
	upserts []dialect.Piece
	partial []dialect.Piece // updates that leave out columns, and follow the last whole row of their key
}

// folds reports whether the transaction has changes that can be folded.
func (w *tableWriter) folds() bool {
	return w.s.own == nil && w.s.Upserts() && !w.strategies.has(unfold) && slices.ContainsFunc(w.pending, isChanges)
}

// foldPending folds the buffered rows, except those of the keys that are set apart.
func (w *tableWriter) foldPending() foldedRows {
	var out foldedRows
	keyOf := func(b *record.Batch) fold.KeyFunc { return dialect.Keyer(b, w.s.Keys) }
	for s := range w.fold.folder.Survivors(w.pending, keyOf) {
		b := w.pending[s.Batch]
		switch {
		case s.Whole && w.isApart(s.Key):
		case s.Whole && b.Note(s.Row).Unchanged != nil:
			out.partial = appendRow(out.partial, b, s.Row)
		case b.Kind(s.Row) != record.Delete:
			out.upserts = appendRow(out.upserts, b, s.Row)
		case s.Whole:
			out.deletes = appendRow(out.deletes, b, s.Row)
		case w.s.NotNull:
			w.refuse(b, s.Row, errNullKey)
		}
	}
	reverseRows(out.deletes) // the survivors come newest first
	reverseRows(out.upserts)
	reverseRows(out.partial)
	return out
}

// countReinserted counts the rows that have replaced a delete of their key.
func (w *tableWriter) countReinserted(upserts []dialect.Piece) {
	deleted := map[string]bool{}
	var key []byte
	for _, b := range w.pending {
		appendKey := dialect.Keyer(b, w.s.Keys)
		for row := range b.Rows() {
			if b.Kind(row) == record.Delete {
				key, _ = appendKey(key[:0], row)
				deleted[string(key)] = true
			}
		}
	}
	if len(deleted) == 0 {
		return
	}
	for _, p := range upserts {
		appendKey := dialect.Keyer(p.Batch, w.s.Keys)
		for _, row := range p.Rows {
			if key, _ = appendKey(key[:0], row); deleted[string(key)] {
				w.fold.reinserted++
			}
		}
	}
}

// appendRow adds a row to the last piece, or to a new one if the last piece is of another batch.
func appendRow(pieces []dialect.Piece, b *record.Batch, row int) []dialect.Piece {
	if len(pieces) == 0 || pieces[len(pieces)-1].Batch != b {
		pieces = append(pieces, dialect.Piece{Batch: b})
	}
	last := &pieces[len(pieces)-1]
	last.Rows = append(last.Rows, row)
	return pieces
}

func reverseRows(pieces []dialect.Piece) {
	slices.Reverse(pieces)
	for _, p := range pieces {
		slices.Reverse(p.Rows)
	}
}

// writeFolded writes the last row of each key, and then all rows of the keys that are set apart.
func (w *tableWriter) writeFolded(ctx context.Context) error {
	refills, err := w.refills(ctx)
	if err != nil {
		return err
	}
	rows := w.foldPending()
	if w.dependent != "" {
		w.countReinserted(rows.upserts)
	}
	w.fold.active = true
	err = w.writeLastRows(ctx, rows, refills)
	w.fold.active = false
	if err != nil {
		return err
	}
	return w.writeApart(ctx)
}

// writeLastRows writes the deletes first, since a row that moved to another key is deleted under the old one, and may
// have values that are unique.
func (w *tableWriter) writeLastRows(ctx context.Context, rows foldedRows, refills bool) error {
	keysApart := len(w.fold.apart)
	rows.deletes = w.exactPieces(rows.deletes, remove)
	if refills {
		if err := w.removeForRefill(ctx, rows.upserts); err != nil {
			return err
		}
	}
	if err := w.remove(ctx, rows.deletes); err != nil {
		return err
	}
	w.inserts = append(w.inserts, rows.upserts...)
	if err := w.insert(ctx); err != nil {
		return err
	}
	if refills && len(w.fold.apart) > keysApart {
		return w.escalate(refillLostRows, errRefillLostRows)
	}
	if err := w.checkKeysDiffer(ctx, rows); err != nil {
		return err
	}
	for _, p := range rows.partial {
		for _, row := range p.Rows {
			if err := w.updateRow(ctx, p.Batch, row); err != nil {
				return err
			}
		}
	}
	return nil
}

var errKeysConflated = errors.New("the target takes a deleted key for equal to a written one")

// checkKeysDiffer fails if a deleted key is in the table again. The target then takes it for equal to a written key,
// so the order of the two changes matters.
func (w *tableWriter) checkKeysDiffer(ctx context.Context, rows foldedRows) error {
	if len(rows.deletes) == 0 || len(rows.upserts) == 0 || w.exactKeys() {
		return nil
	}
	conflated, err := w.anyLeft(ctx, rows.deletes)
	if err != nil || !conflated {
		return err
	}
	return w.escalate(keysConflated, errKeysConflated)
}

// setApart marks the key of a row that was refused. It returns false if a column of the key is null.
func (w *tableWriter) setApart(b *record.Batch, row int) bool {
	appendKey := dialect.Keyer(b, w.s.Keys)
	key, whole := appendKey(nil, row)
	if !whole {
		return false
	}
	if w.fold.apart == nil {
		w.fold.apart = map[string]struct{}{}
	}
	w.fold.apart[string(key)] = struct{}{}
	return true
}

func (w *tableWriter) isApart(key []byte) bool {
	_, apart := w.fold.apart[string(key)]
	return apart
}

// exactKeys reports whether the target takes only equal keys for equal. Texts may be equal although their letter case
// or trailing blanks differ, and numbers and times may be rounded.
func (w *tableWriter) exactKeys() bool {
	if w.d.Begin() == "" { // what is written could not be rolled back anyway
		return true
	}
	for _, k := range w.s.Keys {
		switch w.s.Input.Columns[k].Type.Kind {
		case record.Boolean, record.TinyInt, record.SmallInt, record.Int, record.BigInt, record.Date:
		default:
			return false
		}
	}
	return true
}

// writeApart writes the rows of the keys that were set apart, one by one.
func (w *tableWriter) writeApart(ctx context.Context) error {
	if len(w.fold.apart) == 0 {
		return nil
	}
	var key []byte
	for _, b := range w.pending {
		appendKey := dialect.Keyer(b, w.s.Keys)
		for row := range b.Rows() {
			var whole bool
			key, whole = appendKey(key[:0], row)
			if !whole || !w.isApart(key) {
				continue
			}
			if err := w.writeRow(ctx, b, row); err != nil {
				return err
			}
		}
	}
	return nil
}

// writeRow writes one row at once.
func (w *tableWriter) writeRow(ctx context.Context, b *record.Batch, row int) error {
	v, written := w.verbOf(b, row)
	switch {
	case !written:
		return nil
	case v == put:
		w.inserts = append(w.inserts, dialect.Piece{Batch: b, Rows: []int{row}})
		return w.insert(ctx)
	case v == change:
		return w.updateRow(ctx, b, row)
	}
	return w.writeRun(ctx, b, remove, []int{row})
}
