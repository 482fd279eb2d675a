package textvalue

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"
	"strconv"
	"unsafe"
)

// exact has the powers of ten that a float64 can represent exactly.
var exact = [23]float64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16,
	1e17, 1e18, 1e19, 1e20, 1e21, 1e22}

// ParseDouble parses a float64, correctly rounded. It accepts NaN and Infinity by these names.
//
// If the mantissa is below 2^53 and the power of ten at most 22, a single exact division or multiplication is enough
// (Clinger, "How to read floating point numbers accurately", 1990). Other numbers go through strconv.
func ParseDouble(s []byte) (float64, bool) {
	m, exponent, neg, ok := mantissa(s)
	if ok && m < 1<<53 && exponent >= -22 && exponent <= 22 {
		f := float64(m)
		if exponent < 0 {
			f /= exact[-exponent]
		} else {
			f *= exact[exponent]
		}
		if neg {
			f = -f
		}
		return f, true
	}
	f, err := strconv.ParseFloat(textOf(s), 64)
	return f, err == nil && !hasUnderscore(s)
}

// ParseFloat parses a float32, correctly rounded.
func ParseFloat(s []byte) (float32, bool) {
	m, exponent, neg, ok := mantissa(s)
	if ok && m < 1<<24 && exponent >= -10 && exponent <= 10 {
		f := float32(m)
		if exponent < 0 {
			f /= float32(exact[-exponent])
		} else {
			f *= float32(exact[exponent])
		}
		if neg {
			f = -f
		}
		return f, true
	}
	f, err := strconv.ParseFloat(textOf(s), 32)
	return float32(f), err == nil && !hasUnderscore(s)
}

// mantissa splits a plain decimal number of at most 18 digits.
func mantissa(s []byte) (m uint64, exponent int, neg, ok bool) {
	i := 0
	if len(s) > 0 && (s[0] == '-' || s[0] == '+') {
		neg = s[0] == '-'
		i = 1
	}
	if len(s)-i > 19 || len(s) == i {
		return 0, 0, false, false
	}
	start, dot := i, -1
	for ; i < len(s); i++ {
		d := s[i] - '0'
		if d <= 9 {
			m = m*10 + uint64(d)
			continue
		}
		if s[i] != '.' || dot >= 0 {
			break
		}
		dot = i
	}
	digits := i - start
	if dot >= 0 {
		digits--
		exponent = dot + 1 - i
	}
	if digits == 0 || digits > 18 {
		return 0, 0, false, false
	}
	if i < len(s) {
		if s[i] != 'e' && s[i] != 'E' {
			return 0, 0, false, false
		}
		e, ok := ParseInt(s[i+1:])
		if !ok || e < -400 || e > 400 {
			return 0, 0, false, false
		}
		exponent += int(e)
	}
	return m, exponent, neg, true
}

// hasUnderscore reports digit separators, which Go accepts in hexadecimal numbers.
func hasUnderscore(s []byte) bool {
	return slices.Contains(s, '_')
}

// textOf returns s as a string without copying. The result must not be kept.
func textOf(s []byte) string { return unsafe.String(unsafe.SliceData(s), len(s)) }

// AppendDouble formats f like Java's Double.toString: the shortest digits that parse as f, such as 1.0, with an
// exponent (1.0E10) from ten million on and below a thousandth, or NaN or Infinity.
func AppendDouble(dst []byte, f float64) []byte {
	// At most one number with up to 15 digits parses as f, so one that does is the shortest.
	abs := math.Abs(f)
	scaled := int64(abs*1e7 + 0.5)
	if !(abs < 1e7) || float64(scaled)/1e7 != abs || uint64(scaled-1) < 1e4-1 {
		return appendFloat(dst, f, 64)
	}
	if math.Signbit(f) {
		dst = append(dst, '-')
	}
	dst = AppendUint(dst, uint64(scaled)/1e7)
	fraction := eightDigits(uint64(scaled) % 1e7) // its leading zero becomes the point
	return binary.LittleEndian.AppendUint64(dst, fraction+'0'*eachByte-('0'-'.'))[:len(dst)+8-bits.LeadingZeros64(fraction|1<<8)/8]
}

// AppendFloat formats f like Java's Float.toString.
func AppendFloat(dst []byte, f float32) []byte { return appendFloat(dst, float64(f), 32) }

func appendFloat(dst []byte, f float64, size int) []byte {
	abs := math.Abs(f)
	switch {
	case f != f:
		return append(dst, "NaN"...)
	case math.IsInf(f, 1):
		return append(dst, "Infinity"...)
	case math.IsInf(f, -1):
		return append(dst, "-Infinity"...)
	case abs == 0 || (abs >= 1e-3 && abs < 1e7):
		if f == math.Trunc(f) {
			if f == 0 && math.Signbit(f) {
				dst = append(dst, '-')
			}
			return append(strconv.AppendInt(dst, int64(f), 10), '.', '0')
		}
		return strconv.AppendFloat(dst, f, 'f', -1, size)
	}
	start := len(dst)
	dst = strconv.AppendFloat(dst, f, 'E', -1, size)
	// Go writes 1.5E+07 and 1E-05, Java 1.5E7 and 1.0E-5.
	e := len(dst) - 1
	for dst[e] != 'E' {
		e--
	}
	var exponent [4]byte
	n := 0
	for i := e + 1; i < len(dst); i++ {
		c := dst[i]
		beforeDigits := n == 0 || (n == 1 && exponent[0] == '-')
		if c == '+' || (c == '0' && beforeDigits) {
			continue
		}
		exponent[n] = dst[i]
		n++
	}
	dst = dst[:e]
	if point := dst[start:]; len(point) == 1 || (len(point) == 2 && point[0] == '-') {
		dst = append(dst, '.', '0')
	}
	return append(append(dst, 'E'), exponent[:n]...)
}
