package parquet

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// wordsTrial uses snappyWords for the pages of a column as long as it compresses them about as well as the general encoder.
type wordsTrial struct {
	left  int     // pages until the next comparison
	ratio float64 // the largest compressed share that snappyWords may give, or 0 if it has lost
}

const (
	trialPages     = 8    // from one comparison to the next
	trialTolerance = 1.03 // how much larger than that of the general encoder a page may be
	smallestTrial  = 16 << 10
)

func (t *wordsTrial) compress(c *compressor, page []byte) ([]byte, error) {
	t.left--
	due := t.left <= 0
	hasLost := !due && t.ratio == 0
	if hasLost || len(page) < smallestTrial {
		return c.compress(page)
	}
	c.out = snappyWords(c.out, page)
	ratio := float64(len(c.out)) / float64(len(page))
	if !due && ratio <= t.ratio {
		return c.out, nil
	}
	general, err := c.compress(page)
	t.left = trialPages
	t.ratio = trialTolerance * float64(len(general)) / float64(len(page))
	if ratio > t.ratio {
		t.ratio = 0
	}
	return general, err
}

// The tags of Snappy's copies.
const (
	shortCopy = 1 // from 4 to 11 bytes, with an offset of 11 bits
	longCopy  = 2 // up to 64 bytes, with an offset of 16 bits
)

// snappyWords compresses at least 16 bytes that end with integers of eight bytes to a Snappy block, in the memory of dst. It writes
// the low bytes of each integer and copies the high ones from a recent integer. That suits keys and times, in which a general
// encoder spends most of its time on mispredicted branches.
func snappyWords(dst, page []byte) []byte {
	at := 8 + len(page)%8
	dst = slices.Grow(dst[:0], len(page)+len(page)/8+32)
	dst = binary.AppendUvarint(dst, uint64(len(page)))
	dst = append(append(dst, byte(at-1)<<2), page[:at]...)
	n := len(dst)
	dst = dst[:cap(dst)]
	word := func(at int) uint64 { return binary.LittleEndian.Uint64(page[at : at+8]) }
	var recent [256]int32 // for each third byte, where the last integer with it is
	for ; at < len(page); at += 8 {
		v := word(at)
		offset := at - int(recent[byte(v>>16)])
		recent[byte(v>>16)] = int32(at)
		if offset >= 1<<11 {
			offset = 8
		}
		low := (bits.Len64(v^word(at-offset)|1) + 7) >> 3
		out := (*[16]byte)(dst[n : n+16])
		binary.LittleEndian.PutUint64(out[1:], v)
		if low > 4 {
			out[0] = 7 << 2
			n += 9
			continue
		}
		out[0] = byte(low-1) << 2
		tag := out[1+low&7:]
		if at+8 == len(page) || word(at+8) != v || offset != 8 {
			tag[0], tag[1] = byte(offset>>8<<5|(4-low)<<2|shortCopy), byte(offset)
			n += low + 3
			continue
		}
		length := 8 - low // the match also covers the following values that equal v
		for ; length <= 56 && at+8 < len(page) && word(at+8) == v; at += 8 {
			length += 8
		}
		recent[byte(v>>16)] = int32(at)
		tag[0] = byte((length-1)<<2 | longCopy)
		tag[1], tag[2] = 8, 0
		n += low + 4
	}
	return dst[:n]
}
