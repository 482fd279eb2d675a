package sink

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// normalizedTexts returns the alterations of texts in the types for UUIDs and JSON, which store the value and not its text.
func (s *sink) normalizedTexts() (out []alteration) {
	for _, i := range s.Stored() {
		in := s.Input.Columns[i]
		declared, _ := s.declaredType(s.Info, i)
		declared = strings.ToLower(declared)
		isListOfTexts := in.Type.Kind == record.Array && in.Type.Elem.Kind == record.String && in.Content != record.JSON
		isDeclaredAsTexts := isListOfTexts && s.Input.Catalog != "" // files and messages have JSON values in the same form
		if isDeclaredAsTexts && (declared == "json[]" || declared == "jsonb[]") && !s.keepsType(i, declared) {
			out = append(out, s.alteration(i, failing(hasOnlyDocuments), report.ValuesChanged,
				"the strings of an array are parsed as JSON in this column, so some become numbers, booleans or null",
				"make it a text[] column to keep them"))
		}
		if in.Type.Kind != record.String || s.keepsType(i, declared) || !s.Dialect.Traits().Typed {
			continue
		}
		parses := declared == "jsonb" || (declared == "json" && s.Dialect.Traits().ParsesJSON)
		switch {
		case declared == "uuid" && in.Content != record.UUID && slices.Contains(s.Keys, i):
			keeps := fit.TextTest(isCanonicalUUID)
			if s.changesEngine() && strings.HasSuffix(in.Source, "char(32)") { // the digits alone, as frameworks store a UUID in MySQL
				keeps = func(text []byte) bool { return !bytes.ContainsAny(text, "ABCDEF") }
			}
			out = append(out, s.alteration(i, failing(keeps.OnStrings()), report.ValuesChanged,
				"strings are converted to UUIDs in this column, which drops their case and formatting",
				"make it a text column to keep them"))
		case parses && !s.IsParsedJSON(in):
			out = append(out, s.alteration(i, failing(fit.TextTest(hasDistinctKeys).OnStrings()), report.ValuesChanged,
				"JSON objects repeat a key, and the column keeps only its last value",
				"make it a text column to keep them"))
		}
	}
	return out
}

// hasOnlyDocuments reports whether each string of a list spells a JSON object or array, which is hardly meant as a plain string.
func hasOnlyDocuments(values arrow.Array, row int) bool {
	list := values.(*array.List)
	elements := list.ListValues().(*array.String)
	from, to := list.ValueOffsets(row)
	for i := int(from); i < int(to); i++ {
		text := strings.TrimSpace(elements.Value(i))
		if elements.IsValid(i) && !strings.HasPrefix(text, "{") && !strings.HasPrefix(text, "[") {
			return false
		}
	}
	return true
}

// isCanonicalUUID reports whether a text that a database accepts as a UUID is the one that it prints.
func isCanonicalUUID(text []byte) bool {
	if len(text) != 36 || bytes.ContainsAny(text, "ABCDEF{") {
		return false
	}
	return text[8] == '-' && text[13] == '-' && text[18] == '-' && text[23] == '-'
}

// hasDistinctKeys reports whether no object of a valid JSON document repeats a key.
func hasDistinctKeys(document []byte) bool {
	var keys [][]byte // of the open objects
	var starts []int  // of each open object in keys
	var last []byte   // string, with its quotes
	for i := 0; i < len(document); i++ {
		switch c := document[i]; {
		case c == '"':
			end := endOfString(document, i)
			last = document[i:end]
			i = end - 1
		case c == ':':
			keys = append(keys, unescaped(last))
		case c == '{':
			starts = append(starts, len(keys))
		case c == '}' && len(starts) > 0:
			own := keys[starts[len(starts)-1]:]
			slices.SortFunc(own, bytes.Compare)
			if len(slices.CompactFunc(own, bytes.Equal)) < len(own) {
				return false
			}
			keys = keys[:len(keys)-len(own)]
			starts = starts[:len(starts)-1]
		}
	}
	return true
}

// endOfString returns the position after the JSON string that begins at start.
func endOfString(document []byte, start int) int {
	for i := start + 1; i < len(document); i++ {
		switch document[i] {
		case '\\':
			i++
		case '"':
			return i + 1
		}
	}
	return len(document)
}

// unescaped returns a JSON string with its quotes, and with characters in place of its escapes.
func unescaped(quoted []byte) []byte {
	if bytes.IndexByte(quoted, '\\') < 0 {
		return quoted
	}
	var text string
	if json.Unmarshal(quoted, &text) != nil {
		return quoted
	}
	return []byte(`"` + text + `"`)
}
