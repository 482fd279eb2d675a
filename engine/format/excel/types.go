package excel

import (
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// The moments that a cell can hold as a number.
const (
	firstMoment = "1900-03-01 00:00:00"
	lastMoment  = "9999-12-31 23:59:59.999"
)

const elseText = "other values are written as text"

// Types are the kinds of cells.
var Types = &typemap.Table{
	System: "Excel",
	Rules: []typemap.Rule{
		{Kinds: typemap.Of(record.Boolean), Creates: "boolean"},
		{Kinds: typemap.Of(record.TinyInt, record.SmallInt, record.Int, record.BigInt, record.Float,
			record.Double, record.Decimal), Creates: "number"},
		{Kinds: typemap.Of(record.Date), Creates: "date"},
		{Kinds: typemap.Of(record.Time), Creates: "time"},
		{Kinds: typemap.Of(record.Timestamp), Creates: "date and time"},
		{Kinds: typemap.Of(record.TimestampTZ), Creates: "date and time in UTC"},
		{Kinds: typemap.Of(record.String, record.Bytes, record.Array, record.Map, record.Row), Creates: "text"},
	},
	Types: []typemap.Type{
		{Names: []string{"text"}, Holds: []typemap.Class{typemap.Texts, typemap.Decimals, typemap.Bytes, typemap.UUIDs,
			typemap.ObjectIDs, typemap.JSONValues, typemap.Arrays, typemap.Maps, typemap.Rows}},
		{Names: []string{"boolean"}, Holds: []typemap.Class{typemap.Booleans}},
		{Names: []string{"number"}, Holds: []typemap.Class{typemap.Decimals, typemap.Integers, typemap.Floats},
			Note: "finite, and integers and decimals of up to 15 digits; " + elseText},
		{Names: []string{"date"}, Holds: []typemap.Class{typemap.Dates}, Min: "1900-03-01", Max: "9999-12-31", Note: elseText},
		{Names: []string{"time"}, Holds: []typemap.Class{typemap.Times}, Digits: 3, Note: "milliseconds; " + elseText},
		{Names: []string{"date and time"}, Holds: []typemap.Class{typemap.LocalTimes, typemap.Instants}, Digits: 3,
			Min: firstMoment, Max: lastMoment, Note: "milliseconds; " + elseText},
		{Names: []string{"date and time in UTC"}, Holds: []typemap.Class{typemap.Instants}, Digits: 3,
			Min: firstMoment, Max: lastMoment, Note: "milliseconds; " + elseText},
	},
}
