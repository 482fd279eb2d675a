package jobgen

import (
	"slices"
	"strings"

	"seikan/engine/record"
)

// FlatQuery returns the query that makes a column of each nested field, for targets whose columns hold single values. It is "" if the
// columns need no change. A row stays whole if the target has a column of its name.
func (s *Inspection) FlatQuery(table string, existing []record.Column) string {
	return flatQuery(table, s.Source.Tables()[0].Columns, existing)
}

func flatQuery(table string, columns, existing []record.Column) string {
	var fields []string
	taken := map[string]bool{}
	nested := false
	var add func(expression, name string, t record.Type)
	add = func(expression, name string, t record.Type) {
		hasName := func(c record.Column) bool { return strings.EqualFold(c.Name, name) }
		if t.Kind == record.Row && !slices.ContainsFunc(existing, hasName) {
			nested = true
			for _, f := range t.Fields {
				add(expression+"."+quoted(f.Name), name+"_"+f.Name, f.Type)
			}
			return
		}
		for taken[strings.ToLower(name)] {
			name += "_"
		}
		taken[strings.ToLower(name)] = true
		if expression != quoted(name) {
			expression += " as " + quoted(name)
		}
		fields = append(fields, expression)
	}
	for _, c := range columns {
		add(quoted(c.Name), c.Name, c.Type)
	}
	if !nested {
		return ""
	}
	return "select " + strings.Join(fields, ", ") + " from " + quoted(table)
}

// quoted writes a name for a query, in backquotes unless it is plain.
func quoted(name string) string {
	for i, r := range name {
		plain := r == '_' || isASCIILetter(r) || i > 0 && isASCIIDigit(r)
		if !plain {
			return "`" + name + "`"
		}
	}
	if keywords[strings.ToLower(name)] || name == "" {
		return "`" + name + "`"
	}
	return name
}

// keywords are names that people give to columns and that mean something else in SQL.
var keywords = func() map[string]bool {
	out := map[string]bool{}
	for _, word := range strings.Fields(`all and any array as between by case cast create cross current_date current_time current_timestamp
		date day default delete desc distinct else end exists false for foreign from full group having hour if in index inner insert interval
		into is join key lateral left like limit map minute month natural not null offset on or order outer primary right row rows second
		select set table then time timestamp to true union unique unknown update user using value values view when where with year`) {
		out[word] = true
	}
	return out
}()
