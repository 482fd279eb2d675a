package fold

import (
	"bytes"
	"hash/maphash"
	"math/bits"
)

// keySet is a set of byte strings. It takes half the memory of a map, and has no pointers for the garbage collector to follow.
//
// While each key precedes the one before, none can repeat, so there is no hash table. That is usual for a table that is read along its key.
type keySet struct {
	slots  []uint32 // 0 if free; else a key's number + 1, and more of its hash in the bits that no index needs; open addressing
	hashed bool     // slots has the keys; otherwise it is clear
	ends   []int    // of each key in data
	data   []byte

	expected int // keys
}

var seed = maphash.MakeSeed()

func (s *keySet) reset() {
	if s.hashed {
		clear(s.slots)
	}
	s.hashed = false
	s.ends = s.ends[:0]
	s.data = s.data[:0]
}

// visit reports whether the set has a key. Otherwise it copies the key into the set, if add is true.
func (s *keySet) visit(key []byte, add bool) bool {
	if !s.hashed && (len(s.ends) == 0 || precedes(key, s.key(len(s.ends)-1))) {
		if add {
			s.append(key)
		}
		return false
	}
	if !s.hashed || s.isFull() {
		s.rehash()
	}
	slot, tag := s.find(key)
	if *slot != 0 {
		return true
	}
	if add {
		s.append(key)
		*slot = tag | uint32(len(s.ends))
	}
	return false
}

// precedes orders keys by their length first, so that printed numbers keep their order.
func precedes(a, b []byte) bool {
	if len(a) != len(b) {
		return len(a) < len(b)
	}
	return bytes.Compare(a, b) < 0
}

func (s *keySet) append(key []byte) {
	s.data = append(s.data, key...)
	s.ends = append(s.ends, len(s.data))
}

func (s *keySet) isFull() bool { return 3*len(s.ends) >= 2*len(s.slots) }

// find returns the slot that has a key, or the free one for it, and the key's bits of the hash for that slot.
func (s *keySet) find(key []byte) (slot *uint32, tag uint32) {
	hash, mask := maphash.Bytes(seed, key), uint32(len(s.slots)-1)
	tag = uint32(hash>>32) &^ mask
	for at := uint32(hash); ; at++ {
		slot := &s.slots[at&mask]
		if *slot == 0 {
			return slot, tag
		}
		if *slot&^mask == tag && bytes.Equal(s.key(int(*slot&mask-1)), key) {
			return slot, tag
		}
	}
}

func (s *keySet) key(number int) []byte {
	if number == 0 {
		return s.data[:s.ends[0]]
	}
	return s.data[s.ends[number-1]:s.ends[number]]
}

// expect makes room for a number of keys in an empty set.
func (s *keySet) expect(keys int) {
	s.ends = make([]int, 0, keys)
	s.expected = keys
}

// rehash enters all keys into slots, with room for at least one more.
func (s *keySet) rehash() {
	if s.isFull() {
		s.slots = make([]uint32, 1<<bits.Len(uint(max(len(s.ends), s.expected)*3/2+8)))
		if s.expected <= len(s.ends) {
			s.ends = append(make([]int, 0, len(s.slots)*2/3+1), s.ends...)
		}
	}
	s.hashed = true
	for number := range s.ends {
		slot, tag := s.find(s.key(number))
		*slot = tag | uint32(number+1)
	}
}
