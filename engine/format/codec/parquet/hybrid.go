package parquet

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// widthOf returns the number of bits for values up to maxValue.
func widthOf(maxValue uint32) int { return bits.Len32(maxValue) }

// appendHybrid appends values of width bits (at most 32) in Parquet's RLE / bit-packed hybrid encoding, without a
// length prefix.
func appendHybrid[T uint8 | uint32](dst []byte, values []T, width int) []byte {
	dst, rest := appendRuns(dst, values, width)
	if len(rest) == 0 {
		return dst
	}
	return appendPacked(dst, rest, width)
}

// appendRuns is appendHybrid for values that others will follow. It leaves out up to seven at the end, and returns them.
func appendRuns[T uint8 | uint32](dst []byte, values []T, width int) ([]byte, []T) {
	for len(values) >= 8 {
		end, run := findRun(values)
		if end > 0 {
			dst = appendPacked(dst, values[:end], width)
		}
		if run > 0 {
			dst = binary.AppendUvarint(dst, uint64(run)<<1)
			for v, n := uint32(values[end]), (width+7)/8; n > 0; n-- {
				dst = append(dst, byte(v))
				v >>= 8
			}
		}
		values = values[end+run:]
	}
	return dst, values
}

// minRun is the minimum length of an RLE run. The bit-packed values before a run must be a multiple of eight.
const minRun = 16

// findRun returns the start and the length of the first long run at a multiple of eight, or the last such multiple and 0.
func findRun[T uint8 | uint32](values []T) (start, length int) {
	for ; start+minRun <= len(values); start += 8 {
		// Looking at six values at once rules out most places with one branch that the processor can predict.
		v := (*[minRun]T)(values[start : start+minRun])
		if v[0]^v[3]|(v[0]^v[6])|(v[0]^v[9])|(v[0]^v[12])|(v[0]^v[15]) != 0 {
			continue
		}
		if run := runLength(values[start:]); run >= minRun {
			return start, run
		}
	}
	return len(values) &^ 7, 0
}

// runLength returns the number of equal values at the start. It stops early if the first two differ.
func runLength[T uint8 | uint32](values []T) int {
	first := values[0]
	n := 1
	for n < len(values) && values[n] == first {
		n++
	}
	return n
}

// appendPacked writes a bit-packed run and fills up the last group with zeros.
func appendPacked[T uint8 | uint32](dst []byte, values []T, width int) []byte {
	groups := (len(values) + 7) / 8
	dst = binary.AppendUvarint(dst, uint64(groups)<<1|1)
	if indexes, ok := any(values).([]uint32); ok && hasVectors && width <= 16 && len(values) >= 8 {
		whole := len(values) / 8
		at := len(dst)
		dst = slices.Grow(dst, whole*width+16)[:at+whole*width]
		packVectors(dst[at:], indexes, whole, uint(width))
		values, groups = values[8*whole:], groups-whole
	}
	for w := uint(width); w <= 16 && len(values) >= 8; values, groups = values[8:], groups-1 {
		low := uint64(values[0]) | uint64(values[1])<<w | (uint64(values[2])|uint64(values[3])<<w)<<(2*w&63)
		high := uint64(values[4]) | uint64(values[5])<<w | (uint64(values[6])|uint64(values[7])<<w)<<(2*w&63)
		dst = binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(dst, low|high<<(4*w)), high>>(64-4*w))[:len(dst)+width]
	}
	var acc uint64
	used := 0
	for _, v := range values {
		acc |= uint64(v) << used
		used += width
		if used >= 32 {
			dst = binary.LittleEndian.AppendUint32(dst, uint32(acc))
			acc >>= 32
			used -= 32
		}
	}
	for left := groups*width - (len(values)*width-used)/8; left > 0; left-- {
		dst = append(dst, byte(acc))
		acc >>= 8
	}
	return dst
}
