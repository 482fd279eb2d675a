package expr

import (
	"slices"
	"strings"
	"time"

	"seikan/engine/record"
)

var partFunctions = []builtin{
	{name: "DAYNAME", params: "t:temporal", doc: "English name of the day.", make: dateName(func(t time.Time) string { return t.Weekday().String() })},
	{name: "MONTHNAME", params: "t:temporal", doc: "English name of the month.", make: dateName(func(t time.Time) string { return t.Month().String() })},
	{name: "DAY_OF_MONTH", params: "t:temporal", doc: "1 to 31.", make: part("DAY")},
	{name: "DAY_OF_WEEK", params: "t:temporal", doc: "1 (Monday) to 7 (Sunday).", make: part("DAYOFWEEK")},
	{name: "DAY_OF_YEAR", params: "t:temporal", doc: "1 to 366.", make: part("DAYOFYEAR")},
	{name: "MONTH", params: "t:temporal", doc: "1 to 12.", make: part("MONTH")},
	{name: "QUARTER", params: "t:temporal", doc: "1 to 4.", make: part("QUARTER")},
	{name: "YEAR", params: "t:temporal", doc: "The year.", make: part("YEAR")},
	{name: "WEEK", params: "t:temporal", doc: "The ISO week, 1 to 53.", make: part("WEEK")},
	{name: "HOUR", params: "t:temporal", doc: "0 to 23; 0 for a DATE.", make: part("HOUR")},
	{name: "MINUTE", params: "t:temporal", doc: "0 to 59.", make: part("MINUTE")},
	{name: "SECOND", params: "t:temporal", doc: "0 to 59.", make: part("SECOND")},
	{name: "EXTRACT", params: "unit:unit t:temporal", form: "EXTRACT(unit FROM t)", doc: "A part of a date or time: " + strings.Join(partNames(), ", ") +
		". MILLISECOND is 0 to 999, while MILLISECONDS and MICROSECONDS include the seconds. DOW is 0 on Sunday, ISODOW and DAYOFWEEK are 7. " +
		"EPOCH, a BIGINT, is the seconds since 1970; of a TIMESTAMP as if it were in UTC.", make: extract},
}

// parts are the units of EXTRACT, but for EPOCH. Those of a date come first.
var parts = []struct {
	name string
	of   func(t time.Time) int
}{
	{"MILLENNIUM", func(t time.Time) int { return (t.Year() + 999) / 1000 }},
	{"CENTURY", func(t time.Time) int { return (t.Year() + 99) / 100 }},
	{"DECADE", func(t time.Time) int { return t.Year() / 10 }},
	{"YEAR", time.Time.Year},
	{"ISOYEAR", func(t time.Time) int {
		y, _ := t.ISOWeek()
		return y
	}},
	{"QUARTER", func(t time.Time) int { return (int(t.Month()) + 2) / 3 }},
	{"MONTH", func(t time.Time) int { return int(t.Month()) }},
	{"WEEK", func(t time.Time) int {
		_, w := t.ISOWeek()
		return w
	}},
	{"DAY", time.Time.Day},
	{"DAYOFYEAR", time.Time.YearDay},
	{"DOY", time.Time.YearDay},
	{"DAYOFWEEK", isoDay},
	{"ISODOW", isoDay},
	{"DOW", func(t time.Time) int { return int(t.Weekday()) }},
	{"HOUR", time.Time.Hour},
	{"MINUTE", time.Time.Minute},
	{"SECOND", time.Time.Second},
	{"MILLISECOND", func(t time.Time) int { return t.Nanosecond() / 1e6 }},
	{"MILLISECONDS", func(t time.Time) int { return t.Second()*1e3 + t.Nanosecond()/1e6 }},
	{"MICROSECONDS", func(t time.Time) int { return t.Second()*1e6 + t.Nanosecond()/1e3 }},
}

func partNames() []string {
	names := make([]string, len(parts), len(parts)+1)
	for i, p := range parts {
		names[i] = p.name
	}
	return append(names, "EPOCH")
}

// isoDay returns 1 for Monday to 7 for Sunday.
func isoDay(t time.Time) int { return (int(t.Weekday())+6)%7 + 1 }

func dateName(name func(t time.Time) string) func(k *call) (*node, error) {
	return func(k *call) (*node, error) {
		if k.args[0].typ.Kind == record.Time {
			return nil, k.fail(0, "a TIME has no date")
		}
		return k.rows(record.String, func(r *row) error {
			r.append([]byte(name(r.a[0].time(r.i)))...)
			return nil
		})
	}
}

// part makes a function for one part of its argument.
func part(unit string) func(k *call) (*node, error) {
	return func(k *call) (*node, error) { return k.part(unit, 0) }
}

// part compiles the part of argument arg. A DATE is its midnight, but a TIME has no date.
func (k *call) part(unit string, arg int) (*node, error) {
	i := slices.Index(partNames(), unit)
	if k.args[arg].typ.Kind == record.Time && i < slices.Index(partNames(), "HOUR") {
		return nil, k.fail(arg, "a TIME has no %s", unit)
	}
	of := parts[i].of
	return k.rows(record.Int, func(r *row) error {
		r.setInt(int64(of(r.a[0].time(r.i))))
		return nil
	})
}

func extract(k *call) (*node, error) {
	unit, err := k.unitOr("", partNames()...)
	if err != nil {
		return nil, err
	}
	if unit != "EPOCH" {
		return k.part(unit, 1)
	}
	instant, err := k.c.expr(k.exprs[1]) // the argument is in the job's time zone already
	if err != nil {
		return nil, err
	}
	if instant.typ.Kind == record.TimestampTZ {
		k.args[1] = instant
	}
	return k.rows(record.BigInt, func(r *row) error {
		r.setInt(r.a[0].time(r.i).Unix())
		return nil
	})
}
