package pgbinary

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/apache/arrow-go/v18/arrow/decimal128"
)

// A DataRow message begins with its type, its length and its number of values. Each value follows its length.
const (
	dataRow     = 'D'
	rowHeader   = 7
	lengthBytes = 4
	nullLength  = math.MaxUint32
)

// Run is a sequence of DataRow messages in memory that it does not own. The zero value is empty.
type Run struct {
	data    []byte
	columns int
	starts  []uint32 // of each row's first value
}

// Limits ends a Run after so many rows, or after the row with which it reaches so many bytes.
type Limits struct{ Rows, Bytes int }

// Scan makes r the rows at the beginning of data, which must be shorter than 4 GiB. It stops before the first message that is not a
// complete and well-formed row with that many columns. It returns the length of the messages, and the size of their values and lengths.
func (r *Run) Scan(data []byte, columns int, limits Limits) (length, size int) {
	starts := r.starts[:0]
	for len(starts) < limits.Rows && size < limits.Bytes {
		n := rowLength(data[length:], columns)
		if n == 0 {
			break
		}
		starts = append(starts, uint32(length+rowHeader))
		length += n
		size += n - rowHeader
	}
	*r = Run{data: data, columns: columns, starts: starts}
	return length, size
}

// rowLength returns the length of the first message, or 0 unless it is such a row.
func rowLength(data []byte, columns int) int {
	if len(data) < rowHeader || data[0] != dataRow || int(binary.BigEndian.Uint16(data[5:])) != columns {
		return 0
	}
	end := 1 + uint64(binary.BigEndian.Uint32(data[1:]))
	if end > uint64(len(data)) {
		return 0
	}
	at := uint64(rowHeader)
	for range columns {
		if at+lengthBytes > end {
			return 0
		}
		size := binary.BigEndian.Uint32(data[at : at+lengthBytes : at+lengthBytes])
		at += lengthBytes
		if size != nullLength {
			at += uint64(size)
		}
	}
	if at != end {
		return 0
	}
	return int(end)
}

// Len returns the number of rows.
func (r *Run) Len() int { return len(r.starts) }

// Values replaces the elements of dst by the values of a row; nil values are null.
func (r *Run) Values(dst [][]byte, row int) [][]byte {
	dst = dst[:0]
	at := r.starts[row]
	for range r.columns {
		dst = append(dst, takeValue(r.data, &at))
	}
	return dst
}

// takeValue returns the value at a position, and moves the position to the next one.
func takeValue(data []byte, at *uint32) []byte {
	size := binary.BigEndian.Uint32(data[*at:])
	*at += lengthBytes
	if size == nullLength {
		return nil
	}
	from := *at
	*at += size
	return data[from:*at:*at]
}

// blockRows is how many rows are decoded together. Usual ones stay in the processor's first cache for all of their columns.
const blockRows = 128

// Rows adds the rows of a run as Row would, but a column at a time. It returns the error of each row, or nil if there is none.
func (d *Decoder) Rows(run *Run) (wrong []error) {
	var positions [blockRows]uint32 // of each row's next value
	for first := 0; first < run.Len(); first += blockRows {
		at := positions[:copy(positions[:], run.starts[first:])]
		for i := range d.cells {
			c := &d.cells[i]
			for row := c.addPlain(run.data, at); row < len(at); row += 1 + c.addPlain(run.data, at[row+1:]) {
				err := c.add(d.rows+row, takeValue(run.data, &at[row]))
				if err == nil {
					continue
				}
				if wrong == nil {
					wrong = make([]error, run.Len())
				}
				if wrong[first+row] == nil {
					wrong[first+row] = d.inColumn(i, err)
				}
			}
		}
		d.rows += len(at)
	}
	return wrong
}

// addPlain appends the values at some positions and moves those on, until a value needs add: a null, or a rare or wrong one. It returns
// how many it has appended.
func (c *cell) addPlain(data []byte, at []uint32) int {
	switch {
	case c.layout == four:
		return addFours(&c.ints, data, at, math.MinInt32, math.MaxInt32, 0)
	case c.layout == days:
		return addFours(&c.ints, data, at, math.MinInt32+1, math.MaxInt32-1, epochDays)
	case c.layout == eight && c.oid == timeOID:
		return addEights(&c.longs, data, at, 0, dayMicros-1, 0)
	case c.layout == eight:
		return addEights(&c.longs, data, at, math.MinInt64, math.MaxInt64, 0)
	case c.layout == micros:
		return addEights(&c.longs, data, at, math.MinInt64+1, math.MaxInt64-epochMicros, epochMicros)
	case c.layout == numerics:
		return c.addNumerics(data, at)
	case c.layout == texts && !c.uuids:
		return c.addTexts(data, at)
	}
	return 0
}

// spare returns room for n more values.
func spare[T any](values *[]T, n int) []T {
	if cap(*values)-len(*values) < n {
		*values = slices.Grow(*values, n)
	}
	return (*values)[len(*values):][:n]
}

// addFours is addPlain for numbers of 4 bytes from low to high, to which it adds an offset.
func addFours(values *[]int32, data []byte, at []uint32, low, high, offset int32) (done int) {
	out := spare(values, len(at))
	for ; done < len(at); done++ {
		from := int(at[done])
		if from+8 > len(data) {
			break
		}
		both := binary.BigEndian.Uint64(data[from : from+8 : from+8])
		n := int32(both)
		if both>>32 != 4 || n < low || n > high {
			break
		}
		out[done] = n + offset
		at[done] += 8
	}
	*values = (*values)[:len(*values)+done]
	return done
}

// addEights is addFours for numbers of 8 bytes.
func addEights(values *[]int64, data []byte, at []uint32, low, high, offset int64) (done int) {
	out := spare(values, len(at))
	for ; done < len(at); done++ {
		from := int(at[done])
		if from+12 > len(data) {
			break
		}
		v := data[from : from+12 : from+12]
		n := int64(binary.BigEndian.Uint64(v[lengthBytes:]))
		if binary.BigEndian.Uint32(v) != 8 || n < low || n > high {
			break
		}
		out[done] = n + offset
		at[done] += 12
	}
	*values = (*values)[:len(*values)+done]
	return done
}

// addNumerics is addPlain for the numerics that parseShort takes.
func (c *cell) addNumerics(data []byte, at []uint32) (done int) {
	const longest = lengthBytes + numericHeader + 2*shortDigits
	out := spare(&c.decimals, len(at))
	for ; done < len(at); done++ {
		from := int(at[done])
		if from+longest > len(data) {
			break
		}
		v := data[from : from+longest : from+longest]
		size, head := binary.BigEndian.Uint32(v), binary.BigEndian.Uint64(v[lengthBytes:])
		if uint64(size) != numericHeader+2*(head>>48) {
			break
		}
		n, ok := parseShort(head, binary.BigEndian.Uint64(v[lengthBytes+numericHeader:]), &c.typ)
		if !ok {
			break
		}
		out[done] = decimal128.New(n>>63, uint64(n))
		at[done] += lengthBytes + size
	}
	c.decimals = c.decimals[:len(c.decimals)+done]
	return done
}

// addTexts is addPlain for texts and bytes.
func (c *cell) addTexts(data []byte, at []uint32) (done int) {
	ends, all := spare(&c.ints, len(at)), c.bytes
	for ; done < len(at); done++ {
		from := int(at[done]) + lengthBytes
		size := binary.BigEndian.Uint32(data[from-lengthBytes : from : from])
		if size == nullLength {
			break
		}
		all = appendPrefix(all, data[from:], int(size))
		ends[done] = int32(len(all))
		at[done] += lengthBytes + size
	}
	c.ints = c.ints[:len(c.ints)+done]
	c.bytes = all
	return done
}

// appendPrefix appends the first n bytes of src, and may overwrite the spare capacity of dst. Copying a fixed number of bytes saves
// a call, and its mispredicted branches, for each short text.
func appendPrefix(dst, src []byte, n int) []byte {
	if n > 32 || len(src) < 32 || cap(dst)-len(dst) < 32 {
		return append(dst, src[:n]...)
	}
	room := dst[len(dst) : len(dst)+32]
	*(*[16]byte)(room) = [16]byte(src)
	*(*[16]byte)(room[16:]) = [16]byte(src[16:])
	return dst[:len(dst)+n]
}
