package postgres

import (
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// The types of PostgreSQL, which Greenplum, Kingbase and openGauss share, and those of the databases that differ.
var (
	Types = &typemap.Table{
		System: string(jdbcurl.PostgreSQL),
		Rules:  slices.Concat(sourceRules, []typemap.Rule{plainJSON}, otherRules),
		Types:  storedTypes,
	}
	// An INTEGER of CockroachDB has 64 bits, and its JSON is JSONB.
	CockroachTypes = &typemap.Table{
		System: string(jdbcurl.CockroachDB),
		Rules:  slices.Concat(sourceRules, []typemap.Rule{{Kinds: typemap.Of(record.Int), Creates: "INT4"}}, otherRules),
		Types:  storedTypes,
	}
	// A TEXT of Redshift has only 256 bytes, and its times always have microseconds.
	RedshiftTypes = &typemap.Table{
		System: string(jdbcurl.Redshift),
		Rules: slices.Concat([]typemap.Rule{{
			Kinds:   slices.Concat(dialect.TextKinds, dialect.NestedKinds),
			Creates: "`VARCHAR` with four bytes for each character, at most 65,535",
			Spell:   redshiftText,
		}}, scalarRules),
		Types: append(slices.Clip(scalarTypes), dialect.Holding([]string{"varchar", "character varying", "character", "text"},
			typemap.Texts, typemap.UUIDs, typemap.ObjectIDs, typemap.JSONValues, typemap.Arrays, typemap.Maps, typemap.Rows)),
	}
)

// TypeTable implements dialect.Types.
func (d family) TypeTable() *typemap.Table {
	switch {
	case d.target != nil && d.target.Product == jdbcurl.CockroachDB:
		return CockroachTypes
	case d.target != nil && d.target.Product == jdbcurl.Redshift:
		return RedshiftTypes
	}
	return Types
}

// Declare implements dialect.Types.
func (d family) Declare(c record.Column, native bool) (string, error) {
	return d.TypeTable().Declare(c, native)
}

// maxVarchar is the maximum length of character varying.
const maxVarchar = 10485760

var stringKind = typemap.Of(record.String)

// sourceRules depend on what the source says about a text.
var sourceRules = []typemap.Rule{
	{Kinds: dialect.TextKinds, If: dialect.IsNumeral, Creates: "`NUMERIC` with the source's digits", Spell: numeralType},
	{
		Kinds:   dialect.TextKinds,
		If:      typemap.Condition{Text: "that has a type such as `uuid`, `jsonb` or `inet` in PostgreSQL", Holds: hasOwnText},
		Creates: "that type",
		Spell:   func(c record.Column) string { return c.Source },
	},
	{Kinds: stringKind, Content: record.UUID, Native: true, Creates: "UUID"},
	{Kinds: stringKind, Content: record.JSON, Native: true, Creates: "JSONB", If: typemap.Condition{
		Text:  "that the source stores parsed, as MySQL, MongoDB and ClickHouse do",
		Holds: func(c record.Column) bool { return c.Source == dialect.ParsedJSON },
	}},
}

// plainJSON keeps the text of a document, whose repeated keys JSONB would drop.
var plainJSON = typemap.Rule{Kinds: stringKind, Content: record.JSON, Native: true, Creates: "JSON"}

var showsInstants = typemap.Condition{
	Text:  "that shows instants in a time zone",
	Holds: typemap.WantsInstants,
}

var otherRules = slices.Concat([]typemap.Rule{
	{Kinds: dialect.TextKinds, If: dialect.UpTo(maxVarchar, "10,485,760"), Creates: "VARCHAR({length})"},
	{Kinds: dialect.TextKinds, Creates: "TEXT"},
	{Kinds: typemap.Of(record.Bytes), Creates: "BYTEA"},
	{Kinds: typemap.Of(record.Timestamp), Native: true, If: showsInstants, Creates: "TIMESTAMPTZ"},
	{Kinds: typemap.Of(record.Time), If: dialect.BelowMicroseconds, Creates: "TIME({digits})"},
	{Kinds: typemap.Of(record.Timestamp), If: dialect.BelowMicroseconds, Creates: "TIMESTAMP({digits})"},
	{Kinds: typemap.Of(record.TimestampTZ), If: dialect.BelowMicroseconds, Creates: "TIMESTAMPTZ({digits})"},
}, scalarRules, []typemap.Rule{
	{Kinds: typemap.Of(record.Array), If: typemap.Condition{Text: "of scalar values", Holds: hasScalars}, Creates: "{element}[]"},
	{Kinds: dialect.NestedKinds, Creates: "JSONB"},
})

var scalarRules = []typemap.Rule{
	{Kinds: typemap.Of(record.Boolean), Creates: "BOOLEAN"},
	{Kinds: typemap.Of(record.TinyInt, record.SmallInt), Creates: "SMALLINT"},
	{Kinds: typemap.Of(record.Int), Creates: "INTEGER"},
	{Kinds: typemap.Of(record.BigInt), Creates: "BIGINT"},
	{Kinds: typemap.Of(record.Float), Creates: "REAL"},
	{Kinds: typemap.Of(record.Double), Creates: "DOUBLE PRECISION"},
	{Kinds: typemap.Of(record.Decimal), Creates: "NUMERIC({p},{s})"},
	{Kinds: typemap.Of(record.Date), Creates: "DATE"},
	{Kinds: typemap.Of(record.Time), Creates: "TIME"},
	{Kinds: typemap.Of(record.Timestamp), Creates: "TIMESTAMP"},
	{Kinds: typemap.Of(record.TimestampTZ), Creates: "TIMESTAMPTZ"},
}

const longAgo = "from 4713 BC, and the infinities"

var scalarTypes = []typemap.Type{
	dialect.Holding([]string{"boolean"}, typemap.Booleans),
	dialect.Integer("-32768", "32767", "smallint"),
	dialect.Integer("-2147483648", "2147483647", "integer", "int4"),
	dialect.Integer("-9223372036854775808", "9223372036854775807", "bigint"),
	{Names: []string{"real"}, Holds: []typemap.Class{typemap.Floats}, Bits: 32, Infinite: true},
	{Names: []string{"double precision"}, Holds: []typemap.Class{typemap.Floats}, Bits: 64, Infinite: true},
	{Names: []string{"numeric"}, Holds: []typemap.Class{typemap.Decimals, typemap.Integers}, Infinite: true,
		Note: "NaN; the infinities only without a precision"},
	{Names: []string{"date"}, Holds: []typemap.Class{typemap.Dates}, Infinite: true, Note: longAgo},
	{Names: []string{"time", "time without time zone"}, Holds: []typemap.Class{typemap.Times}, Digits: 6, Sized: true},
	{Names: []string{"timestamp", "timestamp without time zone"}, Holds: []typemap.Class{typemap.LocalTimes},
		Digits: 6, Sized: true, Infinite: true, Note: longAgo},
	{Names: []string{"timestamptz", "timestamp with time zone"}, Holds: []typemap.Class{typemap.Instants},
		Digits: 6, Sized: true, Infinite: true, Note: longAgo},
}

var storedTypes = append(slices.Clip(scalarTypes),
	dialect.Holding([]string{"text"}, typemap.Texts, typemap.ObjectIDs),
	dialect.Holding([]string{"varchar", "character varying", "character"}, typemap.Texts, typemap.ObjectIDs),
	dialect.Holding([]string{"bytea"}, typemap.Bytes),
	dialect.Holding([]string{"uuid"}, typemap.UUIDs),
	dialect.Holding([]string{"json"}, typemap.JSONValues, typemap.Arrays, typemap.Maps, typemap.Rows),
	typemap.Type{Names: []string{"jsonb"}, Holds: []typemap.Class{typemap.JSONValues, typemap.Arrays, typemap.Maps, typemap.Rows},
		Note: "refuses `\\u0000`; keeps the last of repeated keys"},
	typemap.Type{Names: []string{"[]"}, Holds: []typemap.Class{typemap.Arrays}, Infinite: true},
)

func hasOwnText(c record.Column) bool {
	base, _, _ := strings.Cut(c.Source, "(")
	return slices.Contains(pgTexts, base)
}

func hasScalars(c record.Column) bool {
	return c.Type.Elem.Kind != record.Null && !slices.Contains(dialect.NestedKinds, c.Type.Elem.Kind)
}

func numeralType(c record.Column) string {
	if c.Numeral.Precision == 0 {
		return "NUMERIC"
	}
	return fmt.Sprintf("NUMERIC(%d,%d)", c.Numeral.Precision, c.Numeral.Scale)
}

// maxRedshiftText is the greatest length of a VARCHAR, in bytes.
const maxRedshiftText = 65535

func redshiftText(c record.Column) string {
	size := int64(maxRedshiftText)
	if c.Length != nil && *c.Length > 0 {
		size = min(*c.Length*4, size)
	}
	return fmt.Sprintf("VARCHAR(%d)", size)
}
