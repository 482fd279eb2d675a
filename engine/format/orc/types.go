package orc

import (
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

const beforeEpoch = "not between 1969-12-31 23:59:59.001 and 1970-01-01"

// Types are the types of ORC files.
var Types = &typemap.Table{
	System: "ORC",
	Rules: []typemap.Rule{
		{Kinds: typemap.Of(record.String), Creates: "string"},
		{Kinds: typemap.Of(record.Boolean), Creates: "boolean"},
		{Kinds: typemap.Of(record.TinyInt), Creates: "tinyint"},
		{Kinds: typemap.Of(record.SmallInt), Creates: "smallint"},
		{Kinds: typemap.Of(record.Int), Creates: "int"},
		{Kinds: typemap.Of(record.BigInt), Creates: "bigint"},
		{Kinds: typemap.Of(record.Float), Creates: "float"},
		{Kinds: typemap.Of(record.Double), Creates: "double"},
		{Kinds: typemap.Of(record.Decimal), Creates: "decimal({p},{s})"},
		{Kinds: typemap.Of(record.Bytes, record.BinaryVector, record.Float16Vector, record.BFloat16Vector), Creates: "binary"},
		{Kinds: typemap.Of(record.Date), Creates: "date"},
		{Kinds: typemap.Of(record.Time, record.Timestamp), Creates: "timestamp"},
		{Kinds: typemap.Of(record.TimestampTZ), Creates: "timestamp with local time zone"},
		{Kinds: typemap.Of(record.Array, record.FloatVector), Creates: "array"},
		{Kinds: typemap.Of(record.Map, record.SparseFloatVector), Creates: "map"},
		{Kinds: typemap.Of(record.Row), Creates: "struct"},
	},
	Types: []typemap.Type{
		{Names: []string{"string"}, Holds: []typemap.Class{typemap.Texts, typemap.UUIDs, typemap.ObjectIDs, typemap.JSONValues}},
		{Names: []string{"boolean"}, Holds: []typemap.Class{typemap.Booleans}},
		{Names: []string{"tinyint", "smallint", "int", "bigint"}, Holds: []typemap.Class{typemap.Integers}},
		{Names: []string{"float"}, Holds: []typemap.Class{typemap.Floats}, Bits: 32, Infinite: true},
		{Names: []string{"double"}, Holds: []typemap.Class{typemap.Floats}, Bits: 64, Infinite: true},
		{Names: []string{"decimal"}, Holds: []typemap.Class{typemap.Decimals}},
		{Names: []string{"binary"}, Holds: []typemap.Class{typemap.Bytes}},
		{Names: []string{"date"}, Holds: []typemap.Class{typemap.Dates}},
		{Names: []string{"timestamp"}, Holds: []typemap.Class{typemap.LocalTimes, typemap.Times}, Digits: 9, Note: beforeEpoch},
		{Names: []string{"timestamp with local time zone"},
			Holds: []typemap.Class{typemap.Instants}, Digits: 9, Note: beforeEpoch},
		{Names: []string{"array"}, Holds: []typemap.Class{typemap.Arrays}},
		{Names: []string{"map"}, Holds: []typemap.Class{typemap.Maps}},
		{Names: []string{"struct"}, Holds: []typemap.Class{typemap.Rows}},
	},
}
