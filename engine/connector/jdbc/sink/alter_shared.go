package sink

import (
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin/typemap"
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
	out, postponed := c.Column, false
	for _, o := range sharers {
		i := max(o.s.Input.Index(c.OldName), o.s.Input.Index(c.Column.Name))
		if i < 0 {
			continue
		}
		step := typemap.Step{Action: typemap.Match, Stored: typemap.Describe(o.s.Input.Columns[i]), Wanted: typemap.Describe(out)}
		narrows := step.HoldsOld() != typemap.Yes && step.HoldsNew() == typemap.Yes
		// If neither type holds the other, the database may try a conversion that fails for a value which does not fit.
		changesValues := step.HoldsOld().Except(typemap.Overflows|typemap.OtherContent|typemap.OtherParts) != typemap.Yes
		if narrows || (changesValues && !postponed) {
			notNull := out.NotNull && step.Stored.NotNull
			out = step.Stored.Column
			out.Name = c.Column.Name
			out.NotNull = notNull
			postponed = true
		}
	}
	return out
}
