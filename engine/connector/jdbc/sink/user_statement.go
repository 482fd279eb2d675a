package sink

import (
	"errors"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// userStatement is the job's own SQL, split at its parameters.
type userStatement struct {
	pieces  []string // text before each parameter, and after the last one
	columns []int    // input column of each parameter
}

// parseUserStatement finds the parameters, ? or :column, outside strings, quoted names and comments.
func parseUserStatement(d dialect.Dialect, query string, input *record.Schema) (*userStatement, error) {
	backslashes := d.Traits().BackslashEscapes
	numbered := d.Parameter(1) != "?"
	out, err := splitStatement(query, input, backslashes, numbered)
	if err != nil && backslashes { // the server may have NO_BACKSLASH_ESCAPES
		if plain, err := splitStatement(query, input, false, numbered); err == nil {
			return plain, nil
		}
	}
	return out, err
}

// closingQuote returns the index of the quote that ends the string or name at the start of text, or -1.
func closingQuote(text string, backslashes bool) int {
	for i := 1; i < len(text); i++ {
		switch {
		case text[i] == '\\' && backslashes, text[i] == text[0] && i+1 < len(text) && text[i+1] == text[0]:
			i++
		case text[i] == text[0]:
			return i
		}
	}
	return -1
}

// splitStatement is parseUserStatement for one syntax. A database with numbered parameters may have the operator ?, which JDBC writes as ??,
// and strings with escapes, E'…'.
func splitStatement(query string, input *record.Schema, backslashes, numbered bool) (*userStatement, error) {
	out := &userStatement{}
	var marks, names int
	start, i := 0, 0
	for i < len(query) {
		c := query[i]
		switch {
		case c == '\'' || c == '"' || c == '`':
			escaped := numbered && c == '\'' && endsWithEscapePrefix(query[:i])
			end := closingQuote(query[i:], escaped || (backslashes && c != '`'))
			if end < 0 {
				return nil, fmt.Errorf("the %c at character %d is never closed", c, i+1)
			}
			i += end + 1
		case strings.HasPrefix(query[i:], "--"):
			if end := strings.IndexByte(query[i:], '\n'); end >= 0 {
				i += end + 1
			} else {
				i = len(query)
			}
		case strings.HasPrefix(query[i:], "/*"):
			end := strings.Index(query[i:], "*/")
			if end < 0 {
				return nil, fmt.Errorf("the comment at character %d is never closed", i+1)
			}
			i += end + 2
		case numbered && strings.HasPrefix(query[i:], "??"):
			query = query[:i] + query[i+1:]
			i++
		case c == '?':
			marks++
			if marks > len(input.Columns) {
				return nil, fmt.Errorf("has more ? than the input has columns (%d: %s)", len(input.Columns), strings.Join(input.Names(), ", "))
			}
			out.pieces = append(out.pieces, query[start:i])
			out.columns = append(out.columns, marks-1)
			i++
			start = i
		case strings.HasPrefix(query[i:], "::"): // a cast
			i += 2
		case c == ':' && i+1 < len(query) && isWordByte(query[i+1]):
			end := i + 1
			for end < len(query) && isWordByte(query[end]) {
				end++
			}
			name := query[i+1 : end]
			column := input.Index(name)
			if column < 0 {
				return nil, fmt.Errorf("the input has no column %q for :%s; it has %s", name, name, strings.Join(input.Names(), ", "))
			}
			names++
			out.pieces = append(out.pieces, query[start:i])
			out.columns = append(out.columns, column)
			i, start = end, end
		default:
			i++
		}
	}
	switch {
	case marks > 0 && names > 0:
		return nil, errors.New("mixes ? and :column; use one of them")
	case names == 0 && marks != len(input.Columns):
		return nil, fmt.Errorf("has %d ? for the %d columns %s; use :column to omit some", marks, len(input.Columns), strings.Join(input.Names(), ", "))
	}
	out.pieces = append(out.pieces, query[start:])
	return out, nil
}

// endsWithEscapePrefix reports whether a text ends with the word E, which begins a string with escapes.
func endsWithEscapePrefix(text string) bool {
	n := len(text)
	return n > 0 && (text[n-1] == 'E' || text[n-1] == 'e') && (n == 1 || !isWordByte(text[n-2]))
}

func isWordByte(c byte) bool {
	isDigit := c >= '0' && c <= '9'
	isLetter := (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z')
	return c == '_' || isDigit || isLetter || c >= 0x80
}

// text returns the statement with the placeholders of the dialect.
func (o *userStatement) text(d dialect.Dialect) string {
	parameters := make([]string, len(o.columns))
	for i := range parameters {
		parameters[i] = d.Parameter(i + 1)
	}
	return o.with(parameters)
}

// types returns the type of each parameter.
func (o *userStatement) types(input *record.Schema) []record.Type {
	out := make([]record.Type, len(o.columns))
	for i, c := range o.columns {
		out[i] = input.Columns[c].Type
	}
	return out
}

// with returns the statement with an expression for each parameter.
func (o *userStatement) with(parameters []string) string {
	var b strings.Builder
	for i, p := range parameters {
		b.WriteString(o.pieces[i])
		b.WriteString(p)
	}
	b.WriteString(o.pieces[len(o.pieces)-1])
	return b.String()
}
