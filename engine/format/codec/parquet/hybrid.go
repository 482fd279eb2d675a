package parquet

import (
	"encoding/binary"
	"math/bits"
)

// widthOf returns the number of bits for values up to maxValue.
func widthOf(maxValue uint32) int { return bits.Len32(maxValue) }

// appendHybrid appends values of width bits (at most 32) in Parquet's RLE / bit-packed hybrid encoding, without a
// length prefix.
func appendHybrid[T uint8 | uint32](dst []byte, values []T, width int) []byte {
	for packed := 0; packed < len(values); {
		// Extend the bit-packed values, eight at a time, up to the start of a run that is long enough.
		end := packed
		run := 0
		for end < len(values) {
			// Looking at six values at once rules out most places with one branch that the processor can predict.
			if v := values[end:]; len(v) >= minRun && v[0]^v[3]|(v[0]^v[6])|(v[0]^v[9])|(v[0]^v[12])|(v[0]^v[15]) == 0 {
				run = runLength(v)
				if run >= minRun {
					break
				}
			}
			run = 0
			end = min(end+8, len(values))
		}
		if end > packed {
			dst = appendPacked(dst, values[packed:end], width)
		}
		if run > 0 {
			dst = binary.AppendUvarint(dst, uint64(run)<<1)
			for v, n := uint32(values[end]), (width+7)/8; n > 0; n-- {
				dst = append(dst, byte(v))
				v >>= 8
			}
		}
		packed = end + run
	}
	return dst
}

// minRun is the minimum length of an RLE run. The bit-packed values before a run must be a multiple of eight.
const minRun = 16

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
