package ddl

import (
	"fmt"
	"strings"
	"unicode"

	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// Types are the types of Hive. It has no TIME, and few engines read its type for instants.
var Types = &typemap.Table{
	System: "Hive", Part: namePart, PlainVectors: true,
	Rules: []typemap.Rule{
		{Kinds: typemap.Of(record.Boolean), Creates: "boolean"},
		{Kinds: typemap.Of(record.TinyInt), Creates: "tinyint"},
		{Kinds: typemap.Of(record.SmallInt), Creates: "smallint"},
		{Kinds: typemap.Of(record.Int), Creates: "int"},
		{Kinds: typemap.Of(record.BigInt), Creates: "bigint"},
		{Kinds: typemap.Of(record.Float), Creates: "float"},
		{Kinds: typemap.Of(record.Double), Creates: "double"},
		{Kinds: typemap.Of(record.Decimal), Creates: "decimal({p},{s})"},
		{Kinds: typemap.Of(record.String, record.Time, record.Null), Creates: "string"},
		{Kinds: typemap.Of(record.Bytes), Creates: "binary"},
		{Kinds: typemap.Of(record.Date), Creates: "date"},
		{Kinds: typemap.Of(record.Timestamp, record.TimestampTZ), Creates: "timestamp"},
		{Kinds: typemap.Of(record.Array), Creates: "array<{element}>"},
		{Kinds: typemap.Of(record.Map), Creates: "map<{key},{element}>"},
		{Kinds: typemap.Of(record.Row), Creates: "struct<{fields}>"},
	},
	Types: []typemap.Type{
		{Names: []string{"boolean"}, Holds: []typemap.Class{typemap.Booleans}},
		{Names: []string{"tinyint"}, Holds: []typemap.Class{typemap.Integers}, Min: "-128", Max: "127"},
		{Names: []string{"smallint"}, Holds: []typemap.Class{typemap.Integers}, Min: "-32768", Max: "32767"},
		{Names: []string{"int"}, Holds: []typemap.Class{typemap.Integers}, Min: "-2147483648", Max: "2147483647"},
		{Names: []string{"bigint"}, Holds: []typemap.Class{typemap.Integers},
			Min: "-9223372036854775808", Max: "9223372036854775807"},
		{Names: []string{"float"}, Holds: []typemap.Class{typemap.Floats}, Bits: 32, Infinite: true},
		{Names: []string{"double"}, Holds: []typemap.Class{typemap.Floats}, Bits: 64, Infinite: true},
		{Names: []string{"decimal"}, Holds: []typemap.Class{typemap.Decimals}, Note: "up to 38 digits"},
		{Names: []string{"string", "varchar", "char"},
			Holds: []typemap.Class{typemap.Texts, typemap.UUIDs, typemap.JSONValues, typemap.ObjectIDs, typemap.Times}},
		{Names: []string{"binary"}, Holds: []typemap.Class{typemap.Bytes}},
		{Names: []string{"date"}, Holds: []typemap.Class{typemap.Dates}, Min: "0001-01-01", Max: "9999-12-31"},
		{Names: []string{"timestamp"}, Holds: []typemap.Class{typemap.LocalTimes, typemap.Instants},
			Min: "0001-01-01 00:00:00", Max: "9999-12-31 23:59:59.999999", Digits: 9, Note: "instants are in UTC"},
		{Names: []string{"array"}, Holds: []typemap.Class{typemap.Arrays}},
		{Names: []string{"map"}, Holds: []typemap.Class{typemap.Maps}},
		{Names: []string{"struct"}, Holds: []typemap.Class{typemap.Rows}},
	},
}

func namePart(part record.Column, declared string) string {
	if part.Name == "" {
		return declared
	}
	return part.Name + ":" + declared
}

// typeName returns the type of a new column, as the metastore spells it.
func typeName(t record.Type) (string, error) {
	if err := checkFieldNames(t); err != nil {
		return "", err
	}
	declared, err := Types.Declare(record.Column{Type: t}, false)
	return strings.ReplaceAll(declared, " ", ""), err
}

func checkFieldNames(t record.Type) error {
	if t.Elem != nil {
		return checkFieldNames(*t.Elem)
	}
	for _, f := range t.Fields {
		if strings.ContainsFunc(f.Name, func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
			return fmt.Errorf("the name of the field %q is not valid in Hive; rename it, or cast the column to a string", f.Name)
		}
		if err := checkFieldNames(f.Type); err != nil {
			return err
		}
	}
	return nil
}
