// Package dictionary numbers values in order of appearance.
package dictionary

import (
	"hash/maphash"
	"slices"
)

// Ints numbers values of up to eight bytes. Reset it before the first use.
type Ints struct {
	slots  []uint32 // number + 1, or 0 if free; open addressing
	shift  uint
	values []int64
	coded  translation
}

// Values are the entries, by number.
func (d *Ints) Values() []int64 { return d.values }

// Reset forgets all entries.
func (d *Ints) Reset() {
	if d.slots == nil {
		d.slots, d.shift = make([]uint32, 1024), 64-10
	}
	clear(d.slots)
	d.values = d.values[:0]
	d.coded.origin = nil
}

// Number appends the number of each value to dst, and adds new values to the dictionary.
func (d *Ints) Number(dst []uint32, values []int64) []uint32 {
	dst = slices.Grow(dst, len(values))[:len(dst)+len(values)]
	out := dst[len(dst)-len(values):]
	for len(d.values) > sparseSlots/2 && len(values) >= stageValues {
		d.numberInStages((*[stageValues]uint32)(out), (*[stageValues]int64)(values))
		out, values = out[stageValues:], values[stageValues:]
	}
	for i := 0; ; i++ {
		i += atHome(out[i:], values[i:], d.slots, d.values, d.shift)
		if i == len(values) {
			return dst
		}
		out[i] = d.numberOne(values[i])
	}
}

const (
	sparseSlots = 1 << 14 // the size up to which a hash table has few collisions and stays in the processor's cache
	stageValues = 256     // so that a place is a byte
)

// numberInStages is Number for a large table. It tries the first slots of all values without branches, so that the cache misses
// overlap, then the second slots of the remaining ones, and so on.
func (d *Ints) numberInStages(out *[stageValues]uint32, values *[stageValues]int64) {
	var places [stageValues]uint8
	for i := range places {
		places[i] = uint8(i)
	}
	left := places[:]
	for step := range uint64(3) {
		before := len(left)
		left = d.probe(out, values, left, step)
		if 2*len(left) > before { // mostly new values
			break
		}
	}
	for _, i := range left {
		out[i] = d.numberOne(values[i])
	}
}

// probe numbers the values at places that are step slots after their first one. It returns the other places.
func (d *Ints) probe(out *[stageValues]uint32, values *[stageValues]int64, places []uint8, step uint64) []uint8 {
	slots, entries := d.slots, d.values
	shift := d.shift & 63
	for _, i := range places {
		slot := slots[(uint64(values[i])*0x9e3779b97f4a7c15>>shift+step)&uint64(len(slots)-1)]
		out[i] = max(slot, 1) - 1 // any entry will do for a free slot
	}
	var differences [stageValues]uint64
	for _, i := range places {
		differences[i] = uint64(entries[out[i]] ^ values[i])
	}
	n := uint64(0)
	for _, i := range places {
		places[n] = i
		n += (differences[i] | -differences[i]) >> 63
	}
	return places[:n]
}

// numberOne returns the number of v, and adds v to the dictionary if it is new.
func (d *Ints) numberOne(v int64) uint32 {
	for h := uint64(v) * 0x9e3779b97f4a7c15 >> (d.shift & 63); ; h = (h + 1) & uint64(len(d.slots)-1) {
		switch slot := d.slots[h]; {
		case slot == 0:
			d.insert(v, h)
			return uint32(len(d.values) - 1)
		case d.values[slot-1] == v:
			return slot - 1
		}
	}
}

// atHome numbers values as long as they are in their first slot, and returns how many these are. Alone, this loop fits the registers.
//
//go:noinline
func atHome(out []uint32, values []int64, slots []uint32, entries []int64, shift uint) int {
	out = out[:len(values)]
	for i, v := range values {
		number := slots[uint64(v)*0x9e3779b97f4a7c15>>(shift&63)] - 1
		if uint(number) >= uint(len(entries)) || entries[number] != v {
			return i
		}
		out[i] = number
	}
	return len(values)
}

// crowded reports whether a hash table should grow. Small ones stay sparse, because each collision costs a mispredicted branch.
func crowded(entries, slots int) bool {
	return entries*2 > slots || (entries*8 > slots && slots < sparseSlots)
}

func (d *Ints) insert(v int64, slot uint64) {
	d.values = append(d.values, v)
	n := uint32(len(d.values))
	d.slots[slot] = n
	if crowded(len(d.values), len(d.slots)) {
		d.slots = make([]uint32, 2*len(d.slots))
		clear(d.slots) // new memory that is first read and then written has two page faults
		// append would copy the entries more often.
		d.values = append(make([]int64, 0, 2*len(d.values)), d.values...)
		d.shift--
		mask := uint64(len(d.slots) - 1)
		for i, old := range d.values {
			h := uint64(old) * 0x9e3779b97f4a7c15 >> d.shift
			for d.slots[h&mask] != 0 {
				h++
			}
			d.slots[h&mask] = uint32(i) + 1
		}
	}
}

// Bytes numbers byte strings. Reset it before the first use.
type Bytes struct {
	tiny  *tinyCache // nil before NumberAll
	slots []bytesSlot
	data  []byte
	ends  []int32 // 0, and the end of each entry in data
	coded translation
}

type bytesSlot struct{ hash, number uint32 } // number + 1, or 0 if free

// seed may be random, because hashes are never written to a file.
var seed = maphash.MakeSeed()

// Len is the number of entries.
func (d *Bytes) Len() int { return max(len(d.ends)-1, 0) }

// Size is the length of all entries together, in bytes.
func (d *Bytes) Size() int { return len(d.data) }

// Reset forgets all entries.
func (d *Bytes) Reset() {
	if d.slots == nil {
		d.slots = make([]bytesSlot, 1024)
	}
	clear(d.slots)
	d.tiny, d.coded.origin = nil, nil
	d.data = d.data[:0]
	d.ends = append(d.ends[:0], 0)
}

// Entry is the byte string with number i.
func (d *Bytes) Entry(i uint32) []byte { return d.data[d.ends[i]:d.ends[i+1]] }

// Number returns the number of v, and adds v to the dictionary if it is new.
func (d *Bytes) Number(v []byte) uint32 {
	var hash uint32
	if len(v) > short {
		hash = uint32(maphash.Bytes(seed, v))
	} else {
		var padded [short]byte
		copy(padded[:], v)
		a, b, c, e := words(&padded, len(v))
		hash = shortHash(a, b, c, e, len(v))
	}
	mask := uint32(len(d.slots) - 1)
	for at := hash & mask; ; at = (at + 1) & mask {
		switch s := d.slots[at]; {
		case s.number == 0:
			return d.insert(v, hash, at)
		case s.hash == hash && string(d.Entry(s.number-1)) == string(v):
			return s.number - 1
		}
	}
}

func (d *Bytes) insert(v []byte, hash, slot uint32) uint32 {
	d.data = append(slices.Grow(d.data, len(v)+short), v...)
	d.ends = append(d.ends, int32(len(d.data)))
	n := uint32(d.Len())
	d.slots[slot] = bytesSlot{hash: hash, number: n}
	if crowded(len(d.ends), len(d.slots)) {
		old := d.slots
		d.slots = make([]bytesSlot, 2*len(old))
		mask := uint32(len(d.slots) - 1)
		for _, s := range old {
			if s.number == 0 {
				continue
			}
			at := s.hash & mask
			for d.slots[at].number != 0 {
				at = (at + 1) & mask
			}
			d.slots[at] = s
		}
	}
	return n - 1
}
