package expr

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// appendText appends value i of v, which is not null. Nested values are JSON.
func appendText(dst []byte, v *vec, i int) []byte {
	k := i & v.mask
	switch v.typ.Kind {
	case record.String, record.Bytes:
		return append(dst, v.text(i)...)
	case record.Boolean:
		return strconv.AppendBool(dst, v.b[k])
	case record.Float:
		return appendFloat(dst, v.f[k], 32)
	case record.Double:
		return appendFloat(dst, v.f[k], 64)
	case record.Decimal:
		return appendDecimal(dst, v.d[k], v.typ.Scale)
	case record.Date:
		return appendDate(dst, v.time(i))
	case record.Time:
		return appendClock(dst, v.time(i))
	case record.Timestamp, record.TimestampTZ:
		t := v.time(i)
		return appendClock(append(appendDate(dst, t), ' '), t)
	}
	if v.arr != nil {
		return textvalue.AppendJSON(dst, v.typ, v.arr, k)
	}
	return strconv.AppendInt(dst, v.i[k], 10)
}

// appendFloat formats like Double.toString and Float.toString: plain from 10^-3 up to 10^7, otherwise in scientific
// notation.
func appendFloat(dst []byte, x float64, size int) []byte {
	switch a := math.Abs(x); {
	case math.IsNaN(x):
		return append(dst, "NaN"...)
	case math.IsInf(x, 1):
		return append(dst, "Infinity"...)
	case math.IsInf(x, -1):
		return append(dst, "-Infinity"...)
	case a == 0 || (a >= 1e-3 && a < 1e7):
		start := len(dst)
		dst = strconv.AppendFloat(dst, x, 'f', -1, size)
		if slices.Contains(dst[start:], '.') {
			return dst
		}
		return append(dst, '.', '0')
	}
	var buf [32]byte
	s := string(strconv.AppendFloat(buf[:0], x, 'e', -1, size))
	mantissa, exponent, _ := strings.Cut(s, "e")
	dst = append(dst, mantissa...)
	if !strings.Contains(mantissa, ".") {
		dst = append(dst, '.', '0')
	}
	dst = append(dst, 'E')
	if exponent[0] == '-' {
		dst = append(dst, '-')
	}
	return append(dst, strings.TrimLeft(exponent[1:], "0")...)
}

// appendDecimal appends n × 10^-scale, never with an exponent.
func appendDecimal(dst []byte, n num, scale int) []byte {
	var digits []byte
	var buf [48]byte
	neg := n.Sign() < 0
	if v, ok := small(n); ok {
		digits = strconv.AppendUint(buf[:0], absU(v), 10)
	} else {
		digits = append(buf[:0], decimal128.Num(n).Abs().BigInt().Text(10)...)
	}
	if neg {
		dst = append(dst, '-')
	}
	if scale == 0 {
		return append(dst, digits...)
	}
	point := len(digits) - scale
	if point <= 0 {
		dst = append(dst, '0', '.')
		for range -point {
			dst = append(dst, '0')
		}
		return append(dst, digits...)
	}
	dst = append(dst, digits[:point]...)
	return append(append(dst, '.'), digits[point:]...)
}

func appendDate(dst []byte, t time.Time) []byte {
	y, m, d := t.Date()
	switch {
	case y > 9999:
		dst = append(dst, '+')
	case y < 0:
		dst, y = append(dst, '-'), -y
	}
	dst = appendPadded(dst, y, 4)
	dst = appendPadded(append(dst, '-'), int(m), 2)
	return appendPadded(append(dst, '-'), d, 2)
}

// appendClock appends a time of day with seconds, and with fractions without zeros at the end.
func appendClock(dst []byte, t time.Time) []byte {
	h, m, s := t.Clock()
	dst = appendPadded(dst, h, 2)
	dst = appendPadded(append(dst, ':'), m, 2)
	dst = appendPadded(append(dst, ':'), s, 2)
	nano := t.Nanosecond()
	if nano == 0 {
		return dst
	}
	dst = appendPadded(append(dst, '.'), nano, 9)
	for dst[len(dst)-1] == '0' {
		dst = dst[:len(dst)-1]
	}
	return dst
}

func appendPadded(dst []byte, v, width int) []byte {
	var buf [20]byte
	digits := strconv.AppendInt(buf[:0], int64(v), 10)
	for k := len(digits); k < width; k++ {
		dst = append(dst, '0')
	}
	return append(dst, digits...)
}

// quoted returns a value for a message, shortened and in quotes.
func quoted(s string) string {
	if r := []rune(s); len(r) > 40 {
		s = string(r[:40]) + "…"
	}
	return strconv.Quote(s)
}
