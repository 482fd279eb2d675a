package elasticsearch

import (
	"bytes"
	"encoding/json"
	"hash/maphash"
	"slices"
	"strings"
	"unicode/utf8"

	"seikan/engine/record/textvalue"
)

// No type of field both indexes and accepts every JSON value: flattened refuses scalars, and keyword refuses objects. A JSON
// field of the sink's own has the type that suits its first values. Any other value is escaped: it is stored as its text, in
// a form that the field accepts, and from which the source restores it. A value that looks like such a form is escaped too.
const (
	escapeMember = "_json"  // the only member of an object; a long text is an array of pieces
	escapePrefix = "_json:" // begins a string
)

// The limits stay below those of the servers, such as 32,766 bytes for the path and value of a leaf.
const (
	maxDepth       = 50
	maxPathBytes   = 1000
	maxLeafBytes   = 16000
	maxNumberBytes = 500
	indexedChars   = 4096
)

var (
	// objectFields are the mappings for objects. The first that the server knows applies.
	objectFields = []field{
		{Type: "flattened", IgnoreAbove: indexedChars, DepthLimit: 2 * maxDepth},
		{Type: "flat_object"},
		fieldNamed(notIndexed),
	}
	scalarFields = []field{{Type: "keyword", IgnoreAbove: indexedChars}}
)

// shape is a set of the traits of a JSON value for which a field may refuse or change it. An empty array has none.
type shape uint8

const (
	hasObjects  shape = 1 << iota // as the value, or as elements of it
	hasScalars                    // likewise
	hasLongLeaf                   // flat_object has no ignore_above
	hasLongFraction
	unfit // for any field
)

// refusedBy returns the traits of the values that a field cannot take unchanged. A merge rounds fractions to doubles.
func refusedBy(f field, merge bool) shape {
	refused := unfit
	if merge {
		refused |= hasLongFraction
	}
	switch {
	case f.disabled():
		return refused
	case f.Type == "flat_object":
		return refused | hasScalars | hasLongLeaf
	case f.takesObjects():
		return refused | hasScalars
	}
	return refused | hasObjects
}

// shaper finds the shapes of texts. It is not safe for concurrent use.
type shaper struct {
	found shape
	names []uint64 // the hashes of the members of the open objects
}

var nameSeed = maphash.MakeSeed()

// shapeOf returns the shape of a text, which is unfit if it is no JSON value, or the null that would be read as a missing value.
func (s *shaper) shapeOf(text []byte) shape {
	text = bytes.Trim(text, " \t\r\n")
	if !isJSON(text) || text[0] == 'n' {
		return unfit
	}
	if _, escaped := unescape(text); escaped {
		return unfit
	}
	s.found = 0
	s.value(text, 0, 0, true)
	return s.found
}

func isJSON(text []byte) bool { return json.Valid(text) && utf8.Valid(text) }

// value adds the traits of a valid value. path is the length of the names that lead to it, and outer says that there are none.
func (s *shaper) value(raw []byte, depth, path int, outer bool) {
	if depth > maxDepth || path > maxPathBytes {
		s.found |= unfit
		return
	}
	var own shape
	switch raw[0] {
	case 'n':
	case '[':
		_ = textvalue.JSONElements(raw, func(element []byte) error { // it is valid
			s.value(element, depth+1, path, outer)
			return nil
		})
	case '{':
		own = hasObjects
		s.members(raw, depth, path)
	default:
		own = hasScalars
		s.found |= leafShape(raw)
	}
	if outer {
		s.found |= own
	}
}

func (s *shaper) members(raw []byte, depth, path int) {
	first := len(s.names)
	_, err := textvalue.JSONMembers(raw, 0, func(name, value []byte) error {
		if bytes.IndexByte(name, 0) >= 0 {
			s.found |= unfit
		}
		s.names = append(s.names, maphash.Bytes(nameSeed, name))
		s.value(value, depth+1, path+len(name)+1, false)
		return nil
	})
	names := s.names[first:]
	slices.Sort(names)
	if repeated := len(slices.Compact(names)) < len(names); repeated || err != nil {
		s.found |= unfit
	}
	s.names = s.names[:first]
}

func leafShape(raw []byte) shape {
	isNumber := raw[0] == '-' || (raw[0] >= '0' && raw[0] <= '9')
	switch {
	case isNumber && len(raw) > maxNumberBytes:
		return unfit
	case isNumber && bytes.ContainsAny(raw, ".eE") && !textvalue.FitsFloat(raw, 64):
		return hasLongFraction
	case len(raw) > maxLeafBytes:
		return hasLongLeaf
	}
	return 0
}

// appendOneLine appends valid JSON without line breaks, which would end a document of a bulk request.
func appendOneLine(dst, text []byte) []byte {
	start := len(dst)
	dst = append(dst, bytes.TrimSpace(text)...)
	if !bytes.ContainsAny(dst[start:], "\r\n") {
		return dst
	}
	for i := start; i < len(dst); i++ {
		if dst[i] == '\r' || dst[i] == '\n' {
			dst[i] = ' '
		}
	}
	return dst
}

// appendEscaped appends a text as an object, or else as a string.
func appendEscaped(dst []byte, text string, asObject bool) []byte {
	if !asObject {
		return textvalue.AppendJSONString(dst, escapePrefix+text)
	}
	dst = append(dst, `{"`+escapeMember+`":`...)
	if len(text) <= maxLeafBytes {
		return append(textvalue.AppendJSONString(dst, text), '}')
	}
	separator := byte('[')
	for text != "" {
		end := min(len(text), maxLeafBytes)
		for end < len(text) && end > maxLeafBytes-utf8.UTFMax && !utf8.RuneStart(text[end]) {
			end--
		}
		dst = textvalue.AppendJSONString(append(dst, separator), text[:end])
		text = text[end:]
		separator = ','
	}
	return append(dst, "]}"...)
}

// unescape returns the text that appendEscaped was given, or false if a value has another form.
func unescape(raw []byte) (string, bool) {
	var text string
	if bytes.HasPrefix(raw, []byte(`"`+escapePrefix)) && json.Unmarshal(raw, &text) == nil {
		return text[len(escapePrefix):], true
	}
	var members map[string]json.RawMessage
	if raw[0] != '{' || !bytes.Contains(raw, []byte(`"`+escapeMember+`"`)) || json.Unmarshal(raw, &members) != nil {
		return "", false
	}
	var pieces []string
	switch member := members[escapeMember]; {
	case len(members) != 1:
	case json.Unmarshal(member, &text) == nil:
		return text, true
	case json.Unmarshal(member, &pieces) == nil:
		return strings.Join(pieces, ""), true
	}
	return "", false
}
