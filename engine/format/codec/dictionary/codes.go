package dictionary

import "slices"

// Origin identifies, by its address, a dictionary from which a reader has decoded values.
type Origin struct {
	Entries int
}

// Codes are the indexes that the values of a column had in a dictionary. Values with the same Origin and index are equal.
type Codes struct {
	Origin  *Origin  // nil if the indexes are unknown
	Indexes []uint16 // one for each value that is not null
}

// NumberCoded is NumberAll for values with codes. The values are those at the places at, or all if at is nil. It looks up only the
// first value with each index.
func (d *Bytes) NumberCoded(dst []uint32, data []byte, offsets, at []int32, codes Codes) []uint32 {
	return d.coded.number(dst, codes, func(place int) uint32 {
		if at != nil {
			place = int(at[place])
		}
		return d.Number(data[offsets[place]:offsets[place+1]])
	})
}

// NumberCoded is Number for values with codes. It looks up only the first value with each index.
func (d *Ints) NumberCoded(dst []uint32, values []int64, codes Codes) []uint32 {
	return d.coded.number(dst, codes, func(i int) uint32 { return d.numberOne(values[i]) })
}

// translation has the numbers for the indexes of the last Origin.
type translation struct {
	origin *Origin
	byCode []uint32 // number + 1, or 0 if unknown
}

// number appends the number of each code to dst. lookUp returns that of value i.
func (t *translation) number(dst []uint32, codes Codes, lookUp func(i int) uint32) []uint32 {
	if t.origin != codes.Origin {
		t.origin = codes.Origin
		t.byCode = append(t.byCode[:0], make([]uint32, codes.Origin.Entries)...)
	}
	n := len(codes.Indexes)
	dst = slices.Grow(dst, n)[:len(dst)+n]
	out := dst[len(dst)-n:]
	for i := 0; ; i++ {
		i += translate(out[i:], codes.Indexes[i:], t.byCode)
		if i == n {
			return dst
		}
		out[i] = lookUp(i)
		t.byCode[codes.Indexes[i]] = out[i] + 1
	}
}

// translate numbers values up to the first one with a new index, and returns how many these are. Alone, this loop fits the registers.
//
//go:noinline
func translate(out []uint32, indexes []uint16, byCode []uint32) int {
	out = out[:len(indexes)]
	for i, index := range indexes {
		number := byCode[index]
		if number == 0 {
			return i
		}
		out[i] = number - 1
	}
	return len(indexes)
}
