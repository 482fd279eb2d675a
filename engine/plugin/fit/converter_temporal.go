package fit

import (
	"math/bits"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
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
			if t.Kind == record.Time { // times of other time zones can be outside the day, too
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
