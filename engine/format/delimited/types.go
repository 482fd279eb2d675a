package delimited

import (
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// Types are the spellings of values in files that have only text. Whoever chooses such a format loses no meaning by it.
var Types = &typemap.Table{
	System: "CSV, text and XML files",
	Rules: []typemap.Rule{
		{Kinds: typemap.Of(record.Float, record.Double), Creates: "floating-point text"},
		{Kinds: typemap.Of(record.Time, record.Timestamp), Creates: "time text"},
		{Kinds: typemap.Of(record.TimestampTZ), Creates: "time text with offset"},
		{Kinds: typemap.Of(record.String, record.Boolean, record.TinyInt, record.SmallInt, record.Int,
			record.BigInt, record.Decimal, record.Bytes, record.Date, record.Array, record.Map, record.Row), Creates: "text"},
	},
	Types: []typemap.Type{
		{Names: []string{"text"}, Holds: []typemap.Class{typemap.Texts, typemap.Booleans, typemap.Integers, typemap.Decimals,
			typemap.Bytes, typemap.Dates, typemap.UUIDs, typemap.ObjectIDs, typemap.JSONValues, typemap.Arrays, typemap.Maps,
			typemap.Rows}},
		{Names: []string{"floating-point text"}, Holds: []typemap.Class{typemap.Floats}, Bits: 64, Infinite: true},
		{Names: []string{"time text"}, Holds: []typemap.Class{typemap.LocalTimes, typemap.Times, typemap.Instants}, Digits: 9,
			Note: "the digits of `datetime_format` and `time_format`"},
		{Names: []string{"time text with offset"}, Holds: []typemap.Class{typemap.Instants}, Digits: 9},
	},
}
