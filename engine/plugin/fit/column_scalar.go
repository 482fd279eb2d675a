package fit

import (
	"cmp"
	"time"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

func (c *Column) inUTC() bool { return c.Zone == nil || c.Zone == time.UTC }

func isMoment(k record.Kind) bool { return k.Temporal() && k != record.Time }

func (c *Column) convertScalar(values arrow.Array, from record.Type, reject func(row int)) arrow.Array {
	switch to := Plain(c.Type); {
	case from.Equal(to), from.Kind == record.String && to.Kind == record.Bytes,
		from.Kind == record.Decimal && to.Kind == record.Decimal && from.Scale == to.Scale && from.Precision <= to.Precision,
		values.DataType().ID() == arrow.TIMESTAMP && to.Arrow().ID() == arrow.TIMESTAMP && from.Nanos() == to.Nanos() && c.inUTC():
		return relabel(values.Data(), to.Arrow())
	case from.Kind == record.Bytes && to.Kind == record.String:
		for row := range values.Len() {
			if values.IsValid(row) && !utf8.Valid(values.(*array.Binary).Value(row)) {
				reject(row)
			}
		}
		return relabel(values.Data(), to.Arrow())
	case isMoment(to.Kind) && (isMoment(from.Kind) || from.Kind == record.String):
		return c.convertMoments(values, from, reject)
	case to.Kind.Integer() || to.Kind == record.Boolean && from.Kind.Integer():
		return toIntegers(values, from, to, reject)
	default:
		return throughText(values, from, to, reject)
	}
}

// build converts the values that are not null. add appends exactly one entry, and reports whether the value fits.
func build(values arrow.Array, to record.Type, reject func(row int), add func(b array.Builder, row int) bool) arrow.Array {
	b := array.NewBuilder(memory.DefaultAllocator, to.Arrow())
	defer b.Release()
	b.Reserve(values.Len())
	untyped := values.DataType().ID() == arrow.NULL
	for row := range values.Len() {
		if untyped || values.IsNull(row) {
			b.AppendNull()
		} else if !add(b, row) {
			reject(row)
		}
	}
	return b.NewArray()
}

func throughText(values arrow.Array, from, to record.Type, reject func(row int)) arrow.Array {
	format := textvalue.Printer(from, textvalue.Options{DateTime: textvalue.DateTimeDashShort})
	parse := textvalue.Appender(to, textvalue.Options{Strictness: textvalue.Exact})
	var text []byte
	return build(values, to, reject, func(b array.Builder, row int) bool {
		text = format(text[:0], values, row)
		return parse(b, text) == nil && (to.Kind >= record.Array || textvalue.Exact.Allows(&to, text, textvalue.Untyped))
	})
}

// integers returns the accessor of an array that is stored as integers.
func integers(values arrow.Array) func(row int) int64 {
	switch values.DataType().(arrow.FixedWidthDataType).BitWidth() {
	case 1:
		return func(row int) int64 {
			if values.(*array.Boolean).Value(row) {
				return 1
			}
			return 0
		}
	case 8:
		return accessor[int8](values)
	case 16:
		return accessor[int16](values)
	case 32:
		return accessor[int32](values)
	}
	return accessor[int64](values)
}

func accessor[T int8 | int16 | int32 | int64](values arrow.Array) func(row int) int64 {
	all := arrow.GetValues[T](values.Data(), 1)
	return func(row int) int64 { return int64(all[row]) }
}

func toIntegers(values arrow.Array, from, to record.Type, reject func(row int)) arrow.Array {
	format := textvalue.Printer(from, textvalue.Options{})
	read := func(row int) (int64, bool) {
		text := format(nil, values, row)
		v, ok := textvalue.ParseJSONInt(text)
		return v, ok && (from.Kind != record.String || textvalue.Exact.Allows(&to, text, textvalue.Untyped))
	}
	if from.Kind.Integer() || from.Kind == record.Boolean {
		at := integers(values)
		read = func(row int) (int64, bool) { return at(row), true }
	}
	low, high := int64(0), int64(1)
	if to.Kind != record.Boolean {
		low, high = textvalue.IntBounds(to.Kind)
	}
	return build(values, to, reject, func(b array.Builder, row int) bool {
		v, ok := read(row)
		switch b := b.(type) {
		case *array.BooleanBuilder:
			b.Append(v == 1)
		case *array.Int8Builder:
			b.Append(int8(v))
		case *array.Int16Builder:
			b.Append(int16(v))
		case *array.Int32Builder:
			b.Append(int32(v))
		case *array.Int64Builder:
			b.Append(v)
		}
		return ok && low <= v && v <= high
	})
}

const secondsPerDay = 24 * 60 * 60

// momentAt returns a value as a time in UTC. Unless it is an instant, that is a wall clock reading.
func momentAt(values arrow.Array, from record.Type, row int) (t time.Time, instant, ok bool) {
	switch v := values.(type) {
	case *array.Date32:
		return v.Value(row).ToTime(), false, true
	case *array.Timestamp:
		return v.Value(row).ToTime(v.DataType().(*arrow.TimestampType).Unit), from.Kind == record.TimestampTZ, true
	}
	text := []byte(values.ValueStr(row))
	if days, ok := textvalue.ParseDate(text); ok {
		return arrow.Date32(days).ToTime(), false, true
	}
	at, local := textvalue.ParseDateTime(text)
	if !local {
		at, instant = textvalue.ParseInstant(text)
	}
	return time.Unix(at.Seconds, int64(at.Nanos)).UTC(), instant, local || instant
}

// withZone returns the same wall clock reading in another zone.
func withZone(t time.Time, zone *time.Location) time.Time {
	year, month, day := t.Date()
	hour, minute, second := t.Clock()
	return time.Date(year, month, day, hour, minute, second, t.Nanosecond(), zone)
}

func (c *Column) convertMoments(values arrow.Array, from record.Type, reject func(row int)) arrow.Array {
	zone := cmp.Or(c.Zone, time.UTC)
	return build(values, c.Type, reject, func(b array.Builder, row int) bool {
		t, instant, ok := momentAt(values, from, row)
		if wanted := c.Type.Kind == record.TimestampTZ; instant && !wanted {
			t = withZone(t.In(zone), time.UTC)
		} else if wanted && !instant {
			local := withZone(t, zone)
			t, ok = local, ok && withZone(local, time.UTC).Equal(t) // daylight saving time skips some readings
		}
		switch {
		case c.Type.Kind == record.Date:
			b.(*array.Date32Builder).Append(arrow.Date32(t.Unix() / secondsPerDay))
			return ok && t.Unix()%secondsPerDay == 0 && t.Nanosecond() == 0
		case c.Type.Nanos():
			b.(*array.TimestampBuilder).Append(arrow.Timestamp(t.UnixNano()))
			return ok && time.Unix(0, t.UnixNano()).Equal(t)
		}
		b.(*array.TimestampBuilder).Append(arrow.Timestamp(t.UnixMicro()))
		return ok && t.Nanosecond()%1000 == 0
	})
}
