package llm

import (
	"bytes"
	"encoding/json"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// thoughts matches the end of what reasoning models write before their answer, if the server does not remove it.
var thoughts = lazyregexp.New(`(?i)</\w*think\w*>|\[/think\]|◁/think▷|<\|channel\|>final<\|message\|>`)

// elements returns the n elements of the JSON array in a model's answer, as JSON. The array may be in a Markdown code
// block, between other text and after the model's thoughts, where other arrays may be.
func elements(text string, n int) ([][]byte, error) {
	answer := []byte(text)
	if ends := thoughts.FindAllIndex(answer, -1); len(ends) > 0 {
		answer = answer[ends[len(ends)-1][1]:]
	} else if strings.HasPrefix(strings.TrimSpace(text), "<think>") {
		return nil, advice.Errorf("the model's answer ends within its reasoning: %s", advice.Value(excerpt(text)))
	}
	var found [][]byte
	arrays := 0
	for i := 0; i < len(answer); i++ {
		if answer[i] != '[' {
			continue
		}
		if list, end := parseArray(answer, i); end > 0 {
			arrays++
			if arrays == 1 || len(list) == n {
				found = list
			}
			i = end - 1
		}
	}
	switch {
	case arrays == 0:
		return nil, advice.Errorf("the model's answer contains no JSON array: %s", advice.Value(excerpt(string(answer))))
	case len(found) != n:
		return nil, advice.Errorf("the model gave %d answers for %d rows", len(found), advice.Value(n))
	}
	return found, nil
}

// parseArray returns the elements of the array at text[i] and the index after it, or 0 if there is none. It also takes what
// models write instead of JSON: Python's quotes and words, and a comma after the last element.
func parseArray(text []byte, i int) (list [][]byte, end int) {
	for i = textvalue.SkipSpace(text, i+1); i < len(text) && text[i] != ']'; i = textvalue.SkipSpace(text, i) {
		value, next := parseElement(text, i)
		if next == 0 {
			return nil, 0
		}
		list, i = append(list, value), textvalue.SkipSpace(text, next)
		switch {
		case i < len(text) && text[i] == ',':
			i++
		case i >= len(text) || text[i] != ']':
			return nil, 0
		}
	}
	if i >= len(text) {
		return nil, 0
	}
	return list, i + 1
}

// bare matches values without quotes that are no JSON.
var bare = lazyregexp.New(`(?i)^(?:true|false|yes|no|none|null|[-+]?[\d.][\d._]*)\s*[,\]]`)

func parseElement(text []byte, i int) (value []byte, next int) {
	if end, err := textvalue.ScanJSON(text, i); err == nil {
		return text[i:end], end
	}
	if text[i] == '\'' {
		return parseQuoted(text, i)
	}
	m := bare.Find(text[i:min(len(text), i+100)])
	if m == nil {
		return nil, 0
	}
	word := bytes.TrimSpace(m[:len(m)-1])
	if w := strings.ToLower(string(word)); w == "none" || w == "null" {
		return []byte("null"), i + len(word)
	}
	return textvalue.AppendJSONString(nil, string(word)), i + len(word)
}

// parseQuoted reads a string in single quotes.
func parseQuoted(text []byte, i int) (value []byte, next int) {
	value = []byte{'"'}
	for i++; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\'':
			return append(value, '"'), i + 1
		case c == '"':
			value = append(value, '\\', '"')
		case c == '\\' && i+1 < len(text):
			i++
			if text[i] != '\'' {
				value = append(value, '\\')
			}
			value = append(value, text[i])
		default:
			value = append(value, c)
		}
	}
	return nil, 0
}

var (
	words = map[string]string{
		"true": "true", "yes": "true", "y": "true", "1": "true", "是": "true",
		"false": "false", "no": "false", "n": "false", "0": "false", "否": "false",
	}
	noAnswer = map[string]bool{"": true, "null": true, "none": true, "n/a": true, "unknown": true}
	// grouped matches numbers with separators between thousands.
	grouped = lazyregexp.New(`^[-+]?\d{1,3}(?:[,_' ]\d{3})+(?:\.\d*)?$`)
	groups  = strings.NewReplacer(",", "", "_", "", "'", "", " ", "")
)

// spelled returns a value in the spelling that JSON has for the type: models write "Yes", "True." or "1,234".
func spelled(value []byte, t record.Type) []byte {
	if t.Kind == record.String || len(value) == 0 {
		return value
	}
	value = single(value)
	if value[0] == '[' || value[0] == '{' {
		return value
	}
	text := string(value)
	if value[0] == '"' {
		plain, err := textvalue.UnescapeJSON(nil, value[1:len(value)-1])
		if err != nil {
			return value
		}
		text = strings.TrimSpace(string(plain))
	}
	word := strings.ToLower(strings.TrimRight(text, ".!。"))
	switch {
	case noAnswer[word]:
		return []byte("null")
	case t.Kind == record.Boolean:
		if b := words[word]; b != "" {
			return []byte(b)
		}
		return value
	case grouped.MatchString(text):
		text = groups.Replace(text)
	}
	number := []byte(strings.TrimSuffix(strings.TrimPrefix(text, "+"), "."))
	if end, err := textvalue.ScanJSON(number, 0); err == nil && end == len(number) {
		return number
	}
	return textvalue.AppendJSONString(nil, string(number))
}

// isTrueOrFalse reports whether a JSON value is a boolean, or a string with nothing but its name.
func isTrueOrFalse(value []byte) bool {
	word := strings.ToLower(strings.Trim(string(value), `"`))
	return word == "true" || word == "false"
}

// single returns the only element of an array or object, such as {"answer": 3}, and any other value as it is.
func single(value []byte) []byte {
	var list []json.RawMessage
	var fields map[string]json.RawMessage
	switch {
	case value[0] == '[' && json.Unmarshal(value, &list) == nil && len(list) == 1:
		return list[0]
	case value[0] == '{' && json.Unmarshal(value, &fields) == nil && len(fields) == 1:
		for _, v := range fields {
			return v
		}
	}
	return value
}

func excerpt(text string) string {
	const maxLen = 200
	if len(text) > maxLen {
		text = strings.ToValidUTF8(text[:maxLen], "") + "…"
	}
	return strings.Join(strings.Fields(text), " ")
}
