package pgbinary

import (
	"bytes"
	"encoding/binary"
)

// AppendNumeral appends the text that a query selects for a numeric as a record.Numeral: with places digits after the point if
// they are enough, and otherwise with the digits of the value.
func AppendNumeral(dst, v []byte, places int) ([]byte, error) {
	if err := checkNumeric(v); err != nil {
		return dst, err
	}
	switch binary.BigEndian.Uint16(v[4:]) {
	case 0:
	case negative:
		dst = append(dst, '-')
	case notANumber:
		return append(dst, "NaN"...), nil
	case infinite:
		return append(dst, "Infinity"...), nil
	default:
		return append(dst, "-Infinity"...), nil
	}
	weight := int(int16(binary.BigEndian.Uint16(v[2:])))
	start := len(dst)
	for i := min(weight, 0); i <= weight; i++ {
		dst = appendGroup(dst, v, i)
	}
	for len(dst) > start+1 && dst[start] == '0' {
		dst = append(dst[:start], dst[start+1:]...)
	}
	dst = append(dst, '.')
	point := len(dst)
	scale := max(int(binary.BigEndian.Uint16(v[6:])), places)
	for i := weight + 1; len(dst) < point+scale; i++ {
		dst = appendGroup(dst, v, i)
	}
	if len(bytes.TrimRight(dst[point:], "0")) <= places {
		scale = places
	}
	return bytes.TrimSuffix(dst[:point+scale], []byte(".")), nil
}

// appendGroup appends the four decimal digits of a numeric's digit i, which are zeros outside the stored ones.
func appendGroup(dst, v []byte, i int) []byte {
	var n uint16
	if at := numericHeader + 2*i; i >= 0 && at < len(v) {
		n = binary.BigEndian.Uint16(v[at:])
	}
	return append(dst, byte('0'+n/1000), byte('0'+n/100%10), byte('0'+n/10%10), byte('0'+n%10))
}

// numeralDecoder returns the function that passes the text of a numeric to add.
func numeralDecoder(places int, add func(text []byte) error) func(v []byte) error {
	var text []byte
	return func(v []byte) (err error) {
		if text, err = AppendNumeral(text[:0], v, places); err != nil {
			return err
		}
		return add(text)
	}
}
