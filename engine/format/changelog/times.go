package changelog

import (
	"bytes"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

const day = 24 * 60 * 60

// The units of Kafka Connect and Debezium.
const (
	millis = 1e3
	micros = 1e6
	nanos  = 1e9
)

// formOf returns the form of a number in a temporal column if the message has no schema.
//
// A DATE is in days. A TIME is in microseconds, unless the day has fewer. A TIMESTAMP is in milliseconds up to the year 2286, which is
// 1970-04-26 in microseconds, and so on for microseconds and nanoseconds. The first and the last day that dates can have stand for
// "never" in many tables, so they are recognized in each unit.
func formOf(n int64, k record.Kind) form {
	switch {
	case k == record.Date && n > -1e7 && n < 1e7:
		return form{kind: days}
	case k == record.Time && n < day*micros:
		return form{kind: clock, perSecond: micros}
	case k == record.Time:
		return form{kind: clock, perSecond: nanos}
	}
	unit := int64(millis)
	for ; unit < nanos; unit *= 1e3 {
		s := n / unit
		isUsual := s > -1e10 && s < 1e10
		onLastDay := s >= lastDay && s < lastDay+day
		onFirstDay := s >= firstDay && s < firstDay+day
		if isUsual || onLastDay || onFirstDay {
			break
		}
	}
	return form{kind: epoch, perSecond: unit}
}

// Seconds of the first and the last day that dates can have.
const (
	firstDay = -62135596800 // 0001-01-01
	lastDay  = 253402214400 // 9999-12-31
)

// earliestDay is the first day that PostgreSQL has, in 4714 BC.
const earliestDay = -210866803200

// appendTime appends a date or time that is a number.
func (f form) appendTime(dst []byte, n int64, t record.Type) ([]byte, error) {
	switch f.kind {
	case days:
		if n < earliestDay/day || n > lastDay/day {
			return dst, advice.Errorf("%d days since 1970 are outside the years 4713 BC to 9999", advice.Value(n))
		}
		return appendInstant(dst, textvalue.Instant{Seconds: n * day}, record.Date, t.Kind), nil
	case clock:
		if n < 0 || n/f.perSecond >= day {
			return dst, advice.Errorf("%d is not a time of day: it has %d seconds", advice.Value(n), advice.Value(n/f.perSecond))
		}
		return append(textvalue.AppendTime(append(dst, '"'), n*(nanos/f.perSecond), textvalue.TimeISO), '"'), nil
	case epoch:
		at := textvalue.Instant{Seconds: n / f.perSecond}
		rest := n % f.perSecond
		if rest < 0 {
			at.Seconds--
			rest += f.perSecond
		}
		if at.Seconds < earliestDay || at.Seconds >= lastDay+day {
			return dst, advice.Errorf("%d seconds since 1970 are outside the years 4713 BC to 9999", advice.Value(at.Seconds))
		}
		at.Nanos = int32(rest * (nanos / f.perSecond))
		return appendInstant(dst, at, record.Timestamp, t.Kind), nil
	}
	return textvalue.AppendInt(dst, n), nil
}

// appendInstant appends a value of type from as text for a column of type to.
func appendInstant(dst []byte, at textvalue.Instant, from, to record.Kind) []byte {
	dst = append(dst, '"')
	start := len(dst)
	switch {
	case to == record.Date, to == record.String && from == record.Date:
		seconds := at.Seconds
		if seconds < 0 {
			seconds -= day - 1
		}
		dst = textvalue.AppendDate(dst, int32(seconds/day), textvalue.DateDash)
	case to == record.Time:
		dst = textvalue.AppendTime(dst, ((at.Seconds%day+day)%day)*nanos+int64(at.Nanos), textvalue.TimeISO)
	default:
		dst = textvalue.AppendDateTime(dst, at, textvalue.DateTimeISO)
		if to == record.TimestampTZ {
			dst = append(dst, 'Z')
		}
	}
	if dst[start] == '-' {
		dst = append(dst[:start], withExpandedYear(dst[start:])...)
	}
	return append(dst, '"')
}

// withExpandedYear returns a copy of a text that begins with a negative year, in which that has the six digits that the format json reads.
func withExpandedYear(text []byte) []byte {
	digits := bytes.IndexByte(text[1:], '-')
	return slices.Concat([]byte("-000000")[:1+min(max(0, 6-digits), 6)], text[1:])
}

// zeroDate starts dates of MySQL that were never set.
var zeroDate = []byte("0000-00-00")

// appendZoned appends the JSON string of a date or time. If it has a time zone and the column has none, the result is in UTC. The date
// 0000-00-00 of MySQL is null.
func appendZoned(dst, raw []byte, t record.Type) []byte {
	s := raw[1 : len(raw)-1]
	if len(s) > len("-1-01-01") && s[0] == '-' && t.Kind != record.Time {
		s = withExpandedYear(s)
		raw = slices.Concat(raw[:1], s, raw[:1])
	}
	switch {
	case bytes.HasPrefix(s, zeroDate):
		return append(dst, "null"...)
	case t.Kind == record.TimestampTZ || len(s) < 9 || (s[len(s)-1] != 'Z' && !bytes.ContainsAny(s[8:], "+-")):
	case t.Kind == record.Time && s[2] == ':':
		if at, ok := textvalue.ParseInstant(append([]byte("1970-01-02T"), s...)); ok {
			return appendInstant(dst, at, record.Time, record.Time)
		}
	case len(s) == len("2024-12-31Z"):
		return append(append(append(dst, '"'), s[:10]...), '"')
	default:
		if at, ok := textvalue.ParseInstant(s); ok {
			return appendInstant(dst, at, record.Timestamp, t.Kind)
		}
	}
	return append(dst, raw...)
}
