package influxdb

import (
	"sync/atomic"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// lastStamp is the newest result of stamp.
var lastStamp atomic.Int64

// stamp returns the current time in nanoseconds, but never the same twice, so that rows without a time do not overwrite each other.
func stamp() int64 {
	for {
		last := lastStamp.Load()
		if now := max(time.Now().UnixNano(), last+1); lastStamp.CompareAndSwap(last, now) {
			return now
		}
	}
}

// times returns the time of each row of b, in nanoseconds.
func (m *mapping) times(b *record.Batch) func(row int) (int64, error) {
	if m.time == "" {
		m.warnings.Warn(m.log, "time", timeOfWriting, "measurement", m.measurement)
		return func(int) (int64, error) { return stamp(), nil }
	}
	i := b.Schema.Index(m.time)
	t, values := b.Schema.Columns[i].Type, b.Data.Column(i)
	format := textvalue.Printer(t, textvalue.Options{})
	var text []byte
	return func(row int) (nanos int64, _ error) {
		var ok bool
		switch timestamps, _ := values.(*array.Timestamp); {
		case values.IsNull(row):
			return 0, advice.Errorf("column %s: the time of a point must not be null", advice.Column(m.time))
		case timestamps != nil && t.Nanos():
			return int64(timestamps.Value(row)), nil
		case timestamps != nil:
			nanos, ok = scale(int64(timestamps.Value(row)), int64(time.Microsecond))
		default:
			text = format(text[:0], values, row)
			nanos, ok = parseTime(text, m.unit)
		}
		if !ok {
			err := advice.Errorf("column %s: %.100q is not a time from 1677 to 2262",
				advice.Column(m.time), advice.Value(format(nil, values, row)))
			return 0, advice.Add(err, "for a number, check epoch; for a date or timestamp, %s",
				advice.Set("out_of_range", "CLAMP").InSink())
		}
		return nanos, nil
	}
}

var pointsIn1970 = report.Difference{Code: report.TimesShifted,
	Cause:  "numbers are taken as nanoseconds, which puts points in 1970",
	Remedy: "set epoch to their unit"}

// doubtsUnit reports whether the time of a point comes from a number that probably has a larger unit than the default.
func (m *mapping) doubtsUnit(b *record.Batch, row int, nanos int64) bool {
	if m.unitGiven || nanos <= 0 || nanos >= int64(365*24*time.Hour) {
		return false
	}
	_, isNumber := textvalue.ParseInt([]byte(b.Data.Column(b.Schema.Index(m.time)).ValueStr(row)))
	return isNumber
}

// parseTime reads a number of units, a date or a timestamp. Without an offset, it assumes UTC.
func parseTime(text []byte, unit int64) (nanos int64, ok bool) {
	if n, ok := textvalue.ParseInt(text); ok {
		return scale(n, unit)
	}
	if days, ok := textvalue.ParseDate(text); ok {
		return scale(int64(days), int64(24*time.Hour))
	}
	at, parsed := textvalue.ParseInstant(text)
	if !parsed {
		at, parsed = textvalue.ParseDateTime(text)
	}
	nanos, ok = at.UnixNanos()
	return nanos, ok && parsed
}

// scale returns false after an overflow.
func scale(n, unit int64) (int64, bool) { return n * unit, n*unit/unit == n }

var timeOfWriting = advice.Define("the points get the time of writing; to use a column, %s", advice.Set("key_time", ""))
