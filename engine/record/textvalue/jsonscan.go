package textvalue

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"unicode/utf16"
	"unicode/utf8"

	"seikan/engine/foundation/advice"
)

// ErrJSONEnd reports that the text ends inside a value.
var ErrJSONEnd = advice.Errorf("the text ends inside a JSON value")

// SkipSpace returns the index of the first byte at or after data[i] that is not JSON white space.
func SkipSpace(data []byte, i int) int {
	for i < len(data) && data[i] <= ' ' && (data[i] == ' ' || data[i] == '\t' || data[i] == '\n' || data[i] == '\r') {
		i++
	}
	return i
}

// ScanJSON checks the JSON value (RFC 8259) at data[i] and returns the index after it or, with an error, the index of
// the mistake. It accepts control characters in strings. Values nested deeper than MaxDepth are an error.
func ScanJSON(data []byte, i int) (int, error) { return scanValue(data, i, 0) }

func scanValue(data []byte, i, depth int) (int, error) {
	if i >= len(data) {
		return i, ErrJSONEnd
	}
	switch c := data[i]; c {
	case '"':
		return ScanString(data, i)
	case '{', '[':
		if depth >= MaxDepth {
			return i, advice.Errorf("JSON is nested deeper than %d levels", MaxDepth)
		}
		return scanNested(data, i, depth+1)
	case 't':
		return scanWord(data, i, "true")
	case 'f':
		return scanWord(data, i, "false")
	case 'n':
		return scanWord(data, i, "null")
	default:
		if c == '-' || (c >= '0' && c <= '9') {
			return scanNumber(data, i)
		}
	}
	return i, Unexpected(data, i, "a JSON value")
}

// Unexpected returns the error for data[i], where expected should be.
func Unexpected(data []byte, i int, expected string) error {
	if i >= len(data) {
		return ErrJSONEnd
	}
	r, _ := utf8.DecodeRune(data[i:])
	return advice.Add(advice.Errorf("JSON has %q", advice.Value(r)), "expected %s", advice.Plain(expected))
}

func scanWord(data []byte, i int, word string) (int, error) {
	if len(data)-i < len(word) && string(data[i:]) == word[:len(data)-i] { // a buffer may end anywhere
		return len(data), ErrJSONEnd
	}
	if len(data)-i < len(word) || string(data[i:i+len(word)]) != word {
		return i, Unexpected(data, i, "a JSON value")
	}
	return i + len(word), nil
}

func scanNested(data []byte, i, depth int) (int, error) {
	object := data[i] == '{'
	end := byte(']')
	if object {
		end = '}'
	}
	i = SkipSpace(data, i+1)
	if i < len(data) && data[i] == end {
		return i + 1, nil
	}
	for {
		var err error
		if object {
			if i, err = ScanKey(data, i); err != nil {
				return i, err
			}
		}
		if i, err = scanValue(data, i, depth); err != nil {
			return i, err
		}
		i = SkipSpace(data, i)
		if i >= len(data) {
			return i, ErrJSONEnd
		}
		switch data[i] {
		case end:
			return i + 1, nil
		case ',':
			i = SkipSpace(data, i+1)
		default:
			return i, Unexpected(data, i, "a comma or "+string(end))
		}
	}
}

// ScanKey checks the name of a member and the colon. It returns the index where the value starts.
func ScanKey(data []byte, i int) (int, error) {
	if i >= len(data) || data[i] != '"' {
		return i, Unexpected(data, i, "a name in double quotes")
	}
	i, err := ScanString(data, i)
	if err != nil {
		return i, err
	}
	i = SkipSpace(data, i)
	if i >= len(data) || data[i] != ':' {
		return i, Unexpected(data, i, "a colon")
	}
	return SkipSpace(data, i+1), nil
}

// ScanString checks the string with the opening quote at data[i] and returns the index after its closing quote.
func ScanString(data []byte, i int) (int, error) {
	end, _, err := ScanText(data, i)
	return end, err
}

// ScanText is ScanString. It also reports whether the string has escapes, see UnescapeJSON.
func ScanText(data []byte, i int) (end int, escaped bool, err error) {
	for i++; ; i++ {
		i = quoteOrBackslash(data, i)
		if i >= len(data) {
			return i, escaped, ErrJSONEnd
		}
		if data[i] == '"' {
			return i + 1, escaped, nil
		}
		escaped = true
		i++
		if i >= len(data) {
			return i, escaped, ErrJSONEnd
		}
		switch data[i] {
		case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		case 'u':
			if len(data)-i < 5 {
				return len(data), escaped, ErrJSONEnd
			}
			if _, ok := hex4(data[i+1:]); !ok {
				return i, escaped, advice.Errorf("JSON has a \\u without four hexadecimal digits")
			}
			i += 4
		default:
			return i, escaped, Unexpected(data, i, `one of "\/bfnrtu after a backslash`)
		}
	}
}

// quoteOrBackslash returns the index of the first one at or after data[i], or len(data).
func quoteOrBackslash(data []byte, i int) int {
	for ; i+8 <= len(data); i += 8 {
		w := binary.LittleEndian.Uint64(data[i:])
		if found := matches(w, '"') | matches(w, '\\'); found != 0 {
			return i + bits.TrailingZeros64(found)/8
		}
	}
	for i < len(data) && data[i] != '"' && data[i] != '\\' {
		i++
	}
	return i
}

// The lowest and the highest bit of each of eight bytes.
const (
	eachByte = 0x0101010101010101
	highBits = 0x8080808080808080
)

// matches sets the highest bit of the first of eight bytes that is c. Those above it may be wrong.
func matches(eight uint64, c byte) uint64 {
	rest := eight ^ uint64(c)*eachByte
	return (rest - eachByte) &^ rest & highBits
}

func scanNumber(data []byte, i int) (int, error) {
	if data[i] == '-' {
		i++
	}
	start := i
	i = skipDigits(data, start)
	if i == start {
		return i, Unexpected(data, i, "a digit")
	}
	if data[start] == '0' && i > start+1 {
		return start, advice.Errorf("JSON has a number with a leading zero")
	}
	if i < len(data) && data[i] == '.' {
		start = i + 1
		i = skipDigits(data, start)
		if i == start {
			return i, Unexpected(data, i, "a digit")
		}
	}
	if i < len(data) && data[i]|32 == 'e' {
		start = i + 1
		if start < len(data) && (data[start] == '+' || data[start] == '-') {
			start++
		}
		i = skipDigits(data, start)
		if i == start {
			return i, Unexpected(data, i, "a digit")
		}
	}
	return i, nil
}

// skipDigits returns the index of the first byte at or after data[i] that is no digit.
func skipDigits(data []byte, i int) int {
	for i < len(data) && data[i]-'0' <= 9 {
		i++
	}
	return i
}

func hex4(s []byte) (rune, bool) {
	var r rune
	for _, c := range s[:4] {
		switch {
		case c-'0' <= 9:
			c -= '0'
		case (c|32)-'a' <= 5:
			c = (c | 32) - 'a' + 10
		default:
			return 0, false
		}
		r = r<<4 | rune(c)
	}
	return r, true
}

// UnescapeJSON appends the unescaped content of a checked JSON string, given without quotes. A lone surrogate is an
// error, because UTF-8 cannot represent it.
func UnescapeJSON(dst, s []byte) ([]byte, error) {
	for {
		i := bytes.IndexByte(s, '\\')
		if i < 0 || i+1 >= len(s) {
			return append(dst, s...), nil
		}
		dst = append(dst, s[:i]...)
		c := s[i+1]
		s = s[i+2:]
		switch c {
		case 'b':
			dst = append(dst, '\b')
		case 'f':
			dst = append(dst, '\f')
		case 'n':
			dst = append(dst, '\n')
		case 'r':
			dst = append(dst, '\r')
		case 't':
			dst = append(dst, '\t')
		case 'u':
			if len(s) < 4 {
				return dst, ErrJSONEnd
			}
			r, _ := hex4(s)
			s = s[4:]
			if utf16.IsSurrogate(r) {
				var low rune
				if len(s) >= 6 && s[0] == '\\' && s[1] == 'u' {
					low, _ = hex4(s[2:])
				}
				pair := utf16.DecodeRune(r, low)
				if pair == utf8.RuneError {
					return dst, advice.Errorf("JSON has half of a surrogate pair: \\u%04x", advice.Value(r))
				}
				r, s = pair, s[6:]
			}
			dst = utf8.AppendRune(dst, r)
		default:
			dst = append(dst, c)
		}
	}
}

// CompactJSON appends a checked JSON value without white space between its tokens.
func CompactJSON(dst, s []byte) []byte {
	for i := 0; i < len(s); i++ {
		switch s[i] {
		case ' ', '\t', '\n', '\r':
		case '"':
			end, _ := ScanString(s, i)
			dst = append(dst, s[i:end]...)
			i = end - 1
		default:
			dst = append(dst, s[i])
		}
	}
	return dst
}
