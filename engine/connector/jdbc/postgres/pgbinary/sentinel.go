package pgbinary

import (
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// The errors for values that a record.Sentinel can stand for.
var (
	errInfinity      = noEquivalent(advice.New("infinity has no equivalent"), fit.ClampOrNull)
	errMinusInfinity = noEquivalent(advice.New("-infinity has no equivalent"), fit.ClampOrNull)
	errNaN           = noEquivalent(advice.New("NaN has no equivalent in DECIMAL"), advice.Set("out_of_range", "NULL").InSink())
)

func noEquivalent(problem, remedy *advice.Message) error {
	err := advice.Add(problem, "%s, provided that no transform computes values", remedy)
	return advice.AddColumnType(err, "%s", fit.TextInNewTarget)
}

func infinity(minus bool) error {
	if minus {
		return errMinusInfinity
	}
	return errInfinity
}

// sentinelOf returns the sentinel for the value that has caused an error, or record.NoSentinel.
func sentinelOf(err error) record.Sentinel {
	switch err {
	case errInfinity:
		return record.Infinity
	case errMinusInfinity:
		return record.MinusInfinity
	case errNaN:
		return record.NaN
	}
	return record.NoSentinel
}

// withSentinels returns a function that appends a sentinel where add would fail.
func withSentinels(add func(v []byte) error, into array.Builder) func(v []byte) error {
	return func(v []byte) error {
		err := add(v)
		s := sentinelOf(err)
		if s == record.NoSentinel {
			return err
		}
		switch b := into.(type) {
		case *array.Date32Builder:
			b.Append(s.Date())
		case *array.TimestampBuilder:
			b.Append(s.Timestamp())
		case *array.Decimal128Builder:
			b.Append(s.Decimal())
		default:
			return err
		}
		return nil
	}
}
