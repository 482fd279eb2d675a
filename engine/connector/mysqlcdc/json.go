package mysqlcdc

import (
	"encoding/base64"
	"fmt"
	"math"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
)

// The types of values in MySQL's binary JSON.
const (
	jsonSmallObject = 0x0
	jsonLargeObject = 0x1
	jsonSmallArray  = 0x2
	jsonLargeArray  = 0x3
	jsonLiteral     = 0x4
	jsonInt16       = 0x5
	jsonUint16      = 0x6
	jsonInt32       = 0x7
	jsonUint32      = 0x8
	jsonInt64       = 0x9
	jsonUint64      = 0xa
	jsonDouble      = 0xb
	jsonString      = 0xc
	jsonOpaque      = 0xf
	jsonDepth       = 100 // of the server
	jsonGrowth      = 8   // no byte becomes more characters than this
	base64Line      = 57  // bytes after which the server begins a new line
)

var errJSON = advice.Errorf("a JSON value of the binary log cannot be read")

// appendJSON writes binary JSON as the server writes it in a SELECT.
func appendJSON(dst, raw []byte) ([]byte, error) {
	if len(raw) == 0 { // a column that was added, or an ignored error
		return append(dst, "null"...), nil
	}
	return jsonValue(dst, raw[0], raw[1:], 0, len(dst)+jsonGrowth*len(raw))
}

// jsonValue fails if dst is longer than limit. Only members that overlap lead there, and their text could grow exponentially.
func jsonValue(dst []byte, kind byte, b []byte, depth, limit int) ([]byte, error) {
	if len(dst) > limit {
		return dst, errJSON
	}
	if kind <= jsonLargeArray {
		if depth > jsonDepth {
			return dst, errJSON
		}
		return jsonContainer(dst, kind, b, depth, limit)
	}
	c := cursor{b: b}
	switch kind {
	case jsonLiteral:
		n := c.uint(1)
		if n > 2 {
			return dst, errJSON
		}
		dst = append(dst, [...]string{"null", "true", "false"}[n]...)
	case jsonInt16:
		dst = strconv.AppendInt(dst, int64(int16(c.uint(2))), 10)
	case jsonUint16:
		dst = strconv.AppendUint(dst, c.uint(2), 10)
	case jsonInt32:
		dst = strconv.AppendInt(dst, int64(int32(c.uint(4))), 10)
	case jsonUint32:
		dst = strconv.AppendUint(dst, c.uint(4), 10)
	case jsonInt64:
		dst = strconv.AppendInt(dst, int64(c.uint(8)), 10)
	case jsonUint64:
		dst = strconv.AppendUint(dst, c.uint(8), 10)
	case jsonDouble:
		f := math.Float64frombits(c.uint(8))
		if math.IsNaN(f) || math.IsInf(f, 0) {
			return dst, errJSON
		}
		dst = jsonFloat(dst, f)
	case jsonString:
		dst = jsonText(dst, c.take(c.jsonLength()))
	case jsonOpaque:
		kind := byte(c.uint(1))
		dst = jsonOther(dst, kind, c.take(c.jsonLength()))
	default:
		return dst, errJSON
	}
	if c.bad {
		return dst, errJSON
	}
	return dst, nil
}

// jsonLength reads a length with seven bits in each byte.
func (c *cursor) jsonLength() (n int) {
	for shift := 0; shift < 35; shift += 7 {
		b := c.uint(1)
		n |= int(b&0x7f) << shift
		if b&0x80 == 0 {
			break
		}
	}
	return n
}

// jsonContainer writes an object or an array: the number of members, the size, the places of keys and values, and then these.
func jsonContainer(dst []byte, kind byte, b []byte, depth, limit int) ([]byte, error) {
	size, object := 2, kind <= jsonLargeObject
	if kind == jsonLargeObject || kind == jsonLargeArray {
		size = 4
	}
	c := cursor{b: b}
	n := int(c.uint(size))
	c.uint(size)
	keys := cursor{}
	if object {
		keys.b = c.take(n * (size + 2))
	}
	if c.bad || n > len(c.b) {
		return dst, errJSON
	}
	limits := "[]"
	if object {
		limits = "{}"
	}
	dst = append(dst, limits[0])
	for i := range n {
		if i > 0 {
			dst = append(dst, ", "...)
		}
		if object {
			at, length := int(keys.uint(size)), int(keys.uint(2))
			if at+length > len(b) {
				return dst, errJSON
			}
			dst = append(jsonText(dst, b[at:at+length]), ": "...)
		}
		kind := byte(c.uint(1))
		value := c.take(size)
		if c.bad {
			return dst, errJSON
		}
		alwaysInline := kind == jsonLiteral || kind == jsonInt16 || kind == jsonUint16
		inlineIfLarge := kind == jsonInt32 || kind == jsonUint32
		isInline := alwaysInline || (size == 4 && inlineIfLarge)
		if !isInline {
			at := int(littleUint(value))
			if at > len(b) {
				return dst, errJSON
			}
			value = b[at:]
		}
		var err error
		if dst, err = jsonValue(dst, kind, value, depth+1, limit); err != nil {
			return dst, err
		}
	}
	return append(dst, limits[1]), nil
}

func jsonText(dst, text []byte) []byte {
	dst = append(dst, '"')
	for _, b := range text {
		switch {
		case b == '"' || b == '\\':
			dst = append(dst, '\\', b)
		case b >= 0x20:
			dst = append(dst, b)
		case b == '\b':
			dst = append(dst, `\b`...)
		case b == '\f':
			dst = append(dst, `\f`...)
		case b == '\n':
			dst = append(dst, `\n`...)
		case b == '\r':
			dst = append(dst, `\r`...)
		case b == '\t':
			dst = append(dst, `\t`...)
		default:
			dst = fmt.Appendf(dst, "\\u%04x", b)
		}
	}
	return append(dst, '"')
}

// jsonFloat writes the shortest text that has the value. The server uses an exponent for whole numbers from 1e15 on, and below 1e-15.
func jsonFloat(dst []byte, f float64) []byte {
	mantissa, exponent, _ := strings.Cut(strconv.FormatFloat(f, 'e', -1, 64), "e")
	n, _ := strconv.Atoi(exponent)
	digits := len(strings.Replace(strings.TrimPrefix(mantissa, "-"), ".", "", 1))
	if (n >= 15 && digits <= n+1) || n < -15 {
		return append(append(append(dst, mantissa...), 'e'), strconv.Itoa(n)...)
	}
	from := len(dst)
	dst = strconv.AppendFloat(dst, f, 'f', -1, 64)
	if !strings.Contains(string(dst[from:]), ".") {
		dst = append(dst, ".0"...)
	}
	return dst
}

// jsonOther writes values that JSON does not have: numbers with all their digits, and texts for the others.
func jsonOther(dst []byte, kind byte, b []byte) []byte {
	switch {
	case kind == typeDecimal && len(b) > 2 && b[1] <= b[0] && len(b) == 2+decimalSize(int(b[0]), int(b[1])):
		return appendDecimal(dst, b[2:], int(b[0]), int(b[1]))
	case len(b) == 8 && (kind == typeDate || kind == typeTime || kind == typeDateTime || kind == typeTimestamp):
		return append(jsonMoment(append(dst, '"'), kind, int64(littleUint(b))), '"')
	}
	dst = fmt.Appendf(dst, `"base64:type%d:`, kind)
	for ; len(b) > base64Line; b = b[base64Line:] {
		dst = append(base64.StdEncoding.AppendEncode(dst, b[:base64Line]), `\n`...)
	}
	return append(base64.StdEncoding.AppendEncode(dst, b), '"')
}

func jsonMoment(dst []byte, kind byte, n int64) []byte {
	if n < 0 {
		dst = append(dst, '-')
		n = -n
	}
	micros, whole := n&(1<<24-1), n>>24
	second := whole & 63
	minute := whole >> 6 & 63
	hour := whole >> 12
	if kind == typeTime {
		return fmt.Appendf(dst, "%02d:%02d:%02d.%06d", hour&1023, minute, second, micros)
	}
	day, month := whole>>17&31, whole>>22
	dst = fmt.Appendf(dst, "%04d-%02d-%02d", month/13, month%13, day)
	if kind == typeDate {
		return dst
	}
	return fmt.Appendf(dst, " %02d:%02d:%02d.%06d", hour&31, minute, second, micros)
}
