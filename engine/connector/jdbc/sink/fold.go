package sink

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// folding is the state of a transaction of which only the last row of each key is written.
//
// What the database refuses is set apart: the rows of that key are then written in their order, so that the result is the same as
// without folding.
type folding struct {
	active bool // the running statements write folded rows
	seen   map[string]struct{}
	apart  map[string]struct{} // keys whose rows are written in their order, until the commit
}

// folds reports whether the transaction has changes that can be folded.
func (w *tableWriter) folds() bool {
	return w.s.own == nil && w.s.Upserts() && !w.strategies.has(unfold) && slices.ContainsFunc(w.pending, isChanges)
}

// lastStates returns the last whole row of each key in the order in which they came: those to delete, and those to write. partial are the
// updates after them that leave out columns.
func (w *tableWriter) lastStates() (deletes, upserts, partial []dialect.Piece) {
	if w.fold.seen == nil {
		w.fold.seen = map[string]struct{}{}
		w.fold.apart = map[string]struct{}{}
	}
	clear(w.fold.seen)
	var buf []byte
	for _, b := range slices.Backward(w.pending) {
		key := dialect.Keyer(b, w.s.Keys)
		var gone, there, some []int
		for row := b.Rows() - 1; row >= 0; row-- {
			kind := b.Kind(row)
			if kind == record.UpdateBefore {
				continue
			}
			var whole bool
			if buf, whole = key(buf[:0], row); whole {
				_, seen := w.fold.seen[string(buf)]
				_, apart := w.fold.apart[string(buf)]
				if seen || apart {
					continue
				}
				if b.Note(row).Unchanged != nil {
					some = append(some, row)
					continue
				}
				w.fold.seen[string(buf)] = struct{}{}
			}
			switch {
			case kind == record.Delete && whole:
				gone = append(gone, row)
			case kind != record.Delete:
				there = append(there, row)
			case w.s.NotNull:
				w.refuse(b, row, errNullKey)
			}
		}
		deletes = prepend(deletes, b, gone)
		upserts = prepend(upserts, b, there)
		partial = prepend(partial, b, some)
	}
	slices.Reverse(deletes)
	slices.Reverse(upserts)
	slices.Reverse(partial)
	return deletes, upserts, partial
}

func prepend(pieces []dialect.Piece, b *record.Batch, rows []int) []dialect.Piece {
	if len(rows) == 0 {
		return pieces
	}
	slices.Reverse(rows)
	return append(pieces, dialect.Piece{Batch: b, Rows: rows})
}

var errKeysConflated = errors.New("the target takes a deleted key for equal to a written one")

// writeFolded writes the last row of each key: first the deletes, since a row that moved to another key is deleted under the old one,
// and may have values that are unique.
func (w *tableWriter) writeFolded(ctx context.Context) error {
	refills, err := w.refills(ctx)
	if err != nil {
		return err
	}
	deletes, upserts, partial := w.lastStates()
	keysApart := len(w.fold.apart)
	w.fold.active = true
	defer func() { w.fold.active = false }()
	deletes = w.exactPieces(deletes, remove)
	if refills {
		if err := w.removeForRefill(ctx, upserts); err != nil {
			return err
		}
	}
	if err := w.remove(ctx, deletes); err != nil {
		return err
	}
	w.inserts = append(w.inserts, upserts...)
	if err := w.insert(ctx); err != nil {
		return err
	}
	if refills && len(w.fold.apart) > keysApart {
		return w.escalate(refillLostRows, errRefillLostRows)
	}
	if len(deletes) > 0 && len(upserts) > 0 && !w.exactKeys() {
		conflated, err := w.anyLeft(ctx, deletes)
		if err != nil {
			return err
		}
		if conflated {
			return w.escalate(keysConflated, errKeysConflated)
		}
	}
	for _, p := range partial {
		for _, row := range p.Rows {
			if err := w.updateRow(ctx, p.Batch, row); err != nil {
				return err
			}
		}
	}
	w.fold.active = false
	return w.writeApart(ctx)
}

// setApart marks the key of a row that was refused. It returns false if the row has none.
func (w *tableWriter) setApart(b *record.Batch, row int) bool {
	key, whole := dialect.Keyer(b, w.s.Keys)(nil, row)
	if whole {
		w.fold.apart[string(key)] = struct{}{}
	}
	return whole
}

// exactKeys reports whether the target takes only equal keys for equal. Texts may be equal although their letter case or trailing
// blanks differ, and numbers and times may be rounded.
func (w *tableWriter) exactKeys() bool {
	return w.s.Dialect.Begin() == "" || !slices.ContainsFunc(w.s.Keys, func(k int) bool {
		switch w.s.Input.Columns[k].Type.Kind {
		case record.Boolean, record.TinyInt, record.SmallInt, record.Int, record.BigInt, record.Date:
			return false
		}
		return true
	})
}

// writeApart writes the rows of the keys that were set apart, one by one.
func (w *tableWriter) writeApart(ctx context.Context) error {
	if len(w.fold.apart) == 0 {
		return nil
	}
	var buf []byte
	for _, b := range w.pending {
		key := dialect.Keyer(b, w.s.Keys)
		for row := range b.Rows() {
			var whole bool
			buf, whole = key(buf[:0], row)
			if _, apart := w.fold.apart[string(buf)]; !apart || !whole {
				continue
			}
			v, any := w.verbOf(b, row)
			if !any {
				continue
			}
			var err error
			switch v {
			case put:
				w.inserts = append(w.inserts, dialect.Piece{Batch: b, Rows: []int{row}})
				err = w.insert(ctx)
			case change:
				err = w.updateRow(ctx, b, row)
			default:
				err = w.writeRun(ctx, b, v, []int{row})
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}
