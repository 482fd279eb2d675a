package protobuf

import (
	"math"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"seikan/engine/foundation/advice"
)

// write appends value i of an array, which has the type that columns have for the field. The value is not null.
type write func(dst []byte, a arrow.Array, i int) ([]byte, error)

var errNull = advice.Errorf("an element is null, which Protobuf cannot represent")

// fieldWriter returns how to write a field with its number. A null leaves the field unset.
func fieldWriter(f protoreflect.FieldDescriptor, outer []protoreflect.FullName) write {
	var value write
	switch {
	case f.IsMap():
		value = mapWriter(f, outer)
	case f.IsList():
		value = listWriter(f, outer)
	default:
		value = tagged(f, valueWriter(f, outer))
	}
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		if a.IsNull(i) {
			return dst, nil
		}
		return value(dst, a, i)
	}
}

// wireTypes are the types on the wire; others are bytes with their length.
var wireTypes = map[protoreflect.Kind]protowire.Type{
	protoreflect.BoolKind: protowire.VarintType, protoreflect.EnumKind: protowire.VarintType,
	protoreflect.Int32Kind: protowire.VarintType, protoreflect.Sint32Kind: protowire.VarintType, protoreflect.Uint32Kind: protowire.VarintType,
	protoreflect.Int64Kind: protowire.VarintType, protoreflect.Sint64Kind: protowire.VarintType, protoreflect.Uint64Kind: protowire.VarintType,
	protoreflect.Sfixed32Kind: protowire.Fixed32Type, protoreflect.Fixed32Kind: protowire.Fixed32Type, protoreflect.FloatKind: protowire.Fixed32Type,
	protoreflect.Sfixed64Kind: protowire.Fixed64Type, protoreflect.Fixed64Kind: protowire.Fixed64Type, protoreflect.DoubleKind: protowire.Fixed64Type,
	protoreflect.GroupKind: protowire.StartGroupType,
}

// tagged writes the number of a field in front of its value.
func tagged(f protoreflect.FieldDescriptor, value write) write {
	t, short := wireTypes[f.Kind()]
	if !short {
		t = protowire.BytesType
	}
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		dst, err := value(protowire.AppendTag(dst, f.Number(), t), a, i)
		if t == protowire.StartGroupType {
			dst = protowire.AppendTag(dst, f.Number(), protowire.EndGroupType)
		}
		return dst, err
	}
}

// prefixed puts the length of what body appends in front of it.
func prefixed(dst []byte, body func(dst []byte) ([]byte, error)) ([]byte, error) {
	start := len(dst)
	dst, err := body(append(dst, 0)) // most are shorter than 128 bytes
	size := len(dst) - start - 1
	if more := protowire.SizeVarint(uint64(size)) - 1; more > 0 {
		dst = append(dst, make([]byte, more)...)
		copy(dst[start+1+more:], dst[start+1:])
	}
	protowire.AppendVarint(dst[:start], uint64(size))
	return dst, err
}

func listWriter(f protoreflect.FieldDescriptor, outer []protoreflect.FullName) write {
	value := valueWriter(f, outer)
	if !f.IsPacked() {
		value = tagged(f, value)
	}
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		l := a.(array.ListLike)
		from, to := l.ValueOffsets(i)
		all := func(dst []byte) (_ []byte, err error) {
			for values := l.ListValues(); from < to; from++ {
				if values.IsNull(int(from)) {
					return dst, errNull
				}
				if dst, err = value(dst, values, int(from)); err != nil {
					return dst, err
				}
			}
			return dst, nil
		}
		if !f.IsPacked() || from == to {
			return all(dst)
		}
		return prefixed(protowire.AppendTag(dst, f.Number(), protowire.BytesType), all)
	}
}

func mapWriter(f protoreflect.FieldDescriptor, outer []protoreflect.FullName) write {
	key := tagged(f.MapKey(), valueWriter(f.MapKey(), outer))
	value := tagged(f.MapValue(), valueWriter(f.MapValue(), outer))
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		m := a.(*array.Map)
		from, to := m.ValueOffsets(i)
		for at := int(from); at < int(to); at++ {
			if m.Items().IsNull(at) {
				return dst, errNull
			}
			var err error
			dst, err = prefixed(protowire.AppendTag(dst, f.Number(), protowire.BytesType), func(dst []byte) ([]byte, error) {
				dst, err := key(dst, m.Keys(), at)
				if err != nil {
					return dst, err
				}
				return value(dst, m.Items(), at)
			})
			if err != nil {
				return dst, err
			}
		}
		return dst, nil
	}
}

func valueWriter(f protoreflect.FieldDescriptor, outer []protoreflect.FullName) write {
	switch formOf(f, outer) {
	case wrapper:
		inner := f.Message().Fields().Get(0)
		value := tagged(inner, scalarWriter(inner))
		return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
			return prefixed(dst, func(dst []byte) ([]byte, error) { return value(dst, a, i) })
		}
	case timestamp:
		return writeTimestamp
	case asJSON:
		return jsonWriter(f.Message())
	case row:
		return rowWriter(f, outer)
	}
	return scalarWriter(f)
}

func rowWriter(f protoreflect.FieldDescriptor, outer []protoreflect.FullName) write {
	fields := make([]write, f.Message().Fields().Len())
	for i := range fields {
		fields[i] = fieldWriter(f.Message().Fields().Get(i), within(outer, f.Message()))
	}
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		body := func(dst []byte) (_ []byte, err error) {
			for at, write := range fields {
				if dst, err = write(dst, a.(*array.Struct).Field(at), i); err != nil {
					return dst, advice.Errorf("field %q: %w", advice.Field(string(f.Message().Fields().Get(at).Name())), err)
				}
			}
			return dst, nil
		}
		if f.Kind() == protoreflect.GroupKind {
			return body(dst)
		}
		return prefixed(dst, body)
	}
}

func writeTimestamp(dst []byte, a arrow.Array, i int) ([]byte, error) {
	micros := int64(a.(*array.Timestamp).Value(i))
	seconds, rest := micros/1_000_000, micros%1_000_000
	if rest < 0 {
		seconds, rest = seconds-1, rest+1_000_000
	}
	return prefixed(dst, func(dst []byte) ([]byte, error) {
		dst = protowire.AppendVarint(protowire.AppendTag(dst, 1, protowire.VarintType), uint64(seconds))
		return protowire.AppendVarint(protowire.AppendTag(dst, 2, protowire.VarintType), uint64(rest*1000)), nil
	})
}

// jsonWriter writes a message that the column has as JSON.
func jsonWriter(m protoreflect.MessageDescriptor) write {
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		value := dynamicpb.NewMessage(m)
		if err := protojson.Unmarshal([]byte(a.(*array.String).Value(i)), value); err != nil {
			return dst, advice.Errorf("the value is not a valid %s in JSON: %w", advice.Plain(m.FullName()), err)
		}
		return prefixed(dst, func(dst []byte) ([]byte, error) {
			return proto.MarshalOptions{Deterministic: true}.MarshalAppend(dst, value)
		})
	}
}

func scalarWriter(f protoreflect.FieldDescriptor) write {
	kind := f.Kind()
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		var v int64
		switch a := a.(type) {
		case *array.Boolean:
			return protowire.AppendVarint(dst, protowire.EncodeBool(a.Value(i))), nil
		case *array.Float32:
			return protowire.AppendFixed32(dst, math.Float32bits(a.Value(i))), nil
		case *array.Float64:
			return protowire.AppendFixed64(dst, math.Float64bits(a.Value(i))), nil
		case *array.Binary:
			return protowire.AppendBytes(dst, a.Value(i)), nil
		case *array.String:
			if kind != protoreflect.EnumKind {
				return protowire.AppendString(dst, a.Value(i)), nil
			}
			n, err := symbol(f.Enum(), a.Value(i))
			return protowire.AppendVarint(dst, uint64(n)), err
		case *array.Int32:
			v = int64(a.Value(i))
		case *array.Int64:
			v = a.Value(i)
		case *array.Decimal128:
			n := a.Value(i)
			v = int64(n.LowBits())
			if n.HighBits() != 0 {
				return dst, advice.Errorf("%s is not a value of %s", advice.Value(n.ToString(0)), advice.Plain(kind))
			}
		}
		switch kind {
		case protoreflect.Sint32Kind, protoreflect.Sint64Kind:
			return protowire.AppendVarint(dst, protowire.EncodeZigZag(v)), nil
		case protoreflect.Fixed32Kind, protoreflect.Uint32Kind:
			if v < 0 || v > math.MaxUint32 {
				return dst, advice.Errorf("%d is not a value of %s", advice.Value(v), advice.Plain(kind))
			}
		}
		switch wireTypes[kind] {
		case protowire.Fixed32Type:
			return protowire.AppendFixed32(dst, uint32(v)), nil
		case protowire.Fixed64Type:
			return protowire.AppendFixed64(dst, uint64(v)), nil
		}
		return protowire.AppendVarint(dst, uint64(v)), nil
	}
}

// symbol returns the number of an enum's value, which a column has as its name, in any letter case, or as its number.
func symbol(e protoreflect.EnumDescriptor, text string) (int64, error) {
	if v := e.Values().ByName(protoreflect.Name(text)); v != nil {
		return int64(v.Number()), nil
	}
	names := make([]string, e.Values().Len())
	for i := range names {
		v := e.Values().Get(i)
		names[i] = string(v.Name())
		if strings.EqualFold(names[i], text) {
			return int64(v.Number()), nil
		}
	}
	if n, err := strconv.ParseInt(text, 10, 32); err == nil {
		return n, nil
	}
	return 0, advice.Errorf("%q is not a value of %s: %s",
		advice.Value(text), advice.Plain(e.FullName()), advice.Value(strings.Join(names, ", ")))
}
