package fold

import (
	"iter"
	"slices"

	"seikan/engine/record"
)

// KeyFunc appends the key of a row to dst. It returns false if the key equals no other, as a key with a null does in SQL.
type KeyFunc = func(dst []byte, row int) (key []byte, whole bool)

// Survivor is a row that no later row replaces.
type Survivor struct {
	Batch int    // index in the batches
	Row   int    // index in the batch
	Key   []byte // valid until the next Survivor
	Whole bool   // the second result of the KeyFunc
}

// Batches folds the rows of batches. It reuses its memory between calls and must not be copied after the first one. The
// zero value is ready to use.
type Batches struct {
	seen keySet // keys of the rows that replace earlier ones
	key  []byte
}

// NewBatches returns a Batches with room for a number of keys.
func NewBatches(keys int) *Batches {
	f := &Batches{}
	f.seen.expect(keys)
	return f
}

// Survivors returns the rows that no later row replaces, newest first. The batches are given oldest first, and keyOf
// is called once for each.
//
//   - A row replaces all earlier rows with its key.
//   - An UpdateBefore never survives and replaces nothing.
//   - A row whose key is not whole always survives and replaces nothing.
//   - An update that leaves columns unchanged replaces nothing, because it needs the earlier rows for those columns.
func (f *Batches) Survivors(batches []*record.Batch, keyOf func(*record.Batch) KeyFunc) iter.Seq[Survivor] {
	return func(yield func(Survivor) bool) {
		f.seen.reset()
		for i, b := range slices.Backward(batches) {
			appendKey := keyOf(b)
			for row := b.Rows() - 1; row >= 0; row-- {
				kind := b.Kind(row)
				if kind == record.UpdateBefore {
					continue
				}
				key, whole := appendKey(f.key[:0], row)
				f.key = key
				replaces := b.Note(row).Unchanged == nil
				if whole && f.seen.visit(key, replaces) {
					continue
				}
				if !yield(Survivor{Batch: i, Row: row, Key: key, Whole: whole}) {
					return
				}
			}
		}
	}
}
