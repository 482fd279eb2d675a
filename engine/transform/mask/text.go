package mask

import (
	"bytes"
	"iter"
	"strconv"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// text gives the values of a column their canonical text, which does not depend on the width or scale of the type, or on
// whether the source delivers them verbatim.
type text struct {
	logical  record.Type     // of the column when it is not read verbatim
	literals plugin.Literals // nil unless the values are literals
	print    textvalue.Print // of the values, once literals has interpreted them
	tidy     func([]byte) []byte
}

// padded matches the types whose trailing spaces mean nothing. Some servers return them, and others do not.
var padded = lazyregexp.New(`(?i)^(n?char|character|bpchar)\s*(\(|$)`)

// textOf returns the text of column i of a table. source is where its rows come from, or nil.
func textOf(source plugin.Source, table *record.Schema, i int) *text {
	c := table.Columns[i]
	t := &text{logical: c.Type, print: printer(c.Type, c.TextZone()), tidy: func(text []byte) []byte { return text }}
	if v := plugin.ResolveSource(source).VerbatimSource; v != nil && c.Verbatim {
		t.readVerbatim(v, table.Table(), c)
	}
	switch {
	case t.logical.Kind == record.Decimal, c.Numeral != nil:
		t.tidy = withoutTrailingZeros
	case c.Content == record.UUID:
		t.tidy = bytes.ToLower
	case t.logical.Kind == record.String && padded.MatchString(c.Source):
		t.tidy = func(text []byte) []byte { return bytes.TrimRight(text, " ") }
	}
	return t
}

// readVerbatim asks a source how to interpret the values that it delivers for a database of its own kind.
func (t *text) readVerbatim(source plugin.VerbatimSource, table string, c record.Column) {
	if logical, _ := source.Logical(table); logical != nil && logical.Index(c.Name) >= 0 {
		usual := logical.Columns[logical.Index(c.Name)]
		t.logical = usual.Type
		if usual.Numeral != nil {
			t.logical = record.Of(record.Decimal)
		}
	}
	if t.literals = source.Literals(c); t.literals != nil {
		t.print = printer(t.logical, nil)
		return
	}
	special, usual := source.Printer(c), t.print
	if special == nil {
		return
	}
	t.print = func(dst []byte, values arrow.Array, row int) []byte {
		own := special(dst, values, row)
		if bytes.HasSuffix(own, []byte("infinity")) || bytes.HasSuffix(own, []byte("NaN")) {
			return own
		}
		return usual(dst, values, row)
	}
}

// all returns the text of each value, which is valid until the next, and false for null.
func (t *text) all(values arrow.Array) iter.Seq2[[]byte, bool] {
	return func(yield func([]byte, bool) bool) {
		read := values
		if t.literals != nil {
			read = t.literals.Convert(values, t.logical)
			defer read.Release()
		}
		var buf []byte
		for row := range values.Len() {
			switch {
			case values.IsNull(row):
				buf = buf[:0]
			case read.IsNull(row): // a literal of another type than its column
				buf = append(buf[:0], values.ValueStr(row)...)
			default:
				buf = t.tidy(t.print(buf[:0], read, row))
			}
			if !yield(buf, values.IsValid(row)) {
				return
			}
		}
	}
}

// printer returns the function that appends values of a type that are not null. zone is record.Meaning.TextZone.
func printer(t record.Type, zone *time.Location) textvalue.Print {
	usual := textvalue.Printer(t, textvalue.Options{DateTime: textvalue.DateTimeDashShort})
	return func(dst []byte, values arrow.Array, row int) []byte {
		if sentinel := record.SentinelAt(values, row); sentinel != record.NoSentinel {
			return append(dst, sentinel.String()...)
		}
		switch v := values.(type) {
		case *array.Boolean: // MySQL and SQLite have numbers instead
			if v.Value(row) {
				return append(dst, '1')
			}
			return append(dst, '0')
		case *array.Float32:
			return appendFloat(dst, float64(v.Value(row)), 32)
		case *array.Float64:
			return appendFloat(dst, v.Value(row), 64)
		case *array.Timestamp:
			if zone != nil && t.Kind == record.Timestamp {
				return appendInstant(dst, v.Value(row).ToTime(v.DataType().(*arrow.TimestampType).Unit), zone)
			}
		}
		return usual(dst, values, row)
	}
}

func appendFloat(dst []byte, v float64, bits int) []byte {
	if v == 0 { // there are two zeros
		v = 0
	}
	return strconv.AppendFloat(dst, v, 'f', -1, bits)
}

// appendInstant appends the instant at which the clocks of a zone show a time, like a value of TIMESTAMP_TZ.
func appendInstant(dst []byte, clock time.Time, zone *time.Location) []byte {
	year, month, day := clock.Date()
	at := time.Date(year, month, day, clock.Hour(), clock.Minute(), clock.Second(), clock.Nanosecond(), zone)
	return at.UTC().AppendFormat(dst, time.RFC3339Nano)
}

func withoutTrailingZeros(number []byte) []byte {
	if bytes.IndexByte(number, '.') < 0 {
		return number
	}
	return bytes.TrimSuffix(bytes.TrimRight(number, "0"), []byte("."))
}
