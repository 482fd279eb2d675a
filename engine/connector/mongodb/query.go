package mongodb

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"

	"seikan/engine/connector/mongodb/document"
	"seikan/engine/record/textvalue"
)

// constructors are the functions of the mongo shell, with their keys in Extended JSON.
var constructors = map[string]string{"ObjectId": "$oid", "ISODate": "$date", "Date": "$date", "NumberInt": "$numberInt", "NumberLong": "$numberLong", "NumberDecimal": "$numberDecimal", "UUID": "$uuid"}

// parseQuery reads a filter or a projection in Extended JSON, or in the notation of the shell, as SeaTunnel does.
func parseQuery(text string) (bson.Raw, error) {
	tokens, err := tokenize(text)
	if err != nil {
		return nil, err
	}
	var out []byte
	for ; len(tokens) > 0; tokens = tokens[1:] {
		switch t := tokens[0]; {
		case len(tokens) > 1 && tokens[1] == ":" && t[0] != '"':
			out = textvalue.AppendJSONString(out, t)
		case t == "new":
		case constructors[t] != "" && len(tokens) > 3 && tokens[1] == "(" && tokens[3] == ")":
			out = fmt.Appendf(out, `{"%s":%s}`, constructors[t], argument(constructors[t], tokens[2]))
			tokens = tokens[3:]
		default:
			out = append(append(out, t...), ' ')
		}
	}
	return document.Parse(out)
}

// argument returns the argument of a constructor in Extended JSON. Dates without an offset are in UTC.
func argument(key, token string) string {
	text := strings.Trim(token, `"`)
	if key == "$date" {
		if text == token {
			return `{"$numberLong":"` + text + `"}`
		}
		for _, layout := range []string{time.DateOnly, "2006-01-02T15:04:05"} {
			if at, err := time.Parse(layout, text); err == nil {
				text = at.Format(time.RFC3339Nano)
			}
		}
	}
	return `"` + text + `"`
}

// tokenize splits a query. Strings and regular expressions become Extended JSON.
func tokenize(text string) (tokens []string, _ error) {
	word := func() int { return strings.IndexAny(text+" ", "{}[](),: \t\r\n") }
	for text = strings.TrimSpace(text); text != ""; text = strings.TrimSpace(text) {
		quote := text[0]
		if quote != '"' && quote != '\'' && quote != '/' {
			end := cmp.Or(word(), 1)
			tokens, text = append(tokens, text[:end]), text[end:]
			continue
		}
		end := 1
		for ; end < len(text) && text[end] != quote; end++ {
			if text[end] == '\\' {
				end++
			}
		}
		if end >= len(text) {
			return nil, fmt.Errorf("a closing %c is missing", quote)
		}
		body := text[1:end]
		text = text[end+1:]
		if quote == '/' {
			end = word()
			tokens = append(tokens, fmt.Sprintf(`{"$regularExpression":{"pattern":%s,"options":%q}}`, textvalue.AppendJSONString(nil, body), text[:end]))
			text = text[end:]
		} else {
			tokens = append(tokens, `"`+strings.NewReplacer(`\\`, `\\`, `\"`, `\"`, `\'`, `'`, `"`, `\"`).Replace(body)+`"`)
		}
	}
	return tokens, nil
}
