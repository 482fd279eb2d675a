package clickhouse

import (
	"fmt"
	"math/big"
	"slices"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// maxDigits is the greatest precision of a Decimal.
const maxDigits = 76

var (
	timestampKinds = typemap.Of(record.Timestamp, record.TimestampTZ)
	moments        = []typemap.Class{typemap.Instants, typemap.LocalTimes}
)

var types = &typemap.Table{
	System: "ClickHouse", Part: declarePart, Unwrap: unwrap, PlainVectors: true,
	Rules: []typemap.Rule{
		{Kinds: typemap.Of(record.Boolean), Creates: "Bool"},
		{Kinds: typemap.Of(record.TinyInt), Creates: "Int8"},
		{Kinds: typemap.Of(record.SmallInt), Creates: "Int16"},
		{Kinds: typemap.Of(record.Int), Creates: "Int32"},
		{Kinds: typemap.Of(record.BigInt), Creates: "Int64"},
		{Kinds: typemap.Of(record.Float), Creates: "Float32"},
		{Kinds: typemap.Of(record.Double), Creates: "Float64"},
		{Kinds: typemap.Of(record.Decimal), Creates: "Decimal({p}, {s})"},
		{Kinds: typemap.Of(record.String), Native: true, Creates: "`Decimal(p, s)`", Spell: declareNumeral,
			If: typemap.Condition{Text: "for a decimal of 39 to 76 digits", Holds: isWideDecimal}},
		{Kinds: typemap.Of(record.String), Content: record.UUID, Native: true, Creates: "UUID"},
		{Kinds: typemap.Of(record.String, record.Bytes, record.Time, record.Null), Creates: "String"},
		{Kinds: typemap.Of(record.Date), Creates: "Date32"},
		{Kinds: timestampKinds, Creates: "DateTime64(9, 'UTC')",
			If: typemap.Condition{Text: "with nanoseconds", Holds: func(c record.Column) bool { return c.Type.Nanos() }}},
		{Kinds: timestampKinds, Creates: "DateTime64(6, 'UTC')"},
		{Kinds: typemap.Of(record.Array), Creates: "Array({element})"},
		{Kinds: typemap.Of(record.Map), Creates: "Map({key}, {element})"},
		{Kinds: typemap.Of(record.Row), Creates: "Tuple({fields})"},
	},
	Types: slices.Concat(integerTypes(), []typemap.Type{
		{Names: []string{"Bool"}, Holds: []typemap.Class{typemap.Booleans}},
		{Names: []string{"Float32"}, Holds: []typemap.Class{typemap.Floats}, Bits: 32, Infinite: true},
		{Names: []string{"Float64"}, Holds: []typemap.Class{typemap.Floats}, Bits: 64, Infinite: true},
		{Names: []string{"Decimal"}, Holds: []typemap.Class{typemap.Decimals}, Note: "up to 76 digits"},
		{Names: []string{"Date"}, Holds: []typemap.Class{typemap.Dates}, Min: "1970-01-01", Max: "2149-06-06"},
		{Names: []string{"Date32"}, Holds: []typemap.Class{typemap.Dates}, Min: "1900-01-01", Max: "2299-12-31"},
		{Names: []string{"DateTime"}, Holds: moments, Min: "1970-01-01 00:00:00", Max: "2106-02-07 06:28:15"},
		{Names: []string{"DateTime64"}, Holds: moments, Min: "1900-01-01 00:00:00", Max: "2299-12-31 23:59:59.999999", Sized: true,
			Note: "until 2262 with more than 6 digits; otherwise the years 1 to 9999 in UTC on a recent server"},
		{Names: []string{"String", "FixedString"},
			Holds: []typemap.Class{typemap.Texts, typemap.Bytes, typemap.JSONValues, typemap.ObjectIDs}},
		{Names: []string{"Enum8", "Enum16", "IPv4", "IPv6"}, Holds: []typemap.Class{typemap.Texts}},
		{Names: []string{"UUID"}, Holds: []typemap.Class{typemap.UUIDs}},
		{Names: []string{"JSON"}, Holds: []typemap.Class{typemap.JSONValues}, Note: "only objects; drops nulls and empty objects"},
		{Names: []string{"Array", "Nested"}, Holds: []typemap.Class{typemap.Arrays}, Note: "null becomes empty"},
		{Names: []string{"Map"}, Holds: []typemap.Class{typemap.Maps}, Note: "null becomes empty"},
		{Names: []string{"Tuple"}, Holds: []typemap.Class{typemap.Rows}, Note: "null becomes empty"},
	}),
}

// integerTypes returns the signed and the unsigned integers of each size.
func integerTypes() (out []typemap.Type) {
	holds := []typemap.Class{typemap.Integers}
	below := func(bits uint) string { return new(big.Int).Sub(powerOfTwo(bits), big.NewInt(1)).String() }
	for _, bits := range []uint{8, 16, 32, 64, 128, 256} {
		least := "-" + powerOfTwo(bits-1).String()
		out = append(out,
			typemap.Type{Names: []string{fmt.Sprint("Int", bits)}, Holds: holds, Min: least, Max: below(bits - 1)},
			typemap.Type{Names: []string{fmt.Sprint("UInt", bits)}, Holds: holds, Min: "0", Max: below(bits)})
	}
	return out
}

func powerOfTwo(n uint) *big.Int { return new(big.Int).Lsh(big.NewInt(1), n) }

func isWideDecimal(c record.Column) bool {
	return c.Numeral != nil && c.Numeral.Precision > 0 && c.Numeral.Precision <= maxDigits
}

func declareNumeral(c record.Column) string {
	return fmt.Sprintf("Decimal(%d, %d)", c.Numeral.Precision, c.Numeral.Scale)
}

// declare returns the type of a new column, with its nullability.
func declare(c record.Column, native bool) (string, error) {
	declared, err := types.Declare(c, native)
	return nullable(c, declared), err
}

// nullable completes the type of a column that may be null. Arrays, maps and tuples cannot be null.
func nullable(c record.Column, declared string) string {
	if c.NotNull || fit.Plain(c.Type).Kind >= record.Array {
		return declared
	}
	return "Nullable(" + declared + ")"
}

func declarePart(part record.Column, declared string) string {
	if part.Name == "" {
		return nullable(part, declared)
	}
	return quote(part.Name) + " " + nullable(part, declared)
}

// cast returns an expression as the type in which the server exchanges the values of t.
func cast(expression string, t record.Type) string {
	declared, _ := declare(record.Column{Type: t}, false) // each kind has a rule
	return "CAST(" + expression + " AS " + declared + ")"
}

// unwrap returns the type of the values that a declared type has, apart from null.
func unwrap(declared string) string {
	switch name, args, _ := warehouse.SplitCall(declared); name {
	case "Nullable", "LowCardinality", "SimpleAggregateFunction":
		return unwrap(args[len(args)-1])
	}
	return declared
}
