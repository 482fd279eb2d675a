package postgres

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record/textvalue"
)

// Names of array types as format_type returns them.
var (
	numberArray = lazyregexp.New(`^(smallint|integer|bigint|real|double precision|numeric(\(.*\))?)\[\]$`)
	listArray   = lazyregexp.New(`^(smallint|integer|bigint|real|double precision|numeric|boolean|text|character|date|time|timestamp|uuid)\b.*\[\]$`)
)

// arrayToken matches a brace, a comma, or an element with or without quotes in the text form of an array.
var arrayToken = lazyregexp.New(`(?s)"(?:[^"\\]|\\.)*"|[{},]|[^{},"]+`)

var unescapeElement = strings.NewReplacer(`\\`, `\`, `\"`, `"`)

// arrayAsJSON converts the text form of an array of a type to JSON. A column of text or JSON gets every other list in that form, too.
func arrayAsJSON(typ string) printer {
	numbers := numberArray.MatchString(typ)
	return func(dst []byte, col arrow.Array, row int) ([]byte, error) {
		text := col.(*array.String).Value(row)
		if !strings.HasPrefix(text, "{") {
			return dst, advice.Errorf("the array would lose its bounds in JSON; declare the column as %s", advice.Plain(typ))
		}
		for _, token := range arrayToken.FindAllString(text, -1) {
			switch {
			case token == "{":
				dst = append(dst, '[')
			case token == "}":
				dst = append(dst, ']')
			case token == "NULL":
				dst = append(dst, "null"...)
			case token == ",", numbers && json.Valid([]byte(token)):
				dst = append(dst, token...)
			case typ == "boolean[]":
				dst = fmt.Append(dst, token == "t")
			default:
				if token[0] == '"' {
					token = unescapeElement.Replace(token[1 : len(token)-1])
				}
				var quoted strings.Builder
				encoder := json.NewEncoder(&quoted)
				encoder.SetEscapeHTML(false)
				if err := encoder.Encode(token); err != nil {
					return dst, err
				}
				dst = append(dst, strings.TrimSuffix(quoted.String(), "\n")...)
			}
		}
		return dst, nil
	}
}

// jsonAsArray converts a JSON list to the text form of an array of a type. Lists in it become dimensions, unless the elements are JSON.
func jsonAsArray(typ string, print textvalue.Print) printer {
	ofJSON := strings.HasPrefix(typ, "json")
	var appendList func(dst, list []byte) ([]byte, error)
	appendList = func(dst, list []byte) ([]byte, error) {
		var elements []json.RawMessage
		if err := json.Unmarshal(list, &elements); err != nil {
			return dst, err
		}
		dst = append(dst, '{')
		for i, element := range elements {
			if i > 0 {
				dst = append(dst, ',')
			}
			text := string(element)
			var err error
			switch {
			case text == "null":
				dst = append(dst, "NULL"...)
			case element[0] == '[' && !ofJSON:
				dst, err = appendList(dst, element)
			default:
				if element[0] == '"' && !ofJSON {
					err = json.Unmarshal(element, &text)
				}
				dst = append(dst, `"`+escapeElement.Replace(text)+`"`...)
			}
			if err != nil {
				return dst, err
			}
		}
		return append(dst, '}'), nil
	}
	return func(dst []byte, col arrow.Array, row int) ([]byte, error) {
		text := string(print(nil, col, row))
		if !strings.HasPrefix(strings.TrimSpace(text), "[") || !json.Valid([]byte(text)) { // the server parses or refuses other texts
			return append(dst, text...), nil
		}
		return appendList(dst, []byte(text))
	}
}

var escapeElement = strings.NewReplacer(`\`, `\\`, `"`, `\"`)
