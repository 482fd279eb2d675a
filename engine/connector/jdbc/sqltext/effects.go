package sqltext

import (
	"slices"
	"strings"
)

// WithoutFilter returns a query up to its WHERE clause. It returns false if there is none, or if further queries follow it.
func WithoutFilter(query Tokens) (Tokens, bool) {
	where := query.Find("WHERE")
	isCompound := query.Find("UNION", "INTERSECT", "EXCEPT") < len(query)
	return query[:where], where < len(query) && !isCompound
}

// WrittenTable returns the parts of the name of the table whose rows a statement inserts, updates, merges or deletes, or nil.
func WrittenTable(statement Tokens) Tokens {
	at := statement.Find("INTO", "UPDATE", "DELETE")
	if at == len(statement) {
		return nil
	}
	return leadingName(statement[at+1:])
}

// EmptiedTables returns the names of the tables that a script drops or empties without a condition, and does not fill again.
func EmptiedTables(script Tokens) (names []Tokens) {
	for _, whole := range script.statements() {
		if mayCall(whole) {
			names = nil
		}
		with, rest := WithClause(whole)
		var parts []Tokens
		for _, definition := range with.Split() {
			body, _ := definition[definition.Find("AS"):].Group()
			parts = append(parts, body)
		}
		for _, statement := range append(parts, rest) {
			emptied := emptiedBy(statement)
			if emptied == nil {
				names = slices.DeleteFunc(names, func(name Tokens) bool { return mayFill(statement, name) })
			}
			names = append(names, emptied...)
		}
	}
	return names
}

// TruncatedTables returns the names of the tables that a script truncates or drops, even if it fills them again.
func TruncatedTables(script Tokens) (names []Tokens) {
	for _, statement := range script.statements() {
		if !statement.At(0).Is("DELETE") {
			names = append(names, emptiedBy(statement)...)
		}
	}
	return names
}

func emptiedBy(statement Tokens) (names []Tokens) {
	deletesAll := statement.At(0).Is("DELETE") && statement.Find("WHERE", "JOIN", "LIMIT") == len(statement)
	drops := statement.At(0).Is("DROP") && statement.At(1).Is("TABLE")
	if !deletesAll && !drops && !statement.At(0).Is("TRUNCATE") {
		return nil
	}
	for _, item := range statement[1:statement.Find("USING", "RETURNING")].Split() {
		if name := leadingName(item); name != nil {
			names = append(names, name)
		}
	}
	return names
}

// Selection returns what follows the first FROM of a statement, and the condition of its WHERE clause. Either is nil if it is missing.
func Selection(statement Tokens) (from, condition Tokens) {
	start := statement.Find("FROM")
	if start == len(statement) {
		return nil, nil
	}
	rest := statement[start+1:]
	rest = rest[:rest.Find("GROUP", "HAVING", "WINDOW", "ORDER", "LIMIT", "OFFSET", "FETCH", "RETURNING", "UNION", "INTERSECT", "EXCEPT")]
	where := rest.Find("WHERE")
	if where == len(rest) {
		return rest, nil
	}
	return rest[:where], rest[where+1:]
}

// mayCall reports whether a statement may run other SQL, which may fill any table.
func mayCall(statement Tokens) bool {
	mayBeStored := func(name Token) bool { return !name.Is("COUNT", "SELECT", "FROM", "IN", "EXISTS") }
	selectsCall := statement.At(0).Is("SELECT", "PERFORM") && slices.ContainsFunc(Calls(statement), mayBeStored)
	return selectsCall || statement.At(0).Is("CALL", "DO", "EXECUTE")
}

func mayFill(statement, name Tokens) bool {
	isTable := func(token Token) bool { return strings.EqualFold(token.Name(), name[len(name)-1].Name()) }
	onlyReads := statement.At(0).Is("SELECT", "ANALYZE") && statement.Find("INTO") == len(statement)
	return !onlyReads && slices.ContainsFunc(statement, isTable)
}

// leadingName returns the parts of the name that follows the verb of a statement and its modifiers.
func leadingName(ts Tokens) (name Tokens) {
	for ts.At(0).Is("FROM", "TABLE", "ONLY", "IF", "EXISTS", "IGNORE", "LOW_PRIORITY") {
		ts = ts[1:]
	}
	for len(ts) > 0 {
		name = append(name, ts[0])
		if !ts.At(1).Is(".") {
			break
		}
		ts = ts[2:]
	}
	return name
}

// OnlyAdds reports whether all statements of a script are of kinds that neither delete nor change rows.
func OnlyAdds(script Tokens) bool {
	for len(script) > 0 {
		end := script.Find(";")
		statement := script[:end]
		script = script[min(end+1, len(script)):]
		adds := len(statement) == 0 || statement.At(0).Is("CREATE", "INSERT", "SET", "ANALYZE", "COMMENT", "GRANT")
		changes := slices.ContainsFunc(statement, func(t Token) bool { return t.Is("REPLACE", "OVERWRITE", "UPDATE", "DELETE") })
		if !adds || changes {
			return false
		}
	}
	return true
}
