package pgbinary

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// Column is a column of a result. Type must be what TypeOf returns for it, or STRING if it is verbatim.
type Column struct {
	Name string
	OID  uint32
	Type record.Type
	// Verbatim indicates that only an Encoder or a Printer gets the values. A STRING is then the server's text form. Dates and timestamps are
	// the server's numbers plus the epoch, wrapping around, so that infinity survives. A TIME may be 24:00, and a DECIMAL may be NaN.
	Verbatim bool
	// Sentinels indicates that the infinities and NaN become a record.Sentinel instead of an error, unless the column is verbatim.
	Sentinels bool
	// Rounded, unless nil, allows rounding a numeric to the scale of Type. It is called for each such value.
	Rounded func()
	// Logged indicates that the values come from the log, where no query can convert them.
	Logged bool
	// Numeral is set for a numeric that is decoded as its text. Type is then STRING.
	Numeral *record.Numeral
}

// binary reports whether the column is read in binary format.
func (c Column) binary() bool {
	t, known := TypeOf(c.OID, -1)
	return known && (!c.Verbatim || (t.Kind == c.Type.Kind && c.OID != charOID))
}

// Text reports whether the server sends a value as its text, in the format that Formats asks for.
func (c Column) Text() bool {
	isPlainString := c.Type.Kind == record.String && c.OID != uuidOID && c.OID != jsonbOID && c.OID != charOID
	return !c.binary() || isPlainString
}

// Formats returns the format to ask the server for: 1 for columns whose binary format is known, 0 for text.
func Formats(columns []Column) []int16 {
	out := make([]int16, len(columns))
	for i, c := range columns {
		if c.binary() {
			out[i] = 1
		}
	}
	return out
}

// Decoder collects the rows of a result.
type Decoder struct {
	columns []Column
	cells   []cell
	rows    int
}

// NewDecoder returns a decoder for results in the format that Formats returns. builders has one for each column, which the decoder uses
// for the less frequent types.
func NewDecoder(columns []Column, builders []array.Builder) (*Decoder, error) {
	d := &Decoder{columns: columns}
	for i, c := range columns {
		cell, err := newCell(c, builders[i])
		if err != nil {
			return nil, advice.Errorf("column %s: %w", advice.Column(c.Name), err)
		}
		if cell.layout == texts {
			cell.ints = append(cell.ints, 0)
		}
		d.cells = append(d.cells, cell)
	}
	return d, nil
}

// Row adds one row; nil values are null. A value that its type cannot hold becomes null, and the error names the first one.
func (d *Decoder) Row(values [][]byte) error {
	var first error
	for i := range d.cells {
		if err := d.cells[i].add(d.rows, values[i]); err != nil && first == nil {
			first = d.inColumn(i, err)
		}
	}
	d.rows++
	return first
}

func (d *Decoder) inColumn(i int, err error) error {
	return advice.Errorf("column %s: %w", advice.Column(d.columns[i].Name), forLog(err, d.columns[i].Logged))
}

// Build returns the columns of the rows since the last call, and their number.
func (d *Decoder) Build() (columns []arrow.Array, rows int) {
	columns, rows = make([]arrow.Array, len(d.cells)), d.rows
	for i := range d.cells {
		columns[i] = d.cells[i].build(rows)
	}
	d.rows = 0
	return columns, rows
}

var (
	errEndOfDay = error(castError{advice.New("24:00:00 has no equivalent in TIME"),
		advice.New("cast the column to text in a query")})
	errOffset = error(castError{advice.New("TIME has no offset from UTC"),
		advice.New("select the column AT TIME ZONE 'UTC', or cast it to text in a query")})
	errTooLate = error(castError{advice.New("a timestamp after the year 294246 has no equivalent"),
		advice.New("cast the column to text in a query")})
)

// checkTimestamp returns why a TIMESTAMP cannot hold the server's value, or nil.
func checkTimestamp(micros int64) error {
	switch {
	case micros == math.MaxInt64 || micros == math.MinInt64:
		return infinity(micros < 0)
	case micros > math.MaxInt64-epochMicros:
		return errTooLate
	}
	return nil
}

func short(v []byte, oid uint32) error {
	return fmt.Errorf("a value of type %d has %d bytes", oid, len(v))
}

// sizes has the lengths of values of fixed size.
var sizes = map[uint32]int{
	boolOID: 1, int2OID: 2, int4OID: 4, int8OID: 8, oidOID: 4, float4OID: 4, float8OID: 8, moneyOID: 8, dateOID: 4, timeOID: 8, timetzOID: 12,
	timestampOID: 8, timestamptzOID: 8, uuidOID: 16,
}

func decoder(oid uint32, t record.Type, into array.Builder, sentinels bool) (func(v []byte) error, error) {
	if elem, ok := elements[oid]; ok {
		list, ok := into.(*array.ListBuilder)
		if !ok {
			return nil, fmt.Errorf("an array cannot be read as %s", t)
		}
		return arrayDecoder(elem, *t.Elem, list, sentinels)
	}
	add, err := scalarDecoder(oid, t, into)
	if err == nil && sentinels {
		add = withSentinels(add, into)
	}
	size, fixed := sizes[oid]
	if err != nil || !fixed {
		return add, err
	}
	return func(v []byte) error {
		if len(v) != size {
			return short(v, oid)
		}
		return add(v)
	}, nil
}

func scalarDecoder(oid uint32, t record.Type, into array.Builder) (func(v []byte) error, error) {
	switch b := into.(type) {
	case *array.BooleanBuilder:
		return func(v []byte) error {
			b.Append(v[0] != 0)
			return nil
		}, nil
	case *array.Int16Builder:
		return func(v []byte) error {
			b.Append(int16(binary.BigEndian.Uint16(v)))
			return nil
		}, nil
	case *array.Int32Builder:
		return func(v []byte) error {
			b.Append(int32(binary.BigEndian.Uint32(v)))
			return nil
		}, nil
	case *array.Int64Builder:
		if oid == oidOID {
			return func(v []byte) error {
				b.Append(int64(binary.BigEndian.Uint32(v)))
				return nil
			}, nil
		}
		return func(v []byte) error {
			b.Append(int64(binary.BigEndian.Uint64(v)))
			return nil
		}, nil
	case *array.Float32Builder:
		return func(v []byte) error {
			b.Append(math.Float32frombits(binary.BigEndian.Uint32(v)))
			return nil
		}, nil
	case *array.Float64Builder:
		return func(v []byte) error {
			b.Append(math.Float64frombits(binary.BigEndian.Uint64(v)))
			return nil
		}, nil
	case *array.Decimal128Builder:
		return decimalDecoder(oid, t, b), nil
	case *array.Date32Builder:
		return func(v []byte) error {
			days := int32(binary.BigEndian.Uint32(v))
			if days == math.MaxInt32 || days == math.MinInt32 {
				return infinity(days < 0)
			}
			b.Append(arrow.Date32(days + epochDays))
			return nil
		}, nil
	case *array.Time64Builder:
		return func(v []byte) error {
			micros := binary.BigEndian.Uint64(v)
			switch {
			case micros == dayMicros:
				return errEndOfDay
			case oid == timetzOID && binary.BigEndian.Uint32(v[8:]) != 0:
				return errOffset
			}
			b.Append(arrow.Time64(micros))
			return nil
		}, nil
	case *array.TimestampBuilder:
		return func(v []byte) error {
			micros := int64(binary.BigEndian.Uint64(v))
			if err := checkTimestamp(micros); err != nil {
				return err
			}
			b.Append(arrow.Timestamp(micros + epochMicros))
			return nil
		}, nil
	case *array.BinaryBuilder:
		return func(v []byte) error {
			b.Append(v)
			return nil
		}, nil
	case *array.StringBuilder:
		return textDecoder(oid, b), nil
	}
	return nil, fmt.Errorf("type %d cannot be read as %s", oid, t)
}

// PostgreSQL counts from 2000-01-01.
const (
	epochDays   = 10957
	dayMicros   = 86400 * 1_000_000
	epochMicros = epochDays * dayMicros
)

func textDecoder(oid uint32, b *array.StringBuilder) func(v []byte) error {
	switch oid {
	case jsonbOID:
		return func(v []byte) error {
			if len(v) == 0 || v[0] != 1 {
				return errors.New("a jsonb value of an unknown version")
			}
			b.BinaryBuilder.Append(v[1:])
			return nil
		}
	case charOID: // as the server prints it
		return func(v []byte) error {
			if len(v) == 1 && v[0] >= utf8.RuneSelf {
				v = fmt.Appendf(nil, `\%o`, v[0])
			}
			b.BinaryBuilder.Append(bytes.TrimSuffix(v, []byte{0}))
			return nil
		}
	case uuidOID:
		return func(v []byte) error {
			var text [36]byte
			b.BinaryBuilder.Append(appendUUID(text[:0], v))
			return nil
		}
	}
	return func(v []byte) error {
		b.BinaryBuilder.Append(v)
		return nil
	}
}

func appendUUID(dst, v []byte) []byte {
	for i, part := range [...][2]int{{0, 4}, {4, 6}, {6, 8}, {8, 10}, {10, 16}} {
		if i > 0 {
			dst = append(dst, '-')
		}
		dst = hex.AppendEncode(dst, v[part[0]:part[1]])
	}
	return dst
}

func arrayDecoder(elem uint32, t record.Type, list *array.ListBuilder, sentinels bool) (func(v []byte) error, error) {
	add, err := decoder(elem, t, list.ValueBuilder(), sentinels)
	if err != nil {
		return nil, err
	}
	return func(v []byte) error {
		values, err := arrayValues(v)
		if err != nil {
			return err
		}
		list.Append(true)
		for i, e := range values {
			if e == nil {
				list.ValueBuilder().AppendNull()
				continue
			}
			if err := add(e); err != nil { // the list cannot be taken back, so the caller's row is dropped
				list.ValueBuilder().AppendNull()
				return listError{advice.Errorf("element %d: %w", i+1, err)}
			}
		}
		return nil
	}, nil
}

// listError is an error after which the value has been appended anyway.
type listError struct{ error }

func (e listError) Unwrap() error { return e.error }

// arrayValues returns the elements of an array, nil for null.
func arrayValues(v []byte) ([][]byte, error) {
	if len(v) < 12 {
		return nil, fmt.Errorf("an array of %d bytes", len(v))
	}
	dimensions := binary.BigEndian.Uint32(v)
	if dimensions == 0 {
		return nil, nil
	}
	if dimensions > 1 {
		return nil, castError{advice.New("an array with %d dimensions", advice.Plain(dimensions)),
			advice.New("cast multidimensional arrays to text in a query")}
	}
	if len(v) < 20 {
		return nil, fmt.Errorf("an array of %d bytes", len(v))
	}
	if first := int32(binary.BigEndian.Uint32(v[16:])); first != 1 {
		return nil, castError{advice.New("an array whose first index is %d", advice.Plain(first)),
			advice.New("ARRAY has no bounds, so select column[:] or cast it to text in a query")}
	}
	n, rest := int(binary.BigEndian.Uint32(v[12:])), v[20:]
	if n > len(rest)/4 {
		return nil, fmt.Errorf("an array of %d elements in %d bytes", n, len(rest))
	}
	out := make([][]byte, n)
	for i := range out {
		if len(rest) < 4 {
			return nil, errors.New("a truncated array")
		}
		size := int32(binary.BigEndian.Uint32(rest))
		rest = rest[4:]
		if size < 0 {
			continue
		}
		if int(size) > len(rest) {
			return nil, errors.New("a truncated array")
		}
		out[i], rest = rest[:size:size], rest[size:]
	}
	return out, nil
}
