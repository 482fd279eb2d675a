package typemap

import (
	"slices"

	"seikan/engine/record"
)

// Action is what a Step does to a table.
type Action uint8

// The actions.
const (
	Add   Action = iota // the table lacks the wanted column
	Match               // the table has the column, which may need another type or nullability
	Drop                // only the table has the column
)

// Step leads from a column that a table has to the one that is wanted.
type Step struct {
	Action Action
	Stored Column // zero for Add
	Wanted Column // zero for Drop
	At     int    // the position of Wanted; -1 for Drop
}

// Compare returns a step for each wanted column in their order, and then one for each other stored column. isFor reports whether
// the stored column with a name is for the wanted column at a position. Callers apply only the steps that their policy allows.
func Compare(stored, wanted []Column, isFor func(stored string, wanted int) bool) []Step {
	steps := make([]Step, len(wanted))
	matched := make([]bool, len(stored))
	for i, c := range wanted {
		steps[i] = Step{Action: Add, Wanted: c, At: i}
		if at := slices.IndexFunc(stored, func(s Column) bool { return isFor(s.Name, i) }); at >= 0 {
			steps[i].Action = Match
			steps[i].Stored = stored[at]
			matched[at] = true
		}
	}
	for i, c := range stored {
		if !matched[i] {
			steps = append(steps, Step{Action: Drop, Stored: c, At: -1})
		}
	}
	return steps
}

// Columns describes the columns of a table for Compare.
func Columns(table *record.Schema) []Column {
	out := make([]Column, len(table.Columns))
	for i, c := range table.Columns {
		out[i] = Describe(c)
	}
	return out
}

// HoldsNew answers, for a Match, whether the stored column holds the new values.
func (s Step) HoldsNew() Answer { return Holds(s.Stored, s.Wanted) }

// HoldsOld answers, for a Match, whether the wanted column would hold the stored values.
func (s Step) HoldsOld() Answer { return Holds(s.Wanted, s.Stored) }

// RefusesNull reports whether the stored column is NOT NULL although new rows may have no value for it.
func (s Step) RefusesNull() bool { return s.Stored.NotNull && !s.Wanted.NotNull }

// Addition returns the change that adds the wanted column, with null in the existing rows.
func (s Step) Addition() record.ColumnChange {
	c := s.Wanted.Column
	c.NotNull = false
	c.Default = nil
	return record.ColumnChange{Kind: record.AddColumn, Column: c}
}

// Relaxation returns the change that lets the stored column allow null, and keeps its type.
func (s Step) Relaxation() record.ColumnChange {
	c := s.Stored.Column
	c.NotNull = false
	return record.ColumnChange{Kind: record.ModifyColumn, OldName: c.Name, Column: c}
}
