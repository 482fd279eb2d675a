package expr

import (
	"math"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// time returns value i of a temporal column as wall clock time, in UTC. A TIME is on 1970-01-01.
func (v *vec) time(i int) time.Time {
	x := v.i[i&v.mask]
	switch {
	case v.typ.Kind == record.Date:
		return time.Unix(x*86400, 0).UTC()
	case v.typ.Nanos():
		return time.Unix(floorDiv(x, 1e9), floorMod(x, 1e9)).UTC()
	}
	return time.UnixMicro(x).UTC()
}

// setTime sets value i of a temporal column to a wall clock time. It fails if the type cannot hold it.
func (v *vec) setTime(i int, t time.Time) error {
	switch {
	case v.typ.Kind == record.Date:
		v.i[i] = floorDiv(t.Unix(), 86400)
		return nil
	case v.typ.Kind == record.Time:
		nanos := floorMod(t.Unix(), 86400)*1e9 + int64(t.Nanosecond())
		if !v.typ.Nanos() {
			nanos /= 1e3
		}
		v.i[i] = nanos
		return nil
	case v.typ.Nanos():
		if y := t.Year(); y < 1678 || y > 2261 {
			return advice.Errorf("the year %d is outside 1678 to 2261, the range of %s", advice.Value(y), advice.Plain(v.typ))
		}
		v.i[i] = t.UnixNano()
		return nil
	}
	if y := t.Year(); y < -9999 || y > 99999 {
		return advice.Errorf("the year %d is out of range", advice.Value(y))
	}
	v.i[i] = t.UnixMicro()
	return nil
}

func floorDiv(a, b int64) int64 {
	q := a / b
	if a%b < 0 {
		q--
	}
	return q
}

func floorMod(a, b int64) int64 {
	if m := a % b; m < 0 {
		return m + b
	} else {
		return m
	}
}

// wall returns the wall clock time of t in a zone, as if it were UTC.
func wall(t time.Time, zone *time.Location) time.Time {
	t = t.In(zone)
	_, offset := t.Zone()
	return t.Add(time.Duration(offset) * time.Second).UTC()
}

// local converts a TIMESTAMP_TZ to a TIMESTAMP in the job's time zone. Other types do not change.
func (c *compiler) local(e syntax.Expr, n *node) *node {
	if n.typ.Kind != record.TimestampTZ {
		return n
	}
	t := record.Type{Kind: record.Timestamp, Scale: n.typ.Scale}
	return c.raw(e, t, func(f *frame, out *vec) {
		in := n.run(f)
		out.strictNulls(f.n, in)
		for i := range f.n {
			if !out.isNull(i) {
				if err := out.setTime(i, wall(in.time(i), f.env.Zone)); err != nil {
					f.fail(i, err)
					out.setNull(i, f.n)
				}
			}
		}
	})
}

// parseMoment parses a SQL date, time or timestamp: 2024-05-01 10:20:30.123456.
func parseMoment(kind record.Kind, text string) (time.Time, error) {
	layouts := map[record.Kind][]string{
		record.Date:      {time.DateOnly},
		record.Time:      {"15:04:05.999999999", "15:04"},
		record.Timestamp: {"2006-01-02 15:04:05.999999999", "2006-01-02T15:04:05.999999999", "2006-01-02 15:04", "2006-01-02T15:04", time.DateOnly},
	}[kind]
	for _, l := range layouts {
		if t, err := time.Parse(l, text); err == nil {
			if kind == record.Time {
				t = time.Unix(0, 0).UTC().Add(t.Sub(time.Date(0, 1, 1, 0, 0, 0, 0, time.UTC)))
			}
			return t, nil
		}
	}
	return time.Time{}, advice.Errorf("%s is not a %s; expected it as in %s",
		advice.Value(quoted(text)), advice.Plain(kind), advice.Plain(map[record.Kind]string{
			record.Date: "2024-05-31", record.Time: "23:59:59", record.Timestamp: "2024-05-31 23:59:59"}[kind]))
}

func (c *compiler) moment(x *syntax.Moment) (*node, error) {
	kind := map[string]record.Kind{"DATE": record.Date, "TIME": record.Time, "TIMESTAMP": record.Timestamp}[x.Kind]
	t, err := parseMoment(kind, x.Value)
	if err != nil {
		return nil, at(x, "%s", err)
	}
	var bad error
	n := c.constant(x, record.Of(kind), func(v *vec) { bad = v.setTime(0, t) })
	if bad != nil {
		return nil, at(x, "%s", bad)
	}
	return n, nil
}

// momentIn reads a constant text as DATE, TIMESTAMP or TIME, whichever it is written as; nil if it is none.
func (c *compiler) momentIn(e syntax.Expr, text string) *node {
	for _, kind := range []record.Kind{record.Date, record.Timestamp, record.Time} {
		t, err := parseMoment(kind, text)
		if err != nil {
			continue
		}
		n := c.constant(e, record.Of(kind), func(v *vec) { err = v.setTime(0, t) })
		if err == nil {
			return n
		}
	}
	return nil
}

// addMonths adds months to a time. A day past the end of the month becomes its last day.
func addMonths(t time.Time, months int64) time.Time {
	y, m, d := t.Date()
	total := int64(y)*12 + int64(m) - 1 + months
	ny := int(floorDiv(total, 12))
	nm := time.Month(floorMod(total, 12) + 1)
	last := time.Date(ny, nm+1, 0, 0, 0, 0, 0, time.UTC).Day()
	h, mi, s := t.Clock()
	return time.Date(ny, nm, min(d, last), h, mi, s, t.Nanosecond(), time.UTC)
}

// period returns the number of full months from the date of a to that of b.
func period(a, b time.Time) (months int64) {
	ay, am, ad := a.Date()
	by, bm, bd := b.Date()
	months = int64(by-ay)*12 + int64(bm-am)
	switch {
	case months > 0 && bd < ad:
		months--
	case months < 0 && bd > ad:
		months++
	}
	return months
}

// epochLimit is the maximum for seconds and milliseconds that are converted to a time.
const epochLimit = math.MaxInt64 / 1_000_000
