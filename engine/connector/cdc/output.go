package cdc

import (
	"fmt"
	"strings"

	"seikan/engine/record"
)

// output is how the rows of a table leave the reader.
type output struct {
	none       bool                 // the rows are omitted, see omitted.go
	change     *record.SchemaChange // comes before the rows; nil if the writers know the columns
	projection *projection          // nil if the rows have the columns of the log
}

// output decides which columns the rows of a table get, and tells the writers.
func (r *reader) output(sec *section, table int) (out output, err error) {
	t := sec.Tables[table]
	name := t.Table()
	known, to, kept := r.tables[name], t, sec.Kept[name]
	var changes []record.ColumnChange
	statement := ""
	if c := sec.Changed; c != nil && c.Table == table && !(c.SameRow && r.task.FixedColumns) {
		changes, statement = c.Changes, c.Statement
	}
	evolves := r.s.changes == Evolve
	switch {
	case known == nil || sec.From.omits(name):
		return output{none: true}, nil
	case r.task.FixedColumns && evolves && len(changes) > 0:
		return out, fmt.Errorf("the columns of table %s have changed (%s), and a transform or the sink cannot pass this on: change the target yourself, and restore the job with schema-changes.policy = discard",
			name, sec.Changed.described())
	case r.task.FixedColumns:
		to = known
	case kept != nil && evolves:
		changes = differences(kept, t)
	case kept != nil:
		to, changes = kept, nil
	}
	if len(changes) > 0 && !r.task.FixedColumns || !known.SameRow(to) {
		out.change = &record.SchemaChange{Before: known, After: to, Changes: changes, Statement: statement}
		r.tables[name] = to
	}
	if out.projection, err = project(t, to); err != nil || out.projection == nil {
		return out, err
	}
	if names := out.projection.missing(); len(names) > 0 && r.task.Log != nil {
		r.task.Log.Warn("the log does not have some columns of the target; they stay empty in rows that change", "table", name, "columns", strings.Join(names, ", "))
	}
	return out, nil
}

// sameTables reports whether both lists have the same tables, in any order.
func sameTables(a, b []*record.Schema) bool {
	for _, t := range a {
		if indexOf(b, t.Table()) < 0 {
			return false
		}
	}
	return len(a) == len(b)
}
