package dialect

import (
	"database/sql/driver"
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
)

// ViewBytes returns s as bytes without copying. The result must not be kept.
func ViewBytes(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }

// FloorDiv divides by a positive number and rounds down.
func FloorDiv(a, b int64) int64 {
	q := a / b
	if a%b < 0 {
		q--
	}
	return q
}

// BindPlain returns the function that passes strings, booleans, integers and bytes to a driver as they are. It returns nil for other types.
func BindPlain(t record.Type) func(arrow.Array) Cell {
	switch t.Kind {
	case record.String:
		return func(a arrow.Array) Cell {
			col := a.(*array.String)
			return func(i int) (driver.Value, error) { return col.Value(i), nil }
		}
	case record.Boolean:
		return func(a arrow.Array) Cell {
			col := a.(*array.Boolean)
			return func(i int) (driver.Value, error) { return col.Value(i), nil }
		}
	case record.TinyInt:
		return bindInts[int8, *array.Int8]
	case record.SmallInt:
		return bindInts[int16, *array.Int16]
	case record.Int:
		return bindInts[int32, *array.Int32]
	case record.BigInt:
		return bindInts[int64, *array.Int64]
	case record.Bytes:
		return func(a arrow.Array) Cell {
			col := a.(*array.Binary)
			return func(i int) (driver.Value, error) {
				if v := col.Value(i); v != nil {
					return v, nil
				}
				return []byte{}, nil
			}
		}
	case record.Null:
		return func(arrow.Array) Cell {
			return func(int) (driver.Value, error) { return nil, nil }
		}
	}
	return nil
}

func bindInts[T int8 | int16 | int32 | int64, A interface{ Value(int) T }](a arrow.Array) Cell {
	col := a.(A)
	return func(i int) (driver.Value, error) { return int64(col.Value(i)), nil }
}
