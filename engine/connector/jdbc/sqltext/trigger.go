package sqltext

import (
	"slices"
	"strings"
)

// Trigger is what a trigger does to the rows that are written to its table.
type Trigger struct {
	OnInsert, OnUpdate bool

	columns  []string
	wholeRow bool
}

// Sets reports whether the trigger may give a column another value.
func (t Trigger) Sets(column string) bool {
	return t.wholeRow || slices.ContainsFunc(t.columns, func(name string) bool { return strings.EqualFold(name, column) })
}

// ReadTrigger finds the assignments to NEW, and the updates of its own table, in the definition of a trigger and its body.
// The definition has the timing and the events before the word ON. It does not follow calls of routines.
func ReadTrigger(ts Tokens, table string) Trigger {
	on := ts.Find("ON")
	has := func(word string) bool { return ts[:on].Find(word) < on }
	out := Trigger{OnInsert: has("INSERT"), OnUpdate: has("UPDATE")}
	for i := on; i < len(ts); i = ts.Next(i) {
		switch rest := ts[i+1:]; {
		case ts[i].Is("SET") && has("BEFORE"), ts[i].Is("INTO") && has("BEFORE"):
			for _, item := range rest[:rest.Find(";", "FROM")].Split() {
				out.noteAssigned(item)
			}
		case ts[i].Is("NEW") && has("BEFORE") && ts.At(i-1).Is(";", "BEGIN", "THEN", "ELSE", "LOOP", "STRICT"):
			out.noteAssigned(ts[i:])
		case ts[i].Is("UPDATE"):
			if name := leadingName(rest); strings.EqualFold(name.At(len(name)-1).Name(), table) {
				assigned, _ := Assignments(rest[:rest.Find(";")])
				out.columns = append(out.columns, assigned...)
			}
		}
	}
	return out
}

// noteAssigned takes the tokens that begin with what a statement assigns to.
func (t *Trigger) noteAssigned(ts Tokens) {
	switch {
	case !ts.At(0).Is("NEW"):
	case ts.At(1).Is("."):
		t.columns = append(t.columns, ts.At(2).Name())
	default:
		t.wholeRow = true
	}
}
