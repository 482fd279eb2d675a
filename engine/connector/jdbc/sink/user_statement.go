package sink

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// userStatement is the job's own SQL, split at its parameters.
type userStatement struct {
	pieces  []string // text before each parameter, and after the last one
	columns []int    // input column of each parameter
}

// parseUserStatement finds the parameters, ? or :column, outside strings, quoted names and comments.
func parseUserStatement(d dialect.Dialect, query string, input *record.Schema) (*userStatement, error) {
	numbered := d.Parameter(1) != "?"
	flavor := d.Traits().Flavor
	if d.Traits().BackslashEscapes {
		flavor = sqltext.MySQL
	}
	out, err := splitStatement(query, sqltext.Scan(query, flavor), input, numbered)
	if err != nil && flavor == sqltext.MySQL { // the server may have NO_BACKSLASH_ESCAPES
		plain := strings.ReplaceAll(query, `\`, " ")
		if out, err := splitStatement(query, sqltext.Scan(plain, flavor), input, numbered); err == nil {
			return out, nil
		}
	}
	return out, err
}

// splitStatement is parseUserStatement for the tokens of a query. A database with numbered parameters may have the operator ?, which JDBC
// writes as ??.
func splitStatement(query string, tokens sqltext.Tokens, input *record.Schema, numbered bool) (*userStatement, error) {
	out := &userStatement{}
	var marks, names int
	piece, copied := "", 0 // the text since the last parameter is piece + query[copied:]
	parameter := func(column, from, to int) {
		out.pieces = append(out.pieces, piece+query[copied:from])
		out.columns = append(out.columns, column)
		piece, copied = "", to
	}
	for i := 0; i < len(tokens); i++ {
		t, next := tokens[i], tokens.At(i+1)
		if next.Start != t.End {
			next = sqltext.Token{}
		}
		switch {
		case t.Is("'", `"`, "`"):
			return nil, fmt.Errorf("the %s at character %d is never closed", t.Text, t.Start+1)
		case t.Is("/") && next.Is("*"):
			return nil, fmt.Errorf("the comment at character %d is never closed", t.Start+1)
		case t.Is("?") && next.Is("?") && numbered:
			piece, copied = piece+query[copied:t.End], next.End
			i++
		case t.Is("?") && marks == len(input.Columns):
			return nil, fmt.Errorf("has more ? than the input has columns (%d: %s)", len(input.Columns), strings.Join(input.Names(), ", "))
		case t.Is("?"):
			parameter(marks, t.Start, t.End)
			marks++
		case t.Is(":") && isName(next.Text):
			column := input.Index(next.Text)
			if column < 0 {
				return nil, fmt.Errorf("the input has no column %q for :%[1]s; it has %s", next.Text, strings.Join(input.Names(), ", "))
			}
			parameter(column, t.Start, next.End)
			names++
		}
	}
	switch {
	case marks > 0 && names > 0:
		return nil, errors.New("mixes ? and :column; use one of them")
	case names == 0 && marks != len(input.Columns):
		return nil, fmt.Errorf("has %d ? for the %d columns %s; use :column to omit some", marks, len(input.Columns), strings.Join(input.Names(), ", "))
	}
	out.pieces = append(out.pieces, piece+query[copied:])
	return out, nil
}

func isName(token string) bool {
	first, _ := utf8.DecodeRuneInString(token)
	return first == '_' || unicode.IsLetter(first) || unicode.IsDigit(first)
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
