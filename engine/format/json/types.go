package json

import (
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// Types are the types of JSON files.
var Types = &typemap.Table{
	System: "JSON files",
	Rules: []typemap.Rule{
		{Kinds: typemap.Of(record.String), Content: record.JSON, Native: true, Creates: "embedded value"},
		{Kinds: typemap.Of(record.String, record.Date), Creates: "string"},
		{Kinds: typemap.Of(record.Boolean), Creates: "boolean"},
		{Kinds: typemap.Of(record.TinyInt, record.SmallInt, record.Int, record.BigInt, record.Float,
			record.Double, record.Decimal), Creates: "number"},
		{Kinds: typemap.Of(record.Bytes, record.BinaryVector, record.Float16Vector, record.BFloat16Vector),
			Creates: "Base64 string"},
		{Kinds: typemap.Of(record.Time, record.Timestamp), Creates: "time string"},
		{Kinds: typemap.Of(record.TimestampTZ), Creates: "time string with offset"},
		{Kinds: typemap.Of(record.Array, record.FloatVector), Creates: "array"},
		{Kinds: typemap.Of(record.Map, record.SparseFloatVector, record.Row), Creates: "object"},
	},
	Types: []typemap.Type{
		{Names: []string{"string"},
			Holds: []typemap.Class{typemap.Texts, typemap.UUIDs, typemap.ObjectIDs, typemap.Dates, typemap.Decimals}},
		{Names: []string{"embedded value"},
			Holds: []typemap.Class{typemap.JSONValues}, Note: "JSON's null is written like a null"},
		{Names: []string{"boolean"}, Holds: []typemap.Class{typemap.Booleans}},
		{Names: []string{"number"}, Holds: []typemap.Class{typemap.Decimals, typemap.Integers, typemap.Floats},
			Infinite: true, Note: "NaN and the infinities are written as strings"},
		{Names: []string{"Base64 string"}, Holds: []typemap.Class{typemap.Bytes}},
		{Names: []string{"time string"}, Holds: []typemap.Class{typemap.LocalTimes, typemap.Times}, Digits: 9},
		{Names: []string{"time string with offset"}, Holds: []typemap.Class{typemap.Instants}, Digits: 9},
		{Names: []string{"array"}, Holds: []typemap.Class{typemap.Arrays}},
		{Names: []string{"object"}, Holds: []typemap.Class{typemap.Rows, typemap.Maps}},
	},
}
