package hosted

import (
	"fmt"
	"math"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/connector/framework/jvm"
)

// Both sides know the types, so a value is null, bytes, or the integer that Arrow stores. A float is its bits, and a decimal its high and
// low half. A list, map or row is its length, followed by its parts. Only a sink gets a time in nanoseconds, and a timestamp as a
// jvm.Timestamp or jvm.Instant. Encoder.java has checked that the values of a source fit.

// readValue moves a value of a source into a column.
func readValue(in *jvm.Values, builder array.Builder) {
	v := in.Next()
	if v.Tag == jvm.Null {
		builder.AppendNull()
		return
	}
	switch b := builder.(type) {
	case *array.StringBuilder:
		b.BinaryBuilder.Append(v.Data)
	case *array.BinaryBuilder:
		b.Append(v.Data)
	case *array.BooleanBuilder:
		b.Append(v.Number != 0)
	case *array.Int8Builder:
		b.Append(int8(v.Number))
	case *array.Int16Builder:
		b.Append(int16(v.Number))
	case *array.Int32Builder:
		b.Append(int32(v.Number))
	case *array.Int64Builder:
		b.Append(v.Number)
	case *array.Float32Builder:
		b.Append(math.Float32frombits(uint32(v.Number)))
	case *array.Float64Builder:
		b.Append(math.Float64frombits(uint64(v.Number)))
	case *array.Decimal128Builder:
		b.Append(decimal128.New(v.Number, uint64(in.Next().Number)))
	case *array.Date32Builder:
		b.Append(arrow.Date32(v.Number))
	case *array.Time64Builder:
		b.Append(arrow.Time64(v.Number))
	case *array.TimestampBuilder:
		b.Append(arrow.Timestamp(v.Number))
	case *array.ListBuilder:
		b.Append(true)
		for range v.Number {
			readValue(in, b.ValueBuilder())
		}
	case *array.MapBuilder:
		b.Append(true)
		for range v.Number {
			readValue(in, b.KeyBuilder())
			readValue(in, b.ItemBuilder())
		}
	case *array.StructBuilder:
		b.Append(true)
		for i := range b.NumField() {
			readValue(in, b.FieldBuilder(i))
		}
	default:
		panic(fmt.Sprintf("hosted: no record.Type has a %T", builder))
	}
}

func appendInteger[T ~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint8 | ~uint32 | ~uint64](frame []byte, n T) []byte {
	return jvm.Value{Tag: jvm.Integer, Number: int64(n)}.AppendTo(frame)
}

// appendValue encodes a value for a sink.
func appendValue(frame []byte, column arrow.Array, row int) []byte {
	if column.IsNull(row) {
		return append(frame, byte(jvm.Null))
	}
	switch a := column.(type) {
	case *array.Null:
		return append(frame, byte(jvm.Null))
	case *array.String:
		return jvm.Value{Tag: jvm.String, Data: []byte(a.Value(row))}.AppendTo(frame)
	case *array.Binary:
		return jvm.Value{Tag: jvm.Bytes, Data: a.Value(row)}.AppendTo(frame)
	case *array.Boolean:
		return appendAll(frame, a.Value(row))
	case *array.Int8:
		return appendInteger(frame, a.Value(row))
	case *array.Int16:
		return appendInteger(frame, a.Value(row))
	case *array.Int32:
		return appendInteger(frame, a.Value(row))
	case *array.Int64:
		return appendInteger(frame, a.Value(row))
	case *array.Float32:
		return appendInteger(frame, math.Float32bits(a.Value(row)))
	case *array.Float64:
		return appendInteger(frame, math.Float64bits(a.Value(row)))
	case *array.Decimal128:
		return appendInteger(appendInteger(frame, a.Value(row).HighBits()), a.Value(row).LowBits())
	case *array.Date32:
		return appendInteger(frame, a.Value(row))
	case *array.Time64:
		return appendInteger(frame, int64(a.Value(row))*int64(a.DataType().(*arrow.Time64Type).Unit.Multiplier()))
	case *array.Timestamp:
		return timestampOf(a, row).AppendTo(frame)
	case *array.List:
		start, end := a.ValueOffsets(row)
		return appendParts(frame, start, end, a.ListValues())
	case *array.Map:
		start, end := a.ValueOffsets(row)
		return appendParts(frame, start, end, a.Keys(), a.Items())
	case *array.Struct:
		frame = appendInteger(frame, a.NumField())
		for i := range a.NumField() {
			frame = appendValue(frame, a.Field(i), row)
		}
		return frame
	}
	panic(fmt.Sprintf("hosted: no record.Type has a %T", column))
}

func timestampOf(a *array.Timestamp, row int) jvm.Value {
	t := a.DataType().(*arrow.TimestampType)
	at := a.Value(row).ToTime(t.Unit)
	v := jvm.Value{Tag: jvm.Timestamp, Number: at.Unix(), Nanos: int32(at.Nanosecond())}
	if t.TimeZone != "" {
		v.Tag = jvm.Instant
	}
	return v
}

func appendParts(frame []byte, start, end int64, parts ...arrow.Array) []byte {
	frame = appendInteger(frame, end-start)
	for i := start; i < end; i++ {
		for _, part := range parts {
			frame = appendValue(frame, part, int(i))
		}
	}
	return frame
}
