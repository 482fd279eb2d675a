package pgbinary

import (
	"fmt"
	"math"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Printer returns the function that appends a value as text. Unlike textvalue.Printer, it writes years before 1, the time 24:00 and the
// special values of verbatim columns as PostgreSQL does.
func Printer(t record.Type) textvalue.Print {
	usual := textvalue.Printer(t, textvalue.Options{DateTime: textvalue.DateTimeDashShort})
	switch {
	case t.Nanos():
	case t.Kind == record.Decimal:
		return func(dst []byte, col arrow.Array, row int) []byte {
			if col.(*array.Decimal128).Value(row) == NaN {
				return append(dst, "NaN"...)
			}
			return usual(dst, col, row)
		}
	case t.Kind == record.Time:
		return func(dst []byte, col arrow.Array, row int) []byte {
			if col.(*array.Time64).Value(row) == dayMicros {
				return append(dst, "24:00:00"...)
			}
			return usual(dst, col, row)
		}
	case t.Kind == record.Date:
		return func(dst []byte, col arrow.Array, row int) []byte {
			days := int32(col.(*array.Date32).Value(row)) - epochDays
			switch {
			case days == math.MaxInt32 || days == math.MinInt32:
				return appendInfinity(dst, days < 0)
			case days >= firstDay && days < endDay:
				return usual(dst, col, row)
			}
			return appendTime(dst, timeOf(int64(days)*86400, 0), "")
		}
	case t.Kind == record.Timestamp || t.Kind == record.TimestampTZ:
		clock := " 15:04:05.999999"
		if t.Kind == record.TimestampTZ {
			clock += "Z07"
		}
		return func(dst []byte, col arrow.Array, row int) []byte {
			micros := int64(col.(*array.Timestamp).Value(row)) - epochMicros
			switch {
			case micros == math.MaxInt64 || micros == math.MinInt64:
				return appendInfinity(dst, micros < 0)
			case micros >= firstDay*dayMicros && micros < endDay*dayMicros:
				return usual(dst, col, row)
			}
			return appendTime(dst, timeOf(micros/1e6, micros%1e6), clock)
		}
	}
	return usual
}

// InstantPrinter is Printer for a TIMESTAMP_TZ with the offset of a zone. The server drops it for a column without time zone, which so gets
// the local time.
func InstantPrinter(t record.Type, zone *time.Location) textvalue.Print {
	const clock = " 15:04:05.999999999-07:00:00"
	return func(dst []byte, col arrow.Array, row int) []byte {
		v := col.(*array.Timestamp).Value(row)
		micros := int64(v) - epochMicros
		switch {
		case t.Nanos():
			return appendTime(dst, v.ToTime(arrow.Nanosecond).In(zone), clock)
		case micros == math.MaxInt64 || micros == math.MinInt64:
			return appendInfinity(dst, micros < 0)
		}
		return appendTime(dst, timeOf(micros/1e6, micros%1e6).In(zone), clock)
	}
}

// The years 1 to 9999, in days since 2000-01-01.
const (
	firstDay = -730119
	endDay   = 2921940
)

func appendInfinity(dst []byte, minus bool) []byte {
	if minus {
		dst = append(dst, '-')
	}
	return append(dst, "infinity"...)
}

// timeOf returns a time that is counted from 2000-01-01.
func timeOf(seconds, micros int64) time.Time {
	return time.Unix(seconds+epochDays*86400, micros*1000).UTC()
}

// appendTime appends a time in any year. clock is the layout of the time of day.
func appendTime(dst []byte, at time.Time, clock string) []byte {
	year, era := at.Year(), ""
	if year < 1 {
		year, era = 1-year, " BC"
	}
	return append(at.AppendFormat(fmt.Appendf(dst, "%04d", year), "-01-02"+clock), era...)
}
