package document

import (
	"bytes"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"seikan/engine/foundation/advice"
	"seikan/engine/record/textvalue"
)

// This file converts the JSON of other systems. In contrast to Extended JSON, no name has a meaning, and no number is rounded.

// maxNesting is MongoDB's limit of levels, less the document itself.
const maxNesting = 99

// appendPlainJSON appends a JSON text, which is valid UTF-8, as an element.
func appendPlainJSON(dst []byte, name, text string) ([]byte, error) {
	err := advice.Errorf("the text is not valid JSON")
	if json.Valid([]byte(text)) {
		p := plainParser{rest: text}
		dst, err = p.element(dst, name, 0)
	}
	if err != nil {
		return dst, advice.Errorf("%w; to keep the text, %s", err, castToString)
	}
	return dst, nil
}

// plainParser reads JSON that is known to be valid.
type plainParser struct {
	rest  string
	names []string // of the members of the open objects
}

// next skips to the next value or closing bracket, and returns its first byte.
func (p *plainParser) next() byte {
	for p.rest[0] <= ' ' || p.rest[0] == ',' || p.rest[0] == ':' {
		p.rest = p.rest[1:]
	}
	return p.rest[0]
}

func (p *plainParser) element(dst []byte, name string, depth int) ([]byte, error) {
	switch first := p.next(); {
	case (first == '{' || first == '[') && depth == maxNesting:
		return dst, advice.Errorf("a document has at most 100 levels")
	case first == '{':
		return p.object(dst, name, depth+1)
	case first == '[':
		return p.array(dst, name, depth+1)
	case first == '"':
		text, err := p.text()
		return bsoncore.AppendStringElement(dst, name, text), err
	}
	end := strings.IndexAny(p.rest, ",]} \t\r\n")
	if end < 0 {
		end = len(p.rest)
	}
	word := p.rest[:end]
	p.rest = p.rest[end:]
	switch word {
	case "null":
		return bsoncore.AppendNullElement(dst, name), nil
	case "true", "false":
		return bsoncore.AppendBooleanElement(dst, name, word == "true"), nil
	}
	return appendNumber(dst, name, word)
}

func (p *plainParser) object(dst []byte, name string, depth int) ([]byte, error) {
	start, dst := bsoncore.AppendDocumentElementStart(dst, name)
	outer := len(p.names)
	p.rest = p.rest[1:]
	for p.next() != '}' {
		member, err := p.text()
		if err != nil {
			return dst, err
		}
		if strings.IndexByte(member, 0) >= 0 {
			return dst, errZeroInName
		}
		p.names = append(p.names, member)
		if dst, err = p.element(dst, member, depth); err != nil {
			return dst, err
		}
	}
	p.rest = p.rest[1:]
	members := p.names[outer:]
	p.names = p.names[:outer]
	slices.Sort(members)
	if len(slices.Compact(members)) < len(members) {
		return dst, advice.Errorf("a document cannot have two fields with the same name")
	}
	return bsoncore.AppendDocumentEnd(dst, start)
}

func (p *plainParser) array(dst []byte, name string, depth int) (_ []byte, err error) {
	start, dst := bsoncore.AppendArrayElementStart(dst, name)
	p.rest = p.rest[1:]
	for i := 0; p.next() != ']'; i++ {
		if dst, err = p.element(dst, strconv.Itoa(i), depth); err != nil {
			return dst, err
		}
	}
	p.rest = p.rest[1:]
	return bsoncore.AppendArrayEnd(dst, start)
}

// text reads a string. encoding/json would replace half a surrogate pair without an error.
func (p *plainParser) text() (string, error) {
	var unescaped []byte
	p.rest = p.rest[1:]
	for {
		end := strings.IndexAny(p.rest, `"\`)
		part, closed := p.rest[:end], p.rest[end] == '"'
		p.rest = p.rest[end+1:]
		if closed && unescaped == nil {
			return part, nil
		}
		unescaped = append(unescaped, part...)
		if closed {
			return string(unescaped), nil
		}
		r, err := p.escape()
		if err != nil {
			return "", err
		}
		unescaped = utf8.AppendRune(unescaped, r)
	}
}

// escape reads what follows a backslash.
func (p *plainParser) escape() (rune, error) {
	if i := strings.IndexByte(`"\/bfnrt`, p.rest[0]); i >= 0 {
		p.rest = p.rest[1:]
		return rune("\"\\/\b\f\n\r\t"[i]), nil
	}
	r := p.codeUnit(len("u"))
	if !utf16.IsSurrogate(r) {
		return r, nil
	}
	if strings.HasPrefix(p.rest, `\u`) {
		if pair := utf16.DecodeRune(r, p.codeUnit(len(`\u`))); pair != unicode.ReplacementChar {
			return pair, nil
		}
	}
	return 0, advice.Errorf("a string has half a surrogate pair, which is not valid in UTF-8")
}

func (p *plainParser) codeUnit(prefix int) rune {
	unit, _ := strconv.ParseUint(p.rest[prefix:prefix+4], 16, 16) // the text is valid
	p.rest = p.rest[prefix+4:]
	return rune(unit)
}

// appendNumber appends a number in the first of these types that keeps its digits: int, long, double and decimal. An integer
// is never a double, which might compare as another one.
func appendNumber(dst []byte, name, text string) ([]byte, error) {
	whole := !strings.ContainsAny(text, ".eE")
	if whole {
		switch n, err := strconv.ParseInt(text, 10, 64); {
		case err == nil && n == int64(int32(n)):
			return bsoncore.AppendInt32Element(dst, name, int32(n)), nil
		case err == nil:
			return bsoncore.AppendInt64Element(dst, name, n), nil
		}
	}
	if !whole && textvalue.FitsFloat([]byte(text), 64) {
		f, err := strconv.ParseFloat(text, 64)
		return bsoncore.AppendDoubleElement(dst, name, f), err
	}
	d, err := bson.ParseDecimal128(text)
	if err != nil {
		return dst, advice.Errorf("a number has more than the 34 significant digits of a Decimal128, or exceeds its range")
	}
	high, low := d.GetBytes()
	return bsoncore.AppendDecimal128Element(dst, name, high, low), nil
}

// printPlainJSON is the inverse of appendPlainJSON. A value that JSON lacks is printed as Extended JSON.
func printPlainJSON(dst []byte, v bsoncore.Value) (_ []byte, ok bool) {
	if _, _, finite := significand(v); finite && v.Type == bsoncore.TypeDecimal128 {
		return append(dst, bson.NewDecimal128(v.Decimal128()).String()...), true
	}
	if f, isDouble := v.DoubleOK(); isDouble && !math.IsNaN(f) && !math.IsInf(f, 0) {
		return strconv.AppendFloat(dst, f, 'g', -1, 64), true
	}
	if !isNested(v) {
		text, ok := asText(nil, v, fromJSON)
		return append(dst, text...), ok
	}
	brackets := "{}"
	if v.Type == bsoncore.TypeArray {
		brackets = "[]"
	}
	dst = append(dst, brackets[0])
	for name, member := range fields(v.Data) {
		if v.Type != bsoncore.TypeArray {
			quoted, _ := json.Marshal(string(name)) // a string always succeeds
			dst = append(append(dst, quoted...), ':')
		}
		if dst, ok = printPlainJSON(dst, member); !ok || !utf8.Valid(name) {
			return dst, false
		}
		dst = append(dst, ',')
	}
	return append(bytes.TrimSuffix(dst, []byte(",")), brackets[1]), true
}
