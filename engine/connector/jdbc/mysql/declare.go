package mysql

import (
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// Types are those of MySQL, which MariaDB, TiDB and OceanBase share.
var Types = &typemap.Table{
	System: string(jdbcurl.MySQL),
	Rules: slices.Concat([]typemap.Rule{
		{Kinds: dialect.TextKinds, If: dialect.IsNumeral, Creates: "`DECIMAL` up to 65 digits, otherwise `VARCHAR`",
			Spell: numeralType},
		{Kinds: typemap.Of(record.String), Content: record.UUID, Native: true, Creates: "CHAR(36)"},
		{Kinds: typemap.Of(record.String), Content: record.ObjectID, Native: true, Creates: "CHAR(24)"},
		{Kinds: typemap.Of(record.String), Content: record.JSON, Native: true, Creates: "JSON"},
		// A row has at most 65535 bytes without its TEXT columns, and a character has up to four.
		{Kinds: dialect.TextKinds, If: dialect.UpTo(4096, "4,096"), Creates: "VARCHAR({length})"},
		{Kinds: dialect.TextKinds, If: dialect.UpTo(16383, "16,383"), Creates: "TEXT"},
		{Kinds: dialect.TextKinds, If: dialect.UpTo(4194303, "4,194,303"), Creates: "MEDIUMTEXT"},
		{Kinds: dialect.TextKinds, Creates: "LONGTEXT"},
		{Kinds: typemap.Of(record.Boolean), Creates: "TINYINT(1)"},
	}, commonRules, []typemap.Rule{
		{Kinds: typemap.Of(record.Bytes), If: dialect.UpTo(4096, "4,096"), Creates: "VARBINARY({length})"},
		{Kinds: typemap.Of(record.Bytes), Creates: "LONGBLOB"},
		{Kinds: typemap.Of(record.Time), If: dialect.BelowMicroseconds, Creates: "TIME({digits})"},
		{Kinds: typemap.Of(record.Time), Creates: "TIME(6)"},
		{Kinds: typemap.Of(record.TimestampTZ), Creates: "`TIMESTAMP(digits)`", Spell: stampType, If: typemap.Condition{
			Text:  "that is a `timestamp` in MySQL",
			Holds: func(c record.Column) bool { return mysqlStamp.MatchString(c.Source) },
		}},
	}, datetimeRules, []typemap.Rule{{Kinds: dialect.NestedKinds, Creates: "JSON"}}),
	Types: slices.Concat(commonTypes, []typemap.Type{
		dialect.Integer("-8388608", "8388607", "mediumint"),
		dialect.Integer("0", "255", "tinyint unsigned"),
		dialect.Integer("0", "65535", "smallint unsigned"),
		dialect.Integer("0", "16777215", "mediumint unsigned"),
		dialect.Integer("0", "4294967295", "int unsigned"),
		dialect.Integer("0", "18446744073709551615", "bigint unsigned"),
		{Names: []string{"time"}, Holds: []typemap.Class{typemap.Times}, Sized: true, Note: "durations of up to 838 hours"},
		{Names: []string{"timestamp"}, Holds: []typemap.Class{typemap.Instants}, Sized: true,
			Min: "1970-01-01 00:00:01", Max: "2038-01-19 03:14:07.999999"},
		dialect.Holding([]string{"varchar", "char"}, typemap.Texts, typemap.UUIDs, typemap.ObjectIDs),
		dialect.Holding([]string{"text", "tinytext", "mediumtext", "longtext"}, typemap.Texts, typemap.ObjectIDs),
		dialect.Holding([]string{"varbinary", "binary", "blob", "tinyblob", "mediumblob", "longblob"}, typemap.Bytes),
		{Names: []string{"json"}, Holds: jsonClasses, Note: "100 levels; keeps the last of repeated keys"},
		{Names: []string{"uuid"}, Holds: []typemap.Class{typemap.UUIDs}, Note: "only in MariaDB"},
	}),
	Unwrap: func(declared string) string { return strings.TrimSuffix(declared, " zerofill") },
}

// TypeTable implements dialect.Types.
func (d family) TypeTable() *typemap.Table {
	switch {
	case d.target != nil && d.target.Product == jdbcurl.Doris:
		return DorisTypes
	case d.target != nil && d.target.Product == jdbcurl.StarRocks:
		return StarRocksTypes
	}
	return Types
}

// Declare implements dialect.Types. A column of MySQL keeps its type.
func (d family) Declare(c record.Column, native bool) (string, error) {
	types := d.TypeTable()
	if kept, ok := d.Kept(c); ok && types == Types && c.Numeral == nil {
		return kept, nil
	}
	if t := c.Type; t.Kind == record.Decimal && t.Scale > maxScale {
		return "", advice.Errorf("column %s: MySQL keeps at most %d digits after the decimal point, %s has %d; "+
			"round it %s", advice.Column(c.Name), maxScale, advice.Plain(t), t.Scale, fit.InTransform)
	}
	return types.Declare(c, native)
}

const (
	firstDay   = "0001-01-01 00:00:00"
	lastMoment = "9999-12-31 23:59:59.999999"
)

var (
	timestampKinds = typemap.Of(record.Timestamp, record.TimestampTZ)
	jsonClasses    = []typemap.Class{typemap.JSONValues, typemap.Arrays, typemap.Maps, typemap.Rows}

	commonRules = []typemap.Rule{
		{Kinds: typemap.Of(record.TinyInt), Creates: "TINYINT"},
		{Kinds: typemap.Of(record.SmallInt), Creates: "SMALLINT"},
		{Kinds: typemap.Of(record.Int), Creates: "INT"},
		{Kinds: typemap.Of(record.BigInt), Creates: "BIGINT"},
		{Kinds: typemap.Of(record.Float), Creates: "FLOAT"},
		{Kinds: typemap.Of(record.Double), Creates: "DOUBLE"},
		{Kinds: typemap.Of(record.Decimal), Creates: "DECIMAL({p},{s})"},
		{Kinds: typemap.Of(record.Date), Creates: "DATE"},
	}
	datetimeRules = []typemap.Rule{
		{Kinds: timestampKinds, If: dialect.BelowMicroseconds, Creates: "DATETIME({digits})"},
		{Kinds: timestampKinds, Creates: "DATETIME(6)"},
	}

	commonTypes = []typemap.Type{
		{Names: []string{"tinyint", "boolean"}, Holds: []typemap.Class{typemap.Integers, typemap.Booleans},
			Min: "-128", Max: "127"},
		dialect.Integer("-32768", "32767", "smallint"),
		dialect.Integer("-2147483648", "2147483647", "int"),
		dialect.Integer("-9223372036854775808", "9223372036854775807", "bigint"),
		{Names: []string{"float"}, Holds: []typemap.Class{typemap.Floats}, Bits: 32},
		{Names: []string{"double"}, Holds: []typemap.Class{typemap.Floats}, Bits: 64},
		{Names: []string{"decimal"}, Holds: []typemap.Class{typemap.Decimals, typemap.Integers},
			Note: "30 digits after the point"},
		{Names: []string{"date"}, Holds: []typemap.Class{typemap.Dates}, Min: "0001-01-01", Max: "9999-12-31"},
		{Names: []string{"datetime"}, Holds: []typemap.Class{typemap.LocalTimes}, Sized: true, Min: firstDay, Max: lastMoment},
	}
)

func stampType(c record.Column) string {
	if dialect.BelowMicroseconds.Holds(c) {
		return fmt.Sprintf("TIMESTAMP(%d)", c.Type.Scale)
	}
	return "TIMESTAMP(6)"
}
