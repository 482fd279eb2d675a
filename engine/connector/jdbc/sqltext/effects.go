package sqltext

import (
	"strings"
)

// WithoutFilter returns a query up to its WHERE clause. It returns false if there is none, or if further queries follow it.
func WithoutFilter(query Tokens) (Tokens, bool) {
	where := query.Find("WHERE")
	isCompound := query.Find("UNION", "INTERSECT", "EXCEPT") < len(query)
	return query[:where], where < len(query) && !isCompound
}

// Empties reports whether a statement of a script drops a table or deletes all of its rows. schema may be empty.
func Empties(script Tokens, schema, table string) bool {
	for len(script) > 0 {
		end := script.Find(";")
		statement := script[:end]
		script = script[min(end+1, len(script)):]
		deletesAll := statement.At(0).Is("DELETE") && statement.Find("WHERE", "JOIN", "LIMIT") == len(statement)
		drops := statement.At(0).Is("DROP") && statement.At(1).Is("TABLE")
		if (deletesAll || drops || statement.At(0).Is("TRUNCATE")) && namesTable(statement, schema, table) {
			return true
		}
	}
	return false
}

func namesTable(statement Tokens, schema, table string) bool {
	for i, token := range statement {
		inOtherSchema := schema != "" && statement.At(i-1).Is(".") && !strings.EqualFold(statement.At(i-2).Name(), schema)
		if strings.EqualFold(token.Name(), table) && !statement.At(i+1).Is(".") && !inOtherSchema {
			return true
		}
	}
	return false
}
