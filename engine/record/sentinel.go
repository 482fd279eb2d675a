package record

import (
	"math"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"
)

// Sentinel is a value of a source that a DATE, a DECIMAL or a timestamp in microseconds lacks. A number at one end of
// the Arrow type's range stands for it, also in an ARRAY. See plugin.Job.Sentinels for where these numbers may occur.
type Sentinel uint8

// The sentinels.
const (
	NoSentinel Sentinel = iota
	Infinity
	MinusInfinity
	NaN      // only in a DECIMAL
	ZeroDate // MySQL's 0000-00-00; only in a DATE or a timestamp
)

// String returns the text with which the source's system shows the value.
func (s Sentinel) String() string {
	return [...]string{"", "infinity", "-infinity", "NaN", "0000-00-00"}[s]
}

// Date returns the number that stands for Infinity, MinusInfinity or ZeroDate in a DATE.
func (s Sentinel) Date() arrow.Date32 {
	return [...]arrow.Date32{Infinity: math.MaxInt32, MinusInfinity: math.MinInt32, ZeroDate: math.MinInt32 + 1}[s]
}

// Timestamp returns the number that stands for Infinity, MinusInfinity or ZeroDate in a timestamp.
func (s Sentinel) Timestamp() arrow.Timestamp {
	return [...]arrow.Timestamp{Infinity: math.MaxInt64, MinusInfinity: math.MinInt64, ZeroDate: math.MinInt64 + 1}[s]
}

// Decimal returns the number that stands for Infinity, MinusInfinity or NaN in a DECIMAL. It has 39 digits.
func (s Sentinel) Decimal() decimal128.Num {
	switch s {
	case Infinity:
		return decimal128.New(math.MaxInt64, math.MaxUint64-1)
	case MinusInfinity:
		return decimal128.New(math.MinInt64, 2)
	}
	return decimal128.New(math.MaxInt64, math.MaxUint64)
}

// SentinelAt returns the sentinel in a row of an array, or NoSentinel. It does not look into nested values.
func SentinelAt(values arrow.Array, row int) Sentinel {
	if values.IsNull(row) {
		return NoSentinel
	}
	switch a := values.(type) {
	case *array.Date32:
		return sentinelOf(a.Value(row), Sentinel.Date, ZeroDate)
	case *array.Decimal128:
		return sentinelOf(a.Value(row), Sentinel.Decimal, NaN)
	case *array.Timestamp:
		if a.DataType().(*arrow.TimestampType).Unit == arrow.Microsecond {
			return sentinelOf(a.Value(row), Sentinel.Timestamp, ZeroDate)
		}
	}
	return NoSentinel
}

// sentinelOf returns which of the infinities and third has a value.
func sentinelOf[T comparable](value T, number func(Sentinel) T, third Sentinel) Sentinel {
	for _, s := range [...]Sentinel{Infinity, MinusInfinity, third} {
		if number(s) == value {
			return s
		}
	}
	return NoSentinel
}
