package verify

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
	"seikan/engine/record/limit"
	"seikan/engine/record/textvalue"
)

// cells are the values of a row.
type cells struct {
	row     uint64
	deleted bool
	lookup  *string // the whole value in Table.lookup
	// hashes and texts are nil for rows that are not shown.
	hashes []uint64
	texts  []*string
}

// fetch keeps the values of a row.
func (s *side) fetch(t *Table, b *record.Batch, row int, key uint64, deleted bool) {
	held := s.values[key]
	if s == &t.source && t.replaces(key) {
		held = held[:0] // the last row is valid
	}
	if len(held) >= heldCopies { // a further row still counts, but is shown only if it is like the one before
		out := held[len(held)-1]
		if out.row != s.hashes[row] {
			out.row = s.hashes[row]
			out.hashes = nil
			out.texts = nil
		}
		out.deleted = deleted
		s.values[key] = append(held, out)
		return
	}
	out := cells{row: s.hashes[row], deleted: deleted}
	out.lookup = textOf(s.printer(t.lookup), b.Data.Column(s.index[t.lookup]), row)
	if t.found[key] < t.limit {
		for i := range t.columns {
			col := b.Data.Column(s.index[i])
			out.hashes = append(out.hashes, hashOne(s.hash[i], s.compared(b, i), row))
			text := shortened(textOf(s.printer(i), col, row))
			out.texts = append(out.texts, t.shown(s, i, s.withZone(i, text)))
		}
	}
	s.values[key] = append(held, out)
}

// hashOne returns the hash of a single value.
func hashOne(hash hashing, col arrow.Array, row int) uint64 {
	value := array.NewSlice(col, int64(row), int64(row)+1)
	defer value.Release()
	out := []uint64{0}
	hash(value, out)
	return out[0]
}

func textOf(print textvalue.Print, col arrow.Array, row int) *string {
	if !limit.Valid(col, row) {
		return nil
	}
	text := string(print(nil, col, row))
	return &text
}

// maxText is the number of bytes of a value that are shown.
const maxText = 200

func shortened(text *string) *string {
	if text == nil || len(*text) <= maxText {
		return text
	}
	short := (*text)[:maxText] + "…"
	return &short
}
