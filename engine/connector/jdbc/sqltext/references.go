package sqltext

import (
	"slices"
	"strings"
)

// TableReference is a table that a FROM clause names.
type TableReference struct {
	Name     Tokens // its parts
	Alias    Token  // by which the statement calls it; without one, the last part of Name
	Optional bool   // it follows LEFT JOIN
	whole    Tokens
}

// Table returns the name without its schema and its quotes.
func (r TableReference) Table() string { return r.Name[len(r.Name)-1].Name() }

// Replace returns a FROM clause of a statement with other rows in place of the reference, under the same alias.
func (r TableReference) Replace(statement string, from Tokens, rows string) string {
	before := statement[from[0].Start:r.whole[0].Start]
	after := statement[r.whole[len(r.whole)-1].End:from[len(from)-1].End]
	return before + rows + " " + r.Alias.Text + after
}

var (
	// afterReference has the words that may follow a table, and are no alias.
	afterReference = []string{"", ",", "ON", "USING", "JOIN", "STRAIGHT_JOIN", "INNER", "LEFT", "RIGHT", "FULL", "CROSS", "NATURAL"}
	afterFrom      = []string{";", "WHERE", "GROUP", "HAVING", "WINDOW", "ORDER", "LIMIT", "OFFSET", "FETCH", "FOR", "INTO", "LOOP",
		"UNION", "INTERSECT", "EXCEPT", "MINUS"}
)

// TableReferences returns the tables of a FROM clause, without those of its subqueries.
func TableReferences(from Tokens) (out []TableReference) {
	for at := 0; at < len(from); {
		end := at + from[at:].Find(",", "JOIN", "STRAIGHT_JOIN")
		item := from[at:end]
		inside, _ := item.Group()
		if item.At(0).Is("(") && !inside.At(0).Is("SELECT", "WITH", "VALUES") {
			out = append(out, TableReferences(inside)...)
		} else if r, ok := leadingReference(item); ok {
			r.Optional = from.At(at-2).Is("LEFT") || from.At(at-3).Is("LEFT")
			out = append(out, r)
		}
		at = end + 1
	}
	return out
}

// leadingReference returns false if a part of a FROM clause begins with a subquery or a function.
func leadingReference(item Tokens) (TableReference, bool) {
	name := leadingName(item)
	if name == nil || name[0].Is("(", "LATERAL") {
		return TableReference{}, false
	}
	r := TableReference{Name: name, Alias: name[len(name)-1]}
	end := slices.Index(item, r.Alias) + 1
	if item.At(end).Is("(") {
		return TableReference{}, false
	}
	if item.At(end).Is("AS") {
		end++
	}
	if !item.At(end).Is(afterReference...) {
		r.Alias = item[end]
		end++
	}
	r.whole = item[:min(end, len(item))]
	return r, true
}

// SelectedTables returns the tables from which the queries and subqueries of a script select, without common table expressions.
func SelectedTables(script Tokens) []TableReference {
	return slices.DeleteFunc(selectedTables(script), func(r TableReference) bool { return r.IsDefinedIn(script) })
}

func selectedTables(ts Tokens) (out []TableReference) {
	selects := false // otherwise FROM belongs to a function, such as EXTRACT
	for i := 0; i < len(ts); i = ts.Next(i) {
		switch rest := ts[i+1:]; {
		case ts[i].Is("("):
			inside, _ := ts[i:].Group()
			out = append(out, selectedTables(inside)...)
		case ts[i].Is("SELECT", "PERFORM", ";"):
			selects = !ts[i].Is(";")
		case ts[i].Is("FROM") && selects && !ts.At(i-1).Is("DISTINCT"):
			out = append(out, TableReferences(rest[:rest.Find(afterFrom...)])...)
		}
	}
	return out
}

// IsDefinedIn reports whether the reference means a common table expression of a script.
func (r TableReference) IsDefinedIn(script Tokens) bool {
	for i, t := range script {
		if len(r.Name) > 1 || !strings.EqualFold(t.Name(), r.Table()) || !script.At(i-1).Is("WITH", "RECURSIVE", ",") {
			continue
		}
		as := i + 1
		if script.At(as).Is("(") { // its columns
			as = script.Next(as)
		}
		if script.At(as).Is("AS") && script.At(as+1).Is("(", "MATERIALIZED", "NOT") {
			return true
		}
	}
	return false
}

// Calls returns the words and names that a parenthesis follows, and the procedure of a CALL without one. Some are keywords or types.
func Calls(ts Tokens) (names []Token) {
	for i, t := range ts {
		if first := t.Text[:1]; ts.At(i+1).Is("(") && !strings.Contains("()[,;=<>!+-*/%|&^~:", first) {
			names = append(names, t)
		}
		if !t.Is("CALL") {
			continue
		}
		if name := leadingName(ts[i+1:]); name != nil && ts.At(i+2*len(name)).Is("", ";") { // MySQL needs none
			names = append(names, name[len(name)-1])
		}
	}
	return names
}

// WithClause returns the common table expressions before a statement, with the word WITH, and the statement without them.
func WithClause(statement Tokens) (with, rest Tokens) {
	if !statement.At(0).Is("WITH") {
		return nil, statement
	}
	verb := statement.Find("SELECT", "INSERT", "UPDATE", "DELETE", "MERGE")
	return statement[:verb], statement[verb:]
}
