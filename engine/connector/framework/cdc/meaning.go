package cdc

import (
	"slices"

	"seikan/engine/record"
)

// Interpreter is a Capture whose columns have a record.Meaning. A stored definition lacks the Zone, and a definition
// from the log or from an earlier release may lack the Content.
type Interpreter interface {
	// MeaningOf returns the whole Meaning of a column that a table has, or once had.
	MeaningOf(table string, c record.Column) record.Meaning
}

// withMeanings returns a table whose columns have their whole Meaning. It returns t if they have it already.
func (s *source) withMeanings(t *record.Schema) *record.Schema {
	interpreter, ok := s.capture.(Interpreter)
	if !ok {
		return t
	}
	name := t.Table()
	complete := true
	columns := slices.Clone(t.Columns)
	for i, c := range columns {
		columns[i].Meaning = interpreter.MeaningOf(name, c)
		complete = complete && columns[i].Meaning == c.Meaning
	}
	if complete {
		return t
	}
	return t.WithColumns(columns)
}

// changesWithMeanings is withMeanings for the columns in the changes of a table.
func (s *source) changesWithMeanings(table string, changes []record.ColumnChange) []record.ColumnChange {
	interpreter, ok := s.capture.(Interpreter)
	if !ok {
		return changes
	}
	out := slices.Clone(changes)
	for i, c := range out {
		out[i].Column.Meaning = interpreter.MeaningOf(table, c.Column)
	}
	return out
}
