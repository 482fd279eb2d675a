package mask

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

type kind uint8

const (
	nulled kind = iota
	keepsLast
	hashed
)

const (
	stars   = "****" // always as many, so that the length of a value stays hidden
	maxKept = 64
)

// Rule is one of the masks.
type Rule struct {
	kind kind
	kept int // characters
}

// ParseRule reads null, keep_last:N or hash.
func ParseRule(text string) (Rule, error) {
	name, number, hasNumber := strings.Cut(strings.ToLower(text), ":")
	switch {
	case name == "null" && !hasNumber:
		return Rule{kind: nulled}, nil
	case name == "hash" && !hasNumber:
		return Rule{kind: hashed}, nil
	case name != "keep_last":
		return Rule{}, advice.Errorf("unknown mask %q", text)
	}
	kept, err := strconv.Atoi(number)
	if err != nil || kept < 1 || kept > maxKept {
		return Rule{}, advice.Errorf("keep_last needs a number of characters from 1 to %d, as in keep_last:4", maxKept)
	}
	return Rule{kind: keepsLast, kept: kept}, nil
}

// accepts reports whether the rule applies to a type. Nested values have no text on which all sources agree.
func (r Rule) accepts(t record.Type) bool {
	return r.kind == nulled || (t.Kind <= record.TimestampTZ && (r.kind == hashed || t.Kind != record.Bytes))
}

// column returns the definition of a column after masking. A default or a domain need not allow the masked values.
func (r Rule) column(from record.Column) record.Column {
	if r.kind == nulled {
		from.NotNull = false
		from.Default = nil
		from.Native.Domain = ""
		return from
	}
	length := int64(hex.EncodedLen(sha256.Size))
	if r.kind == keepsLast {
		length = int64(len(stars) + r.kept)
	}
	text := record.Of(record.String)
	return record.Column{Name: from.Name, Type: text, NotNull: from.NotNull, Length: &length, Comment: from.Comment}
}

// masked is a column with its rule.
type masked struct {
	name  string
	index int
	rule  Rule
	text  *text
}

// apply returns the masked values, which the caller releases.
func (m *masked) apply(values arrow.Array, key []byte) arrow.Array {
	if m.rule.kind == nulled {
		return array.MakeArrayOfNull(memory.DefaultAllocator, values.DataType(), values.Len())
	}
	hide := m.rule.appendLast
	if m.rule.kind == hashed {
		hide = hasher(key)
	}
	b := array.NewStringBuilder(memory.DefaultAllocator)
	defer b.Release()
	b.Reserve(values.Len())
	var out []byte
	for text, valid := range m.text.all(values) {
		if !valid {
			b.AppendNull()
			continue
		}
		out = hide(out[:0], text)
		b.BinaryBuilder.Append(out)
	}
	return b.NewArray()
}

// appendLast appends the stars, and the last characters of a text unless they are all of it.
func (r Rule) appendLast(dst, text []byte) []byte {
	start := len(text)
	for range r.kept {
		_, size := utf8.DecodeLastRune(text[:start])
		start -= size
	}
	dst = append(dst, stars...)
	if start == 0 {
		return dst
	}
	for _, c := range string(text[start:]) { // replaces invalid bytes, which a target would refuse
		dst = utf8.AppendRune(dst, c)
	}
	return dst
}

// hasher returns a function that appends the HMAC-SHA256 of a text in hexadecimal digits.
func hasher(key []byte) func(dst, text []byte) []byte {
	mac := hmac.New(sha256.New, key)
	var sum []byte
	return func(dst, text []byte) []byte {
		mac.Reset()
		mac.Write(text)
		sum = mac.Sum(sum[:0])
		return hex.AppendEncode(dst, sum)
	}
}
