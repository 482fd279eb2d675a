package sqlite

import (
	"bytes"
	"database/sql/driver"
	"encoding/hex"
	"math"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
)

// A literal is the text of a stored value that also tells its storage class, and is still readable in reports:
//
//	12  1.0  Inf  abc  '12'  x'00ff'
//
// A text is quoted only if it would be taken for something else, and nothing in it is escaped. Each value has one literal.

// hexBytes is the number of bytes of a blob that are written in hexadecimal. The others follow the closing quote as they are.
const hexBytes = 128

// appendLiteral appends the literal of a value that is not null.
func appendLiteral(dst []byte, v driver.Value) []byte {
	switch x := v.(type) {
	case int64:
		return strconv.AppendInt(dst, x, 10)
	case float64:
		if math.IsInf(x, 1) {
			return append(dst, "Inf"...)
		}
		start := len(dst)
		dst = strconv.AppendFloat(dst, x, 'g', -1, 64)
		if !bytes.ContainsAny(dst[start:], ".eI") {
			dst = append(dst, ".0"...)
		}
		return dst
	case []byte:
		n := min(len(x), hexBytes)
		return append(append(hex.AppendEncode(append(dst, "x'"...), x[:n]), '\''), x[n:]...)
	}
	text := v.(string)
	if strings.HasPrefix(text, "'") || strings.HasPrefix(text, "x'") || isNumber(text) {
		return append(append(append(dst, '\''), text...), '\'')
	}
	return append(dst, text...)
}

// parseLiteral is the reverse of appendLiteral.
func parseLiteral(text string) (driver.Value, error) {
	switch {
	case len(text) > 1 && text[0] == '\'':
		return text[1 : len(text)-1], nil
	case strings.HasPrefix(text, "x'"):
		digits, rest, _ := strings.Cut(text[2:], "'")
		head, err := hex.AppendDecode(make([]byte, 0, len(digits)/2+len(rest)), []byte(digits))
		if err != nil {
			return nil, advice.Errorf("invalid blob %.60q: %w", advice.Value(text), advice.Server(err))
		}
		return append(head, rest...), nil
	case !isNumber(text):
		return text, nil
	case strings.ContainsAny(text, ".eI"):
		return strconv.ParseFloat(text, 64)
	}
	return strconv.ParseInt(text, 10, 64)
}

// isNumber reports whether a text has the form that appendLiteral gives to numbers.
func isNumber(text string) bool {
	text = strings.TrimPrefix(text, "-")
	if text == "Inf" {
		return true
	}
	rest, ok := skipDigits(text)
	if ok && strings.HasPrefix(rest, ".") {
		rest, ok = skipDigits(rest[1:])
	}
	if ok && (strings.HasPrefix(rest, "e+") || strings.HasPrefix(rest, "e-")) {
		rest, ok = skipDigits(rest[2:])
	}
	return ok && rest == ""
}

func skipDigits(text string) (rest string, some bool) {
	n := 0
	for n < len(text) && text[n] >= '0' && text[n] <= '9' {
		n++
	}
	return text[n:], n > 0
}
