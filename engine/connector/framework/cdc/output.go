package cdc

import (
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// output is how the rows of a table leave the reader.
type output struct {
	change     *record.SchemaChange // comes before the rows; nil if the writers know the columns
	schema     *record.Schema       // of the rows
	projection *projection          // nil if the rows have the columns of the log
}

// fixedColumns reports whether the rows must have the columns of the plan.
func (r *reader) fixedColumns() bool {
	return r.records == nil && (r.task.FixedColumns || r.task.Transformed && r.source.changes != Evolve)
}

func (r *reader) rules(table string) rules { return r.source.rules(r.task, table, r.fixedColumns()) }

// output decides which columns the rows of a table get, and tells the writers.
func (r *reader) output(sec *section, table int) (out output, err error) {
	t := sec.Tables[table]
	name := t.Table()
	known := r.tables[name]
	to := t
	kept := sec.Kept[name]
	change := record.SchemaChange{Before: known, Disposable: r.source.mirror && sec.States[name].Prune}
	if c := sec.Changed; c != nil && c.Schema.Table() == name && !(c.SameRow && r.fixedColumns()) {
		change.Changes, change.Statement = c.Changes, c.Statement
		if c.Before != nil {
			change.Before = c.Before
		}
	}
	evolves := r.source.changes == Evolve
	if kept != nil && evolves && !r.fixedColumns() {
		change.Before = kept
		change.Changes = schemadiff.Between(kept, t)
	}
	change.Before, change.Changes = r.source.visibleChanges(change.Before, t, change.Changes)
	switch {
	case r.fixedColumns() && evolves && len(change.Changes) > 0:
		return out, fmt.Errorf("the columns of table %s have changed (%s), and a transform or the sink cannot pass this on: change the target yourself, and restore the job with schema-changes.policy = discard",
			name, sec.Changed.described())
	case r.fixedColumns():
		to = known
	case kept != nil && !evolves:
		to, change.Changes = kept, nil
	}
	to = r.source.withZones(r.source.capture.Visible(to))
	out.schema = to
	if len(change.Changes) > 0 && !r.fixedColumns() || !sameShape(known, to) {
		change.After, out.change = to, &change
		r.tables[name] = to
	}
	if out.projection, err = project(t, to); err != nil || out.projection == nil {
		return out, err
	}
	if names := out.projection.missing(); len(names) > 0 && !sec.Brief {
		r.warn("the log does not have some columns of the target; they stay empty in rows that change", "table", name, "columns", strings.Join(names, ", "))
	}
	return out, nil
}

// visibleChanges leaves the excluded columns out of a definition and its changes. A column that gets an excluded name stays in the target.
func (s *source) visibleChanges(before, after *record.Schema, changes []record.ColumnChange) (*record.Schema, []record.ColumnChange) {
	from, to := s.capture.Visible(before), s.capture.Visible(after)
	if from == before && to == after {
		return before, changes
	}
	var out []record.ColumnChange
	for _, c := range changes {
		wasHidden := before.Index(c.OldName) >= 0 && from.Index(c.OldName) < 0
		isHidden := after.Index(c.Column.Name) >= 0 && to.Index(c.Column.Name) < 0
		switch {
		case c.Kind == record.RenameColumn && wasHidden && !isHidden:
			out = append(out, record.ColumnChange{Kind: record.AddColumn, Column: c.Column})
		case !wasHidden && !isHidden:
			out = append(out, c)
		}
	}
	return from, out
}

// sameShape reports whether writers of one definition can write the rows of another.
func sameShape(a, b *record.Schema) bool {
	return a.SameRow(b) && slices.Equal(schemadiff.Key(a), schemadiff.Key(b))
}

// open prepares the tables of a section, and returns the events that precede its rows.
func (f *follower) open() (events []record.Event, err error) {
	r, sec := f.reader, f.section
	var changes []record.Event
	f.outputs = make([]output, len(sec.Tables))
	f.filters = make([]*snapshotFilter, len(sec.Tables))
	for i, t := range sec.Tables {
		name := t.Table()
		if err := r.source.pattern.checkNotLeftOut(name); err != nil && !f.muted[i] {
			if err := f.fail(name, err); err != nil {
				return nil, err
			}
			continue
		}
		if f.muted[i] {
			continue
		}
		if r.source.planned[name] == nil || sec.From.omits(name) {
			f.muted[i] = true
			f.at.omit(name)
			continue
		}
		if f.outputs[i], err = r.output(sec, i); err != nil {
			if err := f.fail(name, err); err != nil {
				return nil, err
			}
			continue
		}
		switch c := f.outputs[i].change; {
		case c == nil:
		case len(c.Changes) == 0: // first, because a sink with merged tables looks at the others when one changes
			events = append(events, record.Event{Change: c})
		default:
			changes = append(changes, record.Event{Change: c})
			if sec.Kept[name] != nil && !sec.Brief { // the policy was discard until this restore
				f.noteIncident(incident{Table: name, Effect: Rewrites, What: "the target gets columns that it did not have: " + schemadiff.Describe(c.Changes)})
			}
		}
		if p := sec.Pieces[name]; p != nil {
			if f.filters[i], err = newSnapshotFilter(r.source.db, t, p); err != nil {
				return nil, retry.Permanent(err)
			}
		}
	}
	var begins []record.Event
	for _, a := range f.actions() {
		if a.Kind == record.BeginPass { // it needs the new key
			begins = append(begins, record.Event{Action: &a})
		} else {
			events = append(events, record.Event{Action: &a})
		}
	}
	return slices.Concat(events, changes, begins), nil
}

// actions returns those of the section's actions that are due. A pass that begins and ends in one section never reaches the target.
func (f *follower) actions() (out []record.TableAction) {
	if len(f.split.At.Token) > 0 { // a node of release 001bff20 has read on without them
		for _, a := range f.section.Actions {
			f.noteIncident(incident{Table: a.Table, Differs: true, What: "a node of an earlier release could not delete rows from the target"})
		}
		return nil
	}
	index := indexes(f.section.Tables)
	for _, a := range f.section.Actions {
		i, found := index[a.Table]
		if found && !f.muted[i] && (a.Kind != record.BeginPass || f.section.States[a.Table].Pass == a.Pass && f.section.States[a.Table].Prune) {
			out = append(out, a)
		}
	}
	return out
}
