package changelog

import (
	"bytes"
	"math/big"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// appendUnscaled appends the decimal whose unscaled value is in s, as Base64.
func appendUnscaled(dst, s []byte, scale int, t record.Type) ([]byte, error) {
	b, err := decodeBase64(s)
	if err != nil {
		return dst, err
	}
	if t.Kind == record.String {
		return append(appendScaled(append(dst, '"'), b, scale), '"'), nil
	}
	return appendScaled(dst, b, scale), nil
}

// maxScale bounds the digits that a scale adds to a number.
const maxScale = 1000

func appendScaled(dst, b []byte, scale int) []byte {
	if len(b) <= 8 && scale >= 0 && scale <= 18 {
		var n int64
		if len(b) > 0 {
			n = int64(int8(b[0]))
			for _, c := range b[1:] {
				n = n<<8 | int64(c)
			}
		}
		return textvalue.AppendDecimal(dst, decimal128.FromI64(n), scale)
	}
	n := new(big.Int).SetBytes(b)
	if len(b) > 0 && b[0] >= 0x80 {
		n.Sub(n, new(big.Int).Lsh(big.NewInt(1), uint(len(b)*8)))
	}
	digits, sign := n.String(), ""
	if digits[0] == '-' {
		digits, sign = digits[1:], "-"
	}
	dst = append(dst, sign...)
	if scale <= 0 {
		dst = append(dst, digits...)
		if digits != "0" {
			dst = append(dst, strings.Repeat("0", min(-scale, maxScale))...)
		}
		return dst
	}
	scale = min(scale, maxScale)
	if missing := scale + 1 - len(digits); missing > 0 {
		digits = strings.Repeat("0", missing) + digits
	}
	dst = append(dst, digits[:len(digits)-scale]...)
	return append(append(dst, '.'), digits[len(digits)-scale:]...)
}

// appendVariableScale appends a decimal such as {"scale":2,"value":"AQ=="}.
func appendVariableScale(dst, raw []byte, t record.Type) ([]byte, error) {
	var scale int64
	var value []byte
	ok := true
	_, err := textvalue.JSONMembers(raw, 0, func(name, v []byte) error {
		switch string(name) {
		case "scale":
			scale, ok = textvalue.ParseInt(v)
		case "value":
			value = v
		}
		return nil
	})
	if err != nil || !ok || len(value) < 2 || value[0] != '"' || scale < -maxScale || scale > maxScale {
		return append(dst, raw...), err
	}
	return appendUnscaled(dst, value[1:len(value)-1], int(scale), t)
}

// appendDecimalText appends a decimal that is a JSON string: its digits or, without a schema in the message, the Base64 of its unscaled
// value. The scale is that of the column then.
func appendDecimalText(dst, raw []byte, t record.Type) ([]byte, error) {
	s := raw[1 : len(raw)-1]
	digits := len(bytes.Trim(s, "0123456789")) == 0
	switch {
	case digits && len(s) > 0 && len(s)%4 == 0:
		return dst, advice.Errorf("%q may be a number or the Base64 of one; %s to the decimal.handling.mode of the Debezium connector",
			advice.Value(s), advice.Set(decimalMode.Key, ""))
	case digits, bytes.ContainsAny(s, ".") || s[0] == '-':
		return append(dst, raw...), nil
	}
	return appendUnscaled(dst, s, t.Scale, t)
}

// appendBits appends the little-endian integer in s, as Base64.
func appendBits(dst, s []byte) ([]byte, error) {
	b, err := decodeBase64(s)
	if err != nil {
		return dst, err
	}
	n := new(big.Int)
	for _, v := range slices.Backward(b) {
		n.Lsh(n, 8).Or(n, big.NewInt(int64(v)))
	}
	return n.Append(dst, 10), nil
}
