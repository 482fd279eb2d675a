package reporting

import (
	"hash/maphash"
	"slices"
	"sync/atomic"

	"seikan/engine/record"
)

// fieldMemory is how many bytes a fieldSet may hold. That is enough for 1.7 million values.
const fieldMemory = 16 << 20

// fieldSet remembers which fields the rows of each key have set, until one is set twice or the memory is full.
type fieldSet struct {
	set   keySet
	free  atomic.Int64
	begun bool
	ended bool
}

// addFields returns the number of rows of a batch if none sets a field that its key already has, and otherwise 0. keys are those
// of the batch in the columns key.
func (t *targetKeys) addFields(b *record.Batch, key []int, keys BatchKeys) int64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	f := &t.fields
	if !f.begun {
		f.begun = true
		f.free.Store(fieldMemory)
	}
	if f.ended || len(keys.values) < b.Rows() {
		return 0
	}
	type field struct {
		key  uint64
		name string
	}
	var fields BatchKeys
	for i, c := range b.Schema.Columns {
		if slices.Contains(key, i) {
			continue
		}
		for row, value := range keys.values {
			if b.Data.Column(i).IsValid(row) || !b.Note(row).Absent.Lacks(c.Name) {
				fields.values = append(fields.values, maphash.Comparable(keySeed, field{value, c.Name}))
			}
		}
	}
	if repeated, forgotten := f.set.add(fields, &f.free); repeated+forgotten > 0 {
		f.ended = true
		f.set.clear(&f.free)
		return 0
	}
	return int64(b.Rows())
}
