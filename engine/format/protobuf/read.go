package protobuf

import (
	"bytes"
	"encoding/json"
	"math"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"seikan/engine/format/typed"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// layout is the typed.Layout of a message type.
type layout struct {
	message protoreflect.MessageDescriptor
}

// Fields implements typed.Layout.
func (l *layout) Fields() []typed.Field { return fieldsOf(l.message) }

// Reader implements typed.Layout.
func (l *layout) Reader(fields []int, into []array.Builder) (typed.Reader, error) {
	reads := make([]read, len(fields))
	for i, at := range fields {
		reads[i] = fieldReader(l.message.Fields().Get(at), into[i], within(nil, l.message))
	}
	timed := l.withTimestamps(fields)
	m := dynamicpb.NewMessage(l.message)
	return func(data []byte) ([]record.RowKind, error) {
		proto.Reset(m)
		if err := (proto.UnmarshalOptions{AllowPartial: true, DiscardUnknown: true}).Unmarshal(data, m); err != nil {
			return nil, advice.Errorf("the message is not a valid %s: %w", advice.Plain(l.message.FullName()), err)
		}
		var failed error
		for i, read := range reads {
			if err := read(m); err != nil && failed == nil {
				failed = advice.Errorf("field %q: %w", advice.Field(string(l.message.Fields().Get(fields[i]).Name())), err)
			}
		}
		if failed != nil {
			return typed.Inserted, failed
		}
		return typed.Inserted, lostNanoseconds(m, timed)
	}, nil
}

// read appends the value of a field of m to a builder. It appends one value even if it returns an error.
type read func(m protoreflect.Message) error

// value appends one value.
type value func(v protoreflect.Value) error

func fieldReader(f protoreflect.FieldDescriptor, b array.Builder, outer []protoreflect.FullName) read {
	switch {
	case f.IsMap():
		return mapReader(f, b.(*array.MapBuilder), outer)
	case f.IsList():
		return listReader(f, b.(*array.ListBuilder), outer)
	}
	one := valueReader(f, b, outer)
	return func(m protoreflect.Message) error {
		if f.HasPresence() && !m.Has(f) {
			b.AppendNull()
			return nil
		}
		return one(m.Get(f))
	}
}

func listReader(f protoreflect.FieldDescriptor, b *array.ListBuilder, outer []protoreflect.FullName) read {
	one := valueReader(f, b.ValueBuilder(), outer)
	return func(m protoreflect.Message) error {
		b.Append(true)
		values := m.Get(f).List()
		for i := range values.Len() {
			if err := one(values.Get(i)); err != nil {
				return err
			}
		}
		return nil
	}
}

func mapReader(f protoreflect.FieldDescriptor, b *array.MapBuilder, outer []protoreflect.FullName) read {
	key := valueReader(f.MapKey(), b.KeyBuilder(), outer)
	item := valueReader(f.MapValue(), b.ItemBuilder(), outer)
	return func(m protoreflect.Message) error {
		b.Append(true)
		var failed error
		sorted(m.Get(f).Map(), func(k protoreflect.MapKey, v protoreflect.Value) {
			for _, err := range []error{key(k.Value()), item(v)} {
				if err != nil {
					failed = err
				}
			}
		})
		return failed
	}
}

func valueReader(f protoreflect.FieldDescriptor, b array.Builder, outer []protoreflect.FullName) value {
	switch formOf(f, outer) {
	case wrapper:
		inner := f.Message().Fields().Get(0)
		one := scalarReader(inner, b)
		return func(v protoreflect.Value) error { return one(v.Message().Get(inner)) }
	case timestamp:
		return timestampReader(f.Message(), b.(*array.TimestampBuilder))
	case asJSON:
		return jsonReader(b.(*array.StringBuilder))
	case row:
		s := b.(*array.StructBuilder)
		fields := make([]read, f.Message().Fields().Len())
		for i := range fields {
			fields[i] = fieldReader(f.Message().Fields().Get(i), s.FieldBuilder(i), within(outer, f.Message()))
		}
		return func(v protoreflect.Value) error {
			s.Append(true)
			var failed error
			for _, read := range fields {
				if err := read(v.Message()); err != nil {
					failed = err
				}
			}
			return failed
		}
	}
	return scalarReader(f, b)
}

func scalarReader(f protoreflect.FieldDescriptor, b array.Builder) value {
	switch b := b.(type) {
	case *array.BooleanBuilder:
		return func(v protoreflect.Value) error {
			b.Append(v.Bool())
			return nil
		}
	case *array.Int32Builder:
		return func(v protoreflect.Value) error {
			b.Append(int32(v.Int()))
			return nil
		}
	case *array.Int64Builder:
		return func(v protoreflect.Value) error {
			b.Append(v.Int())
			return nil
		}
	case *array.Uint32Builder:
		return func(v protoreflect.Value) error {
			b.Append(uint32(v.Uint()))
			return nil
		}
	case *array.Uint64Builder:
		return func(v protoreflect.Value) error {
			b.Append(v.Uint())
			return nil
		}
	case *array.Float32Builder:
		return func(v protoreflect.Value) error {
			b.Append(float32(v.Float()))
			return nil
		}
	case *array.Float64Builder:
		return func(v protoreflect.Value) error {
			b.Append(v.Float())
			return nil
		}
	case *array.BinaryBuilder:
		return func(v protoreflect.Value) error {
			b.Append(v.Bytes())
			return nil
		}
	}
	text := b.(*array.StringBuilder)
	if f.Kind() != protoreflect.EnumKind {
		return func(v protoreflect.Value) error {
			text.Append(v.String())
			return nil
		}
	}
	return func(v protoreflect.Value) error {
		if symbol := f.Enum().Values().ByNumber(v.Enum()); symbol != nil {
			text.Append(string(symbol.Name()))
		} else { // of a later version of the schema
			text.Append(strconv.Itoa(int(v.Enum())))
		}
		return nil
	}
}

func timestampReader(m protoreflect.MessageDescriptor, b *array.TimestampBuilder) value {
	seconds := m.Fields().ByName("seconds")
	nanos := m.Fields().ByName("nanos")
	return func(v protoreflect.Value) error {
		s := v.Message().Get(seconds).Int()
		n := v.Message().Get(nanos).Int()
		if s > math.MaxInt64/1_000_001 || s < math.MinInt64/1_000_001 {
			b.AppendNull()
			return advice.Errorf("%d seconds since 1970 are out of range", advice.Value(s))
		}
		b.Append(arrow.Timestamp(s*1_000_000 + n/1000))
		return nil
	}
}

func jsonReader(b *array.StringBuilder) value {
	return func(v protoreflect.Value) error {
		text, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(v.Message().Interface())
		var out bytes.Buffer
		if err == nil {
			err = json.Compact(&out, text) // protojson adds spaces at random
		}
		b.Append(out.String())
		return err
	}
}
