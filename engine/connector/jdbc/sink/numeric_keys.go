package sink

import (
	"bytes"
	"errors"
	"regexp"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// numberType matches the types whose values are numbers even if they are read as text.
var numberType = regexp.MustCompile(`(?i)^(numeric|number|dec|money)`)

// numericKeyTests returns the tests for a key column in which the table turns the texts of input column i into numbers, so that 01 and 1
// would be one key. stored is nil if the sink has yet to create the table.
func (s *sink) numericKeyTests(i int, stored *record.Column, declared string, p dialect.Precision) []*narrowColumn {
	in := s.Input.Columns[i]
	numeric := p.Kind == record.Decimal && !p.Array || stored != nil && stored.Type.Kind.Numeric() && s.Dialect.Traits().Typed
	if !numeric || in.Type.Kind != record.String || in.Numeral != nil || in.Verbatim && numberType.MatchString(in.Source) {
		return nil
	}
	column := func(test func(text []byte) bool, allowed bool) *narrowColumn {
		c := &narrowColumn{index: i, declared: declared, numericKey: true, allowed: allowed, exact: func(column arrow.Array, row int) bool {
			return test(dialect.ViewBytes(column.(*array.String).Value(row)))
		}}
		if dialect.HasLiterals(s.Dialect, in) {
			c.exact = s.literalTest(in, test, false)
		}
		return c
	}
	typed := s.Dialect.Traits().Typed
	plain := func(text []byte) bool { return plainNumber(text) || !readsAsNumber(text, typed) }
	sameScale := func(text []byte) bool { return !plainNumber(text) || keepsScale(text, p) }
	if s.rounding == roundAllow {
		return []*narrowColumn{column(func(text []byte) bool { return plain(text) && sameScale(text) }, true)}
	}
	// Files often have 1.5 for a decimal(10,2), and hardly ever 1.50 as another key.
	return []*narrowColumn{column(plain, false), column(sameScale, s.rounding == roundAuto)}
}

// plainNumber reports whether a text is a number without leading zeros, plus sign, exponent and spaces, other than -0.
func plainNumber(text []byte) bool {
	digits := func(b []byte) bool {
		return len(b) > 0 && !bytes.ContainsFunc(b, func(r rune) bool { return r < '0' || r > '9' })
	}
	unsigned, minus := bytes.CutPrefix(text, []byte("-"))
	whole, fraction, point := bytes.Cut(unsigned, []byte("."))
	return digits(whole) && (whole[0] != '0' || len(whole) == 1) && (!point || digits(fraction)) && (!minus || bytes.ContainsAny(unsigned, "123456789"))
}

// readsAsNumber reports whether a database takes a text for a finite number. With prefixes, 0x1f and 1_000 count, as in PostgreSQL 16.
func readsAsNumber(text []byte, prefixes bool) bool {
	text = bytes.TrimSpace(text)
	if !bytes.ContainsAny(text, "0123456789") {
		return false
	}
	if prefixes {
		if _, err := strconv.ParseInt(string(text), 0, 64); err == nil {
			return true
		}
	}
	if len(bytes.TrimLeft(text, "0123456789+-.eE")) > 0 {
		return false
	}
	_, err := strconv.ParseFloat(string(text), 64)
	return err == nil || errors.Is(err, strconv.ErrRange)
}

// keepsScale reports whether a plain number is read back with as many digits after the point. Without a fixed scale, zeros at the end
// do not count in a key.
func keepsScale(text []byte, p dialect.Precision) bool {
	_, fraction, _ := bytes.Cut(text, []byte("."))
	if p.Fixed {
		return len(fraction) == max(p.Scale, 0)
	}
	return !bytes.HasSuffix(fraction, []byte("0"))
}
