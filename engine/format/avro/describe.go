package avro

import (
	"fmt"
	"strings"

	"github.com/twmb/avro"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// style says how the types of columns are written.
type style struct {
	nulls    bool // fields may be null: their types are unions with null
	elements bool // so may elements of arrays and values of maps
	notNull  bool // but not the columns that are declared NOT NULL
	micros   bool // timestamps have microseconds, not milliseconds
	file     bool // timestamps keep their nanoseconds, and UUIDs have their logical type
	records  *int // counts the nested records to give each its own name; if nil, they are named by their fields
}

// recordName is the name of the record in SeaTunnel.
const recordName = "SeaTunnelRecord"

// describe returns the schema for the columns of a table.
func (s style) describe(columns []record.Column) (*avro.Schema, error) {
	top := avro.SchemaNode{Type: "record", Name: recordName}
	for _, c := range columns {
		t, err := s.typeOf(c.Name, c.Type)
		if err != nil {
			return nil, fmt.Errorf("column %q: %w", c.Name, err)
		}
		if s.file && c.Type.Kind == record.String && c.Content == record.UUID {
			t.LogicalType = "uuid"
		}
		f := avro.SchemaField{Name: c.Name, Type: t, Doc: c.Comment}
		if s.nulls && !(s.notNull && c.NotNull) {
			f.Type, f.HasDefault = orNull(t), true
		}
		top.Fields = append(top.Fields, f)
	}
	return top.Schema(avro.WithLaxNames(nil))
}

func orNull(t avro.SchemaNode) avro.SchemaNode {
	if t.Type == "null" {
		return t
	}
	return avro.SchemaNode{Type: "union", Branches: []avro.SchemaNode{{Type: "null"}, t}}
}

// plainTypes are the types of columns that need no more than a name.
var plainTypes = map[record.Kind]avro.SchemaNode{
	record.Null: {Type: "null"}, record.String: {Type: "string"}, record.Boolean: {Type: "boolean"},
	record.TinyInt: {Type: "int"}, record.SmallInt: {Type: "int"}, record.Int: {Type: "int"}, record.BigInt: {Type: "long"},
	record.Float: {Type: "float"}, record.Double: {Type: "double"}, record.Bytes: {Type: "bytes"},
	record.BinaryVector: {Type: "bytes"}, record.Float16Vector: {Type: "bytes"}, record.BFloat16Vector: {Type: "bytes"},
	record.Date:        {Type: "int", LogicalType: "date"},
	record.Time:        {Type: "long", LogicalType: "time-micros"},
	record.Timestamp:   {Type: "long", LogicalType: "local-timestamp-millis"},
	record.TimestampTZ: {Type: "long", LogicalType: "timestamp-micros"},
	record.FloatVector: {Type: "array", Items: &avro.SchemaNode{Type: "float"}},
}

// typeOf returns the type of a column or field. SeaTunnel names the record of a ROW by its field.
func (s style) typeOf(name string, t record.Type) (avro.SchemaNode, error) {
	if plain, ok := plainTypes[t.Kind]; ok {
		if s.micros && t.Kind == record.Timestamp {
			plain.LogicalType = "local-timestamp-micros"
		}
		if s.file && t.Nanos() && t.Kind != record.Time {
			plain.LogicalType = strings.Replace(plain.LogicalType, "micros", "nanos", 1)
		}
		return plain, nil
	}
	switch t.Kind {
	case record.Decimal:
		return avro.SchemaNode{Type: "bytes", LogicalType: "decimal", Precision: t.Precision, Scale: t.Scale}, nil
	case record.Array:
		items, err := s.typeOf(name, *t.Elem)
		if s.elements {
			items = orNull(items)
		}
		return avro.SchemaNode{Type: "array", Items: &items}, err
	case record.Map:
		if t.Key.Kind != record.String {
			return avro.SchemaNode{}, advice.Errorf("the keys of an Avro map must be strings, not %s; convert them %s", t.Key, fit.InSQL)
		}
		values, err := s.typeOf(name, *t.Elem)
		if s.elements {
			values = orNull(values)
		}
		return avro.SchemaNode{Type: "map", Values: &values}, err
	case record.Row:
		row := avro.SchemaNode{Type: "record", Name: name}
		if s.records != nil {
			*s.records++
			row.Name = fmt.Sprintf("Row%d", *s.records)
		}
		for _, f := range t.Fields {
			inner, err := s.typeOf(name+"_"+f.Name, f.Type)
			if err != nil {
				return row, fmt.Errorf("field %q: %w", f.Name, err)
			}
			if s.nulls {
				inner = orNull(inner)
			}
			row.Fields = append(row.Fields, avro.SchemaField{Name: f.Name, Type: inner, HasDefault: s.nulls})
		}
		return row, nil
	}
	return avro.SchemaNode{}, fmt.Errorf("the format avro has no type for %s", t)
}
