package jdbc

import (
	"bytes"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// Key implements plugin.Keyed.
func (s *sink) Key() []int { return s.Keys }

// KeepsUnchanged implements plugin.Keyed.
func (s *sink) KeepsUnchanged() bool { return s.Upserts() && s.Dialect.Begin() != "" }

// rekeyed returns b, with the same owner, in which updates of the table's key are deletes and inserts.
func (s *sink) rekeyed(b *record.Batch) *record.Batch {
	if len(s.Keys) == 0 || !slices.Contains(b.Kinds, record.UpdateBefore) {
		return b
	}
	out, key := b, dialect.Keyer(b, s.Keys)
	separate := func(row int) {
		if out == b {
			changed := *b
			changed.Kinds, changed.Notes, out = slices.Clone(b.Kinds), b.CopyNotes(), &changed
		}
		out.Kinds[row] = b.Kinds[row].Alone()
	}
	var old, next []byte
	for u := range b.Updates() {
		switch {
		case b.Kinds[u.Old] != record.UpdateBefore:
		case u.End-u.Old == 2:
			var whole bool
			old, whole = key(old[:0], u.Old)
			if next, _ = key(next[:0], u.New); whole && !bytes.Equal(old, next) {
				separate(u.Old)
				separate(u.New)
				out.Notes[u.Old].Moved = true
			}
		case s.block.mirror: // the rows of LATERAL VIEW, of which some may be gone
			sides := map[string]int{}
			for row := u.Old; row < u.End; row++ {
				old, _ = key(old[:0], row)
				sides[string(old)] |= int(b.Kinds[row])
			}
			for row := u.Old; row < u.End; row++ {
				if old, _ = key(old[:0], row); sides[string(old)] == int(b.Kinds[row]) {
					separate(row)
				}
			}
		}
	}
	return out
}
