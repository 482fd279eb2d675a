package parquet

import (
	"slices"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// Types are the types of Parquet files.
var Types = &typemap.Table{
	System: "Parquet",
	Rules: []typemap.Rule{
		{Kinds: typemap.Of(record.String), Content: record.UUID, Native: true, Creates: "UUID"},
		{Kinds: typemap.Of(record.String), Content: record.JSON, Native: true, Creates: "JSON"},
		{Kinds: typemap.Of(record.String), Creates: "STRING"},
		{Kinds: typemap.Of(record.Boolean), Creates: "BOOLEAN"},
		{Kinds: typemap.Of(record.TinyInt), Creates: "INT8"},
		{Kinds: typemap.Of(record.SmallInt), Creates: "INT16"},
		{Kinds: typemap.Of(record.Int), Creates: "INT32"},
		{Kinds: typemap.Of(record.BigInt), Creates: "INT64"},
		{Kinds: typemap.Of(record.Float), Creates: "FLOAT"},
		{Kinds: typemap.Of(record.Double), Creates: "DOUBLE"},
		{Kinds: typemap.Of(record.Decimal), Creates: "DECIMAL({p},{s})"},
		{Kinds: typemap.Of(record.Bytes, record.BinaryVector, record.Float16Vector, record.BFloat16Vector),
			Creates: "BYTE_ARRAY"},
		{Kinds: typemap.Of(record.Date), Creates: "DATE"},
		{Kinds: typemap.Of(record.Time), Creates: "TIME"},
		{Kinds: typemap.Of(record.Timestamp), Creates: "TIMESTAMP"},
		{Kinds: typemap.Of(record.TimestampTZ), Creates: "TIMESTAMP adjusted to UTC"},
		{Kinds: typemap.Of(record.Array, record.FloatVector), Creates: "LIST"},
		{Kinds: typemap.Of(record.Map, record.SparseFloatVector), Creates: "MAP"},
		{Kinds: typemap.Of(record.Row), Creates: "group"},
	},
	Types: []typemap.Type{
		{Names: []string{"STRING"}, Holds: []typemap.Class{typemap.Texts, typemap.ObjectIDs}},
		{Names: []string{"UUID"}, Holds: []typemap.Class{typemap.UUIDs}},
		{Names: []string{"JSON"}, Holds: []typemap.Class{typemap.JSONValues}},
		{Names: []string{"BOOLEAN"}, Holds: []typemap.Class{typemap.Booleans}},
		{Names: []string{"INT8", "INT16", "INT32", "INT64"}, Holds: []typemap.Class{typemap.Integers}},
		{Names: []string{"FLOAT"}, Holds: []typemap.Class{typemap.Floats}, Bits: 32, Infinite: true},
		{Names: []string{"DOUBLE"}, Holds: []typemap.Class{typemap.Floats}, Bits: 64, Infinite: true},
		{Names: []string{"DECIMAL"}, Holds: []typemap.Class{typemap.Decimals}},
		{Names: []string{"BYTE_ARRAY"}, Holds: []typemap.Class{typemap.Bytes}},
		{Names: []string{"DATE"}, Holds: []typemap.Class{typemap.Dates}},
		{Names: []string{"TIME"}, Holds: []typemap.Class{typemap.Times}, Digits: 9},
		{Names: []string{"TIMESTAMP"}, Holds: []typemap.Class{typemap.LocalTimes}, Digits: 9},
		{Names: []string{"TIMESTAMP adjusted to UTC"}, Holds: []typemap.Class{typemap.Instants}, Digits: 9},
		{Names: []string{"INT96"}, Holds: []typemap.Class{typemap.LocalTimes, typemap.Instants}, Digits: 9,
			Note: "only with `" + timestampAsInt96 + "`"},
		{Names: []string{"LIST"}, Holds: []typemap.Class{typemap.Arrays}},
		{Names: []string{"MAP"}, Holds: []typemap.Class{typemap.Maps}},
		{Names: []string{"group"}, Holds: []typemap.Class{typemap.Rows}},
	},
}

// TypesWith returns Types as the options of a sink change them.
func TypesWith(opts *option.Values) *typemap.Table {
	if !opts.Bool(timestampAsInt96) {
		return Types
	}
	changed := *Types
	int96 := typemap.Rule{Kinds: typemap.Of(record.Timestamp, record.TimestampTZ), Creates: "INT96"}
	changed.Rules = slices.Concat([]typemap.Rule{int96}, Types.Rules)
	return &changed
}
