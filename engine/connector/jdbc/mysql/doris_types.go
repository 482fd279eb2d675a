package mysql

import (
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// DorisTypes and StarRocksTypes have the rules for an INSERT, which sends nested values as text. The sinks that use
// Stream Load put further rules before them.
var (
	DorisTypes = &typemap.Table{
		System: string(jdbcurl.Doris),
		Rules:  slices.Concat([]typemap.Rule{NativeJSON, {Kinds: textOrNested, Creates: "STRING"}}, dorisRules, datetimeRules),
		Types: append(dorisStored(), typemap.Type{Names: []string{"datetime", "datetimev2"},
			Holds: []typemap.Class{typemap.LocalTimes}, Sized: true, Min: yearZero + " 00:00:00", Max: lastMoment}),
	}
	StarRocksTypes = &typemap.Table{
		System: string(jdbcurl.StarRocks),
		Rules: slices.Concat([]typemap.Rule{
			NativeJSON,
			{Kinds: textOrNested, Creates: "VARCHAR(1048576)"}, // STRING has only 65533 bytes
			{Kinds: typemap.Of(record.Bytes), Creates: "VARBINARY"},
			{Kinds: timestampKinds, Creates: "DATETIME"},
		}, dorisRules),
		Types: append(dorisStored(), dialect.Holding([]string{"varbinary"}, typemap.Bytes), typemap.Type{Names: []string{"datetime"},
			Holds: []typemap.Class{typemap.LocalTimes}, Digits: 6, Min: yearZero + " 00:00:00", Max: lastMoment}),
	}

	// NativeJSON is the rule for JSON in Doris and StarRocks, which have no keys of that type.
	NativeJSON = typemap.Rule{Kinds: typemap.Of(record.String), Content: record.JSON, Native: true, Creates: "JSON"}
)

const yearZero = "0000-01-01"

var (
	textOrNested = slices.Concat(dialect.TextKinds, dialect.NestedKinds)

	dorisRules = append([]typemap.Rule{
		{Kinds: typemap.Of(record.Boolean), Creates: "BOOLEAN"},
		{Kinds: typemap.Of(record.Time), Creates: "VARCHAR(20)"},
	}, commonRules...)
)

// dorisStored returns the types that Doris and StarRocks share.
func dorisStored() []typemap.Type {
	return []typemap.Type{
		dialect.Holding([]string{"boolean"}, typemap.Booleans),
		{Names: []string{"tinyint"}, Holds: []typemap.Class{typemap.Integers, typemap.Booleans}, Min: "-128", Max: "127"},
		dialect.Integer("-32768", "32767", "smallint"),
		dialect.Integer("-2147483648", "2147483647", "int"),
		dialect.Integer("-9223372036854775808", "9223372036854775807", "bigint"),
		dialect.Integer("-170141183460469231731687303715884105727", "170141183460469231731687303715884105727", "largeint"),
		{Names: []string{"float"}, Holds: []typemap.Class{typemap.Floats}, Bits: 32},
		{Names: []string{"double"}, Holds: []typemap.Class{typemap.Floats}, Bits: 64},
		dialect.Holding([]string{"decimal", "decimalv2", "decimalv3", "decimal32", "decimal64", "decimal128"},
			typemap.Decimals, typemap.Integers),
		dialect.Holding([]string{"string", "varchar", "char", "text"},
			typemap.Texts, typemap.Times, typemap.UUIDs, typemap.ObjectIDs, typemap.Arrays, typemap.Maps, typemap.Rows),
		dialect.Holding([]string{"json", "jsonb"}, jsonClasses...),
		dialect.Holding([]string{"array"}, typemap.Arrays),
		dialect.Holding([]string{"map"}, typemap.Maps),
		dialect.Holding([]string{"struct"}, typemap.Rows),
		{Names: []string{"date", "datev2"}, Holds: []typemap.Class{typemap.Dates}, Min: yearZero, Max: "9999-12-31"},
	}
}
