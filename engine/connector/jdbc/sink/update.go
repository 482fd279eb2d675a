package sink

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// Key implements plugin.KeyedSink.
func (s *sink) Key() []int { return s.Keys }

// KeepsUnchanged implements plugin.KeyedSink.
func (s *sink) KeepsUnchanged() bool { return s.Upserts() && s.Dialect.Begin() != "" }

// rekeyed returns b, with the same owner, in which updates of the table's key are deletes and inserts.
func (s *sink) rekeyed(b *record.Batch) *record.Batch {
	if len(s.Keys) == 0 || !slices.Contains(b.Kinds, record.UpdateBefore) {
		return b
	}
	out := b
	key := dialect.Keyer(b, s.Keys)
	separate := func(row int) {
		if out == b {
			changed := *b
			changed.Kinds = slices.Clone(b.Kinds)
			changed.Notes = b.CopyNotes()
			out = &changed
		}
		out.Kinds[row] = b.Kinds[row].Alone()
	}
	var old, next []byte
	for u := range b.Updates() {
		switch {
		case b.Kinds[u.Old] != record.UpdateBefore:
		case u.End-u.Old == 2: // one old row and one new row
			var whole bool
			old, whole = key(old[:0], u.Old)
			next, _ = key(next[:0], u.New)
			if whole && !bytes.Equal(old, next) {
				separate(u.Old)
				separate(u.New)
				out.Notes[u.Old].Moved = true
			}
		case s.block.mirror: // the rows of LATERAL VIEW, of which some may be gone
			sides := map[string]int{} // the kinds that occur with each key, as bits
			for row := u.Old; row < u.End; row++ {
				old, _ = key(old[:0], row)
				sides[string(old)] |= int(b.Kinds[row])
			}
			for row := u.Old; row < u.End; row++ {
				old, _ = key(old[:0], row)
				if sides[string(old)] == int(b.Kinds[row]) {
					separate(row)
				}
			}
		}
	}
	return out
}

// updateRow updates the row with the key of a row of b, if there is one. Its unchanged columns are left out.
func (w *tableWriter) updateRow(ctx context.Context, b *record.Batch, row int) error {
	w.result = nil
	if err := w.unchecked(ctx, uncheckedPuts, func() error { return w.assignRow(ctx, b, row) }); err != nil {
		return err
	}
	return w.checkUpdated(ctx, b, row)
}

// assignRow runs the statements of updateRow.
func (w *tableWriter) assignRow(ctx context.Context, b *record.Batch, row int) error {
	all := w.s
	defer func() { w.s = all }()
	some := *all
	some.Computed = slices.Concat(all.Computed, b.Note(row).Unchanged)
	w.s = &some
	d := w.d.Abilities().ExactAssigner
	if d == nil || some.own != nil {
		return w.writeRun(ctx, b, change, []int{row})
	}
	terms, invalid, err := d.ExactAssignments(ctx, w.conn, &some.Target, b, row)
	if invalid != nil {
		w.refuse(b, row, invalid)
		return err
	}
	if err != nil {
		return err
	}
	known := w.refusals()
	if err := w.writeRun(ctx, b, change, []int{row}); err != nil {
		return err
	}
	if terms == nil || w.refusals() > known {
		return nil
	}
	key, err := w.values(b, row, some.Keys)
	if err != nil {
		return err
	}
	update := "UPDATE " + some.Rows() + " SET "
	statement := update + strings.Join(terms, ", ") + " WHERE " + some.equals(some.Keys, 0, " AND ")
	_, err = w.conn.ExecContext(ctx, statement, key...)
	return dialect.Failed(w.d, err, update+"…")
}

// refusals returns a number that grows when a row is rejected or set apart.
func (w *tableWriter) refusals() int { return len(w.rejected) + len(w.fold.apart) }

// moveRow gives a row of the table the key of the next row of b, so that foreign keys do what they did in the source.
// It returns false if the database refuses that.
func (w *tableWriter) moveRow(ctx context.Context, b *record.Batch, row int) (bool, error) {
	s := w.s
	old, oldInvalid := w.values(b, row, s.Keys)
	next, nextInvalid := w.values(b, row+1, s.Keys)
	if oldInvalid != nil || nextInvalid != nil || !w.d.Traits().Savepoints { // the delete or the insert is rejected
		return false, nil
	}
	if err := w.exec(ctx, "SAVEPOINT seikan_move"); err != nil {
		return false, err
	}
	assignments := s.equals(s.Keys, 0, ", ")
	statement := "UPDATE " + s.Rows() + " SET " + assignments + " WHERE " + s.equals(s.Keys, len(s.Keys), " AND ")
	_, err := w.conn.ExecContext(ctx, statement, append(next, old...)...)
	if err == nil {
		return true, w.exec(ctx, "RELEASE SAVEPOINT seikan_move")
	}
	if kind := w.d.Classify(err); kind == dialect.RejectedRow || kind == dialect.Permanent {
		return false, w.exec(ctx, "ROLLBACK TO SAVEPOINT seikan_move")
	}
	return false, dialect.Failed(w.d, err, statement)
}
