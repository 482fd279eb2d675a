package fit

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf8"
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Precision describes what a column of a database keeps of a value that the database converts itself. With the zero
// value, the database stores a value unchanged or rejects it.
type Precision struct {
	// Kind is Decimal for all numbers, String, or a temporal kind.
	Kind record.Kind
	// Fixed indicates that a number is rounded to Scale.
	Fixed bool
	// Scale is the number of digits after the point of a number or of seconds. For a String, it is the length beyond which spaces are cut.
	Scale int
	// Bits is the size of a binary floating-point number, or 0.
	Bits int
	// Integers indicates that integers of 64 bits are exact, whatever Bits is.
	Integers bool
	// Zone is the time zone in which an instant becomes a date; nil for UTC.
	Zone *time.Location
	// Array indicates that the other fields describe the elements of an array.
	Array bool
}

// ValueTest reports whether a column stores a value unchanged. The value is not null. A value that the database rejects
// by itself passes.
type ValueTest func(values arrow.Array, row int) bool

// TextTest is a ValueTest for a value that the database parses from a text. It does not change or keep the text.
type TextTest func(text []byte) bool

// OnStrings returns the test for the values of a STRING array.
func (test TextTest) OnStrings() ValueTest {
	return func(values arrow.Array, row int) bool {
		text := values.(*array.String).Value(row)
		return test(unsafe.Slice(unsafe.StringData(text), len(text)))
	}
}

// OrNotFinite returns a test that also passes NaN and the infinities, which a column stores or rejects. format prints
// them without digits.
func (test ValueTest) OrNotFinite(format textvalue.Print) ValueTest {
	return func(values arrow.Array, row int) bool {
		return test(values, row) || !bytes.ContainsAny(format(nil, values, row), decimalDigits)
	}
}

// onElements returns the test for the elements of an ARRAY.
func (test ValueTest) onElements() ValueTest {
	return func(values arrow.Array, row int) bool {
		list := values.(*array.List)
		elements := list.ListValues()
		from, to := list.ValueOffsets(row)
		for i := int(from); i < int(to); i++ {
			if !elements.IsNull(i) && !test(elements, i) {
				return false
			}
		}
		return true
	}
}

// Test returns the test for values of type t, or nil if they all pass. The test is not safe for concurrent use.
func (p Precision) Test(t record.Type) ValueTest {
	switch {
	case p.Kind == record.Null:
		return nil
	case t.Kind == record.Array && p.Array:
		if element := p.element().Test(*t.Elem); element != nil {
			return element.onElements()
		}
	case t.Kind == record.String:
		return p.TextTest().OnStrings()
	case t.Kind.Numeric() && p.Kind == record.Decimal && !p.holdsNumbers(t):
		test := p.TextTest()
		format := textvalue.Printer(t, textvalue.Options{})
		var text []byte
		return func(values arrow.Array, row int) bool {
			text = format(text[:0], values, row)
			return test(text)
		}
	case t.Kind.Temporal() && t.Kind != record.Date && p.Kind.Temporal():
		return p.timeTest(t)
	}
	return nil
}

// element returns the precision of an element of an array.
func (p Precision) element() Precision {
	p.Array = false
	return p
}

// TextTest returns the test for values that the database parses. Arrays are written as in PostgreSQL.
func (p Precision) TextTest() TextTest {
	switch {
	case p.Array:
		element := p.element().TextTest()
		return func(text []byte) bool {
			elements := bytes.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(`{},"`, r) })
			return !slices.ContainsFunc(elements, func(e []byte) bool { return !element(e) })
		}
	case p.Kind == record.String:
		return p.keepsText
	case p.Kind == record.Decimal:
		return func(text []byte) bool { return p.keepsNumber(bytes.TrimSpace(text)) }
	}
	return p.keepsTime
}

// keepsText reports false only for a text that is too long by trailing spaces, which a database cuts silently.
func (p Precision) keepsText(text []byte) bool {
	if len(text) <= p.Scale || utf8.RuneCount(text) <= p.Scale {
		return true
	}
	rejectedAsTooLong := utf8.RuneCount(bytes.TrimRight(text, " ")) > p.Scale
	return rejectedAsTooLong
}

// timeTest is Test for TIME and the timestamps in a temporal column.
func (p Precision) timeTest(t record.Type) ValueTest {
	unit, unitDigits := arrow.Microsecond, 6
	if t.Nanos() {
		unit, unitDigits = arrow.Nanosecond, 9
	}
	switch {
	case p.Kind == record.Time && t.Kind != record.Time: // the date is lost
		return func(arrow.Array, int) bool { return false }
	case p.Kind == record.Date && t.Kind == record.Time:
		return nil
	case p.Kind == record.Date:
		zone := time.UTC
		if t.Kind == record.TimestampTZ && p.Zone != nil {
			zone = p.Zone
		}
		return func(values arrow.Array, row int) bool {
			at := values.(*array.Timestamp).Value(row).ToTime(unit).In(zone)
			hour, minute, second := at.Clock()
			return hour == 0 && minute == 0 && second == 0 && at.Nanosecond() == 0
		}
	case cmp.Or(t.Scale, unitDigits) <= p.Scale:
		return nil
	}
	step := int64(math.Pow10(max(unitDigits-p.Scale, 0)))
	if t.Kind == record.Time {
		return func(values arrow.Array, row int) bool { return int64(values.(*array.Time64).Value(row))%step == 0 }
	}
	return func(values arrow.Array, row int) bool { return int64(values.(*array.Timestamp).Value(row))%step == 0 }
}

// keepsTime looks at the time of day in a text such as 2026-01-31 10:30:00.25+01.
func (p Precision) keepsTime(text []byte) bool {
	beforeColon, _, hasClock := bytes.Cut(text, []byte(":"))
	if !hasClock {
		return true
	}
	date := bytes.TrimRight(beforeColon, decimalDigits)
	zone := bytes.TrimLeft(text[len(date):], decimalDigits+":.")
	clock := text[len(date) : len(text)-len(zone)]
	switch {
	case p.Kind == record.Date:
		return !bytes.ContainsAny(clock, nonZeroDigits)
	case p.Kind == record.Time && len(date) >= len(time.DateOnly):
		return false
	}
	_, fraction, _ := bytes.Cut(clock, []byte("."))
	return len(bytes.TrimRight(fraction, "0")) <= p.Scale
}
