package record

import (
	"iter"
	"slices"
)

// RowNote has the facts about a row that its values and its RowKind cannot express.
type RowNote struct {
	// Unpaired marks an UpdateBefore or UpdateAfter whose counterpart was dropped.
	Unpaired bool
	// Moved marks a Delete that is the old row of an update of the key. The next row is the new one, unless this is Unpaired.
	Moved bool
	// Unchanged has the columns of an UpdateAfter that keep their values in the target. They are null in the batch.
	Unchanged []int
	// MayBeAbsent marks an update with Unchanged columns whose row the source may have left out, because a later change removes it.
	MayBeAbsent bool
	// Cascades has the foreign keys that have acted on a Delete, or on the update whose new row this is. The old row of
	// that update precedes it.
	Cascades []*Cascade
	// Absent has the fields that the row's JSON document lacks. A transform may have given them a value since, which then counts.
	Absent Absent
	// Missing is Absent for a document that is complete, so that a target must not keep values in these fields. It has the names of
	// the source.
	Missing Absent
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

// counterpart returns the kind of the new row of an update, given that of its old row.
func counterpart(old RowKind) RowKind {
	if old == Delete {
		return Insert
	}
	return UpdateAfter
}

// endOfCopies returns the end of the rows that a transform has made of the same row as row i.
func (b *Batch) endOfCopies(i int) int {
	end := i + 1
	for end < len(b.Kinds) && b.areCopies(i, end) {
		end++
	}
	return end
}

func (b *Batch) areCopies(i, j int) bool {
	return b.Kinds[i] == b.Kinds[j] && b.Ordinal(i) == b.Ordinal(j) && b.Note(i).Unpaired == b.Note(j).Unpaired
}

// notesWithout returns a note for each row of b, or nil, for a batch that has only the kept rows. It marks the updates
// that lose their old or new rows as Unpaired.
func (b *Batch) notesWithout(keep []bool) []RowNote {
	notes := b.Notes
	copied := false
	for u := range b.Updates() {
		keepsOld := slices.Contains(keep[u.Old:u.New], true)
		keepsNew := slices.Contains(keep[u.New:u.End], true)
		if keepsOld == keepsNew {
			continue
		}
		if !copied {
			notes = b.CopyNotes()
			copied = true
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
