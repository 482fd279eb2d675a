package sqltext

import "strings"

// FirstTable returns the parts of the name of the first table from which a query selects, or nil if there is none. It looks into
// subqueries and common table expressions.
func FirstTable(query Tokens) []string {
	from := query.Find("FROM")
	for from < len(query) && query.At(from-1).Is("DISTINCT", ".", "AS") {
		from += 1 + query[from+1:].Find("FROM")
	}
	if from == len(query) && query.At(0).Is("(") { // the first part of a union
		return tableAt(query)
	}
	if from == len(query) {
		return nil
	}
	name := tableAt(query[from+1:])
	if !query.At(0).Is("WITH") {
		return name
	}
	definitions := query[1:query.Find("SELECT")].Split()
	for i := len(definitions) - 1; i >= 0 && len(name) == 1; i-- {
		definition := definitions[i]
		if definition.At(0).Is("RECURSIVE") {
			definition = definition[1:]
		}
		if strings.EqualFold(definition.At(0).Name(), name[0]) {
			body, _ := definition[definition.Find("AS"):].Group()
			name = FirstTable(body)
		}
	}
	return name
}

// tableAt is FirstTable for the tokens after FROM.
func tableAt(ts Tokens) (name []string) {
	switch first := ts.At(0); {
	case first.Is("ONLY"):
		return tableAt(ts[1:])
	case first.Is("SELECT", "WITH", "VALUES"):
		return FirstTable(ts)
	case first.Is("("):
		inside, _ := ts.Group()
		return tableAt(inside)
	}
	for len(ts) > 0 {
		end := ts.Next(0)
		switch {
		case ts[0].Is("."): // SQL Server's database..table
			end = 0
			name = append(name, "")
		case ts[0].Is("["):
			name = append(name, spelling(ts[1:max(1, end-1)]))
		default:
			name = append(name, ts[0].Name())
		}
		if !ts.At(end).Is(".") {
			break
		}
		ts = ts[end+1:]
	}
	return name
}

// spelling joins tokens, with a space wherever the statement separates them.
func spelling(ts Tokens) string {
	var text strings.Builder
	for i, t := range ts {
		if i > 0 && t.Start > ts[i-1].End {
			text.WriteByte(' ')
		}
		text.WriteString(t.Text)
	}
	return text.String()
}
