package typemap

import (
	"errors"
	"fmt"
	"slices"
)

// Validate returns the contradictions in a table: a type without a name or a class, and a rule that creates a type
// which the table does not describe.
func (t *Table) Validate() error {
	var problems []error
	if slices.ContainsFunc(t.Types, func(typ Type) bool { return len(typ.Names) == 0 || len(typ.Holds) == 0 }) {
		problems = append(problems, fmt.Errorf("%s: each type needs Names and Holds", t.System))
	}
	for _, r := range t.Rules {
		if (r.If.Text == "") != (r.If.Holds == nil) {
			problems = append(problems, fmt.Errorf("%s: the condition for %s needs both Text and Holds", t.System, r.Creates))
		}
		if _, known := t.Find(r.Creates); !known && r.Spell == nil {
			problems = append(problems, fmt.Errorf("%s: a rule creates %s, which is not among the Types", t.System, r.Creates))
		}
	}
	return errors.Join(problems...)
}
