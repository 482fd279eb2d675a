package pgsql

import (
	"database/sql/driver"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
)

// splitArray returns the elements of an array such as {a,"b c",NULL}; nil stands for NULL.
func splitArray(s string) (out []*string) {
	s = strings.TrimSpace(s)
	if !strings.HasPrefix(s, "{") || !strings.HasSuffix(s, "}") || len(s) < 2 {
		return nil
	}
	s = s[1 : len(s)-1]
	for i := 0; i < len(s); {
		var b strings.Builder
		quoted := s[i] == '"'
		if quoted {
			for i++; i < len(s) && s[i] != '"'; i++ {
				if s[i] == '\\' && i+1 < len(s) {
					i++
				}
				b.WriteByte(s[i])
			}
			i++
		}
		for i < len(s) && s[i] != ',' {
			if s[i] == '\\' && i+1 < len(s) {
				i++
			}
			if !quoted {
				b.WriteByte(s[i])
			}
			i++
		}
		i++
		v := b.String()
		if !quoted && strings.EqualFold(v, "null") {
			out = append(out, nil)
			continue
		}
		out = append(out, &v)
	}
	return out
}

// joinArray is the opposite of splitArray.
func joinArray(elements []*string) string {
	var b strings.Builder
	b.WriteByte('{')
	for i, e := range elements {
		if i > 0 {
			b.WriteByte(',')
		}
		switch {
		case e == nil:
			b.WriteString("NULL")
		case *e == "" || strings.ContainsAny(*e, "{},\"\\ \t\r\n") || strings.EqualFold(*e, "null"):
			b.WriteString(`"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(*e) + `"`)
		default:
			b.WriteString(*e)
		}
	}
	b.WriteByte('}')
	return b.String()
}

func arrayOf(all []string) string {
	out := make([]*string, len(all))
	for i := range all {
		out[i] = &all[i]
	}
	return joinArray(out)
}

func elementOf(v driver.Value) *string {
	if v == nil {
		return nil
	}
	s := textOf(v)
	return &s
}

var arrayFunctions = map[string]scalar{
	"array": {0, 1000, func(a []driver.Value) (driver.Value, error) {
		out := make([]*string, len(a))
		for i, v := range a {
			out[i] = elementOf(v)
		}
		return joinArray(out), nil
	}, true},
	// array_text turns JSON into an array. An empty one is NULL for array_agg, and {} if the second argument is 1. Another one
	// is added to each element.
	"array_text": {1, 2, func(a []driver.Value) (driver.Value, error) {
		var values []any
		d := json.NewDecoder(strings.NewReader(textOf(a[0])))
		d.UseNumber()
		if err := d.Decode(&values); err != nil {
			return nil, fmt.Errorf("read the elements of an array: %w", err)
		}
		more := ""
		if len(a) > 1 {
			more, _ = a[1].(string)
		}
		if len(values) == 0 && (len(a) == 1 || more != "") {
			return nil, nil
		}
		out := make([]*string, len(values))
		for i, v := range values {
			if v != nil {
				s := fmt.Sprint(v) + more
				out[i] = &s
			}
		}
		return joinArray(out), nil
	}, false},
	"array_json": {2, 2, func(a []driver.Value) (driver.Value, error) {
		out := []any{}
		for _, e := range splitArray(textOf(a[0])) {
			switch {
			case e == nil:
				out = append(out, nil)
				continue
			case intOf(a[1]) > 0:
				if _, err := strconv.ParseFloat(*e, 64); err == nil {
					out = append(out, json.Number(*e))
					continue
				}
			}
			out = append(out, *e)
		}
		text, err := json.Marshal(out)
		return string(text), err
	}, false},
	"array_at": {2, 2, func(a []driver.Value) (driver.Value, error) {
		all, i := splitArray(textOf(a[0])), intOf(a[1])
		if i < 1 || i > len(all) || all[i-1] == nil {
			return nil, nil
		}
		return *all[i-1], nil
	}, false},
	"array_length": {1, 1, func(a []driver.Value) (driver.Value, error) {
		if n := len(splitArray(textOf(a[0]))); n > 0 {
			return int64(n), nil
		}
		return nil, nil
	}, false},
	"array_join": {2, 3, func(a []driver.Value) (driver.Value, error) {
		var out []string
		for _, e := range splitArray(textOf(a[0])) {
			if e != nil {
				out = append(out, *e)
			} else if len(a) > 2 {
				out = append(out, textOf(a[2]))
			}
		}
		return strings.Join(out, textOf(a[1])), nil
	}, false},
	"array_split": {2, 2, func(a []driver.Value) (driver.Value, error) {
		var out []*string
		if textOf(a[0]) != "" {
			for part := range strings.SplitSeq(textOf(a[0]), textOf(a[1])) {
				out = append(out, &part)
			}
		}
		return joinArray(out), nil
	}, false},
	"array_position": {2, 2, func(a []driver.Value) (driver.Value, error) {
		for i, e := range splitArray(textOf(a[0])) {
			if e != nil && *e == textOf(a[1]) {
				return int64(i + 1), nil
			}
		}
		return nil, nil
	}, false},
	"array_remove": {2, 2, func(a []driver.Value) (driver.Value, error) {
		var out []*string
		for _, e := range splitArray(textOf(a[0])) {
			if e == nil || *e != textOf(a[1]) {
				out = append(out, e)
			}
		}
		return joinArray(out), nil
	}, false},
	"array_cat": {2, 2, func(a []driver.Value) (driver.Value, error) {
		if a[0] == nil {
			return a[1], nil
		}
		out := splitArray(textOf(a[0]))
		switch s := textOf(a[1]); {
		case strings.HasPrefix(s, "{"):
			out = append(out, splitArray(s)...)
		case a[1] != nil:
			out = append(out, &s)
		}
		return joinArray(out), nil
	}, true},
	"json_path": {1, 1, func(a []driver.Value) (driver.Value, error) {
		path := "$"
		for _, e := range splitArray(textOf(a[0])) {
			if e == nil {
				return nil, nil
			}
			if _, err := strconv.ParseUint(*e, 10, 31); err == nil {
				path += "[" + *e + "]"
			} else {
				path += `."` + *e + `"`
			}
		}
		return path, nil
	}, false},
	"parse_ident": {1, 1, func(a []driver.Value) (driver.Value, error) {
		tokens, err := lex(textOf(a[0]))
		if err != nil {
			return nil, err
		}
		var out []*string
		for _, t := range tokens {
			if t.kind == tokenWord || t.kind == tokenQuoted {
				out = append(out, &t.text)
			}
		}
		return joinArray(out), nil
	}, false},
}
