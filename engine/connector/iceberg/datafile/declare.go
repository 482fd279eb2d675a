package datafile

import (
	ice "github.com/apache/iceberg-go"

	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

var (
	hasNanos = typemap.Condition{Text: "with nanoseconds, in format version 3",
		Holds: func(c record.Column) bool { return c.Type.Nanos() }}
	showsInstants = typemap.Condition{Text: "for instants that a source shows in a time zone, except in a key",
		Holds: typemap.WantsInstants}
)

// Types are the types of Iceberg. Its dates and timestamps have the range of their integers.
var Types = &typemap.Table{
	System: "Iceberg", PlainVectors: true,
	Rules: []typemap.Rule{
		{Kinds: typemap.Of(record.Boolean), Creates: "boolean"},
		{Kinds: typemap.Of(record.TinyInt, record.SmallInt, record.Int), Creates: "int"},
		{Kinds: typemap.Of(record.BigInt), Creates: "long"},
		{Kinds: typemap.Of(record.Float), Creates: "float"},
		{Kinds: typemap.Of(record.Double), Creates: "double"},
		{Kinds: typemap.Of(record.Decimal), Creates: "decimal({p}, {s})"},
		{Kinds: typemap.Of(record.String), Content: record.UUID, Native: true, Creates: "uuid"},
		{Kinds: typemap.Of(record.String, record.Null), Creates: "string"},
		{Kinds: typemap.Of(record.Bytes), Creates: "binary"},
		{Kinds: typemap.Of(record.Date), Creates: "date"},
		{Kinds: typemap.Of(record.Time), Creates: "time"},
		{Kinds: typemap.Of(record.Timestamp), If: hasNanos, Creates: "timestamp_ns"},
		{Kinds: typemap.Of(record.Timestamp), If: showsInstants, Native: true, Creates: "timestamptz"},
		{Kinds: typemap.Of(record.Timestamp), Creates: "timestamp"},
		{Kinds: typemap.Of(record.TimestampTZ), If: hasNanos, Creates: "timestamptz_ns"},
		{Kinds: typemap.Of(record.TimestampTZ), Creates: "timestamptz"},
		{Kinds: typemap.Of(record.Array), Creates: "list<{element}>"},
		{Kinds: typemap.Of(record.Map), Creates: "map<{key}, {element}>"},
		{Kinds: typemap.Of(record.Row), Creates: "struct<{fields}>"},
	},
	Types: []typemap.Type{
		{Names: []string{"boolean"}, Holds: []typemap.Class{typemap.Booleans}},
		{Names: []string{"int"}, Holds: []typemap.Class{typemap.Integers}, Min: "-2147483648", Max: "2147483647"},
		{Names: []string{"long"}, Holds: []typemap.Class{typemap.Integers},
			Min: "-9223372036854775808", Max: "9223372036854775807"},
		{Names: []string{"float"}, Holds: []typemap.Class{typemap.Floats}, Bits: 32, Infinite: true},
		{Names: []string{"double"}, Holds: []typemap.Class{typemap.Floats}, Bits: 64, Infinite: true},
		{Names: []string{"decimal"}, Holds: []typemap.Class{typemap.Decimals}, Note: "up to 38 digits"},
		{Names: []string{"string"}, Holds: []typemap.Class{typemap.Texts, typemap.JSONValues, typemap.ObjectIDs}},
		{Names: []string{"uuid"}, Holds: []typemap.Class{typemap.UUIDs}},
		{Names: []string{"binary", "fixed"}, Holds: []typemap.Class{typemap.Bytes}},
		{Names: []string{"date"}, Holds: []typemap.Class{typemap.Dates}},
		{Names: []string{"time"}, Holds: []typemap.Class{typemap.Times}, Min: "00:00:00", Max: "23:59:59.999999", Digits: 6},
		{Names: []string{"timestamp"}, Holds: []typemap.Class{typemap.LocalTimes}, Digits: 6},
		{Names: []string{"timestamptz"}, Holds: []typemap.Class{typemap.Instants}, Digits: 6},
		{Names: []string{"timestamp_ns"}, Holds: []typemap.Class{typemap.LocalTimes}, Min: firstNano, Max: lastNano, Digits: 9},
		{Names: []string{"timestamptz_ns"}, Holds: []typemap.Class{typemap.Instants}, Min: firstNano, Max: lastNano, Digits: 9},
		{Names: []string{"list"}, Holds: []typemap.Class{typemap.Arrays}},
		{Names: []string{"map"}, Holds: []typemap.Class{typemap.Maps}},
		{Names: []string{"struct"}, Holds: []typemap.Class{typemap.Rows}},
	},
}

// The range of 64 bits of nanoseconds.
const firstNano, lastNano = "1677-09-21 00:12:43.145224192", "2262-04-11 23:47:16.854775807"

// Declarer chooses the types of new fields.
type Declarer struct {
	Version int        // of the table's format
	Native  bool       // as for typemap.Table.Declare
	NextID  func() int // numbers nested fields
}

// Type returns the type that Types gives a column, with IDs for its parts.
func (d Declarer) Type(c record.Column) ice.Type {
	part := func(t record.Type) ice.Type { return d.Type(record.Column{Type: t}) }
	switch t := fit.Plain(c.Type); t.Kind {
	case record.Decimal:
		return ice.DecimalTypeOf(t.Precision, t.Scale)
	case record.Array:
		element := record.Column{Type: *t.Elem, Meaning: record.Meaning{Content: c.Content}}
		return &ice.ListType{ElementID: d.NextID(), Element: d.Type(element)}
	case record.Map:
		return &ice.MapType{KeyID: d.NextID(), ValueID: d.NextID(), KeyType: part(*t.Key), ValueType: part(*t.Elem)}
	case record.Row:
		row := &ice.StructType{}
		for _, f := range t.Fields {
			row.FieldList = append(row.FieldList, ice.NestedField{ID: d.NextID(), Name: f.Name, Type: part(f.Type)})
		}
		return row
	}
	if d.Version < 3 {
		c.Type.Scale = 0
	}
	name, _ := Types.Declare(c, d.Native) // each kind has a rule
	for _, p := range primitives {
		if p.stored.String() == name {
			return p.stored
		}
	}
	panic("iceberg: a rule creates the unknown type " + name)
}
