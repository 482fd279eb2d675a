package profile

import (
	"cmp"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/record"
)

// extremes finds the smallest and the largest value of a column.
type extremes interface {
	add(column arrow.Array)
	texts(t record.Type) (smallest, largest *string)
}

// extremesOf returns the extremes for a type. Types without an order have none.
func extremesOf(t record.Type) extremes {
	switch t.Kind {
	case record.TinyInt:
		return ordered((*array.Int8).Value)
	case record.SmallInt:
		return ordered((*array.Int16).Value)
	case record.Int:
		return ordered((*array.Int32).Value)
	case record.BigInt:
		return ordered((*array.Int64).Value)
	case record.Float:
		return ordered((*array.Float32).Value)
	case record.Double:
		return ordered((*array.Float64).Value)
	case record.Date:
		return ordered((*array.Date32).Value)
	case record.Time:
		return ordered((*array.Time64).Value)
	case record.Timestamp, record.TimestampTZ:
		return ordered((*array.Timestamp).Value)
	case record.Decimal:
		return &orderedExtremes[*array.Decimal128, decimal128.Num]{value: (*array.Decimal128).Value, compare: decimal128.Num.Cmp}
	case record.String:
		return &orderedExtremes[*array.String, string]{value: (*array.String).Value, compare: strings.Compare, keep: strings.Clone}
	}
	return noExtremes{}
}

func ordered[A arrow.Array, T cmp.Ordered](value func(A, int) T) extremes {
	return &orderedExtremes[A, T]{value: value, compare: cmp.Compare[T]}
}

type noExtremes struct{}

func (noExtremes) add(arrow.Array)                  {}
func (noExtremes) texts(record.Type) (_, _ *string) { return nil, nil }

type orderedExtremes[A arrow.Array, T any] struct {
	value   func(A, int) T
	compare func(a, b T) int
	keep    func(T) T // copies a value that belongs to a batch; may be nil

	found             bool
	smallest, largest T
	low, high         arrow.Array // with the value alone
}

func (e *orderedExtremes[A, T]) add(column arrow.Array) {
	values := column.(A)
	low, high := -1, -1
	for i := range column.Len() {
		if column.IsNull(i) {
			continue
		}
		v := e.value(values, i)
		if !e.found {
			e.smallest = v
			e.largest = v
			e.found = true
			low, high = i, i
		} else if e.compare(v, e.smallest) < 0 {
			e.smallest, low = v, i
		} else if e.compare(v, e.largest) > 0 {
			e.largest, high = v, i
		}
	}
	e.low, e.smallest = e.hold(column, low, e.low, e.smallest)
	e.high, e.largest = e.hold(column, high, e.high, e.largest)
}

// hold keeps a new extreme beyond the life of its batch.
func (e *orderedExtremes[A, T]) hold(column arrow.Array, at int, old arrow.Array, value T) (arrow.Array, T) {
	if at < 0 {
		return old, value
	}
	if old != nil {
		old.Release()
	}
	if e.keep != nil {
		value = e.keep(value)
	}
	return array.NewSlice(column, int64(at), int64(at)+1), value
}

func (e *orderedExtremes[A, T]) texts(t record.Type) (smallest, largest *string) {
	if !e.found {
		return nil, nil
	}
	defer e.low.Release()
	defer e.high.Release()
	return textOf(t, e.low, 0), textOf(t, e.high, 0)
}
