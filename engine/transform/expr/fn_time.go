package expr

import (
	"fmt"
	"strings"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/javacompat/datepattern"
)

var timeFunctions = []builtin{
	{name: "CURRENT_DATE", volatile: true, doc: "Today. The clock is read once for each batch of rows; parentheses are optional.", make: clock(record.Date)},
	{name: "CURRENT_TIME", volatile: true, doc: "The time of day.", make: clock(record.Time)},
	{name: "CURRENT_TIMESTAMP NOW", volatile: true, doc: "Date and time.", make: clock(record.Timestamp)},
	{name: "DATEADD TIMESTAMPADD", params: "t:temporal n:int unit:unit?", doc: "t plus n units, days by default: " + strings.Join(unitNames, ", ") + ". A DATE moved by hours or less is a TIMESTAMP; days do not change a TIME.", make: dateAdd},
	{name: "DATEDIFF", params: "a:temporal b:temporal unit:unit?", doc: "Full units from a to b, days by default: " + strings.Join(diffNames, ", ") + ". Units from DAY on count by the calendar: from 23:00 to 01:00 is a day. DAYTIME is 24 hours.", make: dateDiff},
	{name: "DATE_TRUNC", params: "t:temporal unit:unit?", doc: "The start of the unit, of the day by default: " + strings.Join(truncNames, ", ") + ". Weeks start on Monday.", make: dateTrunc},
	{name: "FORMATDATETIME", params: "t:temporal fmt:text", doc: "Date and time by a Java pattern.", make: formatMoment},
	{name: "PARSEDATETIME TO_DATE", params: "s:text fmt:text", doc: "Parses a string with a Java pattern. The pattern, a constant, determines the type: DATE, TIME or TIMESTAMP.", make: parseByPattern},
	{name: "IS_DATE", params: "s:text fmt:text", doc: "Whether TO_DATE can read the text.", make: isDate},
}

func clock(kind record.Kind) func(k *call) (*node, error) {
	return func(k *call) (*node, error) {
		return k.rows(kind, func(r *row) error {
			return r.out.setTime(r.i, wall(r.f.now(), r.f.env.Zone))
		})
	}
}

// The units of DATEADD, DATEDIFF and DATE_TRUNC.
var (
	unitNames  = []string{"YEAR", "QUARTER", "MONTH", "WEEK", "DAY", "HOUR", "MINUTE", "SECOND", "MILLISECOND"}
	diffNames  = []string{"YEAR", "QUARTER", "MONTH", "WEEK", "DAY", "DAYTIME", "HOUR", "MINUTE", "SECOND", "MILLISECOND"}
	truncNames = []string{"YEAR", "QUARTER", "MONTH", "WEEK", "DAY", "HOUR", "MINUTE", "SECOND"}
)

var clockUnits = map[string]time.Duration{"HOUR": time.Hour, "MINUTE": time.Minute, "SECOND": time.Second, "MILLISECOND": time.Millisecond}

func (k *call) unitOr(otherwise string, known ...string) (string, error) {
	if k.unit == "" {
		return otherwise, nil
	}
	for _, u := range known {
		if u == k.unit {
			return u, nil
		}
	}
	return "", at(k.e, "%s does not support the unit %s; expected one of %s", k.name, quoted(k.unit), strings.Join(known, ", "))
}

func dateAdd(k *call) (*node, error) {
	unit, err := k.unitOr("DAY", unitNames...)
	if err != nil {
		return nil, err
	}
	step, isClock := clockUnits[unit]
	switch kind := k.args[0].typ.Kind; {
	case isClock && kind == record.Date:
		if k.args[0], err = k.c.convert(k.exprs[0], k.args[0], record.Of(record.Timestamp)); err != nil {
			return nil, err
		}
	case !isClock && kind == record.Time: // a clock has no days
		return k.typed(k.args[0].typ, func(r *row) error {
			r.setInt(r.int(0))
			return nil
		})
	}
	t := k.args[0].typ
	return k.typed(t, func(r *row) error {
		v, n := r.a[0].time(r.i), r.int(1)
		const maxUnits = 400_000_000_000_000 // out of range for every unit
		if n > maxUnits || n < -maxUnits {
			return advice.Errorf("%s: %d %s are out of range", advice.Plain(k.name), advice.Value(n), advice.Value(unit))
		}
		if isClock {
			per := int64(time.Second / step)
			if step >= time.Second {
				seconds := n * int64(step/time.Second)
				if t.Kind == record.Time {
					seconds %= 86400
				}
				return r.out.setTime(r.i, time.Unix(v.Unix()+seconds, int64(v.Nanosecond())).UTC())
			}
			return r.out.setTime(r.i, time.Unix(v.Unix()+floorDiv(n, per), int64(v.Nanosecond())+floorMod(n, per)*int64(step)).UTC())
		}
		if n > 200_000*366 || n < -200_000*366 {
			return advice.Errorf("%s: %d %s are out of range", advice.Plain(k.name), advice.Value(n), advice.Value(unit))
		}
		switch unit {
		case "YEAR":
			v = addMonths(v, 12*n)
		case "QUARTER":
			v = addMonths(v, 3*n)
		case "MONTH":
			v = addMonths(v, n)
		case "WEEK":
			v = v.AddDate(0, 0, int(7*n))
		default:
			v = v.AddDate(0, 0, int(n))
		}
		return r.out.setTime(r.i, v)
	})
}

func dateDiff(k *call) (*node, error) {
	unit, err := k.unitOr("DAY", diffNames...)
	if err != nil {
		return nil, err
	}
	if (k.args[0].typ.Kind == record.Time) != (k.args[1].typ.Kind == record.Time) {
		return nil, at(k.e, "%s cannot subtract a %s from a %s", k.name, k.args[0].typ, k.args[1].typ)
	}
	return k.rows(record.BigInt, func(r *row) error {
		r.setInt(between(r.a[0].time(r.i), r.a[1].time(r.i), unit))
		return nil
	})
}

// between returns how many full units there are from a to b. Days and longer units only look at the dates.
func between(a, b time.Time, unit string) int64 {
	switch unit {
	case "YEAR":
		return period(a, b) / 12
	case "QUARTER":
		return period(a, b) / 3
	case "MONTH":
		return period(a, b)
	case "WEEK":
		return (floorDiv(b.Unix(), 86400) - floorDiv(a.Unix(), 86400)) / 7
	case "DAY":
		return floorDiv(b.Unix(), 86400) - floorDiv(a.Unix(), 86400)
	}
	seconds := b.Unix() - a.Unix()
	nanos := int64(b.Nanosecond() - a.Nanosecond())
	if seconds > 0 && nanos < 0 {
		seconds, nanos = seconds-1, nanos+1e9
	} else if seconds < 0 && nanos > 0 {
		seconds, nanos = seconds+1, nanos-1e9
	}
	switch unit {
	case "HOUR":
		return seconds / 3600
	case "MINUTE":
		return seconds / 60
	case "SECOND":
		return seconds
	case "MILLISECOND":
		return seconds*1000 + nanos/1e6
	}
	return seconds / 86400 // DAYTIME
}

func dateTrunc(k *call) (*node, error) {
	unit, err := k.unitOr("DAY", truncNames...)
	if err != nil {
		return nil, err
	}
	if _, isClock := clockUnits[unit]; !isClock && k.args[0].typ.Kind == record.Time {
		return nil, k.fail(0, "a TIME has no %s; name HOUR, MINUTE or SECOND", unit)
	}
	return k.typed(k.args[0].typ, func(r *row) error {
		t := r.a[0].time(r.i)
		y, m, d := t.Date()
		h, mi, s := t.Clock()
		switch unit {
		case "YEAR":
			m = 1
			d = 1
			h = 0
			mi = 0
			s = 0
		case "QUARTER":
			m = (m-1)/3*3 + 1
			d = 1
			h = 0
			mi = 0
			s = 0
		case "MONTH":
			d = 1
			h = 0
			mi = 0
			s = 0
		case "WEEK":
			d = d + 1 - isoDay(t)
			h = 0
			mi = 0
			s = 0
		case "DAY":
			h = 0
			mi = 0
			s = 0
		case "HOUR":
			mi, s = 0, 0
		case "MINUTE":
			s = 0
		}
		return r.out.setTime(r.i, time.Date(y, m, d, h, mi, s, 0, time.UTC))
	})
}

// readerOf returns a function that reads texts by a pattern, and the type that they have. It fails for a pattern that
// no text can satisfy.
func readerOf(p *datepattern.Pattern) (record.Kind, func(text string) (time.Time, error), error) {
	kind := record.Timestamp
	switch {
	case !p.NeedsDate() && !p.NeedsTime():
		return kind, nil, fmt.Errorf("the date pattern %q has neither a date nor a time", p)
	case !p.NeedsTime():
		kind = record.Date
	case !p.NeedsDate():
		kind = record.Time
	}
	read := func(text string) (time.Time, error) {
		got, err := p.Parse(text)
		switch {
		case err != nil:
			return time.Time{}, err
		case (kind != record.Time && !got.HasDate) || (kind != record.Date && !got.HasTime):
			return time.Time{}, fmt.Errorf("the date pattern %q does not specify a complete %s", p, kind)
		case got.Moved:
			return time.Time{}, advice.Errorf("text %q: the month has no such day", advice.Value(text))
		}
		_, offset := got.Time.Zone()
		return got.Time.Add(time.Duration(offset) * time.Second).UTC(), nil
	}
	_, err := read(p.Format(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)))
	return kind, read, err
}

func parseByPattern(k *call) (*node, error) {
	text, ok := k.literal(1)
	if !ok {
		return nil, k.fail(1, "the date pattern must be a text literal, since the column's type depends on it")
	}
	p, err := datepattern.Compile(text)
	if err != nil {
		return nil, k.fail(1, "%s", err)
	}
	kind, read, err := readerOf(p)
	if err != nil {
		return nil, k.fail(1, "%s", err)
	}
	t := record.Of(kind)
	if kind != record.Date && strings.Count(text, "S") > 6 {
		t.Scale = 9
	}
	return k.typed(t, func(r *row) error {
		v, err := read(r.str(0))
		if err != nil {
			return err
		}
		return r.out.setTime(r.i, v)
	})
}

func isDate(k *call) (*node, error) {
	pattern, err := k.datePattern(1)
	if err != nil {
		return nil, err
	}
	var fixed func(text string) (time.Time, error)
	if _, ok := k.literal(1); ok {
		p, _ := pattern(nil)
		if _, fixed, err = readerOf(p); err != nil {
			return nil, k.fail(1, "%s", err)
		}
	}
	return k.rows(record.Boolean, func(r *row) error {
		read := fixed
		if read == nil {
			p, err := pattern(r)
			if err != nil {
				return err
			}
			if _, read, err = readerOf(p); err != nil {
				return err
			}
		}
		_, err := read(r.str(0))
		r.setBool(err == nil)
		return nil
	})
}
