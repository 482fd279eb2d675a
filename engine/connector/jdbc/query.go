package jdbc

import (
	"regexp"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
)

// token is a word, a quoted name, a string or another character of a query.
type token struct {
	text string
	end  int // offset in the query
}

// is reports whether the token is one of some keywords.
func (t token) is(words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return strings.EqualFold(t.text, w) })
}

// names reports whether the token is a name, with or without quotes.
func (t token) names(name string) bool {
	return strings.EqualFold(strings.Trim(t.text, "\"`"), name)
}

const commonTokens = "--[^\n]*|/\\*.*?\\*/|`[^`]*`|[\\pL\\pN_][\\pL\\pN_$]*|\\S"

var (
	standardTokens = regexp.MustCompile(`(?s)[eE]'(?:[^'\\]|\\.)*'|'[^']*'|"[^"]*"|\$\w*\$|` + commonTokens)
	mysqlTokens    = regexp.MustCompile(`(?s)'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|#[^\n]*|` + commonTokens)
)

// outline is the tokens of a query without comments. Of what is in parentheses, only those remain.
type outline []token

func outlineOf(d dialect.Dialect, query string) (out outline) {
	tokens, backticks := standardTokens, d.Quote("a") == "`a`"
	if backticks {
		tokens = mysqlTokens
	}
	for at, depth := 0, 0; ; {
		found := tokens.FindStringIndex(query[at:])
		if found == nil {
			return out
		}
		text := query[at+found[0] : at+found[1]]
		at += found[1]
		switch {
		case strings.HasPrefix(text, "--"), strings.HasPrefix(text, "/*"), backticks && text[0] == '#':
			continue
		case len(text) > 1 && text[0] == '$': // a dollar-quoted string ends with the same tag
			if n := strings.Index(query[at:], text); n >= 0 {
				at += n + len(text)
			}
		case text == ")":
			depth--
		}
		if depth == 0 {
			out = append(out, token{text, at})
		}
		if text == "(" {
			depth++
		}
	}
}

// find returns the index of the first of some keywords from an index on, or the length of o.
func (o outline) find(from int, words ...string) int {
	for from < len(o) && (!o[from].is(words...) || from > 0 && o[from-1].is(".", "AS")) {
		from++
	}
	return from
}

// readsOnly reports whether the query selects from a table and nothing else, so that it returns no row of it twice.
func (o outline) readsOnly(table string) bool {
	from := o.find(0, "FROM") + 1
	if from >= len(o) || !o[0].is("SELECT") || o.find(1, "UNION", "INTERSECT", "EXCEPT") < len(o) {
		return false
	}
	rest := o[from:o.find(from, "WHERE", "GROUP", "ORDER", "LIMIT")]
	for len(rest) > 2 && rest[1].is(".") {
		rest = rest[2:]
	}
	return len(rest) > 0 && rest[0].names(table) && (len(rest) <= 2 || len(rest) == 3 && rest[1].is("AS"))
}

// orderBy returns the tokens of the query's ORDER BY clause, or nil, and those that follow it.
func (o outline) orderBy() (terms, rest outline) {
	from := o.find(0, "ORDER") + 2
	if from >= len(o) || !o[from-1].is("BY") {
		return nil, nil
	}
	to := o.find(from+1, "LIMIT", "OFFSET", "FETCH", "FOR", "LOCK")
	return o[from:to], o[to:]
}

// ascendingBy reports whether the terms of an ORDER BY clause name the first of some columns, in ascending order.
func (o outline) ascendingBy(columns []orderColumn) bool {
	for _, c := range columns {
		end := o.find(0, ",")
		term := o[:end]
		if n := len(term); n > 1 && term[n-1].is("ASC") {
			term = term[:n-1]
		}
		if len(term) != 1 || !term[0].names(c.name) {
			return false
		}
		if end == len(o) {
			return true
		}
		o = o[end+1:]
	}
	return false
}
