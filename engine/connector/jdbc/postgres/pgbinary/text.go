package pgbinary

import (
	"fmt"
	"math"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/convert"
	"seikan/engine/record"
)

// Printer returns the function that appends a value as text. Unlike convert.Printer, it writes years before 1, the time 24:00 and the
// special values of verbatim columns as PostgreSQL does.
func Printer(t record.Type) convert.Print {
	usual := convert.Printer(t, convert.Options{DateTime: convert.DateTimeDashShort})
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
			return appendDistant(dst, int64(days)*86400, 0, "")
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
			return appendDistant(dst, micros/1e6, micros%1e6, clock)
		}
	}
	return usual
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

// appendDistant appends a time since 2000-01-01 in any year. clock is the layout of the time of day.
func appendDistant(dst []byte, seconds, micros int64, clock string) []byte {
	at := time.Unix(seconds+epochDays*86400, micros*1000).UTC()
	year, era := at.Year(), ""
	if year < 1 {
		year, era = 1-year, " BC"
	}
	return append(at.AppendFormat(fmt.Appendf(dst, "%04d", year), "-01-02"+clock), era...)
}
