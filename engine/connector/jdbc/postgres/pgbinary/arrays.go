package pgbinary

import (
	"encoding/binary"
	"slices"
)

// Arrays collects rows of an Encoder as one array for each column, in binary format.
type Arrays struct {
	// Expected is the number of rows for which room is made at first.
	Expected int

	columns [][]byte
	rows    uint32
}

// arrayHeader is the size of the dimensions, flags, element type, length and lower bound of an array.
const arrayHeader = 20

// typicalSize limits the room for each expected value, because a large one does not mean that others follow.
const typicalSize = 64

// HasArrays reports whether Arrays can hold the rows of e, which is so unless a column is an array itself.
func (e *Encoder) HasArrays() bool {
	for _, t := range e.to {
		if _, nested := elements[t.OID]; nested {
			return false
		}
	}
	return true
}

// Add adds a result of Encoder.Row.
func (a *Arrays) Add(row []byte) {
	if a.columns == nil {
		a.columns = make([][]byte, binary.BigEndian.Uint16(row))
		for i := range a.columns {
			a.columns[i] = make([]byte, arrayHeader)
		}
	}
	row = row[2:]
	for i := range a.columns {
		size := 4 + max(0, int32(binary.BigEndian.Uint32(row)))
		if c := a.columns[i]; cap(c)-len(c) < int(size) {
			remaining := a.Expected - int(a.rows)
			a.columns[i] = slices.Grow(c, max(int(size), remaining*min(int(size), typicalSize)))
		}
		a.columns[i] = append(a.columns[i], row[:size]...)
		row = row[size:]
	}
	a.rows++
}

// Values returns the arrays of rows of e, or nothing if there are no rows.
func (a *Arrays) Values(e *Encoder) (out []any) {
	for i, c := range a.columns {
		for at, n := range []uint32{1, 1, e.to[i].OID, a.rows, 1} {
			binary.BigEndian.PutUint32(c[4*at:], n)
		}
		out = append(out, c)
	}
	return out
}
