package influxdb

import (
	"context"
	"slices"
	"time"

	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// The types of fields, and that of the time of a point.
const (
	booleanField = "boolean"
	integerField = "integer"
	floatField   = "float"
	stringField  = "string"
	pointTime    = "timestamp"
)

// types has no native rules, because a field keeps the type of its first value, and the line protocol has no further types.
var types = &typemap.Table{
	System: "InfluxDB",
	Rules: []typemap.Rule{
		{Kinds: typemap.Of(record.Boolean), Creates: booleanField},
		{Kinds: typemap.Of(record.TinyInt, record.SmallInt, record.Int, record.BigInt), Creates: integerField},
		{Kinds: typemap.Of(record.Float, record.Double, record.Decimal), Creates: floatField},
		{Kinds: typemap.Of(record.String, record.Bytes, record.Date, record.Time, record.Timestamp, record.TimestampTZ,
			record.Null, record.Array, record.Map, record.Row, record.FloatVector, record.BinaryVector, record.Float16Vector,
			record.BFloat16Vector, record.SparseFloatVector), Creates: stringField},
	},
	Types: []typemap.Type{
		{Names: []string{booleanField}, Holds: []typemap.Class{typemap.Booleans}},
		{Names: []string{integerField}, Holds: []typemap.Class{typemap.Integers},
			Min: "-9223372036854775808", Max: "9223372036854775807"},
		{Names: []string{floatField}, Holds: []typemap.Class{typemap.Floats, typemap.Decimals}, Bits: 64,
			Note: "15 digits, without NaN and infinity"},
		{Names: []string{stringField}, Note: "nested values are JSON, and bytes are Base64",
			Holds: []typemap.Class{typemap.Texts, typemap.UUIDs, typemap.ObjectIDs, typemap.JSONValues, typemap.Bytes,
				typemap.Dates, typemap.Times, typemap.LocalTimes, typemap.Instants, typemap.Arrays,
				typemap.Maps, typemap.Rows}},
		{Names: []string{pointTime}, Holds: []typemap.Class{typemap.Instants, typemap.LocalTimes, typemap.Dates}, Digits: 9,
			Min: "1677-09-21 00:12:43.145225", Max: "2262-04-11 23:47:16.854775", Note: "only for `key_time`"},
	},
}

type sink struct {
	bulk.Sink
	mapping *mapping
}

var _ plugin.LimitedSink = (*sink)(nil)

// declared returns the type in which a column is stored. A tag is a string.
func (m *mapping) declared(c record.Column) (string, error) {
	switch {
	case c.Name == m.time && c.Type.Kind.Temporal():
		return pointTime, nil
	case c.Name == m.time || slices.Contains(m.tags, c.Name):
		return stringField, nil
	}
	return types.Declare(c, false)
}

// Limits implements plugin.LimitedSink.
func (s *sink) Limits(_ context.Context, _ plugin.Task, input *record.Schema) ([]fit.Limits, error) {
	limits := make([]fit.Limits, len(input.Columns))
	for i, c := range input.Columns {
		declared, err := s.mapping.declared(c)
		if err != nil {
			return nil, err
		}
		limits[i] = types.Limits(declared)
		limits[i].NotNull = c.Name == s.mapping.time
		limits[i].Infinite = declared == stringField && c.Type.Kind.Numeric() && c.Type.Kind != record.Decimal
	}
	return limits, nil
}

// reportLosses reports the columns whose values lose their meaning in a point.
func (m *mapping) reportLosses(job plugin.Job, table *record.Schema, l layout) {
	for _, field := range l.fields {
		if d, lost := types.Loss(field.Column, field.declared); lost {
			d.Table = table.Table()
			job.Report(d)
		}
	}
	i := table.Index(m.time)
	if i < 0 || table.Columns[i].Type.Kind != record.Timestamp || typemap.ClassOf(table.Columns[i]) != typemap.Instants {
		return
	}
	shift := fit.Shift{Column: m.time, From: table.Columns[i].Zone, To: time.UTC}
	job.Report(shift.Difference(table.Table(), m.measurement,
		"instants arrive as local times of the source's zone, which become the times of points in UTC", fit.ExactSource))
}
