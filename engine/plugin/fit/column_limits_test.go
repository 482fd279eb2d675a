package fit

import (
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// seconds is a column for the whole seconds of 32 bits, which shows them in a zone eight hours east of UTC.
func seconds(kind record.Kind) Column {
	c := Column{Name: "at", Declared: "DateTime", Type: record.Of(kind), Zone: time.FixedZone("east", 8*3600)}
	return c.Within(Limits{Min: "1970-01-01", Max: "2106-02-07 06:28:15.999999", Precision: Precision{Kind: record.Timestamp}})
}

func TestLimitsAreInTheTermsOfTheInput(t *testing.T) {
	local, instant := record.Of(record.Timestamp), record.Of(record.TimestampTZ)
	nanos := Column{Type: record.Type{Kind: record.Timestamp, Scale: 9}}
	for _, c := range []struct {
		column   Column
		from     record.Type
		min, max string
	}{
		{seconds(record.TimestampTZ), instant, "1970-01-01 00:00:00", "2106-02-07 06:28:15"},
		{seconds(record.TimestampTZ), local, "1970-01-01 08:00:00", "2106-02-07 14:28:15"},
		{seconds(record.Timestamp), instant, "1969-12-31 16:00:00", "2106-02-06 22:28:15"},
		{Nested(record.Array, seconds(record.Timestamp)), record.ArrayOf(local), "1970-01-01 00:00:00", "2106-02-07 06:28:15"},
		{nanos.Within(Limits{Min: "1900-01-01", Max: "2299-12-31"}), local, "1900-01-01 00:00:00", "2262-04-11 23:47:16.854775807"},
		{Of("", record.Of(record.Date)).Within(Limits{Min: "0000-01-01", Max: "9999-12-31"}), local, "0000-01-01", "9999-12-31"},
		{Of("", record.Of(record.Int)).Within(Limits{Min: "0", Max: "65535"}), record.Of(record.Int), "0", "65535"},
	} {
		if l := c.column.LimitsFor(c.from); l.Min != c.min || l.Max != c.max {
			t.Errorf("%s takes %s from %s to %s, want %s to %s", c.column.Type, c.from, l.Min, l.Max, c.min, c.max)
		}
	}
}

func TestAdviceNamesTheOptionThatHelps(t *testing.T) {
	column, text := seconds(record.TimestampTZ), record.Of(record.String)
	for value, want := range map[string]string{
		"2024-01-01 10:00:00.5": "set rounding = ALLOW in the sink",
		"9999-12-31 10:00:00.5": "2106-02-07 14:28:15; to write the nearest value or null, set out_of_range = CLAMP or NULL in the sink",
		"soon": "does not fit the type DateTime; " +
			"to keep the text, change the column to a text type, or drop the table to have it created again",
	} {
		b := array.NewStringBuilder(memory.DefaultAllocator)
		b.AppendValues([]string{"2024-01-01 10:00:00", value}, nil)
		values := b.NewArray()
		var got error
		column.Convert(values, text, func(row int, err error) { got = column.Advise(err, values, text, row) })
		if got == nil || !strings.HasSuffix(advice.WithoutColumnType(got), want) {
			t.Errorf("the error for %s is %v, want %q at its end", value, got, want)
		}
		if advice.HasColumnType(got) != strings.Contains(want, "out_of_range") {
			t.Errorf("only a value beyond the range needs another type, but the error for %s is %v", value, got)
		}
	}
}
