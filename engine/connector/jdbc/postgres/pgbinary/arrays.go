package pgbinary

import "encoding/binary"

// Arrays collects rows of an Encoder as one array for each column, in binary format.
type Arrays struct {
	columns [][]byte
	rows    uint32
}

// arrayHeader is the size of the dimensions, flags, element type, length and lower bound of an array.
const arrayHeader = 20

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
			a.columns[i] = make([]byte, arrayHeader, 512)
		}
	}
	row = row[2:]
	for i := range a.columns {
		size := 4 + max(0, int32(binary.BigEndian.Uint32(row)))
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
