package parquet

import (
	"encoding/binary"
	"errors"
)

var errDelta = errors.New("the file is damaged: a page of encoding DELTA_BYTE_ARRAY is invalid")

// deltaByteArrays decodes up to most values of encoding DELTA_BYTE_ARRAY, each width bytes long: the lengths of the prefixes
// that they share with the value before, the lengths of the rests, and the rests.
func deltaByteArrays(src []byte, width, most int) ([]byte, error) {
	shared, src, err := deltaInts(src, most)
	if err != nil {
		return nil, err
	}
	own, src, err := deltaInts(src, most)
	if err != nil || len(own) != len(shared) {
		return nil, errDelta
	}
	var out []byte
	for i, n := range shared {
		if n < 0 || own[i] < 0 || n+own[i] != int64(width) || own[i] > int64(len(src)) {
			return nil, errDelta
		}
		if i == 0 && n > 0 {
			return nil, errDelta
		}
		last := max(0, len(out)-width)
		out = append(out, out[last:last+int(n)]...)
		out = append(out, src[:own[i]]...)
		src = src[own[i]:]
	}
	return out, nil
}

// deltaInts decodes up to most numbers of encoding DELTA_BINARY_PACKED and returns what follows them. Blocks have a smallest
// difference and several groups of bit-packed differences to it.
func deltaInts(src []byte, most int) (out []int64, rest []byte, err error) {
	uvarint := func() uint64 {
		v, n := binary.Uvarint(src)
		if n <= 0 {
			err = errDelta
			return 0
		}
		src = src[n:]
		return v
	}
	varint := func() int64 {
		v := uvarint()
		return int64(v>>1) ^ -int64(v&1)
	}
	block := uvarint()
	groups := uvarint()
	total := uvarint()
	value := varint()
	if err != nil || groups == 0 || groups > block || block > 1<<16 || block%groups != 0 || block/groups%8 != 0 || total > uint64(most) {
		return nil, nil, errDelta
	}
	size := int(block / groups)
	if total > 0 {
		out = append(out, value)
	}
	for len(out) < int(total) {
		least := varint()
		if err != nil || uint64(len(src)) < groups {
			return nil, nil, errDelta
		}
		widths := src[:groups]
		src = src[groups:]
		for _, w := range widths {
			if len(out) == int(total) {
				break // the last block has no data for groups without values
			}
			n := size * int(w) / 8
			if w > 64 || n > len(src) {
				return nil, nil, errDelta
			}
			for i := range min(size, int(total)-len(out)) {
				value += least + int64(unpack(src[:n], i*int(w), int(w)))
				out = append(out, value)
			}
			src = src[n:]
		}
	}
	return out, src, nil
}

// unpack returns the number of width bits that starts at a bit of src, lowest bit first.
func unpack(src []byte, at, width int) uint64 {
	var v uint64
	for have := 0; have < width; {
		take := min(8-at%8, width-have)
		v |= uint64(src[at/8]>>(at%8)) & (1<<take - 1) << have
		at, have = at+take, have+take
	}
	return v
}
