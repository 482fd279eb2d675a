package adjust

import (
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/bitutil"
	"github.com/apache/arrow-go/v18/arrow/memory"
)

// scanner calls settle for each value in [from, to) that does not fit. It returns a copy of the array in which the
// actions are taken, or nil if no value changes.
type scanner func(values arrow.Array, from, to int, settle func(at int, v verdict) action) arrow.Array

// judge returns how the value at an index of an array fits, and the closest value that does. The value is not null.
type judge[T any] func(value T, values arrow.Array, at int) (T, verdict)

// edits is the changed copy of an array's values.
type edits[T any] struct {
	values []T // nil if none has changed
	nulls  []int
}

func (j judge[T]) edit(given []T, values arrow.Array, from, to int, settle func(int, verdict) action) (e edits[T]) {
	hasNulls := values.NullN() > 0
	for at := from; at < to; at++ {
		if hasNulls && values.IsNull(at) {
			continue
		}
		closest, v := j(given[at], values, at)
		if v == fits {
			continue
		}
		a := settle(at, v)
		if a == keep || a == refuse {
			continue
		}
		if e.values == nil {
			e.values = slices.Clone(given)
		}
		if a == nullify {
			closest = *new(T)
			e.nulls = append(e.nulls, at)
		}
		e.values[at] = closest
	}
	return e
}

// fixedWidth returns the scanner for arrays whose values are stored as T.
func fixedWidth[T arrow.FixedWidthType](j judge[T]) scanner {
	return func(values arrow.Array, from, to int, settle func(int, verdict) action) arrow.Array {
		if from == to {
			return nil
		}
		e := j.edit(arrow.GetValues[T](values.Data(), 1), values, from, to, settle)
		if e.values == nil {
			return nil
		}
		buffers := []*memory.Buffer{validity(values, e.nulls), memory.NewBufferBytes(arrow.GetBytes(e.values))}
		data := array.NewData(values.DataType(), values.Len(), buffers, nil, values.NullN()+len(e.nulls), 0)
		defer data.Release()
		return array.MakeFromData(data)
	}
}

// validity returns the bitmap of an array with more nulls, or nil if there are none at all.
func validity(values arrow.Array, nulls []int) *memory.Buffer {
	if values.NullN()+len(nulls) == 0 {
		return nil
	}
	bits := make([]byte, bitutil.BytesForBits(int64(values.Len())))
	for at := range values.Len() {
		bitutil.SetBitTo(bits, at, values.IsValid(at))
	}
	for _, at := range nulls {
		bitutil.ClearBit(bits, at)
	}
	return memory.NewBufferBytes(bits)
}

// texts returns the scanner for STRING arrays.
func texts(j judge[string]) scanner {
	return func(values arrow.Array, from, to int, settle func(int, verdict) action) arrow.Array {
		given := make([]string, values.Len())
		valid := make([]bool, values.Len())
		for at := range given {
			given[at] = values.(*array.String).Value(at)
			valid[at] = values.IsValid(at)
		}
		e := j.edit(given, values, from, to, settle)
		if e.values == nil {
			return nil
		}
		for _, at := range e.nulls {
			valid[at] = false
		}
		b := array.NewStringBuilder(memory.DefaultAllocator)
		defer b.Release()
		b.AppendValues(e.values, valid)
		return b.NewArray()
	}
}
