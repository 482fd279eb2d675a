package fit

import (
	"bytes"
	"errors"
	"strconv"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

const (
	decimalDigits = "0123456789"
	nonZeroDigits = "123456789"
)

// floatDigits returns the number of decimal digits that a floating-point number of p.Bits always keeps.
func (p Precision) floatDigits() int {
	if p.Bits == 32 {
		return 6
	}
	return 15
}

// holdsNumbers reports whether no number of type t is rounded.
func (p Precision) holdsNumbers(t record.Type) bool {
	if t.Kind == record.Float || t.Kind == record.Double {
		return !p.Fixed && (t.Kind == record.Float || p.Bits == 64)
	}
	if p.Fixed && t.Scale > p.Scale {
		return false
	}
	digits := t.Kind.Digits()
	if t.Kind == record.Decimal {
		digits = t.Precision
	}
	return p.Bits == 0 || digits <= p.floatDigits() || (p.Integers && t.Kind.Integer())
}

// keepsNumber counts a floating-point number as exact if it prints as the same digits, as 0.1 does.
func (p Precision) keepsNumber(text []byte) bool {
	const leastSafeExponent = -29 // smaller numbers may be subnormal, and keep fewer digits
	var givenBuffer, printedBuffer, keptBuffer [48]byte
	digits, exponent := textvalue.Significand(givenBuffer[:0], text)
	switch {
	case len(digits) == 0:
		return true
	case p.Fixed && -exponent > p.Scale:
		return false
	case p.Bits == 0, len(digits) <= p.floatDigits() && exponent >= leastSafeExponent:
		return true
	}
	if _, whole := textvalue.ParseInt(text); whole && p.Integers {
		return true
	}
	f, err := strconv.ParseFloat(string(text), p.Bits)
	if err != nil { // out of range: an error in servers, and infinity in SQLite
		return !p.Integers
	}
	const shortest = -1
	for _, places := range []int{shortest, len(digits) - 1} {
		printed := strconv.AppendFloat(printedBuffer[:0], f, 'e', places, p.Bits)
		keptDigits, keptExponent := textvalue.Significand(keptBuffer[:0], printed)
		if keptExponent == exponent && bytes.Equal(keptDigits, digits) {
			return true
		}
	}
	return false
}

// KeepsScale reports whether a PlainNumber is read back with as many digits after the point. Without a fixed scale,
// trailing zeros count as lost, because they do not distinguish keys.
func (p Precision) KeepsScale(text []byte) bool {
	_, fraction, _ := bytes.Cut(text, []byte("."))
	if p.Fixed {
		return len(fraction) == max(p.Scale, 0)
	}
	return !bytes.HasSuffix(fraction, []byte("0"))
}

// PlainNumber reports whether a text is a number as a database prints it: without leading zeros, plus sign, exponent
// and spaces, and other than -0.
func PlainNumber(text []byte) bool {
	unsigned, negative := bytes.CutPrefix(text, []byte("-"))
	whole, fraction, hasPoint := bytes.Cut(unsigned, []byte("."))
	if !allDigits(whole) || (hasPoint && !allDigits(fraction)) {
		return false
	}
	leadingZero := len(whole) > 1 && whole[0] == '0'
	negativeZero := negative && !bytes.ContainsAny(unsigned, nonZeroDigits)
	return !leadingZero && !negativeZero
}

// Unpadded reports whether a text, if it is a number, has no leading zeros or plus sign that a numeric column would drop.
func Unpadded(text []byte) bool {
	return textvalue.Exact.Allows(&record.Type{Kind: record.Decimal}, text, textvalue.Untyped)
}

func allDigits(text []byte) bool {
	return len(text) > 0 && !bytes.ContainsFunc(text, func(r rune) bool { return r < '0' || r > '9' })
}

// ReadsAsNumber reports whether a database parses a text as a finite number. With prefixes, 0x1f and 1_000 count, as in
// PostgreSQL 16.
func ReadsAsNumber(text []byte, prefixes bool) bool {
	text = bytes.TrimSpace(text)
	if !bytes.ContainsAny(text, decimalDigits) {
		return false
	}
	if prefixes {
		if _, err := strconv.ParseInt(string(text), 0, 64); err == nil {
			return true
		}
	}
	if len(bytes.TrimLeft(text, decimalDigits+"+-.eE")) > 0 {
		return false
	}
	_, err := strconv.ParseFloat(string(text), 64)
	return err == nil || errors.Is(err, strconv.ErrRange)
}
