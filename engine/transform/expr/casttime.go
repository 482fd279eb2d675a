package expr

import (
	"strings"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// castTemporal compiles CAST AS DATE, TIME and TIMESTAMP.
func (c *compiler) castTemporal(x syntax.Expr, n *node, t record.Type) (*node, error) {
	from := n.typ.Kind
	args := []*node{n}
	if n.typ.Nanos() && t.Kind != record.Date {
		t.Scale = 9
	}
	set := func(convert func(r *row) (time.Time, error)) *node {
		return c.rows(x, t, args, func(r *row) error {
			v, err := convert(r)
			if err == nil {
				err = r.out.setTime(r.i, v)
			}
			return err
		})
	}
	same := func(r *row) (time.Time, error) { return r.a[0].time(r.i), nil }
	if from == record.String {
		return set(func(r *row) (time.Time, error) {
			text := strings.TrimSpace(r.str(0))
			v, err := parseMoment(t.Kind, text)
			if err != nil { // a date with its time
				if whole, bad := parseMoment(record.Timestamp, text); bad == nil {
					return whole, nil
				}
			}
			return v, err
		}), nil
	}
	switch {
	case t.Kind == record.Timestamp && from == record.BigInt:
		return c.raw(x, t, func(f *frame, out *vec) {
			runRows(f, out, args, true, func(r *row) error {
				ms := r.int(0)
				if ms > epochLimit || ms < -epochLimit {
					return advice.Errorf("%d milliseconds since 1970 are out of range", advice.Value(ms))
				}
				return out.setTime(r.i, wall(time.UnixMilli(ms), f.env.Zone))
			})
		}), nil
	case t.Kind == record.Timestamp && from == record.Time: // that time on the current date
		return c.raw(x, t, func(f *frame, out *vec) {
			y, m, d := f.now().In(f.env.Zone).Date()
			today := time.Date(y, m, d, 0, 0, 0, 0, time.UTC)
			runRows(f, out, args, true, func(r *row) error {
				return out.setTime(r.i, today.Add(r.a[0].time(r.i).Sub(time.Unix(0, 0))))
			})
		}), nil
	case t.Kind == record.Timestamp && (from == record.Timestamp || from == record.Date),
		t.Kind == record.Date && (from == record.Timestamp || from == record.Date),
		t.Kind == record.Time && (from == record.Timestamp || from == record.Time):
		return set(same), nil
	case t.Kind == record.Time && from == record.Date:
		return set(func(*row) (time.Time, error) { return time.Unix(0, 0).UTC(), nil }), nil
	case t.Kind == record.Date && from.Integer() && from <= record.Int:
		return set(func(r *row) (time.Time, error) { return packedDate(r.int(0)) }), nil
	case t.Kind == record.Time && from.Integer() && from <= record.Int:
		return set(func(r *row) (time.Time, error) { return packedTime(r.int(0)) }), nil
	}
	accepted := map[record.Kind]string{
		record.Timestamp: "strings, TIMESTAMP, DATE, TIME and BIGINT (milliseconds since 1970)",
		record.Date:      "strings, TIMESTAMP, DATE and INT (yyyyMMdd)",
		record.Time:      "strings, TIMESTAMP, DATE, TIME and INT (HHmmss)",
	}[t.Kind]
	return nil, at(x, "%s: %s cannot be cast to %s; CAST accepts %s", x, typeName(n.typ), t, accepted)
}

func packedDate(v int64) (time.Time, error) {
	y := int(v / 10000)
	m := time.Month(v / 100 % 100)
	d := int(v % 100)
	t := time.Date(y, m, d, 0, 0, 0, 0, time.UTC)
	if v < 0 || t.Month() != m || t.Day() != d {
		return t, advice.Errorf("%d is not a date written yyyyMMdd", advice.Value(v))
	}
	return t, nil
}

func packedTime(v int64) (time.Time, error) {
	h := v / 10000
	m := v / 100 % 100
	s := v % 100
	if v < 0 || h > 23 || m > 59 || s > 59 {
		return time.Time{}, advice.Errorf("%d is not a time written HHmmss", advice.Value(v))
	}
	return time.Unix(h*3600+m*60+s, 0).UTC(), nil
}
