package parquet

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/bits"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
)

// bounds are the minimum and maximum of a column chunk.
type bounds struct {
	known        bool
	min, max     int64  // integers, booleans, decimals of up to 18 digits; bits of floats
	minRaw, maxR []byte // byte strings and wide decimals
}

func (b *bounds) reset() { *b = bounds{minRaw: b.minRaw[:0], maxR: b.maxR[:0]} }

// ints updates the bounds with integers.
func (b *bounds) ints(values []int64) {
	if len(values) == 0 {
		return
	}
	lo, hi := b.min, b.max
	if !b.known {
		lo, hi = values[0], values[0]
	}
	for _, v := range values {
		lo, hi = min(lo, v), max(hi, v)
	}
	b.min = lo
	b.max = hi
	b.known = true
}

// floats updates the bounds with floating-point numbers, given as bits. It skips NaN, which has no order.
func (b *bounds) floats(values []int64, width int) {
	lo, hi := floatOf(b.min, width), floatOf(b.max, width)
	for _, v := range values {
		f := floatOf(v, width)
		if (b.known && f >= lo && f <= hi) || f != f {
			continue
		}
		if !b.known || f < lo {
			b.min, lo = v, f
		}
		if !b.known || f > hi {
			b.max, hi = v, f
		}
		b.known = true
	}
}

func floatOf(bits int64, width int) float64 {
	if width == 4 {
		return float64(math.Float32frombits(uint32(bits)))
	}
	return math.Float64frombits(uint64(bits))
}

// raw updates the bounds with a byte string.
func (b *bounds) raw(v []byte, signed bool) {
	v = v[:min(len(v), maxBound+1)] // cutMin and cutMax look no further
	if !b.known {
		b.minRaw = append(b.minRaw[:0], v...)
		b.maxR = append(b.maxR[:0], v...)
		b.known = true
		return
	}
	if less(v, b.minRaw, signed) {
		b.minRaw = append(b.minRaw[:0], v...)
	} else if less(b.maxR, v, signed) {
		b.maxR = append(b.maxR[:0], v...)
	}
}

// texts updates the bounds with the byte arrays data[offsets[i]:offsets[i+1]]. The first 16 bytes show that most are within the bounds.
func (b *bounds) texts(data []byte, offsets []int32) {
	lo, hi := prefixOf(b.minRaw), prefixOf(b.maxR) // equal while the bounds are unknown
	from := offsets[0]
	for _, to := range offsets[1:] {
		v := data[from:to]
		from = to
		if p := prefixOf(v); lo.before(p) && p.before(hi) {
			continue
		}
		b.raw(v, false)
		lo, hi = prefixOf(b.minRaw), prefixOf(b.maxR)
	}
}

// prefix is the first 16 bytes of a text, padded with zeros. If a prefix is before another one, so is its text.
type prefix struct{ high, low uint64 }

func prefixOf(v []byte) prefix {
	if cap(v) < 16 {
		var padded [16]byte
		copy(padded[:], v)
		return prefix{binary.BigEndian.Uint64(padded[:]), binary.BigEndian.Uint64(padded[8:])}
	}
	n := uint(len(v))
	high := binary.BigEndian.Uint64(v[:8]) &^ (math.MaxUint64 >> (8 * n))
	low := binary.BigEndian.Uint64(v[8:16]) &^ (math.MaxUint64 >> (8 * (max(n, 8) - 8)))
	return prefix{high, low}
}

func (p prefix) before(other prefix) bool {
	_, borrow := bits.Sub64(p.low, other.low, 0)
	_, borrow = bits.Sub64(p.high, other.high, borrow)
	return borrow != 0
}

// less compares byte strings, or big-endian two's complement numbers of equal width.
func less(a, b []byte, signed bool) bool {
	if signed && a[0]>>7 != b[0]>>7 {
		return a[0]>>7 == 1
	}
	return bytes.Compare(a, b) < 0
}

// encode returns the bounds as written to the file, or nil for a missing one. Long texts are truncated, which makes
// the bound inexact.
func (b *bounds) encode(n *node) (lo, hi []byte, exactLo, exactHi bool) {
	if !b.known || n.physical == int96s {
		return nil, nil, false, false
	}
	switch n.physical {
	case boolean:
		return []byte{byte(b.min)}, []byte{byte(b.max)}, true, true
	case byteArray:
		lo, exactLo = cutMin(b.minRaw)
		hi, exactHi = cutMax(b.maxR)
		return lo, hi, exactLo, exactHi
	case fixed:
		if n.raw() {
			return bytes.Clone(b.minRaw), bytes.Clone(b.maxR), true, true
		}
	case float32s, float64s:
		// A bound of zero gets the outer sign, because some readers distinguish -0 and +0.
		if floatOf(b.min, n.width) == 0 {
			b.min = int64(uint64(1) << (8*n.width - 1))
		}
		if floatOf(b.max, n.width) == 0 {
			b.max = 0
		}
	}
	return appendPlain(nil, []int64{b.min}, n), appendPlain(nil, []int64{b.max}, n), true, true
}

// maxBound is the length in bytes above which bounds are truncated.
const maxBound = 64

// cutMin truncates a lower bound between two characters. The result is still a lower bound.
func cutMin(v []byte) ([]byte, bool) {
	if len(v) <= maxBound {
		return append([]byte{}, v...), true
	}
	n := maxBound
	for n > maxBound-utf8.UTFMax && !utf8.RuneStart(v[n]) {
		n--
	}
	return bytes.Clone(v[:n]), false
}

// cutMax truncates an upper bound after an ASCII character that can be incremented, and increments it.
func cutMax(v []byte) ([]byte, bool) {
	if len(v) <= maxBound {
		return append([]byte{}, v...), true
	}
	for n := maxBound - 1; n >= 0; n-- {
		if v[n] < 0x7e {
			out := bytes.Clone(v[:n+1])
			out[n]++
			return out, false
		}
	}
	return nil, false
}

// appendPlain appends values of up to eight bytes in PLAIN encoding.
func appendPlain(dst []byte, values []int64, n *node) []byte {
	at := len(dst)
	need := at + len(values)*n.width + 8 // the loop for fixed always writes eight bytes
	if cap(dst) < need {
		dst = append(make([]byte, 0, need+need/2), dst...)
	}
	dst = dst[:need]
	switch {
	case n.physical == fixed:
		shift := 8 * (8 - n.width)
		for _, v := range values {
			binary.BigEndian.PutUint64(dst[at:], uint64(v)<<shift)
			at += n.width
		}
	case n.width == 4:
		for _, v := range values {
			binary.LittleEndian.PutUint32(dst[at:], uint32(v))
			at += 4
		}
	default:
		at += copy(dst[at:], arrow.GetBytes(values)) // all supported processors are little-endian
	}
	return dst[:at]
}
