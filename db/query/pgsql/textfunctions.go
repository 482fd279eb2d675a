package pgsql

import (
	"crypto/md5" //nolint:gosec // md5 is the function's name
	"database/sql/driver"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"unicode"
)

// maxText is how long a text can become by repeating or padding, in characters.
const maxText = 1 << 20

func onText(f func(string) string) scalar {
	return scalar{1, 1, func(a []driver.Value) (driver.Value, error) { return f(textOf(a[0])), nil }, false}
}

var textFunctions = map[string]scalar{
	"int": {1, 1, func(a []driver.Value) (driver.Value, error) {
		switch v := a[0].(type) {
		case int64:
			return v, nil
		case float64:
			return int64(v), nil
		}
		n, err := strconv.ParseInt(strings.TrimSpace(textOf(a[0])), 10, 64)
		if err != nil {
			return nil, invalid("bigint", textOf(a[0]))
		}
		return n, nil
	}, false},
	"float": {1, 1, func(a []driver.Value) (driver.Value, error) {
		if n, ok := a[0].(int64); ok {
			return float64(n), nil
		}
		n, err := strconv.ParseFloat(strings.TrimSpace(textOf(a[0])), 64)
		if err != nil {
			return nil, invalid("double precision", textOf(a[0]))
		}
		return n, nil
	}, false},
	"bool": {1, 1, func(a []driver.Value) (driver.Value, error) {
		v, ok := parseBool(strings.TrimSpace(textOf(a[0])))
		if !ok {
			return nil, invalid("boolean", textOf(a[0]))
		}
		return v, nil
	}, false},
	"left": {2, 2, func(a []driver.Value) (driver.Value, error) {
		r, n := []rune(textOf(a[0])), intOf(a[1])
		if n < 0 {
			n = max(0, len(r)+n)
		}
		return string(r[:min(n, len(r))]), nil
	}, false},
	"right": {2, 2, func(a []driver.Value) (driver.Value, error) {
		r, n := []rune(textOf(a[0])), intOf(a[1])
		if n < 0 {
			n = max(0, len(r)+n)
		}
		return string(r[len(r)-min(n, len(r)):]), nil
	}, false},
	"lpad": {2, 3, func(a []driver.Value) (driver.Value, error) { return pad(a, true) }, false},
	"rpad": {2, 3, func(a []driver.Value) (driver.Value, error) { return pad(a, false) }, false},
	"repeat": {2, 2, func(a []driver.Value) (driver.Value, error) {
		s, n := textOf(a[0]), max(0, intOf(a[1]))
		if len(s)*n > maxText {
			return nil, fmt.Errorf("repeat would make a string of more than %d bytes", maxText)
		}
		return strings.Repeat(s, n), nil
	}, false},
	"reverse": onText(func(s string) string {
		r := []rune(s)
		for i := range len(r) / 2 {
			r[i], r[len(r)-1-i] = r[len(r)-1-i], r[i]
		}
		return string(r)
	}),
	"initcap": onText(func(s string) string {
		before := ' '
		return strings.Map(func(r rune) rune {
			out := unicode.ToLower(r)
			if !unicode.IsLetter(before) && !unicode.IsDigit(before) {
				out = unicode.ToUpper(r)
			}
			before = r
			return out
		}, s)
	}),
	"md5": onText(func(s string) string {
		sum := md5.Sum([]byte(s))
		return hex.EncodeToString(sum[:])
	}), //nolint:gosec // as above
	"split_part": {3, 3, func(a []driver.Value) (driver.Value, error) {
		parts := strings.Split(textOf(a[0]), textOf(a[1]))
		n := intOf(a[2])
		if n < 0 {
			n += len(parts) + 1
		}
		if n < 1 || n > len(parts) {
			return "", nil
		}
		return parts[n-1], nil
	}, false},
	"translate": {3, 3, func(a []driver.Value) (driver.Value, error) {
		from, to := []rune(textOf(a[1])), []rune(textOf(a[2]))
		return strings.Map(func(r rune) rune {
			for i, f := range from {
				if f == r {
					if i < len(to) {
						return to[i]
					}
					return -1
				}
			}
			return r
		}, textOf(a[0])), nil
	}, false},
	"quote_ident": onText(quoteIdent),
	"format":      {1, 100, format, true},
	"size": {1, 1, func(a []driver.Value) (driver.Value, error) {
		n := floatOf(a[0])
		for _, unit := range []string{"bytes", "kB", "MB", "GB", "TB"} {
			if n < 10240 || unit == "TB" {
				return strconv.FormatFloat(n, 'f', 0, 64) + " " + unit, nil
			}
			n /= 1024
		}
		return nil, nil
	}, false},
	"regclass": {1, 2, func(a []driver.Value) (driver.Value, error) { return object(a, "relation", tableOID) }, false},
	"regtype":  {1, 2, func(a []driver.Value) (driver.Value, error) { return object(a, "type", typeOID) }, false},
	"greatest": {1, 100, func(a []driver.Value) (driver.Value, error) { return extreme(a, 1), nil }, true},
	"least":    {1, 100, func(a []driver.Value) (driver.Value, error) { return extreme(a, -1), nil }, true},
}

// quoteIdent writes a name as SQL needs it.
func quoteIdent(s string) string {
	if s != "" && !isDigit(s[0]) && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789_") == "" && !reserved[s] {
		return s
	}
	return identifier(s)
}

// format is PostgreSQL's: %s is a text, %I a name and %L a string in SQL.
func format(a []driver.Value) (driver.Value, error) {
	if a[0] == nil {
		return nil, nil
	}
	var out strings.Builder
	rest, next := textOf(a[0]), 1
	for {
		before, after, ok := strings.Cut(rest, "%")
		out.WriteString(before)
		if !ok || after == "" {
			return out.String(), nil
		}
		rest = after[1:]
		if after[0] == '%' {
			out.WriteByte('%')
			continue
		}
		if next == len(a) {
			return nil, fmt.Errorf("format has too few values for %q", textOf(a[0]))
		}
		switch v := a[next]; after[0] {
		case 's':
			out.WriteString(textOf(v))
		case 'I':
			out.WriteString(quoteIdent(textOf(v)))
		case 'L':
			if v == nil {
				out.WriteString("NULL")
			} else {
				out.WriteString(literalText(textOf(v)))
			}
		default:
			return nil, fmt.Errorf("format has only %%s, %%I, %%L and %%%%, not %%%c", after[0])
		}
		next++
	}
}

// object finds the OID of something by its name. With a second argument it must exist.
func object(a []driver.Value, what string, find func(string) (int64, bool)) (driver.Value, error) {
	if oid, ok := find(textOf(a[0])); ok {
		return oid, nil
	}
	if len(a) > 1 {
		return nil, fmt.Errorf("%s %q does not exist", what, textOf(a[0]))
	}
	return nil, nil
}

func pad(a []driver.Value, before bool) (driver.Value, error) {
	s := []rune(textOf(a[0]))
	n := intOf(a[1])
	fill := []rune(" ")
	if len(a) > 2 {
		fill = []rune(textOf(a[2]))
	}
	switch {
	case n <= len(s):
		return string(s[:max(0, n)]), nil
	case n > maxText:
		return nil, fmt.Errorf("a string cannot be padded to more than %d characters", maxText)
	case len(fill) == 0:
		return string(s), nil
	}
	more := make([]rune, n-len(s))
	for i := range more {
		more[i] = fill[i%len(fill)]
	}
	if before {
		return string(more) + string(s), nil
	}
	return string(s) + string(more), nil
}

// extreme returns the largest or smallest value that is not NULL.
func extreme(a []driver.Value, sign int) (out driver.Value) {
	for _, v := range a {
		if v != nil && (out == nil || compareValues(v, out)*sign > 0) {
			out = v
		}
	}
	return out
}

func compareValues(a, b driver.Value) int {
	if s, ok := a.(string); ok {
		return strings.Compare(s, textOf(b))
	}
	x, y := floatOf(a), floatOf(b)
	switch {
	case x < y:
		return -1
	case x > y:
		return 1
	}
	return 0
}
