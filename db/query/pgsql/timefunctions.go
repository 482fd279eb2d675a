package pgsql

import (
	"cmp"
	"database/sql/driver"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"seikan/db/query"
)

var zeroTime time.Time

var timeFunctions = map[string]scalar{
	"time": {3, 3, func(a []driver.Value) (driver.Value, error) { // text, type, zone
		zone, err := zoneOf(a[2])
		if err != nil {
			return nil, err
		}
		t, ok := ParseTime(textOf(a[0]), Type(textOf(a[1])), zone)
		if !ok {
			return nil, invalid("timestamp with time zone", textOf(a[0]))
		}
		return t.Format(timeLayout), nil
	}, false},
	"timestamp_text": {1, 1, func(a []driver.Value) (driver.Value, error) {
		t, err := timeOf(a[0])
		return t.Format(shownLayout), err
	}, false},
	"instant_text": {2, 2, func(a []driver.Value) (driver.Value, error) {
		t, err := timeIn(a[0], a[1])
		return InstantText(t), err
	}, false},
	"move": {4, 4, func(a []driver.Value) (driver.Value, error) { // instant, zone, interval, sign
		t, err := timeIn(a[0], a[1])
		by, ok := parseInterval(textOf(a[2]))
		if !ok {
			return nil, invalid("interval", textOf(a[2]))
		}
		return by.addTo(t, intOf(a[3])).UTC().Format(timeLayout), err
	}, false},
	"interval": {1, 1, func(a []driver.Value) (driver.Value, error) {
		if n, ok := a[0].(float64); ok {
			return n, nil
		}
		span, ok := parseInterval(textOf(a[0]))
		if !ok {
			return nil, invalid("interval", textOf(a[0]))
		}
		return span.all(), nil
	}, false},
	"interval_text": {1, 1, func(a []driver.Value) (driver.Value, error) { return IntervalText(floatOf(a[0])), nil }, false},
	"trunc": {3, 3, func(a []driver.Value) (driver.Value, error) { // unit, instant, zone
		t, err := timeIn(a[1], a[2])
		if err != nil {
			return nil, err
		}
		wall, ok := query.Truncate(textOf(a[0]), wallClock(t))
		if !ok {
			return nil, fmt.Errorf("unit %q not recognized: use second, minute, hour, day, week, month, quarter or year", textOf(a[0]))
		}
		if dropped := wallClock(t).Sub(wall); dropped < time.Hour { // an hour that occurs twice keeps its offset
			return t.Add(-dropped).UTC().Format(timeLayout), nil
		}
		return instantOf(wall, t.Location()).UTC().Format(timeLayout), nil
	}, false},
	"zone": {3, 3, func(a []driver.Value) (driver.Value, error) {
		t, err := timeIn(a[0], a[1])
		if intOf(a[2]) > 0 {
			return t.Format(timeLayout), err
		}
		return instantOf(t.UTC(), t.Location()).UTC().Format(timeLayout), err
	}, false},
	"to_char": {3, 3, func(a []driver.Value) (driver.Value, error) { // value, format, zone
		if _, isNumber := a[0].(float64); isNumber {
			return numberToChar(floatOf(a[0]), textOf(a[1])), nil
		}
		t, err := timeIn(a[0], a[2])
		return timeToChar(t, textOf(a[1])), err
	}, false},
	"to_time": {2, 2, func(a []driver.Value) (driver.Value, error) {
		t, err := time.Parse(layoutOf(textOf(a[1])), textOf(a[0]))
		if err != nil {
			return nil, fmt.Errorf("%q is not a time in the format %s", textOf(a[0]), textOf(a[1]))
		}
		return t.UTC().Format(timeLayout), nil
	}, false},
	"to_char_number": {2, 2, func(a []driver.Value) (driver.Value, error) { return numberToChar(floatOf(a[0]), textOf(a[1])), nil }, false},
	"series":         {2, 4, series, false},
}

func timeOf(v driver.Value) (time.Time, error) {
	if t, ok := v.(time.Time); ok {
		return t.UTC(), nil
	}
	s := textOf(v)
	if t, err := time.Parse(timeLayout, s); err == nil {
		return t, nil
	}
	t, ok := parseUTC(s)
	if !ok {
		return t, invalid("timestamp with time zone", s)
	}
	return t, nil
}

// IntervalText writes a number of seconds as an interval, such as 1 day 02:03:04.5.
func IntervalText(seconds float64) string {
	sign := ""
	if seconds < 0 {
		sign, seconds = "-", -seconds
	}
	days := math.Floor(seconds / 86400)
	rest := math.Round((seconds-days*86400)*1e6) / 1e6
	whole := int(rest)
	out := fmt.Sprintf("%s%02d:%02d:%02d", sign, whole/3600, whole/60%60, whole%60)
	if fraction := rest - float64(whole); fraction >= 1e-6 {
		out += strings.TrimPrefix(strings.TrimRight(strconv.FormatFloat(fraction, 'f', 6, 64), "0"), "0")
	}
	switch {
	case days == 0:
		return out
	case days == 1 && sign == "":
		out = "1 day " + out
	default:
		out = sign + strconv.FormatFloat(days, 'f', 0, 64) + " days " + out
	}
	return strings.TrimSuffix(out, " 00:00:00")
}

// maxSeries is how many values a series can have.
const maxSeries = 100_000

// series returns the values of generate_series as JSON.
func series(a []driver.Value) (driver.Value, error) {
	var out strings.Builder
	out.WriteByte('[')
	add := func(i int, s string) error {
		if i >= maxSeries {
			return fmt.Errorf("generate_series has more than %d values: use a larger step", maxSeries)
		}
		if i > 0 {
			out.WriteByte(',')
		}
		out.WriteString(s)
		return nil
	}
	if _, isText := a[0].(string); !isText {
		from := floatOf(a[0])
		to := floatOf(a[1])
		step := 1.0
		if len(a) > 2 {
			step = floatOf(a[2])
		}
		if step == 0 {
			return nil, fmt.Errorf("the step of generate_series cannot be 0")
		}
		for i := 0; ; i++ {
			v := from + float64(i)*step
			if (step > 0 && v > to) || (step < 0 && v < to) {
				break
			}
			if err := add(i, strconv.FormatFloat(v, 'f', -1, 64)); err != nil {
				return nil, err
			}
		}
		return out.String() + "]", nil
	}
	errStep := fmt.Errorf("generate_series of times needs an interval as its step, such as INTERVAL '1 hour'")
	if len(a) < 4 {
		return nil, errStep
	}
	from, err := timeIn(a[0], a[3])
	if err != nil {
		return nil, err
	}
	to, err := timeOf(a[1])
	step, ok := parseInterval(textOf(a[2]))
	if err != nil || !ok || step.all() == 0 {
		return nil, errStep
	}
	direction := cmp.Compare(step.all(), 0)
	for i, t := 0, from; t.Compare(to) != direction; i, t = i+1, step.addTo(t, 1) {
		if err := add(i, `"`+t.UTC().Format(timeLayout)+`"`); err != nil {
			return nil, err
		}
	}
	return out.String() + "]", nil
}

// charParts are the parts of formats for to_char, longest first, with Go's layouts.
var charParts = [][2]string{
	{"HH24", "15"}, {"HH12", "03"}, {"YYYY", "2006"}, {"Month", "January"}, {"MONTH", "January"}, {"month", "January"}, {"Day", "Monday"}, {"DAY", "Monday"}, {"day", "Monday"},
	{"Mon", "Jan"}, {"MON", "Jan"}, {"mon", "Jan"}, {"DDD", "002"}, {"Dy", "Mon"}, {"DY", "Mon"}, {"dy", "Mon"}, {"YY", "06"}, {"MM", "01"}, {"DD", "02"}, {"HH", "03"}, {"MI", "04"}, {"SS", "05"},
	{"MS", ".000"}, {"US", ".000000"}, {"AM", "PM"}, {"PM", "PM"}, {"am", "pm"}, {"pm", "pm"}, {"TZ", "MST"}, {"OF", "-07"},
}

// layoutOf turns a format such as YYYY-MM-DD into Go's.
func layoutOf(format string) string {
	var out strings.Builder
next:
	for i := 0; i < len(format); {
		for _, part := range charParts {
			if strings.HasPrefix(format[i:], part[0]) {
				out.WriteString(strings.TrimPrefix(part[1], "."))
				i += len(part[0])
				continue next
			}
		}
		out.WriteByte(format[i])
		i++
	}
	return out.String()
}

func timeToChar(t time.Time, format string) string {
	var out strings.Builder
	plain := false // names are not filled up with spaces, nor weeks with zeros
next:
	for i := 0; i < len(format); {
		rest := format[i:]
		if rest[0] == '"' {
			text, _, _ := strings.Cut(rest[1:], `"`)
			out.WriteString(text)
			i += len(text) + 2
			continue
		}
		if strings.HasPrefix(rest, "FM") {
			i, plain = i+2, true
			continue
		}
		for _, part := range charParts {
			isNumber := strings.ContainsAny(part[1], "0123456789")
			if strings.HasPrefix(rest, part[0]) || (isNumber && strings.HasPrefix(rest, strings.ToLower(part[0]))) {
				text := strings.TrimPrefix(t.Format(part[1]), ".")
				switch part[0] {
				case strings.ToUpper(part[0]):
					text = strings.ToUpper(text)
				case strings.ToLower(part[0]):
					text = strings.ToLower(text)
				}
				if name := strings.ToLower(part[0]); !plain && (name == "day" || name == "month") {
					text = fmt.Sprintf("%-9s", text)
				}
				plain = false
				out.WriteString(text)
				i += len(part[0])
				continue next
			}
		}
		for _, part := range calendarParts(t) {
			if strings.HasPrefix(rest, part.pattern) || strings.HasPrefix(rest, strings.ToLower(part.pattern)) {
				if plain {
					part.digits = 1
				}
				plain = false
				fmt.Fprintf(&out, "%0*d", part.digits, part.value)
				i += len(part.pattern)
				continue next
			}
		}
		out.WriteByte(rest[0])
		i++
	}
	return out.String()
}

// calendarPart is a number of a format for which Go has no layout.
type calendarPart struct {
	pattern       string
	value, digits int
}

// calendarParts returns the weeks, weekdays and quarter of a time, the longest patterns first.
func calendarParts(t time.Time) []calendarPart {
	year, week := t.ISOWeek()
	weekday := (int(t.Weekday())+6)%7 + 1
	return []calendarPart{
		{"IYYY", year, 4}, {"IDDD", (week-1)*7 + weekday, 3}, {"IYY", year % 1000, 3}, {"IY", year % 100, 2}, {"IW", week, 2}, {"ID", weekday, 1},
		{"I", year % 10, 1}, {"WW", (t.YearDay() + 6) / 7, 2}, {"W", (t.Day() + 6) / 7, 1}, {"Q", (int(t.Month()) + 2) / 3, 1},
		{"D", int(t.Weekday()) + 1, 1},
	}
}

// numberToChar writes a number in a format such as FM999,990.00.
func numberToChar(n float64, format string) string {
	format, trim := strings.CutPrefix(format, "FM")
	whole, fraction, _ := strings.Cut(strings.ReplaceAll(format, "D", "."), ".")
	places := strings.Count(fraction, "9") + strings.Count(fraction, "0")
	digits, decimals, _ := strings.Cut(strconv.FormatFloat(math.Abs(n), 'f', places, 64), ".")
	if zeros := strings.IndexByte(whole, '0'); zeros >= 0 {
		digits = strings.Repeat("0", max(0, strings.Count(whole[zeros:], "9")+strings.Count(whole[zeros:], "0")-len(digits))) + digits
	}
	if strings.ContainsAny(whole, ",G") {
		for i := len(digits) - 3; i > 0; i -= 3 {
			digits = digits[:i] + "," + digits[i:]
		}
	}
	if n < 0 {
		digits = "-" + digits
	}
	if places > 0 {
		if trim {
			keep := strings.LastIndexByte(fraction, '0') + 1
			for len(decimals) > keep && strings.HasSuffix(decimals, "0") {
				decimals = decimals[:len(decimals)-1]
			}
		}
		digits += "." + decimals
	}
	if trim {
		return digits
	}
	return strings.Repeat(" ", max(0, len(format)+1-len(digits))) + digits
}
