package sink

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/lazyregexp"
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
		if keeps := s.testOfStrings(in); keeps != nil && (declared == "json[]" || declared == "jsonb[]") {
			out = append(out, s.alteration(i, failing(keeps), report.ValuesChanged,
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

var (
	// stringArray matches PostgreSQL's names for the arrays of strings.
	stringArray = lazyregexp.New(`^(text|character|bpchar|name|(.*\.)?citext)\b.*\[\]$`)
	// arrayElement matches an element with or without quotes in the text form of an array, and its bounds.
	arrayElement = lazyregexp.New(`(?s)"(?:[^"\\]|\\.)*"|[^{},"]+`)
)

// testOfStrings returns the test that a value has only documents, or nil unless a database declares a column as an array of strings.
// Files and messages have JSON values in the same form.
func (s *sink) testOfStrings(in record.Column) fit.ValueTest {
	isList := in.Type.Kind == record.Array && in.Type.Elem.Kind == record.String && in.Content != record.JSON
	switch {
	case isList && s.Input.Catalog != "":
		return hasOnlyDocuments
	case in.Verbatim && in.Type.Kind == record.String && stringArray.MatchString(in.Source):
		return fit.TextTest(spellsOnlyDocuments).OnStrings()
	}
	return nil
}

// isDocument reports whether a string spells a JSON object or array, which is hardly meant as a plain string.
func isDocument(text string) bool {
	text = strings.TrimSpace(text)
	return strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[")
}

// spellsOnlyDocuments is hasOnlyDocuments for the text form of an array of PostgreSQL.
func spellsOnlyDocuments(text []byte) bool {
	for _, element := range arrayElement.FindAllString(string(text), -1) {
		if element != "NULL" && !isDocument(strings.TrimPrefix(element, `"`)) {
			return false
		}
	}
	return true
}

// hasOnlyDocuments reports whether each string of a list is a document.
func hasOnlyDocuments(values arrow.Array, row int) bool {
	list := values.(*array.List)
	elements := list.ListValues().(*array.String)
	from, to := list.ValueOffsets(row)
	for i := int(from); i < int(to); i++ {
		if elements.IsValid(i) && !isDocument(elements.Value(i)) {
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
