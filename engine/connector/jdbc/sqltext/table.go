package sqltext

import "strings"

// Table is a CREATE TABLE statement.
type Table struct {
	Columns     []Column
	Constraints []Clause // and, in MySQL, indexes
	Options     string   // what follows the parentheses
}

// Column is the definition of a column.
type Column struct {
	Name    string
	Type    Tokens
	Clauses []Clause
}

// Clause is a constraint of a table, or what follows the type of a column, such as a default.
type Clause struct {
	Name   string // after CONSTRAINT; "" if there is none
	Tokens Tokens // from the clause's keyword on; never empty
}

// Is reports whether the clause begins with one of some keywords.
func (c Clause) Is(words ...string) bool { return c.Tokens[0].Is(words...) }

// ParseTable splits a CREATE TABLE statement that a database has accepted. It returns false for any other statement.
func ParseTable(statement string, f Flavor) (t Table, ok bool) {
	tokens := Scan(statement, f)
	body, options := tokens.Group()
	if !tokens.At(0).Is("CREATE") || !tokens.At(1).Is("TABLE") || len(body) == 0 {
		return t, false
	}
	t.Options = statement[tokens[len(tokens)-len(options)-1].End:]
	for _, item := range body.Split() {
		switch first := item.At(0); {
		case first.Is("CONSTRAINT", "PRIMARY", "UNIQUE", "CHECK", "FOREIGN"):
			t.Constraints = append(t.Constraints, clauses(item, func(i int) bool { return item[i].Is("PRIMARY", "UNIQUE", "CHECK", "FOREIGN") })...)
		case f == MySQL && first.Is("KEY", "FULLTEXT", "SPATIAL", "VECTOR", "PERIOD"):
			t.Constraints = append(t.Constraints, Clause{Tokens: item})
		case len(item) > 0:
			rest := item[1:]
			column := Column{Name: first.Name(), Type: rest, Clauses: clauses(rest, func(i int) bool { return beginsClause(rest, i, f) })}
			for i := 0; i < len(rest); i = rest.Next(i) {
				if rest[i].Is("CONSTRAINT") || beginsClause(rest, i, f) {
					column.Type = rest[:i]
					break
				}
			}
			t.Columns = append(t.Columns, column)
		}
	}
	return t, true
}

// clauses divides tokens where a clause begins. Those before the first clause are dropped.
func clauses(ts Tokens, begins func(i int) bool) (out []Clause) {
	name, start := "", -1
	for i := 0; i < len(ts); {
		switch {
		case ts[i].Is("CONSTRAINT"):
			name = ts.At(i + 1).Name()
			start = -1
			i = i + 2
			continue
		case begins(i):
			out = append(out, Clause{Name: name})
			name = ""
			start = i
		}
		i = ts.Next(i)
		if start >= 0 {
			out[len(out)-1].Tokens = ts[start:i]
		}
	}
	return out
}

// beginsClause reports whether token i of a column's definition is the keyword of a clause.
func beginsClause(ts Tokens, i int, f Flavor) bool {
	switch t := ts[i]; {
	case ts.At(i-1).Is("DEFAULT") && !ts.At(i-2).Is("SET"), ts.At(i-1).Is("SET", "NOT", "ALWAYS", "COLLATE"):
		return false
	case t.Is("NOT"):
		return ts.At(i + 1).Is("NULL")
	case t.Is("ON", "COMMENT", "AUTO_INCREMENT", "INVISIBLE", "SRID", "WITHOUT"):
		return f == MySQL
	default:
		return t.Is("NULL", "DEFAULT", "GENERATED", "AS", "CHECK", "COLLATE", "REFERENCES", "PRIMARY", "UNIQUE")
	}
}

// Reference is a foreign key as a statement declares it.
type Reference struct {
	Columns       []string
	Parent        []string // the parts of its name
	ParentColumns []string // nil for the parent's primary key
	// OnDelete and OnUpdate are in upper case, such as SET NULL; "" for NO ACTION.
	OnDelete, OnUpdate string
	Deferral           string // "", DEFERRABLE, or DEFERRABLE INITIALLY DEFERRED
	Options            string // all that follows the parent's columns
}

// ParseReference reads a clause of a statement that begins with FOREIGN KEY or, without Columns, with REFERENCES.
func ParseReference(statement string, ts Tokens) (r Reference) {
	if ts.At(0).Is("FOREIGN") {
		r.Columns, ts = names(ts)
	}
	for ts.At(0).Is("REFERENCES", ".") && len(ts) > 1 {
		r.Parent, ts = append(r.Parent, ts[1].Name()), ts[2:]
	}
	if ts.At(0).Is("(") {
		r.ParentColumns, ts = names(ts)
	}
	r.Options = ts.In(statement)
	for i, t := range ts {
		end := i + 2
		if ts.At(i+1).Is("SET", "NO") {
			end++
			if ts.At(end).Is("(") {
				end = ts.Next(end)
			}
		}
		action := strings.Join(strings.Fields(strings.ToUpper(ts[min(i+1, len(ts)):min(end, len(ts))].In(statement))), " ")
		switch {
		case action == "NO ACTION":
		case t.Is("DELETE"):
			r.OnDelete = action
		case t.Is("UPDATE"):
			r.OnUpdate = action
		case t.Is("DEFERRABLE") && !ts.At(i-1).Is("NOT"):
			r.Deferral = "DEFERRABLE"
			if ts.At(i + 2).Is("DEFERRED") {
				r.Deferral += " INITIALLY DEFERRED"
			}
		}
	}
	return r
}

// names returns the names in the first parentheses, and the tokens that follow them.
func names(ts Tokens) (out []string, rest Tokens) {
	list, rest := ts.Group()
	for _, item := range list.Split() {
		out = append(out, item.At(0).Name())
	}
	return out, rest
}
