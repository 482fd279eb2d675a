package mysql

import (
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// decoder collects the ordinary values of a column without boxing them. It leaves all others, such as zero dates and values that do
// not fit, to the column's appender, which also serves the binary log and alone decides what becomes of them.
type decoder interface {
	// decode takes a text, or nil for null. It returns false if it has not taken it.
	decode(text []byte) bool
	// decodeRun takes the values at some positions in rows that measureRow has accepted, and moves each position to the next value.
	// It may stop before any value, and returns how many it has taken.
	decodeRun(data []byte, at []uint32) int
	// flush moves the collected values to the column's builder. It must precede each call of the appender.
	flush()
	// build returns the values of the builder and the collected ones, and starts a new column.
	build() arrow.Array
}

// decoder returns the decoder for a column whose texts have a form.
func (d family) decoder(c record.Column, f form, builder array.Builder) decoder {
	switch f {
	case formInteger:
		return integerDecoder(c.Type, builder)
	case formDouble:
		return doubleDecoder(builder)
	case formText:
		return d.textDecoder(c, builder)
	}
	return noDecoder{builder}
}

func integerDecoder(t record.Type, builder array.Builder) decoder {
	switch b := builder.(type) {
	case *array.Int64Builder:
		return newFixed(b, parseInteger[int64])
	case *array.Int32Builder:
		return newFixed(b, parseInteger[int32])
	case *array.Int16Builder:
		return newFixed(b, parseInteger[int16])
	case *array.Int8Builder:
		return newFixed(b, parseInteger[int8])
	case *array.Decimal128Builder:
		return newFixed(b, func(text []byte) (decimal128.Num, bool) {
			n, ok := textvalue.ParseInt(text)
			return decimal128.FromI64(n), ok && t.Scale == 0
		})
	}
	return noDecoder{builder}
}

func doubleDecoder(builder array.Builder) decoder {
	switch b := builder.(type) {
	case *array.Float64Builder:
		return newFixed(b, parseDouble)
	case *array.Float32Builder: // see Selected
		return newFixed(b, func(text []byte) (float32, bool) {
			x, ok := parseDouble(text)
			return float32(x), ok
		})
	}
	return noDecoder{builder}
}

func (d family) textDecoder(c record.Column, builder array.Builder) decoder {
	switch b := builder.(type) {
	case *array.StringBuilder:
		trims := dropsZeros(c)
		return &variableDecoder{into: b.BinaryBuilder, column: column{builder: b}, trims: trims, isUTF8: !trims}
	case *array.BinaryBuilder:
		return &variableDecoder{into: b, column: column{builder: b}}
	case *array.Decimal128Builder:
		return newFixed(b, decimalParser(c.Type.Precision, c.Type.Scale))
	case *array.Date32Builder:
		return newFixed(b, parseDate)
	case *array.Time64Builder:
		return newFixed(b, parseTime)
	case *array.TimestampBuilder:
		return newFixed(b, d.timestampParser(c))
	}
	return noDecoder{builder}
}

func parseDate(text []byte) (arrow.Date32, bool) {
	n, ok := textvalue.ParseDate(text)
	return arrow.Date32(n), ok
}

func parseTime(text []byte) (arrow.Time64, bool) {
	n, ok := textvalue.ParseTime(text)
	return arrow.Time64(n / 1e3), ok
}

// timestampParser returns a function that gives a TIMESTAMP, if it is read without a zone, the local time of the URL's zone.
func (d family) timestampParser(c record.Column) func(text []byte) (arrow.Timestamp, bool) {
	var zone *time.Location
	if d.target != nil && c.Type.Kind == record.Timestamp && mysqlStamp.MatchString(c.Source) {
		zone = d.target.Zone
	}
	return func(text []byte) (arrow.Timestamp, bool) {
		at, ok := textvalue.ParseDateTime(text)
		if ok && zone != nil && zone != time.UTC {
			_, offset := time.Unix(at.Seconds, 0).In(zone).Zone()
			at.Seconds += int64(offset)
		}
		return arrow.Timestamp(at.Micros()), ok
	}
}

// noDecoder leaves all values to the appender. It serves truth values, which need no memory when boxed, and the rare results whose type
// differs from that of the column.
type noDecoder struct{ builder array.Builder }

func (noDecoder) decode([]byte) bool             { return false }
func (noDecoder) decodeRun([]byte, []uint32) int { return 0 }
func (noDecoder) flush()                         {}
func (d noDecoder) build() arrow.Array           { return d.builder.NewArray() }
