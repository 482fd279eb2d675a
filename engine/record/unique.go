package record

import "slices"

// IsUnique reports whether a column is part of the primary key or of a unique key.
func (s *Schema) IsUnique(column string) bool {
	if s.PrimaryKey != nil && slices.Contains(s.PrimaryKey.Columns, column) {
		return true
	}
	return slices.ContainsFunc(s.Constraints, func(k ConstraintKey) bool {
		return k.Kind == UniqueKey && slices.ContainsFunc(k.Columns, func(c KeyColumn) bool { return c.Name == column })
	})
}
