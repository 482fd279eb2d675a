package datafile

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math"
	"reflect"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	ice "github.com/apache/iceberg-go"
	"github.com/google/uuid"

	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// appendValue encodes a partition value. Numbers take eight bytes, so that a type promotion does not change the encoding.
func appendValue(dst []byte, value any) ([]byte, error) {
	switch v := value.(type) {
	case ice.Decimal:
		return appendValue(dst, ice.DecimalLiteral(v))
	case ice.DecimalLiteral:
		data, err := v.MarshalBinary()
		return append(dst, data...), err
	}
	switch v := reflect.ValueOf(value); {
	case v.CanInt():
		return binary.LittleEndian.AppendUint64(dst, uint64(v.Int())), nil
	case v.CanFloat():
		return binary.LittleEndian.AppendUint64(dst, math.Float64bits(v.Float())), nil
	case v.Kind() == reflect.String:
		return append(dst, v.String()...), nil
	}
	return binary.Append(dst, binary.LittleEndian, value)
}

// Decode returns a bound or a partition value, which may have been written before a type promotion. It returns nil for nil and invalid data.
func Decode(t ice.Type, data []byte) ice.Literal {
	le := binary.LittleEndian
	switch t.(type) {
	case ice.Int32Type, ice.DateType:
		data = data[:min(len(data), 4)]
	case ice.Int64Type:
		if len(data) == 4 {
			return ice.Int64Literal(int32(le.Uint32(data)))
		}
	case ice.Float32Type:
		if len(data) == 8 {
			return ice.Float32Literal(math.Float64frombits(le.Uint64(data)))
		}
	}
	v, err := ice.LiteralFromBytes(t, data)
	if err != nil {
		return nil
	}
	return v
}

// Less reports whether a is known to precede b, which has the same type. It is false for nil, for floats, whose bounds omit NaN, and for UUIDs,
// which Java orders differently.
func Less(a, b ice.Literal) bool {
	if a == nil || reflect.TypeOf(a) != reflect.TypeOf(b) {
		return false
	}
	switch x, y := reflect.ValueOf(a), reflect.ValueOf(b); {
	case x.CanInt():
		return x.Int() < y.Int()
	case x.Kind() == reflect.String:
		return x.String() < y.String()
	case x.Kind() == reflect.Slice:
		return bytes.Compare(x.Bytes(), y.Bytes()) < 0
	case x.Kind() == reflect.Bool:
		return !x.Bool() && y.Bool()
	}
	d, ok := a.(ice.DecimalLiteral)
	return ok && d.Val.Less(b.(ice.DecimalLiteral).Val)
}

// Value returns a row of a column that is not nested, or nil for null.
func Value(t ice.Type, values arrow.Array, row int) ice.Literal {
	if values.IsNull(row) {
		return nil
	}
	switch t := t.(type) {
	case ice.DecimalType:
		return ice.DecimalLiteral{Val: values.(*array.Decimal128).Value(row), Scale: t.Scale()}
	case ice.UUIDType:
		id, _ := uuid.Parse(values.ValueStr(row)) // Column has checked it
		return ice.UUIDLiteral(id)
	}
	return Decode(t, append([]byte{}, rawValues(values)(row)...))
}

// rawValues returns the accessor for the bytes of a column that is not nested.
func rawValues(values arrow.Array) func(row int) []byte {
	switch a := values.(type) {
	case *array.Boolean:
		return func(row int) []byte {
			if a.Value(row) {
				return []byte{1}
			}
			return []byte{0}
		}
	case *array.Binary:
		return a.Value
	case *array.String:
		data, offsets := a.ValueBytes(), a.ValueOffsets()
		return func(row int) []byte { return data[offsets[row]-offsets[0] : offsets[row+1]-offsets[0]] }
	}
	width := values.DataType().(arrow.FixedWidthDataType).Bytes()
	data := values.Data().Buffers()[1].Bytes()[values.Data().Offset()*width:]
	return func(row int) []byte { return data[row*width : (row+1)*width] }
}

// Parse returns an array with the one value of a field that a text stands for exactly.
func Parse(f ice.NestedField, text string) (arrow.Array, error) {
	c, err := Column(f)
	if err != nil {
		return nil, err
	}
	b := array.NewStringBuilder(memory.DefaultAllocator)
	b.Append(text)
	value, _ := c.Convert(b.NewArray(), record.Of(record.String), func(_ int, rejected error) { err = retry.Permanent(rejected) })
	return value, err
}

// Default returns an array with one value of a field, given as in the JSON of a schema. nil gives null.
func Default(f ice.NestedField, value any) (arrow.Array, error) {
	c, err := Column(f)
	if value == nil || err != nil {
		return array.MakeArrayOfNull(memory.DefaultAllocator, c.Type.Arrow(), 1), err
	}
	text := fmt.Sprint(value)
	switch {
	case c.Children != nil:
		return nil, retry.Permanent(fmt.Errorf("the default of column %s is not supported", f.Name))
	case c.Type.Kind == record.Bytes:
		data, err := hex.DecodeString(text)
		text = string(data)
		if err != nil {
			return nil, retry.Permanent(fmt.Errorf("the default of column %s: %w", f.Name, err))
		}
	}
	return Parse(f, text)
}

// single is the inverse of Value.
func single(f ice.NestedField, t record.Type, value ice.Literal) (arrow.Array, error) {
	data, err := value.MarshalBinary()
	switch value.(type) {
	case ice.DecimalLiteral, ice.UUIDLiteral:
		return Parse(f, value.String())
	case ice.StringLiteral, ice.BinaryLiteral, ice.FixedLiteral:
		return Parse(f, string(data))
	}
	return array.MakeFromData(array.NewData(t.Arrow(), 1, []*memory.Buffer{nil, memory.NewBufferBytes(data)}, nil, 0, 0)), err
}

// Repeat returns the first value of an array n times.
func Repeat(value arrow.Array, n int) (arrow.Array, error) {
	return record.Take(value, make([]int32, n))
}
