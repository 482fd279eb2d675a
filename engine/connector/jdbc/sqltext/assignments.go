package sqltext

import "strings"

// Assignments returns the columns after the first SET of a statement, and the expression for each.
func Assignments(statement Tokens) (columns []string, values []Tokens) {
	rest := statement[min(statement.Find("SET")+1, len(statement)):]
	for _, item := range rest[:rest.Find("FROM", "WHERE", "RETURNING", "ON", ";")].Split() {
		if equals := item.Find("="); equals > 0 && equals < len(item) {
			columns = append(columns, item[equals-1].Name())
			values = append(values, item[equals+1:])
		}
	}
	return columns, values
}

// Stored is an expression whose value a statement stores in a column.
type Stored struct {
	Column   string // "" in an INSERT without a list of columns
	Position int    // in the row of such an INSERT
	Value    Tokens
}

// StoredValues returns what an INSERT, UPDATE or MERGE stores. A column of MERGE's source is replaced by its expression.
func StoredValues(statement Tokens) (out []Stored) {
	_, statement = WithClause(statement)
	if !statement.At(0).Is("MERGE") {
		return storedBy(statement)
	}
	inputs := mergeInputs(statement[statement.Find("USING"):])
	for rest := statement[statement.Find("WHEN"):]; len(rest) > 0; {
		end := 1 + rest[1:].Find("WHEN")
		out = append(out, storedBy(rest[:end])...)
		rest = rest[end:]
	}
	for i, stored := range out {
		name := stored.Value.At(len(stored.Value) - 1).Name()
		isColumn := len(stored.Value) == 1 || (len(stored.Value) == 3 && stored.Value[1].Is("."))
		if input, found := inputs[strings.ToLower(name)]; found && isColumn {
			out[i].Value = input
		}
	}
	return out
}

func storedBy(statement Tokens) (out []Stored) {
	row := statement.Find("VALUES", "VALUE", "SELECT")
	if row < statement.Find("SET") {
		columns, _ := statement[:row].Group()
		for i, value := range firstRow(statement[row:]) {
			stored := Stored{Position: i, Value: withoutAlias(value)}
			if names := columns.Split(); i < len(names) {
				stored.Column = names[i].At(0).Name()
			}
			out = append(out, stored)
		}
	}
	columns, values := Assignments(statement)
	for i, column := range columns {
		out = append(out, Stored{Column: column, Value: values[i]})
	}
	return out
}

// firstRow returns the expressions after VALUES or SELECT, with their aliases.
func firstRow(query Tokens) []Tokens {
	if query.At(0).Is("SELECT") {
		return query[1:query.Find("FROM", "WHERE", "ON", ";")].Split()
	}
	values, _ := query.Group()
	return values.Split()
}

func withoutAlias(item Tokens) Tokens { return item[:item.Find("AS")] }

// mergeInputs returns the expression of each column of the subquery after USING, by its name in lower case.
func mergeInputs(using Tokens) map[string]Tokens {
	query, rest := using[:using.Find("ON")].Group()
	columns, _ := rest.Group()
	inputs := map[string]Tokens{}
	for i, item := range firstRow(query) {
		name := item.At(len(item) - 1)
		if names := columns.Split(); i < len(names) {
			name = names[i].At(0)
		}
		inputs[strings.ToLower(name.Name())] = withoutAlias(item)
	}
	return inputs
}
