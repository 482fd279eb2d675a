package schema

import "slices"

// Fixes returns statements for people to run: one that gives a column of the target a type for all values of its input, and one
// that lets the column be null. Each is "" if it would not help, or if the dialect suggests none.
func (s *Table) Fixes(column string) (widen, allowNull string) {
	d := s.Dialect.Abilities().Suggester
	i := slices.IndexFunc(s.Columns, func(name string) bool { return s.Dialect.SameName(name, column) })
	if d == nil || i < 0 || s.StagedFor != "" || s.Existing(i) == nil {
		return "", ""
	}
	stored := *s.Existing(i)
	table := s.Dialect.Table(s.Path)
	isKey := slices.Contains(s.Keys, i)
	if !isKey {
		allowNull = d.SuggestNull(table, stored.Name)
	}
	wide, needed := s.evolvedColumn(s.steps(s.Info)[i])
	if typ, err := s.declared(wide, isKey); needed && err == nil { // a suggestion is optional
		widen = d.SuggestType(table, stored.Name, typ)
	}
	return widen, allowNull
}
