package sqlite

import (
	"fmt"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// exactDigits is the number of decimal digits that SQLite preserves.
const exactDigits = 15

// Types are those of SQLite. Their names tell a reader what the values are; SQLite itself enforces no range.
var Types = &typemap.Table{
	System: "SQLite",
	Rules: []typemap.Rule{
		{Kinds: dialect.TextKinds, Creates: "TEXT"},
		// As the only key column, an INTEGER is the row ID, which is the fastest key.
		{Kinds: typemap.Of(record.BigInt), Creates: "INTEGER"},
		{Kinds: typemap.Of(record.Decimal), Creates: "DECIMAL_TEXT({p},{s})", If: typemap.Condition{
			Text:  fmt.Sprintf("with more than %d digits", exactDigits),
			Holds: func(c record.Column) bool { return c.Type.Precision > exactDigits },
		}},
		{Kinds: typemap.Of(record.Decimal), Creates: "DECIMAL({p},{s})"},
		{Kinds: typemap.Of(record.Bytes), Creates: "BLOB"},
		{Kinds: dialect.NestedKinds, Creates: "JSON"},
		{
			Kinds: typemap.Of(record.Boolean, record.TinyInt, record.SmallInt, record.Int, record.Float, record.Double,
				record.Date, record.Time, record.Timestamp, record.TimestampTZ),
			Creates: "the same name",
			Spell:   ownName,
		},
	},
	Types: []typemap.Type{
		dialect.Holding([]string{"TEXT", "VARCHAR", "CHAR", "CLOB", "DECIMAL_TEXT"},
			typemap.Texts, typemap.UUIDs, typemap.ObjectIDs, typemap.JSONValues, typemap.Dates, typemap.Times,
			typemap.LocalTimes, typemap.Instants, typemap.Arrays, typemap.Maps, typemap.Rows),
		dialect.Holding([]string{"INTEGER", "INT", "TINYINT", "SMALLINT", "BIGINT", "BOOLEAN"},
			typemap.Integers, typemap.Booleans),
		{Names: []string{"DOUBLE", "FLOAT", "REAL"}, Holds: []typemap.Class{typemap.Floats}, Bits: 64, Infinite: true,
			NoNaN: true, Note: "no NaN"},
		{Names: []string{"DECIMAL", "NUMERIC"}, Holds: []typemap.Class{typemap.Decimals, typemap.Integers},
			Note: "64-bit integers, or 15 to 17 significant digits"},
		dialect.Holding([]string{"BLOB"}, typemap.Bytes),
		dialect.Holding([]string{"DATE"}, typemap.Dates),
		{Names: []string{"TIME"}, Holds: []typemap.Class{typemap.Times}, Digits: 9},
		{Names: []string{"TIMESTAMP", "DATETIME", "TIMESTAMP_TZ"}, Holds: []typemap.Class{typemap.LocalTimes, typemap.Instants},
			Digits: 9},
		dialect.Holding([]string{"JSON"}, typemap.JSONValues, typemap.Arrays, typemap.Maps, typemap.Rows),
	},
}

// TypeTable implements dialect.Types.
func (files) TypeTable() *typemap.Table { return Types }

// Declare implements dialect.Types.
func (files) Declare(c record.Column, native bool) (string, error) { return Types.Declare(c, native) }

func ownName(c record.Column) string {
	if t := c.Type; t.Kind.Temporal() && t.Kind != record.Date && t.Scale > 0 {
		return fmt.Sprintf("%s(%d)", t.Kind, t.Scale)
	}
	return c.Type.Kind.String()
}
