package fit

import (
	"cmp"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

func (c *Column) inUTC() bool { return c.Zone == nil || c.Zone == time.UTC }

// isMoment reports whether a kind is DATE or one of the timestamps.
func isMoment(k record.Kind) bool { return k.Temporal() && k != record.Time }

func (c *Column) convertScalar(values arrow.Array, from record.Type, reject func(row int)) arrow.Array {
	to := Plain(c.Type)
	switch {
	case c.storesAsIs(values, from, to):
		return relabel(values.Data(), to.Arrow())
	case from.Kind == record.Bytes && to.Kind == record.String:
		rejectInvalidUTF8(values, reject)
		return relabel(values.Data(), to.Arrow())
	case isMoment(to.Kind) && (isMoment(from.Kind) || from.Kind == record.String):
		return c.convertMoments(values, from, reject)
	case to.Kind.Integer() && from.Kind != record.Null:
		return toIntegers(values, exactIntegers(values, from, to), to, reject)
	case to.Kind == record.Boolean && from.Kind.Integer():
		return toBooleans(values, reject)
	}
	return throughText(values, from, to, reject)
}

// storesAsIs reports whether each value of type from is a value of type to with the same bytes.
func (c *Column) storesAsIs(values arrow.Array, from, to record.Type) bool {
	switch {
	case from.Equal(to), from.Kind == record.String && to.Kind == record.Bytes:
		return true
	case from.Kind == record.Decimal && to.Kind == record.Decimal:
		return from.Scale == to.Scale && from.Precision <= to.Precision
	}
	timestamps := values.DataType().ID() == arrow.TIMESTAMP && to.Arrow().ID() == arrow.TIMESTAMP
	return timestamps && from.Nanos() == to.Nanos() && c.inUTC()
}

// throughText prints each value and parses the text as another type.
func throughText(values arrow.Array, from, to record.Type, reject func(row int)) arrow.Array {
	format := textvalue.Printer(from, textvalue.Options{DateTime: textvalue.DateTimeDashShort})
	parse := textvalue.Appender(to, textvalue.Options{Strictness: textvalue.Exact})
	scalar := to.Kind < record.Array
	var text []byte
	return build(values, to, func(b array.Builder, row int) {
		text = format(text[:0], values, row)
		if parse(b, text) != nil || (scalar && !textvalue.Exact.Allows(&to, text, textvalue.Untyped)) {
			reject(row)
		}
	})
}

// exactIntegers returns the reader of values of any type. Other values than integers and booleans count as the number
// that their text shows, and a STRING only if the integer keeps all that the text says.
func exactIntegers(values arrow.Array, from, to record.Type) integerReader {
	if from.Kind.Integer() || from.Kind == record.Boolean {
		return wholeNumbers(values)
	}
	format := textvalue.Printer(from, textvalue.Options{})
	var text []byte
	return func(row int) (int64, bool) {
		text = format(text[:0], values, row)
		v, ok := textvalue.ParseJSONInt(text)
		return v, ok && (from.Kind != record.String || textvalue.Exact.Allows(&to, text, textvalue.Untyped))
	}
}

// toBooleans converts the integers 0 and 1.
func toBooleans(values arrow.Array, reject func(row int)) arrow.Array {
	integerAt := storedIntegers(values)
	return build(values, record.Of(record.Boolean), func(b array.Builder, row int) {
		v := integerAt(row)
		b.(*array.BooleanBuilder).Append(v == 1)
		if v != 0 && v != 1 {
			reject(row)
		}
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

// convertMoments converts between dates, timestamps, instants and their texts.
func (c *Column) convertMoments(values arrow.Array, from record.Type, reject func(row int)) arrow.Array {
	zone := cmp.Or(c.Zone, time.UTC)
	wantsInstant := c.Type.Kind == record.TimestampTZ
	return build(values, c.Type, func(b array.Builder, row int) {
		t, instant, valid := momentAt(values, from, row)
		switch {
		case instant && !wantsInstant:
			t = withZone(t.In(zone), time.UTC)
		case wantsInstant && !instant:
			local := withZone(t, zone)
			valid = valid && withZone(local, time.UTC).Equal(t) // daylight saving time skips some readings
			t = local
		}
		if exact := c.appendMoment(b, t); !valid || !exact {
			reject(row)
		}
	})
}

// appendMoment appends t to a builder of c.Type, and reports whether the type holds it exactly.
func (c *Column) appendMoment(b array.Builder, t time.Time) bool {
	switch {
	case c.Type.Kind == record.Date:
		b.(*array.Date32Builder).Append(arrow.Date32(t.Unix() / secondsPerDay))
		return t.Unix()%secondsPerDay == 0 && t.Nanosecond() == 0
	case c.Type.Nanos():
		b.(*array.TimestampBuilder).Append(arrow.Timestamp(t.UnixNano()))
		return time.Unix(0, t.UnixNano()).Equal(t)
	}
	b.(*array.TimestampBuilder).Append(arrow.Timestamp(t.UnixMicro()))
	return t.Nanosecond()%1000 == 0
}
