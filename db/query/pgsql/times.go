package pgsql

import (
	"math"
	"strconv"
	"strings"
	"time"

	"seikan/db/query"
)

// The layouts of times and dates in the history.
const (
	timeLayout = query.TimeLayout
	dateLayout = "2006-01-02"
)

var zoneLayouts = []string{"", "Z07", "Z0700", "Z07:00", " Z07", " Z0700", " Z07:00", " MST"}

// ParseTime reads a value of a type in the forms that clients write, and returns it in UTC. A timestamptz without a zone is in
// the session's zone; the other types ignore a zone.
func ParseTime(s string, typ Type, session *time.Location) (time.Time, bool) {
	t, zoned, ok := parseTime(s, session)
	switch {
	case typ != "timestamptz":
		return wallClock(t), ok
	case zoned:
		return t.UTC(), ok
	}
	return instantOf(t, session).UTC(), ok
}

// parseUTC reads an instant, which is in UTC unless it has a zone.
func parseUTC(s string) (time.Time, bool) { return ParseTime(s, "timestamptz", time.UTC) }

// parseTime returns a time in the zone that the text has, or else in UTC.
func parseTime(s string, session *time.Location) (t time.Time, zoned, ok bool) {
	s = strings.TrimSpace(s)
	now := time.Now().In(session)
	today := wallClock(now).Truncate(24 * time.Hour)
	switch strings.ToLower(s) {
	case "now":
		return now, true, true
	case "today":
		return today, false, true
	case "yesterday":
		return today.AddDate(0, 0, -1), false, true
	case "tomorrow":
		return today.AddDate(0, 0, 1), false, true
	case "epoch":
		return time.Unix(0, 0).UTC(), true, true
	case "infinity":
		return time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC), true, true
	case "-infinity":
		return time.Date(0, 1, 1, 0, 0, 0, 0, time.UTC), true, true
	}
	if len(s) < 8 || len(s) > 60 {
		return time.Time{}, false, false
	}
	if len(s) > 10 && (s[10] == 'T' || s[10] == 't') {
		s = s[:10] + " " + s[11:]
	}
	for _, clock := range []string{" 15:04:05", " 15:04", ""} {
		for _, zone := range zoneLayouts {
			t, err := time.Parse(dateLayout+clock+zone, s)
			isKnown := zone != " MST" || strings.HasSuffix(s, "UTC") || strings.HasSuffix(s, "GMT")
			if err == nil && isKnown {
				return t, zone != "", true
			}
		}
	}
	if i := strings.LastIndexByte(s, ' '); i > 10 { // 2026-01-02 03:04 Europe/Berlin
		if zone, err := time.LoadLocation(s[i+1:]); err == nil && strings.Contains(s[i+1:], "/") {
			wall, ok := ParseTime(s[:i], "timestamp", zone)
			return instantOf(wall, zone), true, ok
		}
	}
	return time.Time{}, false, false
}

// span is an interval.
type span struct {
	months  int
	seconds float64
	days    int // of the seconds, those that were written as days or weeks
}

// all returns the interval in seconds, with months of 30 days as PostgreSQL has them.
func (s span) all() float64 { return float64(s.months)*30*86400 + s.seconds }

// intervalFields are the units of intervals in seconds; negative ones are in months.
var intervalFields = map[string]float64{
	"microsecond": 1e-6, "us": 1e-6, "usec": 1e-6, "millisecond": 1e-3, "ms": 1e-3, "msec": 1e-3, "second": 1, "sec": 1, "s": 1,
	"minute": 60, "min": 60, "m": 60, "hour": 3600, "hr": 3600, "h": 3600, "day": 86400, "d": 86400, "week": 604800, "w": 604800,
	"month": -1, "mon": -1, "quarter": -3, "year": -12, "yr": -12, "y": -12, "decade": -120, "century": -1200,
}

// parseInterval reads an interval such as 1 day 02:03:04, 5m or P1DT2H.
func parseInterval(s string) (out span, ok bool) {
	s = strings.ToLower(strings.TrimSpace(s))
	if len(s) > 100 {
		return span{}, false
	}
	iso := strings.HasPrefix(s, "p")
	s = strings.TrimPrefix(s, "p")
	clock, sign := false, 1.0
	if rest, ago := strings.CutSuffix(s, "ago"); ago {
		s, sign = rest, -1
	}
	for s = strings.TrimLeft(s, " @+"); s != ""; s = strings.TrimLeft(s, " ,+") {
		if iso && s[0] == 't' {
			clock = true
			s = s[1:]
			continue
		}
		end := 0
		for end < len(s) && (isDigit(s[end]) || strings.IndexByte(".:-", s[end]) >= 0) {
			end++
		}
		amount, rest := s[:end], strings.TrimLeft(s[end:], " ")
		if strings.Contains(amount, ":") {
			seconds, good := parseClock(amount)
			if !good {
				return span{}, false
			}
			out.seconds += seconds
			s = rest
			continue
		}
		n, err := strconv.ParseFloat(amount, 64)
		if err != nil || math.IsInf(n, 0) {
			return span{}, false
		}
		end = 0
		for end < len(rest) && isWord(rest[end]) && (!iso || end == 0) {
			end++
		}
		unit := rest[:end]
		s = rest[end:]
		size := intervalFields[unit]
		switch {
		case iso && unit == "m" && !clock:
			size = -1
		case size == 0 && len(unit) > 2:
			size = intervalFields[strings.TrimSuffix(unit, "s")]
		case unit == "":
			size = 1
		}
		switch {
		case size == 0:
			return span{}, false
		case size > 0:
			out.seconds += n * size
			out.days += int(n * math.Floor(size/86400))
		default:
			months := n * -size
			out.months += int(months)
			out.seconds += (months - math.Trunc(months)) * 30 * 86400
		}
	}
	return span{months: int(sign) * out.months, days: int(sign) * out.days, seconds: sign * out.seconds}, true
}

// parseClock reads 02:03 or -02:03:04.5.
func parseClock(s string) (seconds float64, ok bool) {
	s, negative := strings.CutPrefix(s, "-")
	unit := 3600.0
	for part := range strings.SplitSeq(s, ":") {
		n, err := strconv.ParseFloat(part, 64)
		if err != nil || n < 0 || unit < 1 {
			return 0, false
		}
		seconds += n * unit
		unit /= 60
	}
	if negative {
		seconds = -seconds
	}
	return seconds, true
}
