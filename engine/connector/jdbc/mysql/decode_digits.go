package mysql

import (
	"encoding/binary"

	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/record/textvalue"
)

// A loop over the digits of a number ends at a point that the processor cannot predict. These parsers take the usual numbers as words
// of eight bytes, for which they read the spare capacity of a text. They leave all others to textvalue.

const wordDigits = 8

var powersOfTen = [wordDigits + 1]int64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8}

// parseWord parses the first 1 to wordDigits bytes of a little-endian word. It returns false unless they are digits.
func parseWord(word uint64, digits int) (int64, bool) {
	const lanes = 0x0101_0101_0101_0101
	word = (word ^ '0'*lanes) << (-8 * digits & 63)
	pairs := word * (10<<8 + 1) >> 8 & 0x00ff_00ff_00ff_00ff
	fours := pairs * (100<<16 + 1) >> 16 & 0x0000_ffff_0000_ffff
	return int64(fours * (10000<<32 + 1) >> 32), (word|(word+(0x80-10)*lanes))&(0x80*lanes) == 0
}

func wordAt(text []byte, at int) uint64 { return binary.LittleEndian.Uint64(text[at : at+wordDigits]) }

// parseInteger is textvalue.ParseInt for a type.
func parseInteger[T int8 | int16 | int32 | int64](text []byte) (T, bool) {
	var n int64
	var ok bool
	switch {
	case len(text) == 0 || cap(text) < wordDigits:
	case len(text) <= wordDigits:
		n, ok = parseWord(wordAt(text, 0), len(text))
	case len(text) <= 2*wordDigits:
		first := len(text) - wordDigits
		high, isHigh := parseWord(wordAt(text, 0), first)
		low, isLow := parseWord(wordAt(text, first), wordDigits)
		n, ok = high*1e8+low, isHigh && isLow
	}
	if !ok {
		n, ok = textvalue.ParseInt(text)
	}
	return T(n), ok && int64(T(n)) == n
}

// decimalParser returns textvalue.ParseDecimal for a type.
func decimalParser(precision, scale int) func(text []byte) (decimal128.Num, bool) {
	mostBefore := min(precision-scale, wordDigits) // digits before the point
	if scale < 1 || scale > wordDigits {
		mostBefore = 0
	}
	return func(text []byte) (decimal128.Num, bool) {
		point := len(text) - scale - 1
		if point >= 1 && point <= mostBefore && point+wordDigits < cap(text) && text[point] == '.' {
			whole, isWhole := parseWord(wordAt(text, 0), point)
			part, isPart := parseWord(wordAt(text, point+1), scale)
			if isWhole && isPart {
				return decimal128.New(0, uint64(whole*powersOfTen[scale]+part)), true
			}
		}
		return textvalue.ParseDecimal(text, precision, scale)
	}
}
