package parquet

import (
	"encoding/binary"
	"errors"
	"math"
)

// HybridReader decodes Parquet's RLE / bit-packed hybrid encoding.
type HybridReader struct {
	data   []byte // after the current run
	width  uint
	left   int    // values in the current run
	value  uint32 // of a repeated run
	packed []byte // the current run and what follows it, if it is bit-packed
	bit    uint   // of its next value
}

var errRuns = errors.New("the file is damaged: a page has fewer levels or dictionary indexes than it claims")

// NewHybridReader returns a reader for values of width bits.
func NewHybridReader(data []byte, width uint) HybridReader {
	return HybridReader{data: data, width: width}
}

func (h *HybridReader) nextRun() error {
	for h.left == 0 {
		head, n := binary.Uvarint(h.data)
		if n <= 0 || head > math.MaxUint32 || h.width > 32 {
			return errRuns
		}
		data, size := h.data[n:], int(h.width+7)/8
		h.left = int(head >> 1)
		h.value = 0
		h.packed = nil
		if head&1 != 0 && h.width > 0 {
			size = min(h.left*int(h.width), len(data)) // some writers leave out the padding
			h.left = size * 8 / int(h.width)
			h.packed = data
			h.bit = 0
		} else if head&1 != 0 {
			h.left *= 8
		} else if size > len(data) {
			h.left = 0
			return errRuns
		}
		for i := 0; h.packed == nil && i < size; i++ {
			h.value |= uint32(data[i]) << (8 * i)
		}
		h.data = data[size:]
	}
	return nil
}

// SkipRun skips n values if they are all in one run of a value, and reports whether it did.
func (h *HybridReader) SkipRun(n int, value uint32) bool {
	if h.nextRun() != nil || h.packed != nil || h.value != value || h.left < n {
		return false
	}
	h.left -= n
	return true
}

// Read fills out with the next values.
func (h *HybridReader) Read(out []uint32) error {
	for len(out) > 0 {
		if err := h.nextRun(); err != nil {
			return err
		}
		some := out[:min(len(out), h.left)]
		out, h.left = out[len(some):], h.left-len(some)
		if h.packed != nil {
			h.bit = unpack(some, h.packed, h.bit, h.width)
			continue
		}
		for i, v := 0, h.value; i < len(some); i++ {
			some[i] = v
		}
	}
	return nil
}

// unpackNarrow reads eight values at a time as long as data has whole words, and returns how many it has read.
func unpackNarrow(out []uint32, data []byte, bit, width uint) (n int) {
	width &= 15
	mask := uint32(1)<<width - 1
	for ; n+8 <= len(out) && bit/8+16 <= uint(len(data)); n, bit = n+8, bit+8*width {
		words := (*[16]byte)(data[bit/8 : bit/8+16])
		half := bit%8 + 4*width
		low := binary.LittleEndian.Uint64(words[:]) >> (bit % 8)
		high := binary.LittleEndian.Uint64(words[half/8&7:]) >> (half % 8)
		values := (*[8]uint32)(out[n : n+8])
		values[0], values[4] = uint32(low)&mask, uint32(high)&mask
		low, high = low>>width, high>>width
		values[1], values[5] = uint32(low)&mask, uint32(high)&mask
		low, high = low>>width, high>>width
		values[2], values[6] = uint32(low)&mask, uint32(high)&mask
		values[3], values[7] = uint32(low>>width)&mask, uint32(high>>width)&mask
	}
	return n
}

// unpack reads values from a bit of data on, and returns the bit after them.
func unpack(out []uint32, data []byte, bit, width uint) uint {
	mask := uint32(1<<width - 1)
	if from := int(bit / 8); hasVectors && bit%8+8*width <= 128 {
		groups := min(len(out)/8, max(len(data)-from-16, 0)/int(width))
		unpackVectors(out, data[from:], groups, bit%8, width)
		out, bit = out[8*groups:], bit+8*uint(groups)*width
	}
	if width <= 14 {
		n := unpackNarrow(out, data, bit, width)
		out, bit = out[n:], bit+uint(n)*width
	}
	for i := range out {
		word := data[bit/8:]
		if len(word) < 8 {
			word = append(word[:len(word):len(word)], 0, 0, 0, 0, 0, 0, 0)
		}
		out[i] = uint32(binary.LittleEndian.Uint64(word)>>(bit%8)) & mask
		bit = bit + width
	}
	return bit
}
