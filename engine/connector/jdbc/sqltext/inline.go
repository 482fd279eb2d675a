package sqltext

import (
	"slices"
	"strings"
)

// unknownCall stands for SQL that is not known.
const unknownCall = "CALL"

// Inline returns the statements that a script may run, for EmptiedTables and Deletions. It is no valid SQL. It has the statements of
// blocks and routines without their control flow, and a DELETE for each such action of a MERGE. bodies has the routines by their names
// in lower case, with "" for one that is not known.
func Inline(script string, flavor Flavor, bodies map[string]string) string {
	in := inliner{flavor: flavor, bodies: bodies, running: map[string]bool{}}
	in.addScript(script, false)
	return strings.Join(in.statements, ";\n")
}

// maxInlined bounds the statements of routines that call each other many times.
const maxInlined = 10_000

type inliner struct {
	flavor     Flavor
	bodies     map[string]string
	running    map[string]bool
	statements []string
}

func (in *inliner) addScript(script string, isBody bool) {
	for _, whole := range Scan(script, in.flavor).statements() {
		statement := whole
		if isBody {
			statement = withoutControlFlow(whole)
		}
		if block, ok := in.blockOf(script, statement); ok {
			in.addScript(block, true)
			continue
		}
		called := in.routinesOf(whole, statement)
		if !statement.At(0).Is("CALL") || called == nil {
			in.statements = append(in.statements, statement.In(script))
		}
		in.statements = append(in.statements, deletesOfMerge(script, statement)...)
		for _, name := range called {
			in.addRoutine(name)
		}
	}
}

func (in *inliner) addRoutine(name string) {
	switch {
	case in.running[name]:
	case in.bodies[name] == "" || len(in.statements) > maxInlined:
		in.statements = append(in.statements, unknownCall)
	default:
		in.running[name] = true
		in.addScript(in.bodies[name], true)
		in.running[name] = false
	}
}

// routinesOf returns the routines that a statement calls, also in the control flow before it.
func (in *inliner) routinesOf(whole, statement Tokens) (names []string) {
	if statement.At(0).Is("CREATE", "ALTER", "DROP", "GRANT", "REVOKE", "COMMENT") {
		return nil
	}
	for _, t := range Calls(whole) {
		name := strings.ToLower(t.Name())
		if _, isStored := in.bodies[name]; isStored {
			names = append(names, name)
		}
	}
	return names
}

// blockOf returns the text that PostgreSQL's DO runs, or its EXECUTE of a constant.
func (in *inliner) blockOf(script string, statement Tokens) (string, bool) {
	runsConstant := statement.At(0).Is("EXECUTE") && len(statement) == 2
	if in.flavor != PostgreSQL || !(statement.At(0).Is("DO") || runsConstant) {
		return "", false
	}
	code := statement.At(1)
	if code.Is("LANGUAGE") {
		code = statement.At(3)
	}
	if tag := len(code.Text); strings.HasPrefix(code.Text, "$") && code.End-code.Start >= 2*tag {
		return script[code.Start+tag : code.End-tag], true
	}
	return code.Value(in.flavor)
}

// withoutControlFlow returns a statement of a routine from its verb on.
func withoutControlFlow(ts Tokens) Tokens {
	for i := 0; i < len(ts); i = ts.Next(i) {
		isVerb := ts[i].Is("DELETE", "TRUNCATE", "DROP", "WITH", "MERGE", "INSERT", "UPDATE", "SELECT", "PERFORM", "CALL", "EXECUTE")
		if isVerb && (ts.At(i-1).Is(beforeStatement...) || ts.At(i-1).Is("QUERY")) {
			return ts[i:]
		}
	}
	return ts
}

// deletesOfMerge returns a DELETE for each action of a MERGE that deletes. A row gets the first action whose condition it meets.
func deletesOfMerge(script string, statement Tokens) (deletes []string) {
	with, merge := WithClause(statement)
	using, clauses := merge.Find("USING"), mergeClauses(merge)
	if !merge.At(0).Is("MERGE") || using < 2 || using >= len(clauses[0]) {
		return nil
	}
	join := clauses[0][using+1:]
	on := 0 // the last one, because the source may be a join
	for i := 0; i < len(join); i = join.Next(i) {
		if join[i].Is("ON") {
			on = i
		}
	}
	if on == 0 {
		return nil
	}
	partners := "EXISTS (SELECT 1 FROM " + join[:on].In(script) + " WHERE (" + join[on+1:].In(script) + ")"
	passed := map[bool]string{} // the conditions that earlier actions leave, by whether the row is matched
	for _, clause := range clauses[1:] {
		then := clause.Find("THEN")
		isMatched := clause.At(0).Is("MATCHED")
		if !isMatched && !clause.At(3).Is("SOURCE") {
			continue
		}
		condition := "TRUE"
		if and := clause.Find("AND"); and < then {
			condition = "(" + clause[and+1:then].In(script) + ")"
		}
		chosen := passed[isMatched] + " AND " + condition
		passed[isMatched] += " AND " + condition + " IS NOT TRUE"
		if !clause.At(then + 1).Is("DELETE") {
			continue
		}
		where := "NOT " + partners + ")" + chosen
		if isMatched {
			where = partners + chosen + ")"
		}
		deletes = append(deletes, with.In(script)+" DELETE FROM "+merge[2:using].In(script)+" WHERE "+where)
	}
	return deletes
}

// mergeClauses divides a MERGE at each WHEN that begins an action.
func mergeClauses(merge Tokens) (clauses []Tokens) {
	start := 0
	for i := 0; i < len(merge); i = merge.Next(i) {
		if merge[i].Is("WHEN") && (merge.At(i+1).Is("MATCHED") || merge.At(i+2).Is("MATCHED")) {
			clauses = append(clauses, merge[start:i])
			start = i + 1
		}
	}
	return append(clauses, merge[start:])
}

// Inserts reports whether a statement of a script inserts rows into a table of any schema.
func Inserts(script Tokens, table string) bool {
	return slices.ContainsFunc(script.statements(), func(statement Tokens) bool {
		name := WrittenTable(statement)
		return statement.Find("INSERT", "REPLACE") < len(statement) && strings.EqualFold(name.At(len(name)-1).Name(), table)
	})
}

// statements divides a script at its semicolons.
func (ts Tokens) statements() (out []Tokens) {
	for len(ts) > 0 {
		end := ts.Find(";")
		out = append(out, ts[:end])
		ts = ts[min(end+1, len(ts)):]
	}
	return out
}

// WithoutComments returns SQL with a space in place of its comments.
func WithoutComments(text string, flavor Flavor) string {
	var out strings.Builder
	end := 0
	for _, t := range Scan(text, flavor) {
		if t.Start > end {
			out.WriteByte(' ')
		}
		out.WriteString(text[t.Start:t.End])
		end = t.End
	}
	return out.String()
}
