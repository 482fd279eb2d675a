package datafile

import (
	"fmt"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	ice "github.com/apache/iceberg-go"
	"github.com/google/uuid"

	"seikan/engine/format/codec/parquet"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

var primitives = []struct {
	stored ice.Type
	read   record.Type
}{
	{ice.BooleanType{}, record.Of(record.Boolean)}, {ice.Int32Type{}, record.Of(record.Int)}, {ice.Int64Type{}, record.Of(record.BigInt)},
	{ice.Float32Type{}, record.Of(record.Float)}, {ice.Float64Type{}, record.Of(record.Double)},
	{ice.StringType{}, record.Of(record.String)}, {ice.BinaryType{}, record.Of(record.Bytes)},
	{ice.UUIDType{}, record.Of(record.String)},
	{ice.DateType{}, record.Of(record.Date)}, {ice.TimeType{}, record.Of(record.Time)},
	{ice.TimestampType{}, record.Of(record.Timestamp)}, {ice.TimestampTzType{}, record.Of(record.TimestampTZ)},
	{ice.TimestampNsType{}, record.Type{Kind: record.Timestamp, Scale: 9}}, {ice.TimestampTzNsType{}, record.Type{Kind: record.TimestampTZ, Scale: 9}},
}

func children(t ice.Type) []ice.NestedField {
	if nested, ok := t.(ice.NestedType); ok {
		return nested.Fields()
	}
	return nil
}

// Column describes the values of a field. UUIDs are strings.
func Column(f ice.NestedField) (c fit.Column, _ error) {
	var parts []fit.Column
	for _, child := range children(f.Type) {
		part, err := Column(child)
		if err != nil {
			return c, fmt.Errorf("column %s: %w", f.Name, err)
		}
		if _, named := f.Type.(*ice.StructType); !named {
			part.Name = ""
		}
		parts = append(parts, part)
	}
	switch t := f.Type.(type) {
	case *ice.ListType:
		c = fit.Nested(record.Array, parts...)
	case *ice.MapType:
		c = fit.Nested(record.Map, parts...)
	case *ice.StructType:
		c = fit.Nested(record.Row, parts...)
	case ice.DecimalType:
		c.Type = record.DecimalOf(t.Precision(), t.Scale())
	case ice.TimeType:
		c.Type = record.Of(record.Time)
		c.Max = (24 * time.Hour).Microseconds() - 1
	case ice.FixedType:
		c.Type = record.Of(record.Bytes)
		c.Accepts = func(a arrow.Array, row int) bool { return a.(*array.Binary).ValueLen(row) == t.Len() }
	case ice.UUIDType:
		c.Type = record.Of(record.String)
		c.Spell = func(text string) (string, bool) {
			id, err := uuid.Parse(text)
			return id.String(), err == nil
		}
	default:
		for _, p := range primitives {
			if p.stored.Equals(t) {
				c.Type = p.read
			}
		}
		if c.Type.Kind == record.Null {
			return c, retry.Permanent(fmt.Errorf("column %s has the unsupported type %s", f.Name, t))
		}
	}
	c.Name = f.Name
	c.Declared = f.Type.String()
	c.NotNull = f.Required
	if f.Required {
		c.Declared += " (required)"
	}
	return c.Within(Types.Limits(f.Type.String())), nil
}

// ContentOf returns what the texts of a type, or of its elements, are.
func ContentOf(t ice.Type) record.Content {
	switch t := t.(type) {
	case ice.UUIDType:
		return record.UUID
	case *ice.ListType:
		return ContentOf(t.Element)
	}
	return ""
}

// Schema returns the schema of batches with some fields.
func Schema(fields []ice.NestedField) (*record.Schema, error) {
	s := &record.Schema{}
	for _, f := range fields {
		c, err := Column(f)
		if err != nil {
			return nil, err
		}
		s.Columns = append(s.Columns, record.Column{Name: f.Name, Type: c.Type, NotNull: f.Required, Comment: f.Doc})
	}
	return s.Freeze(), nil
}

// IDs returns the IDs of fields.
func IDs(fields []ice.NestedField) (ids []int) {
	for _, f := range fields {
		ids = append(ids, f.ID)
	}
	return ids
}

// Index returns the position of the field with an ID, or -1.
func Index(fields []ice.NestedField, id int) int {
	return slices.IndexFunc(fields, func(f ice.NestedField) bool { return f.ID == id })
}

func parquetFields(fields []ice.NestedField) (out []parquet.Field) {
	for _, f := range fields {
		fixed, _ := f.Type.(ice.FixedType)
		out = append(out, parquet.Field{ID: int32(f.ID), Required: f.Required, Width: fixed.Len(), UUID: f.Type.Equals(ice.UUIDType{}), Children: parquetFields(children(f.Type))})
	}
	return out
}
