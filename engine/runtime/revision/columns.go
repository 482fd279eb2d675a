package revision

import (
	"slices"

	"seikan/engine/jobfile/change"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// alterationOf returns the change that makes the target of the route was fit the rows of the route is, whose definition is after.
// It drops no column and changes no value. otherTypes are the columns that therefore keep their old type.
func alterationOf(source, after *record.Schema, was, is change.Route) (_ *record.SchemaChange, otherTypes []string) {
	before := formerTarget(source, after, was)
	out := &record.SchemaChange{Before: before, After: after}
	sameName := func(name string, i int) bool { return name == after.Columns[i].Name }
	for _, step := range typemap.Compare(typemap.Columns(before), typemap.Columns(after), sameName) {
		if step.Action == typemap.Drop {
			if step.RefusesNull() {
				out.Changes = append(out.Changes, step.Relaxation())
			}
			continue
		}
		// Sinks skip the columns that they have. The source may have got a column after was was recorded.
		out.Changes = append(out.Changes, step.Addition())
		name := step.Wanted.Name
		if step.Action == typemap.Add || was.Redefined[name] == is.Redefined[name] {
			continue
		}
		if c, needed := editedColumn(step); needed {
			out.Changes = append(out.Changes, record.ColumnChange{Kind: record.ModifyColumn, OldName: name, Column: c})
			continue
		}
		if step.RefusesNull() {
			out.Changes = append(out.Changes, step.Relaxation())
		}
		if changesKind(step) {
			otherTypes = append(otherTypes, name)
		}
	}
	if len(is.KeyColumns) > 0 && !schemadiff.SameSet(was.KeyColumns, is.KeyColumns) {
		out.After = after.WithColumns(after.Columns)
		out.After.PrimaryKey = &record.PrimaryKey{Columns: is.KeyColumns}
		out.Changes = append(out.Changes, record.ColumnChange{Kind: record.ChangeKey, Columns: was.KeyColumns})
	}
	return out, otherTypes
}

// formerTarget returns the definition that a route gave to its target. after has the name of the table.
func formerTarget(source, after *record.Schema, was change.Route) *record.Schema {
	columns := slices.DeleteFunc(slices.Clone(source.Columns), func(c record.Column) bool {
		return slices.Contains(was.Omitted, c.Name)
	})
	for _, name := range was.Computed {
		if source.Index(name) < 0 {
			columns = append(columns, record.Column{Name: name})
		}
	}
	for i, c := range columns {
		stored, redefined := was.Redefined[c.Name]
		typ, err := record.ParseType(stored.Type)
		if !redefined || err != nil {
			continue
		}
		if !typ.Equal(c.Type) {
			c = record.Column{Name: c.Name, Type: typ}
		}
		c.NotNull = stored.NotNull
		c.Length = nil
		if stored.Length > 0 {
			c.Length = &stored.Length
		}
		columns[i] = c
	}
	out := after.WithColumns(columns)
	out.PrimaryKey = nil
	if len(was.KeyColumns) > 0 {
		out.PrimaryKey = &record.PrimaryKey{Columns: was.KeyColumns}
	}
	return out
}

// longestScalar is a length that holds the text of any number or time.
const longestScalar = 64

// editedColumn returns a column for both the old and the new values of a step, or false if the target keeps its type. Old values
// become texts only if the new ones are texts.
func editedColumn(step typemap.Step) (_ record.Column, needed bool) {
	old, c := step.Stored, step.Wanted.Column
	c.NotNull = old.NotNull && c.NotNull
	c.Default = nil
	wider := record.Wider(old.Type, c.Type)
	switch answer := step.HoldsNew(); {
	case answer == typemap.Yes:
		return c, false
	case c.Type.Kind == record.String:
		wasScalar := answer.Has(typemap.Parses) && wider.Equal(c.Type)
		if c.Length != nil && (!wasScalar || *c.Length < longestScalar) {
			c.Length = nil
		}
		return c, true
	case wider.Equal(old.Type), wider.Kind == record.String:
		return c, false
	case wider.Equal(c.Type):
		return c, true
	}
	return record.Column{Name: c.Name, Type: wider, NotNull: c.NotNull}, true // such as for more places and fewer digits
}

// changesKind reports whether the types of a step differ in more than their size.
func changesKind(step typemap.Step) bool {
	from, to := step.Stored.Type.Kind, step.Wanted.Type.Kind
	bothIntegers := from.Integer() && to.Integer()
	return from != to && !bothIntegers && to != record.Null
}
