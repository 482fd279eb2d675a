package sqltext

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
