package pgbinary

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// A COPY stream in binary format starts with Header and ends with Trailer.
const (
	Header  = "PGCOPY\n\xff\r\n\x00\x00\x00\x00\x00\x00\x00\x00\x00"
	Trailer = "\xff\xff"
)

// ErrOutOfRange is in the error for a value beyond the range of its Target.
var ErrOutOfRange = advice.Errorf("out of range")

// Target is a column of the table that COPY writes to.
type Target struct {
	Name string
	OID  uint32
}

// put appends a value that is not null, without its length.
type put func(dst []byte, row int) ([]byte, error)

// Encoder writes the rows of batches for COPY in binary format.
type Encoder struct {
	to     []Target
	makers []func(col arrow.Array) put
	slots  []slot
}

// NewEncoder returns an encoder for columns of some types. It fails if the binary format of a target is not known for such
// values; then COPY in text format may work.
func NewEncoder(from []record.Type, to []Target) (*Encoder, error) {
	e := &Encoder{to: to, makers: make([]func(arrow.Array) put, len(to)), slots: make([]slot, len(to))}
	for i, t := range from {
		e.makers[i] = encoder(t, to[i].OID)
		if e.makers[i] == nil {
			return nil, fmt.Errorf("column %s: no binary format of type %d for a %s", to[i].Name, to[i].OID, t)
		}
		e.slots[i].oid, e.slots[i].scale = to[i].OID, t.Scale
	}
	return e, nil
}

// Bind sets the columns that Row reads.
func (e *Encoder) Bind(columns []arrow.Array) {
	for i, c := range columns {
		e.slots[i].bind(c)
		if e.slots[i].layout == other {
			e.slots[i].put = e.makers[i](c)
		}
	}
}

// Row appends a row. If a value does not fit into its target, it returns dst as it was, and an error that names the column.
func (e *Encoder) Row(dst []byte, row int) ([]byte, error) {
	start := len(dst)
	dst = binary.BigEndian.AppendUint16(dst, uint16(len(e.to)))
	for i := range e.slots {
		s := &e.slots[i]
		if s.nulls && s.column.IsNull(row) {
			dst = append(dst, 0xff, 0xff, 0xff, 0xff)
			continue
		}
		switch s.layout {
		case four:
			dst = binary.BigEndian.AppendUint64(dst, 4<<32|uint64(uint32(s.ints[row])))
		case days:
			dst = binary.BigEndian.AppendUint64(dst, 4<<32|uint64(uint32(int32(s.days[row])-epochDays)))
		case eight:
			dst = binary.BigEndian.AppendUint64(append(dst, 0, 0, 0, 8), uint64(s.longs[row]))
		case micros:
			dst = binary.BigEndian.AppendUint64(append(dst, 0, 0, 0, 8), uint64(int64(s.timestamps[row])-epochMicros))
		case numerics:
			at := len(dst)
			dst = appendNumeric(append(dst, 0, 0, 0, 0), s.decimals[row], s.scale)
			dst[at+3] = byte(len(dst) - at - lengthBytes)
		case texts:
			size := s.ends[row+1] - s.ends[row]
			dst = appendPrefix(binary.BigEndian.AppendUint32(dst, uint32(size)), s.bytes[s.ends[row]-s.ends[0]:], int(size))
		default:
			var err error
			if dst, err = sized(dst, row, s.put); err != nil {
				return dst[:start], advice.Errorf("column %s: %w", advice.Column(e.to[i].Name), err)
			}
		}
	}
	return dst, nil
}

// sized appends a value after its length.
func sized(dst []byte, row int, put put) ([]byte, error) {
	dst = append(dst, 0, 0, 0, 0)
	at := len(dst)
	dst, err := put(dst, row)
	if err == nil {
		binary.BigEndian.PutUint32(dst[at-4:], uint32(len(dst)-at))
	}
	return dst, err
}

func encoder(t record.Type, oid uint32) func(col arrow.Array) put {
	if elem, ok := elements[oid]; ok {
		return arrayEncoder(t, elem)
	}
	switch oid {
	case boolOID:
		if t.Kind == record.Boolean {
			return func(col arrow.Array) put {
				c := col.(*array.Boolean)
				return func(dst []byte, row int) ([]byte, error) {
					if c.Value(row) {
						return append(dst, 1), nil
					}
					return append(dst, 0), nil
				}
			}
		}
	case int2OID, int4OID, int8OID, oidOID:
		if t.Kind.Integer() {
			return wholeEncoder(oid)
		}
	case float4OID, float8OID:
		if t.Kind.Integer() || t.Kind == record.Float || t.Kind == record.Double {
			return floatEncoder(t, oid)
		}
	case numericOID:
		return numericEncoder(t)
	case byteaOID:
		if t.Kind == record.Bytes {
			return func(col arrow.Array) put {
				c := col.(*array.Binary)
				return func(dst []byte, row int) ([]byte, error) { return append(dst, c.Value(row)...), nil }
			}
		}
	case dateOID, timeOID, timestampOID, timestamptzOID:
		return temporalEncoder(t, oid)
	case textOID, varcharOID, bpcharOID, nameOID, xmlOID, jsonOID, jsonbOID, uuidOID:
		return textEncoder(t, oid)
	}
	return nil
}

// wholeAt returns a function for the values of an integer column.
func wholeAt(col arrow.Array) func(row int) int64 {
	switch c := col.(type) {
	case *array.Int8:
		return func(row int) int64 { return int64(c.Value(row)) }
	case *array.Int16:
		return func(row int) int64 { return int64(c.Value(row)) }
	case *array.Int32:
		return func(row int) int64 { return int64(c.Value(row)) }
	}
	return col.(*array.Int64).Value
}

func wholeEncoder(oid uint32) func(col arrow.Array) put {
	return func(col arrow.Array) put {
		value := wholeAt(col)
		return func(dst []byte, row int) ([]byte, error) {
			v := value(row)
			switch {
			case oid == int8OID:
				return binary.BigEndian.AppendUint64(dst, uint64(v)), nil
			case oid == int4OID && v == int64(int32(v)), oid == oidOID && v == int64(uint32(v)):
				return binary.BigEndian.AppendUint32(dst, uint32(v)), nil
			case oid == int2OID && v == int64(int16(v)):
				return binary.BigEndian.AppendUint16(dst, uint16(v)), nil
			}
			name := map[uint32]string{int2OID: "smallint", int4OID: "integer", oidOID: "oid"}[oid]
			return dst, advice.Errorf("%d is %w for %s", advice.Value(v), ErrOutOfRange, advice.Plain(name))
		}
	}
}

func floatEncoder(t record.Type, oid uint32) func(col arrow.Array) put {
	return func(col arrow.Array) put {
		var value func(row int) float64
		switch c := col.(type) {
		case *array.Float32:
			value = func(row int) float64 { return float64(c.Value(row)) }
		case *array.Float64:
			value = c.Value
		default:
			whole := wholeAt(col)
			value = func(row int) float64 { return float64(whole(row)) }
		}
		return func(dst []byte, row int) ([]byte, error) {
			v := value(row)
			if oid == float8OID {
				return binary.BigEndian.AppendUint64(dst, math.Float64bits(v)), nil
			}
			if f := float32(v); !math.IsInf(float64(f), 0) || math.IsInf(v, 0) {
				return binary.BigEndian.AppendUint32(dst, math.Float32bits(f)), nil
			}
			return dst, advice.Errorf("%v is %w for real", advice.Value(v), ErrOutOfRange)
		}
	}
}

func numericEncoder(t record.Type) func(col arrow.Array) put {
	switch {
	case t.Kind == record.Decimal:
		return func(col arrow.Array) put {
			c := col.(*array.Decimal128)
			return func(dst []byte, row int) ([]byte, error) { return appendNumeric(dst, c.Value(row), t.Scale), nil }
		}
	case t.Kind.Integer():
		return func(col arrow.Array) put {
			value := wholeAt(col)
			return func(dst []byte, row int) ([]byte, error) { return appendWhole(dst, value(row)), nil }
		}
	}
	return nil
}

func temporalEncoder(t record.Type, oid uint32) func(col arrow.Array) put {
	per := int64(1)
	if t.Nanos() {
		per = 1000
	}
	switch {
	case t.Kind == record.Date && oid == dateOID:
		return func(col arrow.Array) put {
			c := col.(*array.Date32)
			return func(dst []byte, row int) ([]byte, error) {
				return binary.BigEndian.AppendUint32(dst, uint32(int32(c.Value(row))-epochDays)), nil
			}
		}
	case t.Kind == record.Date && oid != timeOID:
		return func(col arrow.Array) put {
			c := col.(*array.Date32)
			return func(dst []byte, row int) ([]byte, error) {
				days := int64(int32(c.Value(row)) - epochDays)
				micros := days * dayMicros
				switch {
				case days == math.MaxInt32:
					micros = math.MaxInt64
				case days == math.MinInt32:
					micros = math.MinInt64
				case micros/dayMicros != days:
					return dst, advice.Errorf("the date is %w for timestamp", ErrOutOfRange)
				}
				return binary.BigEndian.AppendUint64(dst, uint64(micros)), nil
			}
		}
	case t.Kind == record.Time && oid == timeOID:
		return func(col arrow.Array) put {
			c := col.(*array.Time64)
			return func(dst []byte, row int) ([]byte, error) {
				return binary.BigEndian.AppendUint64(dst, uint64(rounded(int64(c.Value(row)), per))), nil
			}
		}
	case (t.Kind == record.Timestamp || t.Kind == record.TimestampTZ) && (oid == timestampOID || oid == timestamptzOID):
		return func(col arrow.Array) put {
			c := col.(*array.Timestamp)
			return func(dst []byte, row int) ([]byte, error) {
				return binary.BigEndian.AppendUint64(dst, uint64(rounded(int64(c.Value(row)), per)-epochMicros)), nil
			}
		}
	}
	return nil
}

// rounded returns v / per, rounded to the nearest, as PostgreSQL rounds texts with more than 6 digits.
func rounded(v, per int64) int64 {
	if per == 1 {
		return v
	}
	q := v / per
	switch rest := v % per; {
	case rest >= per/2:
		q++
	case rest <= -per/2:
		q--
	}
	return q
}

func textEncoder(t record.Type, oid uint32) func(col arrow.Array) put {
	if t.Kind != record.String {
		as := textvalue.Options{DateTime: textvalue.DateTimeDashShort}
		if oid == uuidOID || textvalue.Supports(t, as) != nil {
			return nil
		}
		print := Printer(t)
		return func(col arrow.Array) put {
			return func(dst []byte, row int) ([]byte, error) { return print(version(dst, oid), col, row), nil }
		}
	}
	return func(col arrow.Array) put {
		c := col.(*array.String)
		if oid == uuidOID {
			return func(dst []byte, row int) ([]byte, error) { return parseUUID(dst, c.Value(row)) }
		}
		return func(dst []byte, row int) ([]byte, error) {
			v := c.Value(row)
			if i := strings.IndexByte(v, 0); i >= 0 {
				return dst, advice.Errorf("character %d is NUL, which PostgreSQL cannot store in a string", i+1)
			}
			return append(version(dst, oid), v...), nil
		}
	}
}

// version appends the version that starts a jsonb value.
func version(dst []byte, oid uint32) []byte {
	if oid == jsonbOID {
		return append(dst, 1)
	}
	return dst
}

// parseUUID takes the forms that PostgreSQL takes: in braces, and without hyphens.
func parseUUID(dst []byte, text string) ([]byte, error) {
	if len(text) == 36 && text[8] == '-' && text[13] == '-' && text[18] == '-' && text[23] == '-' { // without allocating
		if out, err := hex.AppendDecode(dst, []byte(text[:8]+text[9:13]+text[14:18]+text[19:23]+text[24:])); err == nil {
			return out, nil
		}
	}
	plain := strings.ReplaceAll(strings.TrimSuffix(strings.TrimPrefix(strings.TrimSpace(text), "{"), "}"), "-", "")
	out, err := hex.AppendDecode(dst, []byte(plain))
	if err != nil || len(plain) != 32 {
		return dst, advice.Errorf("%.60q is not a UUID", advice.Value(text))
	}
	return out, nil
}

func arrayEncoder(t record.Type, elem uint32) func(col arrow.Array) put {
	if t.Kind != record.Array {
		return nil
	}
	inner := encoder(*t.Elem, elem)
	if inner == nil || t.Elem.Kind == record.Array {
		return nil
	}
	return func(col arrow.Array) put {
		list := col.(*array.List)
		values, item := list.ListValues(), inner(list.ListValues())
		return func(dst []byte, row int) ([]byte, error) {
			from, to := list.ValueOffsets(row)
			if from == to {
				return append(binary.BigEndian.AppendUint64(dst, 0), byte(elem>>24), byte(elem>>16), byte(elem>>8), byte(elem)), nil
			}
			nulls := uint32(0)
			for i := from; i < to; i++ {
				if values.IsNull(int(i)) {
					nulls = 1
				}
			}
			for _, n := range []uint32{1, nulls, elem, uint32(to - from), 1} {
				dst = binary.BigEndian.AppendUint32(dst, n)
			}
			for i := from; i < to; i++ {
				if values.IsNull(int(i)) {
					dst = append(dst, 0xff, 0xff, 0xff, 0xff)
					continue
				}
				var err error
				if dst, err = sized(dst, int(i), item); err != nil {
					return dst, advice.Errorf("element %d: %w", i-from+1, err)
				}
			}
			return dst, nil
		}
	}
}
