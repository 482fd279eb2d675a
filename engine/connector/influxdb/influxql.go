package influxdb

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/lazyregexp"
)

func quote(name string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(name) + `"`
}

// statement is a query that changes nothing, divided where a condition can be added.
type statement struct {
	head, condition, tail string
	// divisible indicates that the result is the union of the results of ranges: the query neither aggregates nor limits its rows.
	divisible bool
	wildcard  bool // the columns depend on the data
	references
}

// references are the names in a SELECT statement and its subqueries.
type references struct {
	sources  []string        // the FROM clauses that list measurements
	untyped  map[string]bool // words and identifiers that have no cast
	computed map[string]bool // aliases and functions
}

// findReferences takes the tokens of a statement, without spaces and comments.
func findReferences(tokens []string) references {
	r := references{untyped: map[string]bool{}, computed: map[string]bool{}}
	if len(tokens) == 0 || !strings.EqualFold(tokens[0], "SELECT") {
		return r
	}
	endsSources := func(token string) bool {
		return slices.Contains([]string{"(", ")", "", "WHERE", "GROUP", "ORDER", "LIMIT", "OFFSET", "SLIMIT", "SOFFSET", "TZ", "FILL"}, strings.ToUpper(token))
	}
	tokens = append(tokens, "")
	for i := 1; i < len(tokens)-1; i++ {
		name, rest := tokens[i], tokens[i+1:]
		if unquoted, err := strconv.Unquote(name); err == nil && name[0] == '"' {
			name = unquoted
		}
		switch {
		case strings.EqualFold(tokens[i], "FROM"):
			if n := slices.IndexFunc(rest, endsSources); n > 0 {
				r.sources = append(r.sources, " FROM "+strings.TrimSuffix(strings.Join(rest[:n], ""), ","))
				i = i + n
			}
		case rest[0] == "(":
			r.computed[strings.ToLower(name)] = true
		case strings.EqualFold(tokens[i-1], "AS"):
			r.computed[name] = true
		case rest[0] != ":":
			r.untyped[name] = true
		}
	}
	return r
}

var (
	tokenPattern = lazyregexp.New(`(?s)^(?:--[^\n]*|/\*.*?\*/|'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"|\w+|.)`)
	regexPattern = lazyregexp.New(`^/(?:\\/|[^/])*/`)
)

// nextToken returns the token at the start of text. The previous one tells a regular expression from a division.
func nextToken(text, previous string) string {
	token := tokenPattern.FindString(text)
	if token == "/" && slices.Contains([]string{"~", ",", "(", ".", "SELECT", "FROM", "BY"}, previous) {
		return cmp.Or(regexPattern.FindString(text), token)
	}
	return token
}

// parseStatement returns false unless text is one SELECT without INTO, or one SHOW. The server would run any statement, even for a preview.
func parseStatement(text string) (s statement, ok bool) {
	part := &s.head
	previous := ""
	depth := 0
	var tokens []string
	s.divisible = true
	for text != "" {
		token := nextToken(text, previous)
		text = text[len(token):]
		word := strings.ToUpper(strings.TrimSpace(token))
		if word == "" || strings.HasPrefix(word, "--") || strings.HasPrefix(word, "/*") {
			*part += " "
			continue
		}
		tokens = append(tokens, strings.TrimSuffix(token, ";"))
		switch {
		case word == "INTO", previous == ";", previous == "" && word != "SELECT" && word != "SHOW":
			return s, false
		case word == ";":
			token = ""
		case word == "(":
			depth, s.divisible = depth+1, s.divisible && part != &s.head
		case word == ")":
			depth--
		case word == "*":
			s.wildcard = true
		case depth > 0:
		case word == "WHERE":
			part, token = &s.condition, ""
		case slices.Contains([]string{"GROUP", "ORDER", "LIMIT", "OFFSET", "SLIMIT", "SOFFSET"}, word):
			part, s.divisible = &s.tail, s.divisible && word == "GROUP"
		case (word == "TZ" || word == "FILL") && strings.HasPrefix(strings.TrimSpace(text), "("):
			part, s.divisible = &s.tail, s.divisible && word == "TZ"
		case word == "DISTINCT":
			s.divisible = false
		}
		*part, previous = *part+token, word
	}
	s.references = findReferences(tokens)
	return s, previous != ""
}

// where returns the statement with one more condition, which may be "".
func (s statement) where(condition string) string {
	if s.condition != "" && condition != "" {
		condition = "(" + s.condition + ") AND " + condition
	}
	condition = cmp.Or(condition, s.condition)
	if condition == "" {
		return s.head + s.tail
	}
	return s.head + " WHERE " + condition + " " + s.tail
}

// ranges returns at most n disjoint conditions that cover the values from lower to upper.
func ranges(column string, lower, upper, n int64) (conditions []string) {
	column = quote(column)
	for step := uint64(upper-lower)/uint64(n) + 1; step != 0 && uint64(upper-lower) >= step; lower += int64(step) {
		conditions = append(conditions, fmt.Sprintf("%s >= %d AND %[1]s < %[3]d", column, lower, lower+int64(step)))
	}
	return append(conditions, fmt.Sprintf("%s >= %d AND %[1]s <= %[3]d", column, lower, upper))
}
