package expr

import (
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/record"
)

// vec is a column of intermediate values. Only the slice for its family is set: integers, dates and times share i (in
// the unit of typ), and both float types share f.
type vec struct {
	typ  record.Type
	mask int    // -1, or 0 if row 0 stands for all rows
	null []bool // nil: no nulls
	i    []int64
	f    []float64
	d    []decimal128.Num
	b    []bool
	off  []int32 // row k is data[off[k]:off[k+1]]
	data []byte
	arr  arrow.Array // nested types, as read

	nulls []bool  // reusable memory for null
	wide  []int64 // reusable memory for i
	view  bool    // slices may belong to the batch
	last  *vec    // see compiler.once
}

// family says which slice of a vec has the values of a kind.
type family uint8

const (
	famNone family = iota
	famInt
	famFloat
	famDecimal
	famBool
	famText
	famArray
)

func familyOf(k record.Kind) family {
	switch {
	case k == record.Null:
		return famNone
	case k.Integer() || k.Temporal():
		return famInt
	case k == record.Float || k == record.Double:
		return famFloat
	case k == record.Decimal:
		return famDecimal
	case k == record.Boolean:
		return famBool
	case k == record.String || k == record.Bytes:
		return famText
	}
	return famArray
}

// reset prepares v for n values of type t, none of them null. The caller assigns fixed-width values and appends
// texts.
func (v *vec) reset(t record.Type, n int) {
	v.typ = t
	v.mask = -1
	v.null = nil
	v.arr = nil
	switch familyOf(t.Kind) {
	case famInt:
		v.i = grow(v.i, n)
	case famFloat:
		v.f = grow(v.f, n)
	case famDecimal:
		v.d = grow(v.d, n)
	case famBool:
		v.b = grow(v.b, n)
	case famText:
		v.off = append(v.off[:0], 0)
		v.data = v.data[:0]
	}
}

// grow returns s with length n; its contents are undefined.
func grow[T any](s []T, n int) []T {
	if cap(s) < n {
		return make([]T, n, n+n/8)
	}
	return s[:n]
}

// setNull sets row i of n to null.
func (v *vec) setNull(i, n int) {
	if v.null == nil {
		v.nulls = grow(v.nulls, n)
		clear(v.nulls)
		v.null = v.nulls
	}
	v.null[i] = true
}

// allNull sets all n values to null.
func (v *vec) allNull(n int) {
	v.nulls = grow(v.nulls, n)
	for i := range v.nulls {
		v.nulls[i] = true
	}
	v.null = v.nulls
}

func (v *vec) isNull(i int) bool {
	return (v.null != nil && v.null[i&v.mask]) || v.typ.Kind == record.Null
}

// isTrue returns a BOOLEAN value. Null counts as false.
func (v *vec) isTrue(i int) bool {
	return v.b != nil && !v.isNull(i) && v.b[i&v.mask]
}

// text returns value i of a STRING or BYTES column. The caller must not change it.
func (v *vec) text(i int) []byte {
	k := i & v.mask
	return v.data[v.off[k]:v.off[k+1]]
}

// str returns text as a string that is valid as long as the column.
func (v *vec) str(i int) string {
	b := v.text(i)
	return unsafe.String(unsafe.SliceData(b), len(b))
}

// endText ends the text that was appended to data.
func (v *vec) endText() { v.off = append(v.off, int32(len(v.data))) }

// strictNulls sets v to null wherever one of args is null.
func (v *vec) strictNulls(n int, args ...*vec) {
	for _, a := range args {
		switch {
		case a.typ.Kind == record.Null || (a.mask == 0 && a.null != nil && a.null[0]):
			v.allNull(n)
			return
		case a.null == nil || a.mask == 0:
		case v.null == nil:
			v.nulls = append(v.nulls[:0], a.null[:n]...)
			v.null = v.nulls
		default:
			for i, isNull := range a.null[:n] {
				if isNull {
					v.null[i] = true
				}
			}
		}
	}
}

// zeroNull returns a constant null of type t.
func zeroNull(t record.Type) *vec {
	v := &vec{}
	v.reset(t, 1)
	v.endText()
	v.mask = 0
	v.allNull(1)
	return v
}

// size returns the memory that v holds, in bytes.
func (v *vec) size() int {
	return cap(v.i)*8 + cap(v.f)*8 + cap(v.d)*16 + cap(v.b) + cap(v.off)*4 + cap(v.data) + cap(v.nulls) + cap(v.wide)*8
}
