package datafile

import (
	"encoding/binary"
	"hash/maphash"
	"iter"

	"github.com/apache/arrow-go/v18/arrow"
)

// Key stands for the values of a row's key columns within this process. It is a 128-bit hash with random seeds, so equal hashes are taken for equal values.
type Key [2]uint64

var keySeeds = [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()}

// Keys returns the index and the key of each row. No column may be nested.
func Keys(columns []arrow.Array) iter.Seq2[int, Key] {
	return func(yield func(int, Key) bool) {
		var values []func(int) []byte
		var hasNulls []bool
		for _, c := range columns {
			values = append(values, rawValues(c))
			hasNulls = append(hasNulls, c.NullN() > 0)
		}
		var text []byte
		for row := range columns[0].Len() {
			text = text[:0]
			for i, value := range values {
				if !hasNulls[i] || columns[i].IsValid(row) {
					text = append(append(text, value(row)...), 1)
				}
				text = binary.LittleEndian.AppendUint32(text, uint32(len(text)))
			}
			if !yield(row, Key{maphash.Bytes(keySeeds[0], text), maphash.Bytes(keySeeds[1], text)}) {
				return
			}
		}
	}
}
