package fit

import (
	"fmt"
	"math/bits"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

const nanosPerDay = secondsPerDay * 1_000_000_000

// toTemporal converts between units, rounding down. It can also extract the date or time of day of a timestamp.
func toTemporal(from arrow.DataType, t record.Type) (Converter, error) {
	want := t.Arrow()
	var unit int64 // nanoseconds per unit of the input
	var hasDate, hasTime bool
	switch f := from.(type) {
	case *arrow.TimestampType:
		if w, ok := want.(*arrow.TimestampType); ok && w.Unit == f.Unit {
			return retyped(want), nil
		}
		unit = nanos(f.Unit)
		hasDate, hasTime = true, true
	case *arrow.Date32Type:
		unit, hasDate = nanosPerDay, true
	case *arrow.Date64Type:
		unit, hasDate = nanos(arrow.Millisecond), true
	case *arrow.Time32Type:
		unit, hasTime = nanos(f.Unit), true
	case *arrow.Time64Type:
		unit, hasTime = nanos(f.Unit), true
	}
	switch {
	case t.Kind == record.Date && hasDate:
		return toDate(unit, t), nil
	case t.Kind == record.Time && hasTime && !hasDate:
		return chain(withinDay(unit), toTicks(unit, t)), nil
	case t.Kind == record.Time && hasTime, t.Kind != record.Time && hasDate:
		return toTicks(unit, t), nil
	}
	return nil, errNoConversion
}

// outOfRange returns the function that rejects a date or time of values which t cannot hold.
func outOfRange(values arrow.Array, t record.Type, reject Reject) func(row int) {
	return func(row int) {
		reject(row, advice.Errorf("%s is out of range for %s", advice.Value(values.ValueStr(row)), advice.Plain(t)))
	}
}

// withinDay rejects the times that are no time of day. Some writers store durations as times.
func withinDay(unit int64) Converter {
	return func(values arrow.Array, reject Reject) (arrow.Array, error) {
		ticksAt := storedIntegers(values)
		for row := range values.Len() {
			if ticks := ticksAt(row); (ticks < 0 || ticks >= nanosPerDay/unit) && values.IsValid(row) {
				err := advice.Errorf("%s is not a time of day", advice.Value(string(appendClock(nil, ticks, unit))))
				reject(row, advice.AddColumnType(err, "%s", advice.ChangeType("string")))
			}
		}
		return unchanged(values, reject)
	}
}

// appendClock appends a time of any length, such as 49:00:00, from a unit in nanoseconds.
func appendClock(dst []byte, ticks, unit int64) []byte {
	if ticks < 0 {
		dst = append(dst, '-')
	}
	perHour := uint64(int64(time.Hour) / unit)
	rest := time.Unix(0, int64(abs(ticks)%perHour)*unit).UTC()
	return rest.AppendFormat(fmt.Appendf(dst, "%02d", abs(ticks)/perHour), ":04:05.999999999")
}

// clockToText prints times of day like other columns, and the times outside the day in full.
func clockToText(from arrow.TemporalWithUnit) Converter {
	unit := nanos(from.TimeUnit())
	t := record.Type{Kind: record.Time}
	if unit == 1 {
		t.Scale = 9
	}
	format := textvalue.Printer(t, textvalue.Options{})
	return func(values arrow.Array, reject Reject) (arrow.Array, error) {
		wrapped, err := toTicks(unit, t)(values, reject)
		if err != nil {
			return nil, err
		}
		defer wrapped.Release()
		ticksAt := storedIntegers(values)
		var text []byte
		return build(values, record.Of(record.String), func(b array.Builder, row int) {
			if ticks := ticksAt(row); ticks < 0 || ticks >= nanosPerDay/unit {
				text = appendClock(text[:0], ticks, unit)
			} else {
				text = format(text[:0], wrapped, row)
			}
			b.(*array.StringBuilder).BinaryBuilder.Append(text)
		}), nil
	}
}

// toDate converts to DATE from a unit in nanoseconds.
func toDate(unit int64, t record.Type) Converter {
	return func(values arrow.Array, reject Reject) (arrow.Array, error) {
		ticksAt := storedIntegers(values)
		return mapValues(values, t.Arrow(), outOfRange(values, t, reject), func(row int) (int32, bool) {
			days, ok := changeUnit(ticksAt(row), unit, nanosPerDay)
			return int32(days), ok && int64(int32(days)) == days
		}), nil
	}
}

// toTicks converts to TIME or a timestamp from a unit in nanoseconds.
func toTicks(unit int64, t record.Type) Converter {
	want := t.Arrow()
	wantedUnit := nanos(arrow.Microsecond)
	if t.Nanos() {
		wantedUnit = 1
	}
	ticksPerDay := nanosPerDay / unit
	return func(values arrow.Array, reject Reject) (arrow.Array, error) {
		ticksAt := storedIntegers(values)
		return mapValues(values, want, outOfRange(values, t, reject), func(row int) (int64, bool) {
			ticks := ticksAt(row)
			if t.Kind == record.Time { // the time of day of a timestamp
				ticks %= ticksPerDay
				if ticks < 0 {
					ticks += ticksPerDay
				}
			}
			return changeUnit(ticks, unit, wantedUnit)
		}), nil
	}
}

func nanos(u arrow.TimeUnit) int64 { return int64(u.Multiplier()) }

// changeUnit converts v from units of from nanoseconds to units of to nanoseconds, rounding down. It returns false if the
// result overflows.
func changeUnit(v, from, to int64) (int64, bool) {
	if from >= to {
		by := from / to
		hi, lo := bits.Mul64(abs(v), uint64(by))
		if hi != 0 || lo >= 1<<63 {
			return 0, false
		}
		return v * by, true
	}
	by := to / from
	q := v / by
	if v%by < 0 {
		q--
	}
	return q, true
}

func abs(v int64) uint64 {
	if v < 0 {
		return uint64(-v)
	}
	return uint64(v)
}
