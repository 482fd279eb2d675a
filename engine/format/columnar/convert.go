package columnar

import (
	"errors"
	"fmt"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/extensions"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

// Reject reports a row with a value that does not fit the target type. The caller must drop the row.
type Reject func(row int, err error)

// Converter converts an array to one type. The caller owns both arrays.
type Converter func(arr arrow.Array, reject Reject) (arrow.Array, error)

var errNoConversion = errors.New("no conversion")

// To returns the converter from a file's type to the Arrow type of t, which may have another width,
// unit or encoding. It fails when no value could be converted.
func To(from arrow.DataType, t record.Type) (Converter, error) {
	if mapDepth(from) > maxMaps {
		return nil, fmt.Errorf("the file holds maps nested deeper than %d levels, which cannot be read; exclude the column with read_columns", maxMaps)
	}
	c, err := to(from, t)
	if errors.Is(err, errNoConversion) {
		held := from.String()
		if natural, err := TypeOf(from); err == nil {
			held = natural.String()
		}
		return nil, fmt.Errorf("the values are %s, which cannot be read as %s", held, t)
	}
	return c, err
}

// maxMaps limits the depth of maps in maps, because arrow-go needs twice the time and memory for each level.
const maxMaps = 12

// mapDepth returns how deep maps are nested in a type.
func mapDepth(dt arrow.DataType) int {
	n := 0
	if t, ok := dt.(arrow.NestedType); ok {
		for _, f := range t.Fields() {
			n = max(n, mapDepth(f.Type))
		}
	}
	if dt.ID() == arrow.MAP {
		n++
	}
	return n
}

func to(from arrow.DataType, t record.Type) (Converter, error) {
	want := t.Arrow()
	if !arrow.IsNested(from.ID()) && arrow.TypeEqual(from, want) {
		switch from.ID() {
		case arrow.STRING:
			return checkText, nil
		case arrow.TIMESTAMP: // the arrays may have a time zone, see the parquet package
			return retyped(want), nil
		case arrow.TIME64: // some are outside the day
		default:
			return keep, nil
		}
	}
	if id := from.ID(); id == arrow.STRING || id == arrow.LARGE_STRING || id == arrow.STRING_VIEW {
		switch t.Kind {
		case record.String, record.Bytes, record.BinaryVector, record.Float16Vector, record.BFloat16Vector:
		default:
			return fromText(t), nil
		}
	}
	switch f := from.(type) {
	case *arrow.NullType:
		return func(arr arrow.Array, _ Reject) (arrow.Array, error) {
			return array.MakeArrayOfNull(memory.DefaultAllocator, want, arr.Len()), nil
		}, nil
	case *arrow.DictionaryType:
		return decoded(f, t)
	case *extensions.UUIDType:
		if t.Kind == record.String {
			return toText(f)
		}
		return stored(f, t)
	case arrow.ExtensionType:
		return stored(f, t)
	}
	switch t.Kind {
	case record.TinyInt, record.SmallInt, record.Int, record.BigInt:
		return toInteger(from, t)
	case record.Float, record.Double:
		return toFloat(from, t)
	case record.Decimal:
		return toDecimal(from, t)
	case record.String, record.Bytes, record.BinaryVector, record.Float16Vector, record.BFloat16Vector:
		return toBytes(from, t)
	case record.Date, record.Time, record.Timestamp, record.TimestampTZ:
		return toTemporal(from, t)
	case record.Array:
		return toList(from, want, *t.Elem)
	case record.FloatVector:
		return toList(from, want, record.Of(record.Float))
	case record.Map:
		return toMap(from, want, *t.Key, *t.Elem)
	case record.SparseFloatVector:
		return toMap(from, want, record.Of(record.Int), record.Of(record.Float))
	case record.Row:
		return toRow(from, t)
	}
	return nil, errNoConversion
}

// stored converts the stored form of an extension type.
func stored(from arrow.ExtensionType, t record.Type) (Converter, error) {
	inner, err := to(from.StorageType(), t)
	if err != nil {
		return nil, err
	}
	return func(arr arrow.Array, reject Reject) (arrow.Array, error) {
		return inner(arr.(array.ExtensionArray).Storage(), reject)
	}, nil
}

func keep(arr arrow.Array, _ Reject) (arrow.Array, error) {
	arr.Retain()
	return arr, nil
}

// validity returns the validity bitmap of arr, adjusted to offset 0, or nil if there are no nulls.
func validity(arr arrow.Array) *memory.Buffer {
	if arr.NullN() == 0 {
		return nil
	}
	bits := make([]byte, (arr.Len()+7)/8)
	for i := range arr.Len() {
		if arr.IsValid(i) {
			bits[i/8] |= 1 << (i % 8)
		}
	}
	return memory.NewBufferBytes(bits)
}

// assemble returns an array that is null where arr is null.
func assemble(arr arrow.Array, want arrow.DataType, children []arrow.ArrayData, buffers ...*memory.Buffer) arrow.Array {
	d := array.NewData(want, arr.Len(), append([]*memory.Buffer{validity(arr)}, buffers...), children, arr.NullN(), 0)
	defer d.Release()
	return array.MakeFromData(d)
}

// mapped returns an array of fixed-width values. It calls value for each row of arr that is not null.
func mapped[T arrow.FixedWidthType](arr arrow.Array, want arrow.DataType, reject Reject, value func(i int) (T, error)) arrow.Array {
	out := make([]T, arr.Len())
	for i := range out {
		if arr.IsNull(i) {
			continue
		}
		v, err := value(i)
		if err != nil {
			reject(i, err)
			continue
		}
		out[i] = v
	}
	return assemble(arr, want, nil, memory.NewBufferBytes(arrow.GetBytes(out)))
}

// decoded converts the dictionary of a column and looks up the value of each row.
func decoded(from *arrow.DictionaryType, t record.Type) (Converter, error) {
	values, err := to(from.ValueType, t)
	if err != nil {
		return nil, err
	}
	return func(arr arrow.Array, reject Reject) (arrow.Array, error) {
		d := arr.(*array.Dictionary)
		rejected := map[int]error{}
		dict, err := values(d.Dictionary(), func(i int, err error) { rejected[i] = err })
		if err != nil {
			return nil, err
		}
		defer dict.Release()
		parts := make([]arrow.Array, 0, d.Len())
		defer func() {
			for _, p := range parts {
				p.Release()
			}
		}()
		for i := range d.Len() {
			at := -1
			if d.IsValid(i) {
				at = d.GetValueIndex(i)
			}
			switch err := rejected[at]; {
			case err != nil:
				reject(i, err)
				fallthrough
			case at < 0:
				parts = append(parts, array.MakeArrayOfNull(memory.DefaultAllocator, dict.DataType(), 1))
			case at >= dict.Len():
				return nil, fmt.Errorf("the file is damaged: dictionary index %d of %d entries", at, dict.Len())
			default:
				parts = append(parts, array.NewSlice(dict, int64(at), int64(at)+1))
			}
		}
		if len(parts) == 0 {
			return array.NewSlice(dict, 0, 0), nil
		}
		return array.Concatenate(parts, memory.DefaultAllocator)
	}, nil
}
