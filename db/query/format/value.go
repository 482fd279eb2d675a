package format

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// appendText appends a value as text; nothing for NULL.
func appendText(to []byte, v any) []byte {
	switch v := v.(type) {
	case nil:
		return to
	case int64:
		return strconv.AppendInt(to, v, 10)
	case float64:
		return appendReal(to, v)
	case string:
		return append(to, strings.ToValidUTF8(v, "\uFFFD")...)
	case []byte:
		return append(to, hexadecimal(v)...)
	}
	return fmt.Append(to, v)
}

// hexadecimal returns a blob as SQLite's hex() does.
func hexadecimal(blob []byte) string { return strings.ToUpper(hex.EncodeToString(blob)) }

// appendReal appends the shortest text that reads as the same number, with a dot or an exponent as in SQLite.
func appendReal(to []byte, v float64) []byte {
	switch size := math.Abs(v); {
	case math.IsInf(v, 1):
		return append(to, "Infinity"...)
	case math.IsInf(v, -1):
		return append(to, "-Infinity"...)
	case size != 0 && (size < 1e-6 || size >= 1e21):
		return strconv.AppendFloat(to, v, 'e', -1, 64)
	}
	from := len(to)
	to = strconv.AppendFloat(to, v, 'f', -1, 64)
	if !bytes.Contains(to[from:], []byte{'.'}) {
		to = append(to, ".0"...)
	}
	return to
}

// exactInJavaScript is the highest integer up to which JavaScript, and what else reads numbers as 64-bit floating point,
// keeps every one.
const exactInJavaScript = 1<<53 - 1

// AppendJSON appends a value as JSON. Numbers that many readers would change are text: integers beyond ±(2^53-1), and
// infinity. A blob is text with hexadecimal digits.
func AppendJSON(to []byte, v any) []byte {
	switch v := v.(type) {
	case nil:
		return append(to, "null"...)
	case int64:
		if v > exactInJavaScript || v < -exactInJavaScript {
			return append(strconv.AppendInt(append(to, '"'), v, 10), '"')
		}
		return strconv.AppendInt(to, v, 10)
	case float64:
		if math.IsInf(v, 0) {
			return append(appendReal(append(to, '"'), v), '"')
		}
		return appendReal(to, v)
	case string:
		return appendJSONText(to, v)
	}
	return appendJSONText(to, string(appendText(nil, v)))
}

func appendJSONText(to []byte, text string) []byte {
	for i := range len(text) {
		if c := text[i]; c < ' ' || c == '"' || c == '\\' || c >= 0x7F {
			return appendJSONEscaped(to, text)
		}
	}
	return append(append(append(to, '"'), text...), '"')
}

func appendJSONEscaped(to []byte, text string) []byte {
	out := bytes.NewBuffer(to)
	e := json.NewEncoder(out)
	e.SetEscapeHTML(false)
	if err := e.Encode(text); err != nil {
		panic("format: every text is JSON: " + err.Error())
	}
	return bytes.TrimSuffix(out.Bytes(), []byte("\n"))
}
