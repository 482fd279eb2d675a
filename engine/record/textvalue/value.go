// Package textvalue converts values of every record.Type to text and back, for text formats and everything else that
// has values as text: generated rows, assertions, messages and catalogs.
package textvalue

import (
	"fmt"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// Nesting is the text format of arrays, maps and rows.
type Nesting uint8

const (
	// JSON: [1,2], {"k":1}.
	JSON Nesting = iota
	// Levels separates the parts with the control characters \u0002 to \u0007, one per level, as in delimited text
	// files. Blank parts are null.
	Levels
)

// MaxDepth is the maximum nesting of a value, in schemas and in JSON.
const MaxDepth = 128

// Options control the text format of values. The zero Options are for JSON: ISO dates with as many fractional digits
// as needed, nested values as JSON, and BYTES unchanged.
type Options struct {
	Date     DateFormat
	DateTime DateTimeFormat
	Time     TimeFormat
	Nested   Nesting
	Base64   bool // BYTES as Base64 (RFC 4648, with padding), as always inside JSON
	// Stripped writes the decimals of JSON as Java does without their trailing zeros: 100.5 and 1.2E+3.
	Stripped bool

	patterns *patterns        // take precedence over Date, DateTime and Time
	numbers  *notation        // only for parsing; nil means the usual one
	truths   *booleanLiterals // only for parsing; nil means true and false

	Strictness      Strictness          // only for parsing
	SeparatorsGiven bool                // the job says how numbers are written, even if that is the usual way
	null            string              // see IsNull
	asJSON          bool                // see AsJSON
	columns         *map[string]Options // by path, see Field
	path            string              // of the row that these options are for, with a dot at its end
}

// Append parses text and appends the value to b, which must build t.Arrow(). It always appends exactly one entry;
// after an error, the caller must drop it. The caller handles null. An Append is not safe for concurrent use.
type Append func(b array.Builder, text []byte) error

// Print appends the text of entry row of col to dst, or nothing if it is null. (AppendJSON writes null.) A Print is
// safe for concurrent use.
type Print func(dst []byte, col arrow.Array, row int) []byte

// Appender returns the Append for a type. It accepts all known date formats (see ParseDate), regardless of the
// Options.
func Appender(t record.Type, o Options) Append {
	switch t.Kind {
	case record.Array, record.Map, record.Row, record.FloatVector, record.SparseFloatVector:
		if o.Nested == Levels {
			return levelsAppender(t, o, 1)
		}
		return JSONAppender(t, o)
	case record.Bytes:
		if o.Base64 {
			return appendBase64
		}
		return appendBytes
	case record.BinaryVector, record.Float16Vector, record.BFloat16Vector:
		return appendBase64
	}
	return formAppender(t, o, Untyped)
}

// formAppender returns the Append for scalars of one form.
func formAppender(t record.Type, o Options, form Form) Append {
	add, canonical := scalarAppender(t), o.Canonical(t)
	if form == Typed && t.Kind.Numeric() { // JSON has its own notation
		canonical = nil
	}
	if canonical == nil && o.Strictness == Lenient && o.null == "" {
		return add
	}
	expected := o.Expected(t)
	return func(b array.Builder, text []byte) error {
		if o.IsNull(text) && t.Kind != record.String {
			b.AppendNull()
			return nil
		}
		usual := text
		if canonical != nil {
			usual = canonical(text)
		}
		switch {
		case add(b, usual) != nil:
			return Wrong(text, t, expected)
		case !o.Strictness.Allows(&t, usual, form):
			return Changed(text, t)
		}
		return nil
	}
}

// Printer returns the Print for a type.
func Printer(t record.Type, o Options) Print {
	switch t.Kind {
	case record.Array, record.Map, record.Row, record.FloatVector, record.SparseFloatVector:
		if o.Nested == Levels {
			return levelsPrinter(t, o, 1)
		}
		return func(dst []byte, col arrow.Array, row int) []byte {
			if col.IsNull(row) {
				return dst
			}
			return AppendJSON(dst, t, col, row)
		}
	case record.Bytes:
		if o.Base64 {
			return printBase64
		}
		return printBytes
	case record.BinaryVector, record.Float16Vector, record.BFloat16Vector:
		return printBase64
	}
	if p := o.pattern(t); p != nil {
		return PatternPrinter(t, p)
	}
	return scalarPrinter(t, o)
}

// Supports returns why values of t cannot be read and written with o, or nil.
func Supports(t record.Type, o Options) error {
	if hasNullKey(t) {
		return fmt.Errorf("type %s has a map whose keys are all null", t)
	}
	if d := depth(t, o.Nested); o.Nested == Levels && d > maxLevel {
		return fmt.Errorf("type %s is nested too deep for a delimited text: it needs %d levels of delimiters, but only %d exist", t, d, maxLevel)
	} else if d > MaxDepth {
		return fmt.Errorf("type %s is nested deeper than %d levels", t, MaxDepth)
	}
	return nil
}

func hasNullKey(t record.Type) bool {
	inKey := t.Key != nil && (t.Key.Kind == record.Null || hasNullKey(*t.Key))
	inElement := t.Elem != nil && hasNullKey(*t.Elem)
	if inKey || inElement {
		return true
	}
	return slices.ContainsFunc(t.Fields, func(f record.Field) bool { return hasNullKey(f.Type) })
}

// Wrong returns the error for a text that is not a valid value of t.
func Wrong(text []byte, t record.Type, expected string) error {
	shown := text
	if len(shown) > 60 {
		shown = shown[:60]
		for len(shown) > 0 && !utf8.RuneStart(text[len(shown)]) {
			shown = shown[:len(shown)-1]
		}
	}
	quoted := strconv.Quote(string(shown))
	if len(shown) < len(text) {
		quoted += "…"
	}
	invalid := advice.Errorf("%s is not a valid %s", advice.Value(quoted), advice.Plain(t))
	if t.Kind == record.Timestamp {
		zoned := t
		zoned.Kind = record.TimestampTZ
		if _, ok := ParseTimestamp(text, zoned); ok {
			return advice.AddColumnType(advice.Expected(invalid, "no time zone"), "%s to read it", advice.ChangeType("timestamp_tz"))
		}
	}
	if hasBounds := t.Kind.Integer() || t.Kind == record.Decimal; hasBounds && expected == Expected(t) {
		return &advice.Error{Err: invalid, Separator: ": ", Advice: advice.New("expected %s", numberExpected(t))}
	}
	return advice.Expected(invalid, expected)
}

// Blank reports whether text is empty or consists of spaces, which delimited formats read as null.
func Blank(text []byte) bool {
	for _, c := range text {
		if c > ' ' {
			return false
		}
	}
	return true
}
