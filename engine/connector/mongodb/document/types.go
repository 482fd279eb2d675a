package document

import (
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// The types that a STRING can have in a collection.
const (
	typeString   = "string"
	typeUUID     = "UUID"
	typeObjectID = "objectId"
	typeJSON     = "object, array or scalar"
)

var isNumeral = typemap.Condition{Text: "that holds decimals", Holds: becomesDecimal}

// becomesDecimal reports whether the texts of a column are written as Decimal128.
func becomesDecimal(c record.Column) bool { return c.Numeral != nil && !c.Numeral.OnlyText }

// Types has the BSON types of the values that the sink writes.
var Types = &typemap.Table{
	System: "MongoDB",
	Rules: []typemap.Rule{
		{Kinds: typemap.Of(record.Boolean), Creates: "bool"},
		{Kinds: typemap.Of(record.TinyInt, record.SmallInt, record.Int), Creates: "int"},
		{Kinds: typemap.Of(record.BigInt), Creates: "long"},
		{Kinds: typemap.Of(record.Float, record.Double), Creates: "double"},
		{Kinds: typemap.Of(record.Decimal), Creates: "decimal"},
		{Kinds: typemap.Of(record.String), If: isNumeral, Creates: "decimal"},
		{Kinds: typemap.Of(record.String), Content: record.UUID, Native: true, Creates: typeUUID},
		{Kinds: typemap.Of(record.String), Content: record.ObjectID, Native: true, Creates: typeObjectID},
		{Kinds: typemap.Of(record.String), Content: record.JSON, Native: true, Creates: typeJSON},
		{Kinds: typemap.Of(record.String, record.Time), Creates: typeString},
		{Kinds: typemap.Of(record.Bytes), Creates: "binData"},
		{Kinds: typemap.Of(record.Date, record.Timestamp, record.TimestampTZ), Creates: "date"},
		{Kinds: typemap.Of(record.Array), Creates: "array"},
		{Kinds: typemap.Of(record.Map, record.Row), Creates: "object"},
	},
	Types: []typemap.Type{
		{Names: []string{"bool"}, Holds: []typemap.Class{typemap.Booleans}},
		{Names: []string{"int"}, Holds: []typemap.Class{typemap.Integers}, Min: "-2147483648", Max: "2147483647"},
		{Names: []string{"long"}, Holds: []typemap.Class{typemap.Integers}, Min: "-9223372036854775808", Max: "9223372036854775807"},
		{Names: []string{"double"}, Holds: []typemap.Class{typemap.Floats}, Bits: 64, Infinite: true},
		{Names: []string{"decimal"}, Holds: []typemap.Class{typemap.Decimals}, Infinite: true, Note: "34 significant digits."},
		{Names: []string{typeString}, Holds: []typemap.Class{typemap.Texts, typemap.Times}},
		{Names: []string{typeUUID}, Holds: []typemap.Class{typemap.UUIDs}, Note: "binData of subtype 4."},
		{Names: []string{typeObjectID}, Holds: []typemap.Class{typemap.ObjectIDs}},
		{Names: []string{"binData"}, Holds: []typemap.Class{typemap.Bytes}},
		{Names: []string{"date"}, Holds: []typemap.Class{typemap.Instants, typemap.LocalTimes, typemap.Dates}, Digits: 3},
		{Names: []string{"array"}, Holds: []typemap.Class{typemap.Arrays}},
		{Names: []string{"object"}, Holds: []typemap.Class{typemap.Rows, typemap.Maps}},
		{Names: []string{typeJSON}, Holds: []typemap.Class{typemap.JSONValues}, Note: "JSON in a key stays a string."},
	},
}
