package adjust

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

const secondsPerDay = 24 * 60 * 60

// A sentinel is clamped to these times unless the target has narrower limits.
var (
	firstTime = time.Date(1, 1, 1, 0, 0, 0, 0, time.UTC)
	lastTime  = time.Date(9999, 12, 31, 23, 59, 59, 999_999_999, time.UTC)
)

// times judges dates, times of day and timestamps as the numbers that Arrow stores.
type times struct {
	perSecond int64          // units of the input; 0 for days
	step      int64          // the target keeps multiples of this
	dayZone   *time.Location // if set, the target keeps only the dates that instants have there
	// A value outside of [least, greatest] is beyond the range, and is clamped to lowest or highest.
	least, greatest int64
	lowest, highest int64
}

// timeScanner returns the scanner for a temporal column, or nil if all of its values are left alone.
func timeScanner(p Policy, in record.Column, l fit.Limits) scanner {
	ofDay := in.Type.Kind == record.Time
	if kind := l.Precision.Kind; kind != record.Null && (!kind.Temporal() || ofDay != (kind == record.Time)) {
		l = fit.Limits{} // the limits are about another kind of value
	}
	t := newTimes(in, l)
	if p.Range == Reject {
		t.least, t.greatest = math.MinInt64, math.MaxInt64
	}
	rounds := p.Rounding != LeaveDigits && t.step > 1
	switch {
	case p.Range == Reject && !rounds && !p.Sentinels:
		return nil
	case in.Type.Kind == record.Date:
		return fixedWidth(timeJudge(t, rounds, record.Sentinel.Date))
	case ofDay || in.Type.Nanos():
		return fixedWidth(timeJudge[int64](t, rounds, nil))
	}
	return fixedWidth(timeJudge(t, rounds, record.Sentinel.Timestamp))
}

func newTimes(in record.Column, l fit.Limits) *times {
	t := &times{perSecond: 1e6, step: 1, least: math.MinInt64, greatest: math.MaxInt64}
	switch {
	case in.Type.Kind == record.Date:
		t.perSecond = 0
	case in.Type.Nanos():
		t.perSecond = 1e9
	}
	switch p := l.Precision; {
	case t.perSecond == 0, p.Kind == record.Null:
	case p.Kind != record.Date:
		t.step = max(t.perSecond/int64(math.Pow10(p.Scale)), 1)
	default:
		t.step = t.perSecond * secondsPerDay
		if in.Type.Kind == record.TimestampTZ {
			t.dayZone = p.Zone
		}
	}
	t.setRange(in, l)
	return t
}

func (t *times) setRange(in record.Column, l fit.Limits) {
	zone := cmp.Or(t.dayZone, time.UTC)
	first, last := firstTime, lastTime
	if least, ok := parseTime(l.Min, zone, false); ok {
		t.least = t.ceiling(least)
		first = later(first, least)
	}
	if greatest, ok := parseTime(l.Max, zone, true); ok {
		t.greatest = t.truncate(t.number(greatest))
		last = earlier(last, greatest)
	}
	// The target may take such a local time for the instant that it was, which must be within the range, too.
	if in.Zone != nil && in.Type.Kind == record.Timestamp {
		first = later(first, first.Add(offset(first, in.Zone)))
		last = earlier(last, last.Add(offset(last, in.Zone)))
	}
	// The target may store an instant as the local time of its zone.
	if zone := l.Precision.Zone; zone != nil && t.dayZone == nil && in.Type.Kind == record.TimestampTZ {
		first = later(first, first.Add(-offset(first, zone)))
		last = earlier(last, last.Add(-offset(last, zone)))
	}
	t.lowest = t.ceiling(first)
	t.highest = t.truncate(t.number(last))
}

// timeJudge returns the judge for values of type T. sentinel is nil if T has none.
func timeJudge[T ~int32 | ~int64](t *times, rounds bool, sentinel func(record.Sentinel) T) judge[T] {
	var plus, minus, zero T
	if sentinel != nil {
		plus = sentinel(record.Infinity)
		minus = sentinel(record.MinusInfinity)
		zero = sentinel(record.ZeroDate)
	}
	return func(value T, _ arrow.Array, _ int) (T, verdict) {
		switch {
		case sentinel == nil:
		case value == plus:
			return T(t.highest), beyond
		case value == minus, value == zero:
			return T(t.lowest), beyond
		}
		switch kept := t.truncate(int64(value)); {
		case kept > t.greatest:
			return T(t.highest), beyond
		case kept < t.least:
			return T(t.lowest), beyond
		case rounds && kept != int64(value):
			return T(kept), inexact
		}
		return value, fits
	}
}

// truncate returns the latest time up to n that the target keeps, also before 1970.
func (t *times) truncate(n int64) int64 {
	switch {
	case t.step == 1, n < math.MinInt64+t.step:
		return n
	case t.dayZone != nil:
		year, month, day := time.Unix(floorDivide(n, t.perSecond), 0).In(t.dayZone).Date()
		return t.number(time.Date(year, month, day, 0, 0, 0, 0, t.dayZone))
	}
	return floorDivide(n, t.step) * t.step
}

// ceiling returns the earliest time from at on that the input and the target have.
func (t *times) ceiling(at time.Time) int64 {
	before := t.number(at.Add(-time.Nanosecond))
	if before == math.MinInt64 || t.dayZone != nil {
		return t.number(at)
	}
	return t.truncate(before) + t.step
}

// number returns a time in the units of the input, rounded down, and limited to 64 bits.
func (t *times) number(at time.Time) int64 {
	switch seconds := at.Unix(); {
	case t.perSecond == 0:
		return floorDivide(seconds, secondsPerDay)
	case seconds >= math.MaxInt64/t.perSecond:
		return math.MaxInt64
	case seconds <= math.MinInt64/t.perSecond:
		return math.MinInt64
	default:
		return seconds*t.perSecond + int64(at.Nanosecond())/(1e9/t.perSecond)
	}
}

// parseTime reads a limit, or returns false if it is invalid. A time of day is on 1970-01-01, and a date as the upper
// limit stands for its last moment.
func parseTime(text string, zone *time.Location, upper bool) (time.Time, bool) {
	date, clock, _ := strings.Cut(text, " ")
	if strings.Contains(date, ":") {
		date, clock = "1970-01-01", date
	}
	var year, month, day, hour, minute int
	var seconds string
	if _, err := fmt.Sscanf(date, "%d-%d-%d", &year, &month, &day); err != nil {
		return time.Time{}, false
	}
	switch {
	case clock != "":
	case upper:
		clock = "23:59:59.999999999"
	default:
		clock = "00:00:00"
	}
	if _, err := fmt.Sscanf(clock, "%d:%d:%s", &hour, &minute, &seconds); err != nil {
		return time.Time{}, false
	}
	rest, err := time.ParseDuration(seconds + "s")
	return time.Date(year, time.Month(month), day, hour, minute, 0, 0, zone).Add(rest), err == nil
}

// offset returns how far the clocks of a zone are ahead of UTC at an instant.
func offset(at time.Time, zone *time.Location) time.Duration {
	_, seconds := at.In(zone).Zone()
	return time.Duration(seconds) * time.Second
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

func floorDivide(n, by int64) int64 {
	if n%by < 0 {
		return n/by - 1
	}
	return n / by
}
