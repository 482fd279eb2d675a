package record

import (
	"iter"
	"slices"
)

// RowNote says what the kind of a changed row does not.
type RowNote struct {
	// Unpaired marks an UpdateBefore or UpdateAfter whose counterpart was dropped.
	Unpaired bool
	// Moved marks a Delete that is the old row of an update of the key. The next row is the new one, unless this is Unpaired.
	Moved bool
	// Unchanged has the columns of an UpdateAfter that keep their values in the target. They are null in the batch.
	Unchanged []int
}

// Note returns the note of row i.
func (b *Batch) Note(i int) RowNote {
	if b.Notes == nil {
		return RowNote{}
	}
	return b.Notes[i]
}

// Update is an update within a batch. Its old rows are [Old, New), and its new rows [New, End). There are several of each only if a
// transform has made several rows of one.
type Update struct{ Old, New, End int }

// Updates returns the updates of which b has both old and new rows, including those of the key.
func (b *Batch) Updates() iter.Seq[Update] {
	return func(yield func(Update) bool) {
		for i := 0; i < len(b.Kinds); {
			u := Update{Old: i, New: b.endOfCopies(i)}
			i = u.New
			if !b.BeginsUpdate(u.Old) || i == len(b.Kinds) || b.Kinds[i] != counterpart(b.Kinds[u.Old]) {
				continue
			}
			u.End = b.endOfCopies(i)
			i = u.End
			if !yield(u) {
				return
			}
		}
	}
}

// BeginsUpdate reports whether row i is an old row that its new row follows.
func (b *Batch) BeginsUpdate(i int) bool {
	note := b.Note(i)
	return !note.Unpaired && (b.Kind(i) == UpdateBefore || note.Moved)
}

func counterpart(old RowKind) RowKind {
	if old == Delete {
		return Insert
	}
	return UpdateAfter
}

// endOfCopies returns the end of the rows that a transform has made of the same row as row i.
func (b *Batch) endOfCopies(i int) int {
	end := i + 1
	for end < len(b.Kinds) && b.Kinds[end] == b.Kinds[i] && b.Ordinal(end) == b.Ordinal(i) && b.Note(end).Unpaired == b.Note(i).Unpaired {
		end++
	}
	return end
}

// notesWithout returns the notes of all rows of b, for a batch that has only the kept ones.
func (b *Batch) notesWithout(keep []bool) []RowNote {
	notes, own := b.Notes, false
	for u := range b.Updates() {
		if slices.Contains(keep[u.Old:u.New], true) == slices.Contains(keep[u.New:u.End], true) {
			continue
		}
		if !own {
			notes, own = b.CopyNotes(), true
		}
		for i := u.Old; i < u.End; i++ {
			notes[i].Unpaired = true
		}
	}
	return notes
}

// CopyNotes returns a note for each row, which the caller may change.
func (b *Batch) CopyNotes() []RowNote {
	notes := make([]RowNote, b.Rows())
	copy(notes, b.Notes)
	return notes
}

// Crossed returns b, with the same owner, as the output of a filter whose target mirrors the source: a row that no longer passes is
// deleted, and one that begins to pass is inserted.
func (b *Batch) Crossed() *Batch {
	if b.Kinds == nil || b.Notes == nil {
		return b
	}
	out := *b
	out.Kinds = slices.Clone(b.Kinds)
	for i, note := range b.Notes {
		if note.Unpaired {
			out.Kinds[i] = b.Kinds[i].Alone()
		}
	}
	return &out
}

// Alone returns the kind that a row of an update has without its counterpart: Delete for the old row, and Insert for the new one.
func (k RowKind) Alone() RowKind {
	if k == UpdateBefore || k == Delete {
		return Delete
	}
	return Insert
}
