package sqltext

import (
	"slices"
	"strings"
)

// Deletion is a DELETE of a table's rows that meet a condition.
type Deletion struct {
	// Alias is the name by which the condition calls the table.
	Alias string

	script    string
	with      Tokens
	from      Tokens
	using     Tokens // further tables
	table     TableReference
	condition Tokens
}

// Deletions returns those of a script that concern a table of any schema, also inside common table expressions.
func Deletions(script string, flavor Flavor, table string) (out []Deletion) {
	add := func(with, statement Tokens) {
		for _, d := range deletionsOf(statement, table) {
			d.script = script
			d.with = with
			out = append(out, d)
		}
	}
	for rest := Scan(script, flavor); len(rest) > 0; {
		end := rest.Find(";")
		with, statement := WithClause(rest[:end])
		rest = rest[min(end+1, len(rest)):]
		add(with, statement)
		earlier := 0 // the number of tokens up to the comma before a definition
		for i, definition := range with.Split() {
			body, _ := definition[definition.Find("AS"):].Group()
			add(with[:earlier], body)
			earlier += len(definition) + min(i, 1)
		}
	}
	return out
}

// deletionsOf understands PostgreSQL's USING, and both forms of MySQL's DELETE with several tables.
func deletionsOf(statement Tokens, table string) (out []Deletion) {
	from, condition := Selection(statement)
	if !statement.At(0).Is("DELETE") || len(from) == 0 {
		return nil
	}
	if condition == nil && from.Find("JOIN") == len(from) { // see EmptiedTables
		return nil
	}
	d := Deletion{from: from, condition: condition}
	deleted := statement[1:statement.Find("FROM")]
	if using := from.Find("USING", "JOIN"); from.At(using).Is("USING") {
		d.from, d.using = from[:using], from[using+1:]
	}
	if slices.ContainsFunc(TableReferences(d.using), func(r TableReference) bool { return r.isAmong(d.from) }) {
		deleted = d.from
		d.from, d.using = d.using, nil
	}
	for _, r := range TableReferences(d.from) {
		if strings.EqualFold(r.Table(), table) && (len(d.from) == len(r.whole) || r.isAmong(deleted)) {
			d.table = r
			d.Alias = r.Alias.Text
			out = append(out, d)
		}
	}
	return out
}

func (r TableReference) isAmong(names Tokens) bool {
	return slices.ContainsFunc(names, func(t Token) bool { return strings.EqualFold(t.Name(), r.Alias.Name()) })
}

// Select returns a subquery for some columns of the deleted rows. rows stands for the table. Do not run it as a statement of its own,
// in which its common table expressions could change data.
func (d Deletion) Select(columns, rows string) string {
	query := d.with.In(d.script) + " SELECT " + columns + " FROM " + d.table.Replace(d.script, d.from, rows)
	if d.using != nil {
		query += ", " + d.using.In(d.script)
	}
	if d.condition != nil {
		query += " WHERE " + d.condition.In(d.script)
	}
	return "(" + query + ")"
}
