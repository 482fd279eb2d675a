package protobuf

import (
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"google.golang.org/protobuf/reflect/protoreflect"

	"seikan/engine/format/typed"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// form is how a table holds the values of a field.
type form uint8

const (
	plain     form = iota
	wrapper        // google.protobuf.StringValue and the like: a value that may be null
	timestamp      // google.protobuf.Timestamp
	asJSON         // messages without fixed columns, or that contain themselves
	row
)

// formOf returns the form of a field, leaving aside that it may be repeated. outer are the messages around it.
func formOf(f protoreflect.FieldDescriptor, outer []protoreflect.FullName) form {
	m := f.Message()
	if m == nil {
		return plain
	}
	if m.FullName().Parent() == "google.protobuf" {
		switch m.Name() {
		case "Timestamp":
			return timestamp
		case "DoubleValue", "FloatValue", "Int64Value", "UInt64Value", "Int32Value", "UInt32Value", "BoolValue", "StringValue", "BytesValue":
			return wrapper
		}
		return asJSON
	}
	if slices.Contains(outer, m.FullName()) {
		return asJSON
	}
	return row
}

// arrowType returns the type that holds the values of a field.
func arrowType(f protoreflect.FieldDescriptor, outer []protoreflect.FullName) arrow.DataType {
	switch {
	case f.IsMap():
		return arrow.MapOf(one(f.MapKey(), outer), one(f.MapValue(), outer))
	case f.IsList():
		return arrow.ListOf(one(f, outer))
	}
	return one(f, outer)
}

var scalars = map[protoreflect.Kind]arrow.DataType{
	protoreflect.BoolKind:  arrow.FixedWidthTypes.Boolean,
	protoreflect.Int32Kind: arrow.PrimitiveTypes.Int32, protoreflect.Sint32Kind: arrow.PrimitiveTypes.Int32, protoreflect.Sfixed32Kind: arrow.PrimitiveTypes.Int32,
	protoreflect.Int64Kind: arrow.PrimitiveTypes.Int64, protoreflect.Sint64Kind: arrow.PrimitiveTypes.Int64, protoreflect.Sfixed64Kind: arrow.PrimitiveTypes.Int64,
	protoreflect.Uint32Kind: arrow.PrimitiveTypes.Uint32, protoreflect.Fixed32Kind: arrow.PrimitiveTypes.Uint32,
	protoreflect.Uint64Kind: arrow.PrimitiveTypes.Uint64, protoreflect.Fixed64Kind: arrow.PrimitiveTypes.Uint64,
	protoreflect.FloatKind: arrow.PrimitiveTypes.Float32, protoreflect.DoubleKind: arrow.PrimitiveTypes.Float64,
	protoreflect.BytesKind: arrow.BinaryTypes.Binary, protoreflect.StringKind: arrow.BinaryTypes.String, protoreflect.EnumKind: arrow.BinaryTypes.String,
}

func one(f protoreflect.FieldDescriptor, outer []protoreflect.FullName) arrow.DataType {
	switch formOf(f, outer) {
	case wrapper:
		return scalars[f.Message().Fields().Get(0).Kind()]
	case timestamp:
		return &arrow.TimestampType{Unit: arrow.Microsecond}
	case asJSON:
		return arrow.BinaryTypes.String
	case row:
		inner := within(outer, f.Message())
		fields := make([]arrow.Field, f.Message().Fields().Len())
		for i := range fields {
			part := f.Message().Fields().Get(i)
			fields[i] = arrow.Field{Name: string(part.Name()), Type: arrowType(part, inner), Nullable: true}
		}
		return arrow.StructOf(fields...)
	}
	return scalars[f.Kind()]
}

func within(outer []protoreflect.FullName, m protoreflect.MessageDescriptor) []protoreflect.FullName {
	return append(slices.Clone(outer), m.FullName())
}

// fieldsOf returns the fields of a message. Their JSON names are aliases.
func fieldsOf(m protoreflect.MessageDescriptor) []typed.Field {
	out := make([]typed.Field, m.Fields().Len())
	for i := range out {
		f := m.Fields().Get(i)
		out[i] = typed.Field{Name: string(f.Name()), Aliases: []string{f.JSONName()}, Type: arrowType(f, within(nil, m))}
		t, err := fit.TypeOf(out[i].Type)
		out[i].Instants = err == nil && t.Contains(record.Timestamp) // Protobuf has no local times
	}
	return out
}
