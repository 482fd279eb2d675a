package record

import (
	"fmt"
	"hash/fnv"
	"slices"
)

// Partition divides b into n batches by the hash of the primary key, so that rows with the same key stay
// together and in order. Without a key, rows are distributed in turn. Each part has its own reference and
// covers b's whole range of the split. An update whose key moves it to another part becomes a delete and an insert.
func Partition(b *Batch, n int) ([]*Batch, error) {
	keys := b.Schema.keyIndexes()
	part := b.partsOfRows(keys, n)
	whole := *b
	whole.Kinds = slices.Clone(b.Kinds)
	for u := range b.Updates() {
		switch {
		case len(keys) == 0:
			for row := u.Old; row < u.New; row++ {
				part[row] = part[u.New]
			}
		case part[u.Old] != part[u.New]:
			for row := u.Old; row < u.End; row++ {
				whole.Kinds[row] = b.Kinds[row].Alone()
			}
		}
	}
	out := make([]*Batch, 0, n)
	keep := make([]bool, len(part))
	for i := range n {
		for row, p := range part {
			keep[row] = p == i
		}
		f, err := Filter(&whole, keep)
		if err != nil {
			for _, o := range out {
				o.Release()
			}
			return nil, fmt.Errorf("partition a batch: %w", err)
		}
		out = append(out, f)
	}
	return out, nil
}

// keyIndexes returns the indexes of the columns of the primary key that the schema has.
func (s *Schema) keyIndexes() []int {
	if s.PrimaryKey == nil {
		return nil
	}
	var keys []int
	for _, name := range s.PrimaryKey.Columns {
		if i := s.Index(name); i >= 0 {
			keys = append(keys, i)
		}
	}
	return keys
}

// partsOfRows returns which of n parts each row belongs to, by its key or else by its ordinal.
func (b *Batch) partsOfRows(keys []int, n int) []int {
	part := make([]int, b.Rows())
	h := fnv.New64a() // the same in every process: a replica's ledger outlives it
	for row := range part {
		if len(keys) == 0 {
			part[row] = int(b.Ordinal(row)) % n
			continue
		}
		h.Reset()
		for _, k := range keys {
			_, _ = h.Write([]byte(b.Data.Column(k).ValueStr(row))) // never fails
			_, _ = h.Write([]byte{0})
		}
		part[row] = int(h.Sum64() % uint64(n))
	}
	return part
}
