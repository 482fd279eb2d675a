package mysql

import (
	"bytes"
	"fmt"

	"seikan/engine/record"
)

// The limits of a decimal in MySQL.
const (
	maxPrecision = 65
	maxScale     = 30
)

// Numeral implements dialect.Types.
func (server) Numeral(c record.Column) *record.Numeral {
	typ := parseType(c.Source)
	if c.Type.Kind != record.Decimal || typ.kind != "decimal" || typ.precision <= c.Type.Precision {
		return nil
	}
	return &record.Numeral{Precision: typ.precision, Scale: typ.scale, Places: c.Type.Scale}
}

// selectNumeral returns the expression for the text of a numeral. The cast to a smaller decimal rounds, and limits the value to its range.
func selectNumeral(expr string, n *record.Numeral) string {
	return fmt.Sprintf("IF(%[1]s = CAST(%[1]s AS DECIMAL(38,%[2]d)), CAST(CAST(%[1]s AS DECIMAL(38,%[2]d)) AS CHAR), CAST(%[1]s AS CHAR))", expr, n.Places)
}

// NumeralText changes the text of a decimal, in place, to what selectNumeral gives for its value.
func NumeralText(text []byte, n *record.Numeral) []byte {
	whole, fraction, _ := bytes.Cut(text, []byte("."))
	digits := len(bytes.TrimLeft(whole, "-0"))
	if digits > 38-n.Places || len(bytes.TrimRight(fraction, "0")) > n.Places {
		return text
	}
	if len(fraction) == 0 {
		text = append(text, '.')
	}
	for range n.Places - len(fraction) {
		text = append(text, '0')
	}
	return text[:len(whole)+1+n.Places]
}

// numeralType returns the largest decimal for a numeral without limits, and a text for one whose limits exceed it.
func numeralType(c record.Column) string {
	n := c.Numeral
	switch {
	case n.Precision == 0:
		return fmt.Sprintf("DECIMAL(%d,%d)", maxPrecision, maxScale)
	case n.Precision <= maxPrecision && n.Scale <= maxScale:
		return fmt.Sprintf("DECIMAL(%d,%d)", n.Precision, n.Scale)
	}
	return fmt.Sprintf("VARCHAR(%d)", n.Precision+3) // with sign, leading zero and point
}
