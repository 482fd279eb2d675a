package sink

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// valueTest reports whether a column stores a value unchanged. The value is not null. What the database rejects by itself passes.
type valueTest func(column arrow.Array, row int) bool

// exactTest returns the test for values of type t in a column of precision p, or nil if they all pass. It is for one goroutine.
func exactTest(t record.Type, p dialect.Precision) valueTest {
	switch {
	case p.Kind == record.Null:
		return nil
	case t.Kind == record.Array && p.Array:
		p.Array = false
		return elementsTest(exactTest(*t.Elem, p))
	case t.Kind == record.String:
		test := textTest(p)
		return func(column arrow.Array, row int) bool {
			return test(dialect.ViewBytes(column.(*array.String).Value(row)))
		}
	case t.Kind.Numeric() && p.Kind == record.Decimal && !holdsNumbers(t, p):
		test := textTest(p)
		print := textvalue.Printer(t, textvalue.Options{})
		var buf []byte
		return func(column arrow.Array, row int) bool {
			buf = print(buf[:0], column, row)
			return test(buf)
		}
	case t.Kind.Temporal() && t.Kind != record.Date && p.Kind.Temporal():
		return timeTest(t, p)
	}
	return nil
}

// orSpecial also passes NaN and the infinities, which a column stores or rejects.
func orSpecial(test valueTest, print textvalue.Print) valueTest {
	return func(column arrow.Array, row int) bool {
		return test(column, row) || !bytes.ContainsAny(print(nil, column, row), "0123456789")
	}
}

func elementsTest(element valueTest) valueTest {
	if element == nil {
		return nil
	}
	return func(column arrow.Array, row int) bool {
		list := column.(*array.List)
		from, to := list.ValueOffsets(row)
		for i := int(from); i < int(to); i++ {
			if !list.ListValues().IsNull(i) && !element(list.ListValues(), i) {
				return false
			}
		}
		return true
	}
}

// exactDigits is the number of decimal digits that a floating-point number of some bits always keeps.
func exactDigits(bits int) int {
	if bits == 32 {
		return 6
	}
	return 15
}

// holdsNumbers reports whether no number of type t is rounded.
func holdsNumbers(t record.Type, p dialect.Precision) bool {
	if t.Kind == record.Float || t.Kind == record.Double {
		return !p.Fixed && (t.Kind == record.Float || p.Bits == 64)
	}
	digits := map[record.Kind]int{record.TinyInt: 3, record.SmallInt: 5, record.Int: 10, record.BigInt: 19, record.Decimal: t.Precision}[t.Kind]
	return (!p.Fixed || t.Scale <= p.Scale) && (p.Bits == 0 || digits <= exactDigits(p.Bits) || p.Integers && t.Kind.Integer())
}

func timeTest(t record.Type, p dialect.Precision) valueTest {
	unit, stored := arrow.Microsecond, 6
	if t.Nanos() {
		unit, stored = arrow.Nanosecond, 9
	}
	switch {
	case p.Kind == record.Time && t.Kind != record.Time:
		return func(arrow.Array, int) bool { return false }
	case p.Kind == record.Date && t.Kind == record.Time:
		return nil
	case p.Kind == record.Date:
		zone := time.UTC
		if t.Kind == record.TimestampTZ && p.Zone != nil {
			zone = p.Zone
		}
		return func(column arrow.Array, row int) bool {
			at := column.(*array.Timestamp).Value(row).ToTime(unit).In(zone)
			hour, minute, second := at.Clock()
			return hour+minute+second+at.Nanosecond() == 0
		}
	case cmp.Or(t.Scale, stored) <= p.Scale:
		return nil
	}
	step := int64(math.Pow10(max(stored-p.Scale, 0)))
	if t.Kind == record.Time {
		return func(column arrow.Array, row int) bool { return int64(column.(*array.Time64).Value(row))%step == 0 }
	}
	return func(column arrow.Array, row int) bool { return int64(column.(*array.Timestamp).Value(row))%step == 0 }
}

// textTest returns the test for a value that the database parses.
func textTest(p dialect.Precision) func(text []byte) bool {
	switch {
	case p.Array:
		p.Array = false
		element := textTest(p)
		return func(text []byte) bool {
			elements := bytes.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(`{},"`, r) })
			return !slices.ContainsFunc(elements, func(e []byte) bool { return !element(e) })
		}
	case p.Kind == record.String:
		return func(text []byte) bool {
			return len(text) <= p.Scale || utf8.RuneCount(text) <= p.Scale || utf8.RuneCount(bytes.TrimRight(text, " ")) > p.Scale
		}
	case p.Kind == record.Decimal:
		return func(text []byte) bool { return exactNumber(bytes.TrimSpace(text), p) }
	}
	return func(text []byte) bool { return exactTime(text, p) }
}

// exactNumber takes a floating-point number for exact if it prints as the same digits, as 0.1 does.
func exactNumber(text []byte, p dialect.Precision) bool {
	var given, printed, kept [48]byte
	digits, exponent := textvalue.Significand(given[:0], text)
	switch {
	case len(digits) == 0:
		return true
	case p.Fixed && -exponent > p.Scale:
		return false
	case p.Bits == 0, len(digits) <= exactDigits(p.Bits) && exponent > -30:
		return true
	}
	if _, whole := textvalue.ParseInt(text); whole && p.Integers {
		return true
	}
	f, err := strconv.ParseFloat(string(text), p.Bits)
	if err != nil { // out of range: an error in servers, and infinity in SQLite
		return !p.Integers
	}
	for _, places := range []int{-1, len(digits) - 1} {
		if d, e := textvalue.Significand(kept[:0], strconv.AppendFloat(printed[:0], f, 'e', places, p.Bits)); e == exponent && bytes.Equal(d, digits) {
			return true
		}
	}
	return false
}

// exactTime looks at the time of day in a text such as 2026-01-31 10:30:00.25+01.
func exactTime(text []byte, p dialect.Precision) bool {
	colon := bytes.IndexByte(text, ':')
	if colon < 0 {
		return true
	}
	date := bytes.TrimRight(text[:colon], "0123456789")
	clock := text[len(date):]
	clock = clock[:len(clock)-len(bytes.TrimLeft(clock, "0123456789:."))]
	switch {
	case p.Kind == record.Date:
		return !bytes.ContainsAny(clock, "123456789")
	case p.Kind == record.Time && len(date) >= len(time.DateOnly):
		return false
	}
	_, fraction, _ := bytes.Cut(clock, []byte("."))
	return len(bytes.TrimRight(fraction, "0")) <= p.Scale
}
