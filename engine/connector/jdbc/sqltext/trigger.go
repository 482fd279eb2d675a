package sqltext

import (
	"slices"
	"strings"
	"unicode"
)

// Trigger is what a trigger does to the rows that are written to its table.
type Trigger struct {
	OnInsert, OnUpdate bool
	Before             bool

	columns  []string
	replaced []string // some of columns
	wholeRow bool
}

// Sets reports whether the trigger may give a column another value.
func (t Trigger) Sets(column string) bool { return t.wholeRow || hasName(t.columns, column) }

// Replaces reports whether the trigger always gives a column a value that does not depend on the row. A value that does, such as
// lower(NEW.name), may be the one that was written.
func (t Trigger) Replaces(column string) bool { return hasName(t.replaced, column) }

func hasName(names []string, name string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return strings.EqualFold(other, name) })
}

// beforeStatement has the words after which a statement of a routine begins.
var beforeStatement = []string{"", ";", "BEGIN", "ATOMIC", "THEN", "ELSE", "LOOP", "DO", "REPEAT"}

// ReadTrigger finds the assignments to NEW, and the updates of its own table, in the definition of a trigger and its body.
// The definition has the timing and the events before the word ON. It does not follow calls of routines.
func ReadTrigger(ts Tokens, table string) Trigger {
	on := ts.Find("ON")
	has := func(word string) bool { return ts[:on].Find(word) < on }
	out := Trigger{OnInsert: has("INSERT"), OnUpdate: has("UPDATE"), Before: has("BEFORE")}
	openIfs, mayBeSkipped := 0, false
	for i := on; i < len(ts); i = ts.Next(i) {
		begins := ts.At(i - 1).Is(beforeStatement...)
		always := openIfs == 0 && !mayBeSkipped
		switch rest := ts[i+1:]; {
		case ts[i].Is("CASE") && !begins && !ts.At(i-1).Is("END"):
			i = endOfCase(ts, i)
		case ts[i].Is("IF") && begins:
			openIfs++
		case ts[i].Is("IF") && ts.At(i-1).Is("END"):
			openIfs--
		case ts[i].Is("WHEN", "LOOP", "WHILE", "REPEAT", "RETURN", "LEAVE", "EXIT"):
			mayBeSkipped = true
		case ts[i].Is("SET") && begins && out.Before:
			for _, item := range rest[:rest.Find(";")].Split() {
				out.noteAssigned(item, always)
			}
		case ts[i].Is("INTO") && out.Before && !ts.At(i-1).Is("INSERT", "IGNORE", "REPLACE", "MERGE"):
			if rest.At(0).Is("STRICT") {
				rest = rest[1:]
			}
			for _, item := range rest[:rest.Find(";", "FROM", "USING")].Split() {
				out.noteAssigned(item, false)
			}
		case ts[i].Is("NEW") && begins && out.Before:
			out.noteAssigned(ts[i:i+1+rest.Find(";")], always)
		case ts[i].Is("UPDATE"):
			if name := leadingName(rest); strings.EqualFold(name.At(len(name)-1).Name(), table) {
				out.noteUpdate(rest[:rest.Find(";")], always && !out.Before)
			}
		}
	}
	return out
}

// endOfCase returns the index of the END of the expression that begins at i.
func endOfCase(ts Tokens, i int) int {
	for depth := 0; i < len(ts); i = ts.Next(i) {
		if ts[i].Is("CASE") {
			depth++
		} else if ts[i].Is("END") {
			depth--
		}
		if depth == 0 {
			break
		}
	}
	return i
}

// noteAssigned takes the tokens that begin with what a statement assigns to.
func (t *Trigger) noteAssigned(ts Tokens, always bool) {
	switch {
	case !ts.At(0).Is("NEW"):
	case ts.At(1).Is("."):
		t.note(ts.At(2).Name(), ts[ts.Find("="):], always)
	default:
		t.wholeRow = true
	}
}

// noteUpdate takes an UPDATE of the trigger's own table. A condition such as id = NEW.id always finds the row.
func (t *Trigger) noteUpdate(statement Tokens, always bool) {
	where := statement[statement.Find("WHERE"):]
	findsRow := len(where) == 6 && where[2].Is("=") && where[3].Is("NEW") && where[1].Is(where[5].Text)
	columns, values := Assignments(statement)
	for i, column := range columns {
		t.note(column, values[i], always && (findsRow || len(where) == 0))
	}
}

func (t *Trigger) note(column string, value Tokens, always bool) {
	t.columns = append(t.columns, column)
	if always && !namesValue(value) {
		t.replaced = append(t.replaced, column)
	}
}

// namesValue reports whether an expression has more than constants, the clock and calls.
func namesValue(expression Tokens) bool {
	for i, t := range expression {
		first := rune(t.Text[0])
		isName := unicode.IsLetter(first) || strings.ContainsRune("_@\"`[", first)
		_, isClock := serverClocks[strings.ToLower(t.Text)]
		isKeyword := t.Is("NULL", "TRUE", "FALSE", "AT", "TIME", "ZONE", "CURRENT_USER", "SESSION_USER")
		if isName && !isClock && !isKeyword && !expression.At(i+1).Is("(") && !expression.At(i-1).Is("::") {
			return true
		}
	}
	return false
}
