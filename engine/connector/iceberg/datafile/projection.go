package datafile

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	ice "github.com/apache/iceberg-go"
	"github.com/google/uuid"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/format/columnar"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

func fieldID(f arrow.Field) int {
	text, _ := f.Metadata.GetValue("PARQUET:field_id")
	id, _ := strconv.Atoi(text) // 0 if there is none
	return id
}

// find returns the index of a field in a file, or -1, and the name mapping of its children. mapping is nil for files with IDs.
func find(stored []arrow.Field, id int, mapping []ice.MappedField) (int, []ice.MappedField) {
	for _, m := range mapping {
		if m.ID() == id {
			return slices.IndexFunc(stored, func(s arrow.Field) bool { return slices.Contains(m.Names, s.Name) }), m.Fields
		}
	}
	return slices.IndexFunc(stored, func(s arrow.Field) bool { return fieldID(s) == id }), nil
}

// converter returns how to turn the arrays of a file into those of a field. stored is read with the field IDs.
func converter(read, stored arrow.DataType, want ice.Type, mapping []ice.MappedField, to record.Type) (_ fit.Converter, err error) {
	if want.Equals(ice.UUIDType{}) && read.ID() == arrow.FIXED_SIZE_BINARY {
		return unmarkedUUIDs, nil
	}
	if children(want) != nil {
		if read, err = renamed(stored, want, mapping); err != nil {
			return nil, err
		}
	}
	return columnar.To(read, to)
}

// renamed gives the fields of the structs in a file's type their current names, by which columnar.To matches them.
func renamed(stored arrow.DataType, want ice.Type, mapping []ice.MappedField) (_ arrow.DataType, err error) {
	parts := children(want)
	part := func(t arrow.DataType, f ice.NestedField) arrow.DataType {
		_, nested := find(nil, f.ID, mapping)
		out, failed := renamed(t, f.Type, nested)
		err = cmp.Or(err, failed)
		return out
	}
	switch t := stored.(type) {
	case *arrow.MapType:
		stored = arrow.MapOf(part(t.KeyType(), parts[0]), part(t.ItemType(), parts[1]))
	case *arrow.ListType:
		if len(parts) == 1 { // otherwise a map in a legacy layout
			stored = arrow.ListOf(part(t.Elem(), parts[0]))
		}
	case *arrow.StructType:
		fields := t.Fields()
		for i := range fields {
			fields[i].Name = fmt.Sprint("dropped field ", i)
		}
		for _, f := range parts {
			if i, _ := find(t.Fields(), f.ID, mapping); i >= 0 {
				fields[i].Name, fields[i].Type = f.Name, part(fields[i].Type, f)
			} else if f.InitialDefault != nil {
				err = fmt.Errorf("the default of the nested field %s is not supported", f.Name)
			}
		}
		stored = arrow.StructOf(fields...)
	}
	return stored, err
}

func unmarkedUUIDs(values arrow.Array, _ fit.Reject) (arrow.Array, error) {
	b := array.NewStringBuilder(memory.DefaultAllocator)
	for row := range values.Len() {
		if values.IsNull(row) {
			b.AppendNull()
		} else {
			b.Append(uuid.UUID(values.(*array.FixedSizeBinary).Value(row)).String())
		}
	}
	return b.NewArray(), nil
}

// constant returns the converter for a field that a file lacks.
func constant(t *catalog.Table, f *File, field ice.NestedField, to record.Type) (fit.Converter, error) {
	value, err := Default(field, field.InitialDefault)
	spec := t.Spec(f.Spec)
	for _, p := range spec.FieldsBySourceID(field.ID) {
		if v := Decode(field.Type, f.Partition[p.FieldID]); v != nil && p.Transform.Equals(ice.IdentityTransform{}) {
			value, err = single(field, to, v)
		}
	}
	if err == nil && field.Required && value.IsNull(0) {
		err = advice.Errorf("the column is required, but the file lacks it")
	}
	return func(rows arrow.Array, _ fit.Reject) (arrow.Array, error) { return Repeat(value, rows.Len()) }, err
}
