package mysqlcdc

import (
	"slices"
	"strings"

	"seikan/engine/record"
)

// altered returns the columns of a table after an ALTER TABLE, and the changes that it has not had before. The log may have
// statements that the columns of the job already contain.
func altered(t *record.Schema, changes []columnChange) (*record.Schema, []record.ColumnChange) {
	var made []record.ColumnChange
	index := func(name string) int {
		return slices.IndexFunc(t.Columns, func(c record.Column) bool { return strings.EqualFold(c.Name, name) })
	}
	for _, c := range changes {
		old, new := index(c.OldName), index(c.Column.Name)
		switch c.Kind {
		case record.AddColumn:
			if new >= 0 {
				continue
			}
		case record.DropColumn:
			if old < 0 {
				continue
			}
			t = t.WithColumns(slices.Delete(slices.Clone(t.Columns), old, old+1))
			made = append(made, record.ColumnChange{Kind: c.Kind, OldName: c.OldName})
			continue
		default:
			if old < 0 {
				continue
			}
			if c.Column.Source == "" { // RENAME COLUMN
				name := c.Column.Name
				c.Column = t.Columns[old]
				c.Column.Name = name
			}
			if c.Column.Name != t.Columns[old].Name {
				names := t.Names()
				names[old] = c.Column.Name
				t = t.Renamed(names)
			}
		}
		columns := slices.Clone(t.Columns)
		at := len(columns)
		if c.Kind != record.AddColumn {
			at = old
			if c.moved || c.first {
				columns = slices.Delete(columns, old, old+1)
			} else {
				columns[old] = c.Column
			}
		}
		if c.first {
			at = 0
		} else if c.moved {
			at = 1 + slices.IndexFunc(columns, func(o record.Column) bool { return strings.EqualFold(o.Name, c.After) })
		}
		if c.Kind == record.AddColumn || c.moved || c.first {
			columns = slices.Insert(columns, at, c.Column)
		}
		if c.Kind == record.AddColumn && at > 0 {
			c.After = columns[at-1].Name
		}
		t = t.WithColumns(columns)
		made = append(made, c.ColumnChange)
	}
	return t, made
}
