package reporting

import (
	"hash/maphash"
	"sync/atomic"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
)

// keyMemory is how many bytes the key sets of a job may hold on one node. That is enough for 400 million consecutive
// integers, or 13 million other keys. A table that doubles leaves as much garbage again.
const keyMemory = 128 << 20

// keySet remembers keys to find those that repeat. The zero keySet is empty and holds no memory.
type keySet struct {
	// integers has the keys of one integer column exactly, as a bitmap of 64 neighbors in each slot.
	integers slotTable
	// hashes has the 64-bit hashes of all other keys. Two keys in a full set have the same hash in one of 200,000 runs.
	hashes slotTable
}

// add adds keys, and returns how many of them the set had. forgotten is the number of new keys for which there was no
// memory. free has the bytes that are left for all sets.
func (s *keySet) add(keys BatchKeys, free *atomic.Int64) (repeated, forgotten int64) {
	table := &s.hashes
	if keys.integers {
		table = &s.integers
	}
	for _, key := range keys.values {
		word := max(key, 1) // 0 marks a free slot
		if keys.integers {
			word = key/64 + 1
		}
		slot, found := table.find(word)
		if !found && table.full() {
			if !table.grow(keys.integers, free) {
				forgotten++
				continue
			}
			slot, _ = table.find(word)
		}
		if !found {
			table.words[slot] = word
			table.used++
		}
		if keys.integers {
			bit := uint64(1) << (key % 64)
			found = table.bitmaps[slot]&bit != 0
			table.bitmaps[slot] |= bit
		}
		if found {
			repeated++
		}
	}
	return repeated, forgotten
}

// clear empties the set, and returns its memory to free.
func (s *keySet) clear(free *atomic.Int64) {
	free.Add(s.integers.bytes() + s.hashes.bytes())
	*s = keySet{}
}

// slotTable is a hash table of words with linear probing. A Go map would need more than twice the memory.
type slotTable struct {
	words   []uint64 // its length is a power of two, or 0
	bitmaps []uint64 // one for each word, or nil
	used    int
}

const firstSlots = 16

func (t *slotTable) bytes() int64 { return 8 * int64(len(t.words)+len(t.bitmaps)) }

func (t *slotTable) full() bool { return t.used >= len(t.words)/16*13 }

// find returns the slot of a word, or else the free slot where it belongs.
func (t *slotTable) find(word uint64) (slot uint64, found bool) {
	if len(t.words) == 0 {
		return 0, false
	}
	mask := uint64(len(t.words) - 1)
	slot = scramble(word) & mask
	for t.words[slot] != word && t.words[slot] != 0 {
		slot = (slot + 1) & mask
	}
	return slot, t.words[slot] != 0
}

// grow doubles the table, unless free has too few bytes.
func (t *slotTable) grow(withBitmaps bool, free *atomic.Int64) bool {
	slots := max(firstSlots, 2*len(t.words))
	size := 8 * int64(slots)
	if withBitmaps {
		size *= 2
	}
	if !take(free, size-t.bytes()) {
		return false
	}
	old := *t
	t.words = make([]uint64, slots)
	if withBitmaps {
		t.bitmaps = make([]uint64, slots)
	}
	for i, word := range old.words {
		if word == 0 {
			continue
		}
		slot, _ := t.find(word)
		t.words[slot] = word
		if withBitmaps {
			t.bitmaps[slot] = old.bitmaps[i]
		}
	}
	return true
}

// take subtracts n from free, unless that has less.
func take(free *atomic.Int64, n int64) bool {
	for {
		left := free.Load()
		if left < n {
			return false
		}
		if free.CompareAndSwap(left, left-n) {
			return true
		}
	}
}

// scramble is the finalizer of MurmurHash3, by which each bit of x affects all bits of the result.
func scramble(x uint64) uint64 {
	x = (x ^ x>>33) * 0xff51afd7ed558ccd
	x = (x ^ x>>33) * 0xc4ceb9fe1a85ec53
	return x ^ x>>33
}

// BatchKeys has the keys of the rows of a batch.
type BatchKeys struct {
	values   []uint64
	integers bool // the values are the keys themselves, and not their hashes
}

var keySeed = maphash.MakeSeed()

// read replaces the keys by those in some columns of b. It leaves out keys with a null, which equal no other key.
func (k *BatchKeys) read(b *record.Batch, columns []int) {
	k.values = append(k.values[:0], make([]uint64, b.Rows())...)
	k.integers = len(columns) == 1 && arrow.IsInteger(b.Data.Column(columns[0]).DataType().ID())
	nulls := false
	for i, c := range columns {
		if i > 0 {
			for row, value := range k.values {
				k.values[row] = maphash.Comparable(keySeed, value)
			}
		}
		addValues(k.values, b.Data.Column(c))
		nulls = nulls || b.Data.Column(c).NullN() > 0
	}
	if nulls {
		k.dropNulls(b, columns)
	}
}

func (k *BatchKeys) dropNulls(b *record.Batch, columns []int) {
	kept := k.values[:0]
	for row, value := range k.values {
		whole := true
		for _, c := range columns {
			whole = whole && b.Data.Column(c).IsValid(row)
		}
		if whole {
			kept = append(kept, value)
		}
	}
	k.values = kept
}

// addValues adds to each sum the value of its row if the column has integers, and otherwise the hash of the value.
func addValues(sums []uint64, column arrow.Array) {
	switch c := column.(type) {
	case *array.Int8:
		addIntegers(sums, c.Int8Values())
	case *array.Int16:
		addIntegers(sums, c.Int16Values())
	case *array.Int32:
		addIntegers(sums, c.Int32Values())
	case *array.Int64:
		addIntegers(sums, c.Int64Values())
	case *array.String:
		for row := range sums {
			sums[row] += maphash.String(keySeed, c.Value(row))
		}
	case *array.Binary:
		for row := range sums {
			sums[row] += maphash.Bytes(keySeed, c.Value(row))
		}
	default:
		addOtherValues(sums, column)
	}
}

func addIntegers[T int8 | int16 | int32 | int64](sums []uint64, values []T) {
	for row, value := range values {
		sums[row] += uint64(value)
	}
}

func addOtherValues(sums []uint64, column arrow.Array) {
	fixed, ok := column.DataType().(arrow.FixedWidthDataType)
	if !ok || fixed.BitWidth() < 8 {
		for row := range sums {
			sums[row] += maphash.String(keySeed, column.ValueStr(row))
		}
		return
	}
	// Equal bytes stand for different values in decimals of different scales, so the type is a part of the hash.
	ofType := maphash.String(keySeed, fixed.Fingerprint())
	width := fixed.BitWidth() / 8
	values := column.Data().Buffers()[1].Bytes()[column.Data().Offset()*width:]
	for row := range sums {
		sums[row] += ofType + maphash.Bytes(keySeed, values[row*width:][:width])
	}
}
