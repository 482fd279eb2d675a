package cdc

import (
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/schemadrift"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// output is how the rows of a table leave the reader.
type output struct {
	change     *record.SchemaChange    // comes before the rows; nil if the writers know the columns
	schema     *record.Schema          // of the rows
	projection *schemadrift.Projection // nil if the rows have the columns of the log
	held       *schemadrift.Drift      // nil unless the table is held
	relaxation *record.SchemaChange    // comes before change; may be nil
}

// projectionFrom returns the projection for rows that have other columns than those of the log.
func (o output) projectionFrom(from *record.Schema) (*schemadrift.Projection, error) {
	if o.held != nil {
		return o.held.Projection(from, o.schema), nil
	}
	return project(from, o.schema)
}

// fixedColumns reports whether the rows must have the columns of the plan.
func (r *reader) fixedColumns() bool {
	return r.records == nil && (r.task.FixedColumns || (r.task.Transformed && r.source.changes != Evolve))
}

func (r *reader) rules(table string) rules { return r.source.rules(r.task, table, r.fixedColumns()) }

// rules is reader.rules with what the section and its requests say about the table.
func (f *follower) rules(table string) rules {
	r := f.reader.rules(table)
	isForeign := func(in incident) bool { return in.Table == table && in.Change.Foreign }
	r.foreign = f.section.States[table].Foreign || slices.ContainsFunc(f.at.Incidents, isForeign)
	return r
}

// output decides which columns the rows of a table get, and tells the writers.
func (r *reader) output(sec *section, table int) (out output, err error) {
	t := sec.Tables[table]
	name := t.Table()
	known := r.tables[name]
	fixed := r.fixedColumns()
	to := t
	kept := sec.Kept[name]
	change := record.SchemaChange{Before: known, Disposable: r.source.mirror && sec.States[name].replacesRows()}
	if c := sec.Changed; c != nil && c.Schema.Table() == name && !(c.SameRow && fixed) {
		change.Changes = c.Changes
		change.Statement = c.Statement
		if c.Before != nil {
			change.Before = c.Before
		}
	}
	evolves := r.source.changes == Evolve
	if kept != nil && evolves && !fixed {
		change.Before = kept
		change.Changes = schemadiff.Complete(kept, t, sec.Holds[name].History)
		if h := sec.Holds[name]; h.Approval != "" {
			d := r.source.driftOf(kept, t, h)
			out.relaxation = r.relaxation(d)
			d = d.Approve(h.Approval)
			change.Before = d.Target
			change.Changes = d.Changes
		}
	}
	change.Before, change.Changes = r.source.visibleChanges(change.Before, t, change.Changes)
	switch {
	case fixed && evolves && len(change.Changes) > 0:
		return out, advice.Errorf("the columns of table %s have changed (%s), and a transform or the sink cannot pass this on: "+
			"change the target yourself, and restore the job with schema-changes.policy = discard",
			advice.Table(name), advice.Plain(sec.Changed.described()))
	case fixed:
		to = known
	case kept != nil && !evolves:
		to = kept
		change.Changes = nil
	}
	to = r.source.withMeanings(r.source.capture.Visible(to))
	out.schema = to
	if (len(change.Changes) > 0 && !fixed) || !sameShape(known, to) || out.relaxation != nil {
		change.Before = r.source.withMeanings(change.Before)
		change.Changes = r.source.changesWithMeanings(name, change.Changes)
		change.After = to
		out.change = &change
		r.tables[name] = to
	}
	if fixed && kept != nil && !evolves && r.task.Targets().Masked(name) { // a later plan has the new columns, which no mask covers
		out.held = r.source.driftOf(kept, t, hold{})
	}
	if out.projection, err = out.projectionFrom(t); err != nil || out.projection == nil {
		return out, err
	}
	if sec.Brief {
		return out, nil
	}
	for _, column := range out.projection.Missing() {
		r.task.Report(report.Difference{
			Code:   report.ValuesNulled,
			Table:  name,
			Column: column,
			Cause:  "the log does not have some columns of the target; they stay empty in rows that change",
			Remedy: "drop the column in the target, or restore the job with schema-changes.policy = evolve",
		})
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
func (f *follower) open() ([]record.Event, error) {
	tables := f.section.Tables
	f.outputs = make([]output, len(tables))
	f.filters = make([]*snapshotFilter, len(tables))
	var events, changes, passStarts []record.Event
	for i := range tables {
		change, err := f.openTable(i)
		if relaxation := f.outputs[i].relaxation; relaxation != nil && change != nil {
			events = append(events, record.Event{Change: relaxation})
		}
		switch {
		case err != nil:
			return nil, err
		case change == nil:
			continue
		case len(change.Changes) == 0: // first, because a sink with merged tables looks at the others when one changes
			events = append(events, record.Event{Change: change})
		default:
			changes = append(changes, record.Event{Change: change})
		}
	}
	for _, a := range f.actions() {
		if a.Kind == record.BeginPass { // last, because a pass needs the new key
			passStarts = append(passStarts, record.Event{Action: &a})
		} else {
			events = append(events, record.Event{Action: &a})
		}
	}
	return slices.Concat(events, changes, passStarts), nil
}

// openTable sets up the output and the snapshot filter of a table, or mutes the table. It returns the schema change that
// the writers need before the table's rows, or nil.
func (f *follower) openTable(table int) (change *record.SchemaChange, err error) {
	if f.muted[table] {
		return nil, nil
	}
	source, sec := f.reader.source, f.section
	name := sec.Tables[table].Table()
	if err := source.pattern.checkNotLeftOut(name); err != nil {
		return nil, f.fail(name, err)
	}
	if source.planned[name] == nil || sec.From.omits(name) {
		f.muted[table] = true
		f.at.omit(name)
		return nil, nil
	}
	switch d := source.heldIn(f.reader.task, sec, name); {
	case d == nil:
		if f.outputs[table], err = f.reader.output(sec, table); err != nil {
			return nil, f.fail(name, err)
		}
	case d.Blocked() != "":
		f.stopHeld(name, advice.Errorf("%s; %s", advice.Text(d.Blocked()), advice.Text(schemadrift.Remedy)))
		return nil, nil
	default:
		f.outputs[table] = f.reader.heldOutput(sec, sec.Tables[table], d)
	}
	change = f.outputs[table].change
	wasDiscarding := sec.Kept[name] != nil && !sec.Brief // the policy was discard until this restore
	if change != nil && len(change.Changes) > 0 && wasDiscarding {
		what := "the target gets columns that it did not have: " + schemadiff.Describe(change.Changes)
		f.noteIncident(incident{Table: name, Effect: Rewrites, What: what})
	}
	if p := sec.Pieces[name]; p != nil {
		if f.filters[table], err = newSnapshotFilter(source.db, sec.Tables[table], p); err != nil {
			return nil, retry.Permanent(err)
		}
	}
	return change, nil
}

// actions returns the section's actions that are due. A pass that begins and ends in one section never reaches the target.
func (f *follower) actions() (due []record.TableAction) {
	sec := f.section
	if len(f.split.At.Token) > 0 { // a node that writes format 2 has read on without the actions
		for _, a := range sec.Actions {
			f.noteIncident(incident{Table: a.Table, Differs: true, What: "a node of an earlier release could not delete rows from the target"})
		}
		return nil
	}
	index := indexes(sec.Tables)
	for _, a := range sec.Actions {
		if i, found := index[a.Table]; !found || f.muted[i] {
			continue
		}
		if f.rules(a.Table).foreign { // the action was meant for the previous target
			if a.Kind != record.EndPass && a.Kind != record.AbandonPass {
				continue
			}
			a.Kind = record.AbandonPass
		}
		state := sec.States[a.Table]
		passIsCurrent := state.Pass == a.Pass && state.Prune
		if a.Kind != record.BeginPass || passIsCurrent {
			due = append(due, a)
		}
	}
	return due
}
