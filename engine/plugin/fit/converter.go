package fit

import (
	"errors"
	"fmt"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// Reject reports a row with a value that does not fit the target type. The caller must drop the row.
type Reject func(row int, err error)

// Converter converts an array to one type. The caller owns both arrays. An error means that the array is damaged or of
// an unsupported kind.
type Converter func(arr arrow.Array, reject Reject) (arrow.Array, error)

var errNoConversion = errors.New("no conversion")

// NewConverter returns the converter from any Arrow type to that of t, which may have another width, unit or encoding.
// It fails if no value could be converted.
func NewConverter(from arrow.DataType, t record.Type) (Converter, error) {
	c, err := newConverter(from, t)
	if errors.Is(err, errNoConversion) {
		held := from.String()
		if natural, err := TypeOf(from); err == nil {
			held = natural.String()
		}
		return nil, advice.Errorf("the values are %s, which cannot be read as %s", advice.Plain(held), advice.Plain(t))
	}
	return c, err
}

// newConverter is NewConverter for a type or one of its parts. It returns errNoConversion if the types do not match.
func newConverter(from arrow.DataType, t record.Type) (Converter, error) {
	want := t.Arrow()
	if !arrow.IsNested(from.ID()) && arrow.TypeEqual(from, want) {
		switch from.ID() {
		case arrow.STRING:
			return checkText, nil
		case arrow.TIMESTAMP: // the arrays may have a time zone, see the parquet package
			return retyped(want), nil
		case arrow.TIME64: // some values are outside the day
			return toTemporal(from, t)
		}
		return unchanged, nil
	}
	if isText(from) && !holdsBytes(t.Kind) {
		return fromText(t), nil
	}
	switch f := from.(type) {
	case *arrow.NullType:
		return Nulls(t), nil
	case *arrow.DictionaryType:
		return fromDictionary(f, t)
	case arrow.ExtensionType:
		if isUUID(f) && t.Kind == record.String {
			return toText(f)
		}
		return fromStorage(f, t)
	}
	if holdsBytes(t.Kind) {
		return toBytes(from, t)
	}
	switch t.Kind {
	case record.TinyInt, record.SmallInt, record.Int, record.BigInt:
		return toInteger(from, t)
	case record.Float, record.Double:
		return toFloat(from, t)
	case record.Decimal:
		return toDecimal(from, t)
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

// fromStorage converts the stored form of an extension type.
func fromStorage(from arrow.ExtensionType, t record.Type) (Converter, error) {
	inner, err := newConverter(from.StorageType(), t)
	if err != nil {
		return nil, err
	}
	return func(arr arrow.Array, reject Reject) (arrow.Array, error) {
		return inner(arr.(array.ExtensionArray).Storage(), reject)
	}, nil
}

func unchanged(arr arrow.Array, _ Reject) (arrow.Array, error) {
	arr.Retain()
	return arr, nil
}

// retyped keeps the buffers and changes the type to one with the same memory layout.
func retyped(want arrow.DataType) Converter {
	return func(arr arrow.Array, _ Reject) (arrow.Array, error) {
		return relabel(arr.Data(), want, arr.Data().Children()...), nil
	}
}

// fromDictionary converts the dictionary of a column and looks up the value of each row.
func fromDictionary(from *arrow.DictionaryType, t record.Type) (Converter, error) {
	values, err := newConverter(from.ValueType, t)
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
			reason := rejected[at]
			if reason != nil {
				reject(i, reason)
			}
			switch {
			case reason != nil || at < 0:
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

// Nulls returns a Converter that replaces each value with null.
func Nulls(t record.Type) Converter {
	return func(arr arrow.Array, _ Reject) (arrow.Array, error) {
		return array.MakeArrayOfNull(memory.DefaultAllocator, t.Arrow(), arr.Len()), nil
	}
}
