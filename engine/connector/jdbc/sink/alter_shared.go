package sink

import (
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// sharers returns the writer's other tables with the same target as t, such as the shards of a table.
func (w *writer) sharers(t *tableWriter) (out []*tableWriter) {
	if t.s.sharing < 2 {
		return nil
	}
	name := t.target().qualified()
	for _, o := range w.tables {
		if o != t && o.s.sharing == t.s.sharing && w.d.SameName(o.target().qualified(), name) {
			out = append(out, o)
		}
	}
	return out
}

// useSharedNames writes a column under the name that another table with the same target has given it. Shards are altered one after the
// other, and the first one renames the column of the target.
func (w *tableWriter) useSharedNames(info *dialect.TableInfo, sharers []*tableWriter) error {
	if info == nil || len(sharers) == 0 {
		return nil
	}
	return w.update(func(s *sink) (*sink, error) {
		has := func(names []string, name string) bool {
			return slices.ContainsFunc(names, func(n string) bool { return s.Dialect.SameName(n, name) })
		}
		own, target := s.inputNames(s.Input), info.Schema.Names()
		out := *s
		out.Columns = slices.Clone(own)
		for i, name := range own {
			if has(target, name) {
				continue
			}
			for _, o := range sharers {
				theirs := s.inputNames(o.s.Input)
				if len(theirs) != len(own) {
					continue
				}
				if renamed := !has(own, theirs[i]) && !has(theirs, name); renamed && has(target, theirs[i]) {
					out.Columns[i] = theirs[i]
					break
				}
			}
		}
		return &out, nil
	})
}

// inputNames returns the names that the columns of an input table have in a target.
func (s *sink) inputNames(input *record.Schema) []string {
	names := input.Names()
	for i, name := range names {
		names[i] = s.ColumnName(name)
	}
	return names
}

// widest returns the column of a change, but with the type of another table with the same target if the new type could change that table's
// values. So the last of these tables converts the column.
func widest(c record.ColumnChange, sharers []*tableWriter) record.Column {
	for _, o := range sharers {
		if i := max(o.s.Input.Index(c.OldName), o.s.Input.Index(c.Column.Name)); i >= 0 && !holdsValues(c.Column, o.s.Input.Columns[i]) {
			theirs := o.s.Input.Columns[i]
			theirs.Name = c.Column.Name
			theirs.NotNull = theirs.NotNull && c.Column.NotNull
			return theirs
		}
	}
	return c.Column
}

// holdsValues reports whether a conversion to the type of wide neither rounds nor truncates values of narrow. An overflow is an error.
func holdsValues(wide, narrow record.Column) bool {
	a, b := wide.Type, narrow.Type
	if b.Kind.Integer() {
		return a.Kind.Integer() || a.Kind == record.Decimal
	}
	return a.Kind == b.Kind && a.Scale >= b.Scale && (wide.Length == nil || narrow.Length != nil && *wide.Length >= *narrow.Length)
}
