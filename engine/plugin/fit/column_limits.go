package fit

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

const boundLayout = "2006-01-02 15:04:05.999999999"

// Within returns c restricted to the limits of its declared type. It sets Min, Max and Step, so c.Type must be complete.
func (c Column) Within(l Limits) Column {
	c.limits = l
	kind := c.Type.Kind
	if isTimestamp(kind) && l.Precision.Kind == record.Timestamp {
		c.Step = int64(math.Pow10(9-l.Precision.Scale)) / int64(c.unit())
	}
	switch {
	case l.Min == "" || l.Max == "":
	case isMoment(kind):
		c.Min, c.Max = c.parseBound(l.Min), c.parseBound(l.Max)
	case kind.Integer() && l.Min == "0": // a signed type has the range of its kind, and needs no check
		c.Max, _ = strconv.ParseInt(l.Max, 10, 64) // saturates
	}
	return c
}

func isTimestamp(k record.Kind) bool { return k == record.Timestamp || k == record.TimestampTZ }

// unit returns the unit of a timestamp.
func (c Column) unit() time.Duration {
	if c.Type.Nanos() {
		return time.Nanosecond
	}
	return time.Microsecond
}

// parseBound returns a date or timestamp of Limits in the unit of c.Type, or the nearest value that this unit has.
func (c Column) parseBound(text string) int64 {
	if !strings.Contains(text, " ") {
		text += " 00:00:00"
	}
	at, _ := time.Parse(time.DateTime, text) // the texts are constants of a connector
	switch {
	case c.Type.Kind == record.Date:
		return at.Unix() / secondsPerDay
	case c.Type.Nanos():
		return int64(at.Sub(time.Unix(0, 0))) // saturates
	}
	return at.UnixMicro()
}

// LimitsFor returns the limits of a column that Within has completed, in the terms of an input of type from. The limits of
// an array are those of its elements.
func (c Column) LimitsFor(from record.Type) Limits {
	if c.Type.Kind == record.Array && from.Kind == record.Array && c.Children[0].Children == nil {
		l := c.Children[0].LimitsFor(*from.Elem)
		l.Precision.Array = true
		return l
	}
	l := c.limits
	l.Declared = c.Declared
	l.NotNull = c.NotNull
	switch {
	case c.Min == c.Max:
	case c.Type.Kind == record.Date:
		l.Min = time.Unix(c.Min*secondsPerDay, 0).UTC().Format(time.DateOnly)
		l.Max = time.Unix(c.Max*secondsPerDay, 0).UTC().Format(time.DateOnly)
		l.Precision.Zone = c.Zone
	case isTimestamp(c.Type.Kind):
		l.Min = c.printBound(c.Min, from)
		l.Max = c.printBound(c.Max-c.Max%max(c.Step, 1), from)
	}
	return l
}

// printBound returns the value of an input of type from that becomes a given timestamp of c.
func (c Column) printBound(bound int64, from record.Type) string {
	stored := time.UnixMicro(bound).UTC()
	if c.Type.Nanos() {
		stored = time.Unix(0, bound).UTC()
	}
	given, zone := stored, cmp.Or(c.Zone, time.UTC)
	switch {
	case c.Type.Kind == record.TimestampTZ && from.Kind != record.TimestampTZ:
		given = stored.In(zone)
	case c.Type.Kind == record.Timestamp && from.Kind == record.TimestampTZ:
		given = withZone(stored, zone).UTC()
	}
	if given.Year() < 0 || given.Year() > 9999 { // it cannot be written, and the stored bound is narrower
		given = stored
	}
	return given.Format(boundLayout)
}

// Advise returns the error of Convert for a row of values with the remedy that a sink has, if the value is beyond the range
// of c or has too many digits after the second. It returns other errors unchanged.
func (c Column) Advise(err error, values arrow.Array, from record.Type, row int) error {
	if values.IsNull(row) {
		return err
	}
	value := array.NewSlice(values, int64(row), int64(row+1))
	defer value.Release()
	passes := func(relaxed Column) bool {
		passed := true
		relaxed.convert(value, Plain(from), func(int) {}, func(int) { passed = false }).Release()
		return passed
	}
	anyDigits := c.changed(func(part *Column) { part.Step = 0 })
	if passes(anyDigits) {
		return advice.Add(err, "to cut off the digits after the second that the type lacks, %s", AllowRounding)
	}
	if !passes(anyDigits.changed(func(part *Column) { part.Min, part.Max = 0, 0 })) {
		if from.Kind == record.String && c.Type.Kind != record.String {
			return advice.Add(err, "to keep the text, change the column to a text type, or drop the table to have it created again")
		}
		return err
	}
	if l := c.LimitsFor(from); l.Max != "" {
		err = advice.Errorf("%w, whose range is %s to %s", err, advice.Plain(l.Min), advice.Plain(l.Max))
	}
	err = advice.Add(err, "to write the nearest value or null, %s", ClampOrNull)
	return advice.AddColumnType(err, "to keep the value, %s", WiderType)
}

// changed returns c with a change made to it and to all of its parts.
func (c Column) changed(change func(part *Column)) Column {
	change(&c)
	c.Children = slices.Clone(c.Children)
	for i, child := range c.Children {
		c.Children[i] = child.changed(change)
	}
	return c
}
