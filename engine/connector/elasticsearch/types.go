package elasticsearch

import (
	"cmp"
	"math"
	"strings"

	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// The names in types that stand for more than the type of a field.
const (
	// preciseDate is a date with a subfield of the type date_nanos. That type alone would refuse the times before 1970.
	preciseDate = "date with nanos"
	notIndexed  = "object with enabled = false"
)

const (
	firstDate = "0001-01-01 00:00:00"
	lastDate  = "9999-12-31 23:59:59.999999"
)

var (
	strs       = typemap.Of(record.String)
	timestamps = typemap.Of(record.Timestamp, record.TimestampTZ)

	integers = []typemap.Class{typemap.Integers}
	floats   = []typemap.Class{typemap.Floats, typemap.Decimals, typemap.Integers}
	times    = []typemap.Class{typemap.Instants, typemap.LocalTimes, typemap.Dates}

	isNumeral = typemap.Condition{
		Text:  "with numbers that may exceed a decimal",
		Holds: func(c record.Column) bool { return c.Numeral != nil && !c.Numeral.OnlyText },
	}
	hasMicroseconds = typemap.Condition{
		Text:  "with more than milliseconds",
		Holds: func(c record.Column) bool { return cmp.Or(c.Type.Scale, 6) > 3 },
	}
)

// types has no rule for arrays, because every field takes an array of its values. Its limits are those of searches: _source
// keeps all digits.
var types = &typemap.Table{
	System: "Elasticsearch",
	Rules: []typemap.Rule{
		{Kinds: typemap.Of(record.Boolean), Creates: "boolean"},
		{Kinds: typemap.Of(record.TinyInt), Creates: "byte"},
		{Kinds: typemap.Of(record.SmallInt), Creates: "short"},
		{Kinds: typemap.Of(record.Int), Creates: "integer"},
		{Kinds: typemap.Of(record.BigInt), Creates: "long"},
		{Kinds: typemap.Of(record.Float), Creates: "float"},
		{Kinds: typemap.Of(record.Double, record.Decimal), Creates: "double"},
		{Kinds: strs, Native: true, If: isNumeral, Creates: "double"},
		{Kinds: strs, Native: true, Content: record.UUID, Creates: "keyword"},
		{Kinds: strs, Native: true, Content: record.ObjectID, Creates: "keyword"},
		{Kinds: strs, Native: true, Content: record.JSON, Creates: "flattened"},
		{Kinds: strs, Creates: "text"},
		{Kinds: timestamps, Native: true, If: hasMicroseconds, Creates: preciseDate},
		{Kinds: typemap.Of(record.Date, record.Timestamp, record.TimestampTZ), Creates: "date"},
		{Kinds: typemap.Of(record.Time, record.Null), Creates: "keyword"},
		{Kinds: typemap.Of(record.Map, record.Row), Creates: "object"},
		{Kinds: typemap.Of(record.Bytes, record.BinaryVector, record.Float16Vector, record.BFloat16Vector), Creates: "binary"},
		{Kinds: typemap.Of(record.FloatVector), Creates: "dense_vector"},
		{Kinds: typemap.Of(record.SparseFloatVector), Creates: notIndexed},
	},
	Types: []typemap.Type{
		{Names: []string{"boolean"}, Holds: []typemap.Class{typemap.Booleans}},
		{Names: []string{"byte"}, Holds: integers, Min: "-128", Max: "127"},
		{Names: []string{"short"}, Holds: integers, Min: "-32768", Max: "32767"},
		{Names: []string{"integer"}, Holds: integers, Min: "-2147483648", Max: "2147483647"},
		{Names: []string{"long"}, Holds: integers, Min: "-9223372036854775808", Max: "9223372036854775807"},
		{Names: []string{"unsigned_long"}, Holds: integers, Min: "0", Max: "18446744073709551615"},
		{Names: []string{"half_float"}, Holds: floats, Min: "-65504", Max: "65504", Note: "3 digits"},
		{Names: []string{"float"}, Holds: floats, Bits: 32, Note: "6 digits"},
		{Names: []string{"double"}, Holds: floats, Bits: 64, Note: "15 digits"},
		{Names: []string{"scaled_float"}, Holds: floats, Note: "multiples of 1 / `scaling_factor`"},
		{Names: []string{"text", "match_only_text"}, Holds: []typemap.Class{typemap.Texts},
			Note: "a new field has the subfield `keyword`"},
		{Names: []string{"keyword", "wildcard"},
			Holds: []typemap.Class{typemap.Texts, typemap.UUIDs, typemap.ObjectIDs, typemap.Times,
				typemap.Integers, typemap.Booleans}},
		{Names: []string{"date"}, Holds: times, Min: firstDate, Max: lastDate, Digits: 3, Note: "milliseconds"},
		{Names: []string{preciseDate}, Holds: times, Min: firstDate, Max: lastDate, Digits: 9,
			Note: "a `date` whose subfield `nanos` is a `date_nanos` with the times from 1970 to 2262"},
		{Names: []string{"date_nanos"}, Holds: times, Min: "1970-01-01 00:00:00", Max: "2262-04-11 23:47:16.854775", Digits: 9},
		{Names: []string{"flattened", "flat_object"}, Holds: []typemap.Class{typemap.JSONValues, typemap.Maps, typemap.Rows},
			Note: "a new field is a `keyword` instead if its first values are not objects"},
		{Names: []string{"object", "nested"}, Holds: []typemap.Class{typemap.Rows, typemap.Maps, typemap.JSONValues}},
		{Names: []string{notIndexed}, Holds: []typemap.Class{typemap.Maps, typemap.Rows, typemap.JSONValues}},
		{Names: []string{"binary"}, Holds: []typemap.Class{typemap.Bytes}},
		{Names: []string{"dense_vector"}, Holds: []typemap.Class{typemap.Arrays},
			Note: "a new field is a `float` before Elasticsearch 8.11 and in OpenSearch"},
	},
}

// elementOf returns the column of the innermost elements of an ARRAY, and any other column unchanged.
func elementOf(c record.Column) record.Column {
	for c.Type.Kind == record.Array {
		c.Type = *c.Type.Elem
	}
	return c
}

// fieldFor returns the mapping of a new field that gets JSON as text. vector is the server's type for vectors.
func fieldFor(c record.Column, native bool, vector string) (field, error) {
	if c.Type.Kind == record.Array {
		vector = "float"
	}
	c = elementOf(c)
	if c.Content == record.JSON {
		c.Content = ""
	}
	declared, err := types.Declare(c, native)
	if declared == "dense_vector" {
		declared = vector
	}
	f := fieldNamed(declared)
	if err != nil || c.Type.Kind != record.Row {
		return f, err
	}
	f.Properties = map[string]field{}
	for _, member := range c.Type.Fields {
		f.Properties[member.Name], err = fieldFor(record.Column{Name: member.Name, Type: member.Type}, native, vector)
		if err != nil {
			return field{}, err
		}
	}
	return f, nil
}

// fieldNamed returns the mapping for the name of a type.
func fieldNamed(declared string) field {
	switch declared {
	case "text": // as with dynamic mapping
		return field{Type: "text", Fields: map[string]field{"keyword": {Type: "keyword", IgnoreAbove: 256}}}
	case preciseDate:
		return field{Type: "date", Fields: map[string]field{"nanos": {Type: "date_nanos", IgnoreMalformed: true}}}
	case notIndexed:
		return field{Enabled: new(false)}
	}
	return field{Type: declared}
}

// chosenType returns the type that the job has chosen for a column, or "". Without native types, the choice is meant for
// another sink of the job.
func chosenType(c record.Column, native bool) string {
	if !native {
		return ""
	}
	return strings.ToLower(strings.TrimSpace(c.Sink))
}

// declared returns the name of a field's type in types.
func (f field) declared() string {
	for _, sub := range f.Fields {
		if f.Type == "date" && sub.Type == "date_nanos" {
			return preciseDate
		}
	}
	if f.disabled() {
		return notIndexed
	}
	return cmp.Or(f.Type, "object")
}

// precision returns the digits by which a field is searched. A double is the best type for any number, so it has no limit.
func (f field) precision() fit.Precision {
	places := math.Log10(f.Scaling)
	switch {
	case f.Type == "double":
		return fit.Precision{}
	case f.Type == "scaled_float" && math.Pow10(int(math.Round(places))) == f.Scaling:
		return fit.Precision{Kind: record.Decimal, Fixed: true, Scale: int(math.Round(places))}
	}
	return types.Limits(f.declared()).Precision
}
