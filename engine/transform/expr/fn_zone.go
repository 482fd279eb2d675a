package expr

import (
	"strings"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/javacompat/datepattern"
)

var zoneFunctions = []builtin{
	{name: "AT_TIME_ZONE", params: "t:any zone:text", doc: "The same as t AT TIME ZONE zone: the TIMESTAMP_TZ at which clocks in the zone, such as 'Europe/Rome' or '+08:00', show the TIMESTAMP t; " +
		"and the other way round, what they show at a TIMESTAMP_TZ.", make: atTimeZone},
	{name: "FROM_UNIXTIME", params: "sec:int fmt:text zone:text?", doc: "Seconds since 1970 by a Java pattern, in a zone such as UTC+8.", make: fromUnix},
}

// zone returns the time zone that argument i names. It is only looked up once if it is a literal.
func (k *call) zone(i int) (func(r *row) (*time.Location, error), error) {
	if name, ok := k.literal(i); ok {
		zone, err := datepattern.Zone(name)
		if err != nil {
			return nil, k.fail(i, "%s", err)
		}
		return func(*row) (*time.Location, error) { return zone, nil }, nil
	}
	return func(r *row) (*time.Location, error) { return datepattern.Zone(strings.Clone(r.str(i))) }, nil
}

func atTimeZone(k *call) (*node, error) {
	zone, err := k.zone(1)
	if err != nil {
		return nil, err
	}
	t := k.args[0]
	if t.typ.Kind == record.String && t.constant() && !t.isNull() {
		if n := k.c.momentIn(k.exprs[0], t.value.str(0)); n != nil {
			t = n
		}
	}
	k.args[0] = t
	to := record.Type{Kind: record.TimestampTZ, Scale: t.typ.Scale}
	show := instant
	switch t.typ.Kind {
	case record.Null, record.Timestamp:
	case record.Date:
		to.Scale = 0
	case record.TimestampTZ:
		to.Kind = record.Timestamp
		show = func(t time.Time, zone *time.Location) (time.Time, error) { return wall(t, zone), nil }
	default:
		return nil, at(k.exprs[0], "AT TIME ZONE needs a TIMESTAMP; %s is %s", k.exprs[0], typeName(t.typ))
	}
	return k.typed(to, func(r *row) error {
		in, err := zone(r)
		if err != nil {
			return err
		}
		v, err := show(r.a[0].time(r.i), in)
		if err != nil {
			return err
		}
		return r.out.setTime(r.i, v)
	})
}

// instant returns when the clocks in a zone show t. If they do so twice, because they are set back, it is the first time.
func instant(t time.Time, zone *time.Location) (time.Time, error) {
	y, m, d := t.Date()
	h, mi, s := t.Clock()
	at := time.Date(y, m, d, h, mi, s, t.Nanosecond(), zone)
	if !wall(at, zone).Equal(t) {
		return at, advice.Errorf("time zone %s skips %s: the clocks are set forward",
			advice.Value(zone), advice.Value(t.Format(time.DateTime)))
	}
	if change, _ := at.ZoneBounds(); !change.IsZero() {
		_, before := change.Add(-1).Zone()
		if first := t.Add(-time.Duration(before) * time.Second); first.Before(change) {
			return first, nil
		}
	}
	return at, nil
}

func fromUnix(k *call) (*node, error) {
	pattern, err := k.datePattern(1)
	if err != nil {
		return nil, err
	}
	zone := func(r *row) (*time.Location, error) { return r.f.env.Zone, nil }
	if len(k.args) == 3 {
		if zone, err = k.zone(2); err != nil {
			return nil, err
		}
	}
	args := k.given()
	set := func(r *row) error {
		p, err := pattern(r)
		if err != nil {
			return err
		}
		in, err := zone(r)
		if err != nil {
			return err
		}
		sec := r.int(0)
		if sec > epochLimit || sec < -epochLimit {
			return advice.Errorf("%d seconds since 1970 are out of range", advice.Value(sec))
		}
		r.out.data = p.Append(r.out.data, time.Unix(sec, 0).In(in))
		return nil
	}
	return k.c.raw(k.e, record.Of(record.String), func(f *frame, out *vec) { runRows(f, out, args, true, set) }), nil
}
