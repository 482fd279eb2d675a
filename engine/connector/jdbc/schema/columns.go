package schema

import (
	"cmp"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// steps compares the columns of the existing table with those of the input.
func (s *Table) steps(info *dialect.TableInfo) []typemap.Step {
	stored, wanted := typemap.Columns(info.Schema), typemap.Columns(s.Input)
	for i, c := range stored {
		if !c.Type.Kind.Temporal() {
			continue
		}
		if kept := s.precision(c.Column); kept.Kind.Temporal() {
			stored[i].Digits = kept.Scale
		}
	}
	for i, c := range wanted { // not every source enforces the digits that it declares
		wanted[i].Digits = cmp.Or(c.Type.Scale, typemap.Micros)
	}
	return typemap.Compare(stored, wanted, func(name string, i int) bool { return s.Dialect.SameName(name, s.Columns[i]) })
}

// precision returns what the database keeps of the values of a stored column.
func (s *Table) precision(stored record.Column) fit.Precision {
	if d := s.Dialect.Abilities().ExactTyper; d != nil {
		return d.Precision(stored.Source)
	}
	return fit.Precision{}
}
