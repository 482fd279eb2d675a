package textvalue

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"math"
	"math/bits"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/record"
)

// AppendJSON appends entry row of col, which has values of type t, as JSON. Numbers are formatted like Java, and as
// strings if they are not finite, because JSON has no such numbers. DECIMAL keeps all digits, dates and times are ISO
// strings, BYTES is Base64, and a ROW has all its fields.
func AppendJSON(dst []byte, t record.Type, col arrow.Array, row int) []byte {
	return AppendJSONAs(dst, t, col, row, Options{})
}

// AppendJSONAs is AppendJSON with the formats for DATE, TIME and TIMESTAMP in o, also inside other values.
func AppendJSONAs(dst []byte, t record.Type, col arrow.Array, row int, o Options) []byte {
	if col.IsNull(row) {
		return append(dst, "null"...)
	}
	switch t.Kind {
	case record.String:
		return AppendJSONString(dst, col.(*array.String).Value(row))
	case record.Boolean:
		return strconv.AppendBool(dst, col.(*array.Boolean).Value(row))
	case record.TinyInt:
		return AppendInt(dst, int64(col.(*array.Int8).Value(row)))
	case record.SmallInt:
		return AppendInt(dst, int64(col.(*array.Int16).Value(row)))
	case record.Int:
		return AppendInt(dst, int64(col.(*array.Int32).Value(row)))
	case record.BigInt:
		return AppendInt(dst, col.(*array.Int64).Value(row))
	case record.Float:
		return appendJSONFloat(dst, float64(col.(*array.Float32).Value(row)), 32)
	case record.Double:
		return appendJSONFloat(dst, col.(*array.Float64).Value(row), 64)
	case record.Decimal:
		if o.Stripped {
			return appendStripped(dst, col.(*array.Decimal128).Value(row), t.Scale)
		}
		return AppendDecimal(dst, col.(*array.Decimal128).Value(row), t.Scale)
	case record.Bytes, record.BinaryVector, record.Float16Vector, record.BFloat16Vector:
		dst = base64.StdEncoding.AppendEncode(append(dst, '"'), col.(*array.Binary).Value(row))
		return append(dst, '"')
	case record.Date, record.Time, record.Timestamp:
		if p := o.pattern(t); p != nil {
			return AppendJSONString(dst, string(appendPattern(nil, p, t, col, row)))
		}
	}
	switch t.Kind {
	case record.Date:
		return append(AppendDate(append(dst, '"'), int32(col.(*array.Date32).Value(row)), o.Date), '"')
	case record.Time:
		v := int64(col.(*array.Time64).Value(row))
		if !t.Nanos() {
			v *= 1e3
		}
		return append(AppendTime(append(dst, '"'), v, o.Time), '"')
	case record.Timestamp, record.TimestampTZ:
		perSecond := int64(1e6)
		if t.Nanos() {
			perSecond = 1e9
		}
		at := instantOf(int64(col.(*array.Timestamp).Value(row)), perSecond)
		if t.Kind == record.TimestampTZ { // the text must include the time zone, so the format is fixed
			return append(AppendDateTime(append(dst, '"'), at, DateTimeISO), 'Z', '"')
		}
		return append(AppendDateTime(append(dst, '"'), at, o.DateTime), '"')
	case record.Array, record.FloatVector:
		list, elem := col.(*array.List), elemType(t)
		from, to := list.ValueOffsets(row)
		dst = append(dst, '[')
		for i := from; i < to; i++ {
			if i > from {
				dst = append(dst, ',')
			}
			dst = AppendJSONAs(dst, elem, list.ListValues(), int(i), o)
		}
		return append(dst, ']')
	case record.Map, record.SparseFloatVector:
		return appendJSONMap(dst, t, col.(*array.Map), row, o)
	case record.Row:
		s := col.(*array.Struct)
		dst = append(dst, '{')
		for i := range t.Fields {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = append(AppendJSONString(dst, t.Fields[i].Name), ':')
			dst = AppendJSONAs(dst, t.Fields[i].Type, s.Field(i), row, o)
		}
		return append(dst, '}')
	}
	return append(dst, "null"...)
}

func appendJSONMap(dst []byte, t record.Type, m *array.Map, row int, o Options) []byte {
	from, to := m.ValueOffsets(row)
	entries := m.ListValues().(*array.Struct)
	keys, items := entries.Field(0), entries.Field(1)
	var key []byte
	dst = append(dst, '{')
	for i := from; i < to; i++ {
		if i > from {
			dst = append(dst, ',')
		}
		key = AppendJSONAs(key[:0], keyType(t), keys, int(i), o)
		if key[0] == '"' {
			dst = append(dst, key...)
		} else {
			dst = AppendJSONString(dst, textOf(key))
		}
		dst = AppendJSONAs(append(dst, ':'), elemType(t), items, int(i), o)
	}
	return append(dst, '}')
}

// appendStripped follows BigDecimal.toString, which uses an exponent for a negative scale and below 0.000001.
func appendStripped(dst []byte, unscaled decimal128.Num, scale int) []byte {
	if unscaled.Sign() == 0 {
		return append(dst, '0')
	}
	var buffer [40]byte
	all := AppendDecimal(buffer[:0], unscaled.Abs(), 0)
	digits := bytes.TrimRight(all, "0")
	zeros := len(all) - len(digits)
	exponent := len(all) - 1 - scale
	if zeros <= scale && exponent >= -6 {
		dst = AppendDecimal(dst, unscaled, scale)
		return bytes.TrimSuffix(dst[:len(dst)-zeros], []byte("."))
	}
	if unscaled.Sign() < 0 {
		dst = append(dst, '-')
	}
	dst = append(dst, digits[0])
	if len(digits) > 1 {
		dst = append(append(dst, '.'), digits[1:]...)
	}
	dst = append(dst, 'E')
	if exponent > 0 {
		dst = append(dst, '+')
	}
	return AppendInt(dst, int64(exponent))
}

func appendJSONFloat(dst []byte, f float64, size int) []byte {
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return append(appendFloat(append(dst, '"'), f, size), '"')
	}
	return appendFloat(dst, f, size)
}

const hexDigits = "0123456789ABCDEF"

// AppendJSONString appends s as a JSON string. It only escapes what JSON requires.
func AppendJSONString(dst []byte, s string) []byte {
	dst = append(dst, '"')
	start := 0
	for i := toEscape(s, 0); i < len(s); i = toEscape(s, start) {
		dst = append(dst, s[start:i]...)
		start = i + 1
		switch c := s[i]; c {
		case '"', '\\':
			dst = append(dst, '\\', c)
		case '\b':
			dst = append(dst, '\\', 'b')
		case '\f':
			dst = append(dst, '\\', 'f')
		case '\n':
			dst = append(dst, '\\', 'n')
		case '\r':
			dst = append(dst, '\\', 'r')
		case '\t':
			dst = append(dst, '\\', 't')
		default:
			dst = append(dst, '\\', 'u', '0', '0', hexDigits[c>>4], hexDigits[c&15])
		}
	}
	return append(append(dst, s[start:]...), '"')
}

// toEscape returns the index of the first byte at or after s[i] that a JSON string must escape, or len(s).
func toEscape(s string, i int) int {
	for ; i+8 <= len(s); i += 8 {
		w := binary.LittleEndian.Uint64([]byte(s[i : i+8]))
		if found := matches(w, '"') | matches(w, '\\') | (w-' '*eachByte)&^w&highBits; found != 0 {
			return i + bits.TrailingZeros64(found)/8
		}
	}
	for i < len(s) && s[i] >= ' ' && s[i] != '"' && s[i] != '\\' {
		i++
	}
	return i
}

// NeedsJSONEscape reports whether a text has a byte that a JSON string must escape.
func NeedsJSONEscape(text []byte) bool { return toEscape(textOf(text), 0) < len(text) }
