package cdc

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/plugin"
	"seikan/engine/plugin/schemadrift"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// A table is held while its targets keep the definition in section.Kept, because a schema change waits for approval or is
// ignored. Its rows get the old columns. A decision arrives as a request; after an approval, a brief section alters the
// targets, and a pass copies what they have missed. Reader and enumerator derive whether a table is held from the section and
// the job's options, so a restore with another policy applies no change by accident.

// hold is what a section knows of a table's schema changes, besides section.Kept.
type hold struct {
	// Source is the newest definition in the log, which a failed table has left. It is set once the table has been held.
	Source *record.Schema `json:"source,omitempty"`
	// History has the columns that were dropped or renamed since Kept.
	History  []record.ColumnChange `json:"history,omitempty"`
	Ignored  string                `json:"ignored,omitempty"`  // the ID of the change that a user has ignored
	Approval schemachange.Decision `json:"approval,omitempty"` // the section applies the change
	// OwnColumns indicates that the targets keep dropped columns. A new column could have the name of one, and find old values.
	OwnColumns bool `json:"own_columns,omitempty"`
}

// holds has the holds of a section, by table. Sections share it, so it is copied for each change.
type holds map[string]hold

func (all *holds) set(table string, h hold) {
	next := holds{}
	maps.Copy(next, *all)
	next[table] = h
	if h.Source == nil && !h.OwnColumns {
		delete(next, table)
	}
	*all = next
}

func (all holds) restoreDefaults() {
	for _, h := range all {
		if h.Source != nil {
			restoreDefaults(h.Source)
		}
		for i := range h.History {
			restoreDefault(&h.History[i].Column)
		}
	}
}

// mayHold reports whether any change of a table could wait for approval.
func (s *source) mayHold(task plugin.Task, table string) bool {
	return s.changes == Evolve && (s.approval != "" || task.Targets().Masked(table))
}

func (s *source) driftOf(kept, now *record.Schema, h hold) *schemadrift.Drift {
	return schemadrift.Between(s.capture.Visible(kept), s.capture.Visible(now), h.History)
}

// held returns how a table differs from the definition that its targets have, or nil unless the table is held. kept and now may
// be nil. A table that has been held stays so, because its targets have missed values.
func (s *source) held(task plugin.Task, kept, now *record.Schema, h hold) *schemadrift.Drift {
	if kept == nil || now == nil || h.Approval != "" || !s.mayHold(task, now.Table()) {
		return nil
	}
	d := s.driftOf(kept, now, h)
	stillWaits := h.Source != nil && len(d.Changes) > 0
	if stillWaits || d.Waits(s.approval, h.OwnColumns || task.Targets().Masked(now.Table())) {
		return d
	}
	return nil
}

// heldIn is held for a table of a section, which may have failed.
func (s *source) heldIn(task plugin.Task, sec *section, table string) *schemadrift.Drift {
	kept := cmp.Or(sec.Kept[table], sec.States[table].Target)
	if kept == nil {
		return nil
	}
	h := sec.Holds[table]
	now := h.Source
	if i := indexOf(sec.Tables, table); i >= 0 {
		now = sec.Tables[i]
	}
	return s.held(task, kept, now, h)
}

// issued returns the part of the newest section that heldIn needs.
func (e *enumerator) issued() *section {
	return &section{Tables: e.Tables, Kept: e.Kept, Holds: e.Holds, States: e.States}
}

// relaxes reports whether the targets of a held table must let columns allow null before further rows.
func relaxes(d *schemadrift.Drift) bool { return len(d.Relaxed) > 0 && d.Blocked() == "" }

// altersTargets reports whether a section begins with changes to the definitions in Kept.
func (e *enumerator) altersTargets(sec *section) bool {
	for name := range sec.Kept {
		if d := e.source.heldIn(e.task, sec, name); d == nil || relaxes(d) {
			return e.source.changes == Evolve
		}
	}
	return false
}

// settle leaves in next the definitions and holds of the tables whose targets have not got the columns of last.
func (e *enumerator) settle(last, next *section) {
	next.Kept = nil
	for name, kept := range last.Kept {
		h := last.Holds[name]
		at := indexOf(last.Tables, name)
		d := e.source.heldIn(e.task, last, name)
		switch {
		case d != nil && at >= 0:
			if last.Brief && relaxes(d) {
				kept = d.Target
			}
			next.keep(kept)
			h.Source = last.Tables[at]
		case !last.failed(name):
			h = hold{OwnColumns: h.OwnColumns}
		}
		next.Holds.set(name, h)
	}
}

// withhold keeps a change of columns from the targets if it has to wait, or follows one that waits. It reports whether it does.
func (e *enumerator) withhold(next *section, change *endReason) bool {
	name := change.Before.Table()
	if next.failed(name) || !e.source.mayHold(e.task, name) {
		return false
	}
	kept := cmp.Or(next.Kept[name], change.Before)
	_, visible := e.source.visibleChanges(change.Before, change.Schema, change.Changes)
	h := next.Holds[name]
	h.History = schemadrift.Identities(kept, slices.Concat(h.History, visible))
	if next.Kept[name] == nil && e.source.held(e.task, kept, change.Schema, h) == nil {
		return false
	}
	e.log.Warn("the columns of a table have changed, and the target keeps its own",
		"table", name, "change", abridged(change.described()), "help", schemadrift.Remedy)
	h.Source = change.Schema
	next.keep(kept)
	next.Holds.set(name, h)
	return true
}

// decide handles a user's decision. fixed indicates that the targets cannot follow schema changes.
func (e *enumerator) decide(ctx context.Context, last, next *section, in incident, fixed bool) error {
	name := in.Table
	d := e.decided(next, in)
	if d == nil {
		return nil
	}
	h := next.Holds[name]
	h.Source = cmp.Or(h.Source, d.Source)
	if !in.Decision.Approves() {
		h.Ignored = in.SchemaChange
		next.Holds.set(name, h)
		return nil
	}
	rules := e.source.rules(e.task, name, fixed)
	failed := next.failed(name)
	if failed {
		if ready, err := e.revive(ctx, next, name); err != nil || !ready {
			return err
		}
		e.applyIncident(last, next, incident{Table: name, Request: in.Request, Prune: rules.mirror}, fixed)
		if d = e.decided(next, in); d == nil { // the log has not shown what happened to the failed table
			return nil
		}
	}
	h.Approval = in.Decision
	h.OwnColumns = h.OwnColumns || len(d.Approve(in.Decision).Target.Columns) < len(d.Target.Columns)
	next.Holds.set(name, h)
	e.reportErased(d, in.Decision)
	what := "a schema change was approved (" + abridged(d.Describe(false, false).Summary) + ")"
	switch {
	case fixed:
		what += ", but a transform or the sink cannot pass it on; alter the target yourself, and restore the job"
		e.applyIncident(last, next, incident{Table: name, Differs: true, What: what}, fixed)
	case failed: // it is being copied
	case next.States[name].Differs != "" && rules.overwrites: // only a request ends that state
		e.applyIncident(last, next, incident{Table: name, Request: in.Request, Prune: rules.mirror}, fixed)
	case d.LacksValues() || (d.MayLackRows() && rules.overwrites):
		e.applyIncident(last, next, incident{Table: name, Effect: Rewrites, What: what}, fixed)
	}
	return nil
}

// reportErased reports the dropped columns that an approval leaves in targets which cannot keep their values.
func (e *enumerator) reportErased(d *schemadrift.Drift, decision schemachange.Decision) {
	table := d.Source.Table()
	if !e.task.Targets().ReplacesRows(table) {
		return
	}
	written := d.Approve(decision).Target
	for _, c := range d.Target.Columns {
		if written.Index(c.Name) < 0 {
			e.task.Report(schemadrift.Erased(table, c.Name))
		}
	}
}

// writesNulls reports whether a table is held although the source has dropped one of its columns.
func (e *enumerator) writesNulls(sec *section, table string) bool {
	d := e.source.heldIn(e.task, sec, table)
	return d != nil && schemadiff.Has(d.Changes, record.DropColumn)
}

// decided returns the change that a decision is about, or nil if the table has changed again.
func (e *enumerator) decided(next *section, in incident) *schemadrift.Drift {
	if d := e.source.heldIn(e.task, next, in.Table); d != nil && d.ID() == in.SchemaChange {
		return d
	}
	e.log.Warn("a decision about a schema change is not applied, because the table has changed again", "table", in.Table)
	return nil
}

// reportHold adds the change for which a table is held to its status.
func (e *enumerator) reportHold(status *plugin.TableStatus, issued *section) {
	name := status.Table
	d := e.source.heldIn(e.task, issued, name)
	if d == nil {
		return
	}
	rules := e.source.rules(e.task, name, false)
	status.Change = d.Describe(e.task.Targets().Masked(name), rules.overwrites)
	status.Change.ErasesDropped = status.Change.Drops() && e.task.Targets().ReplacesRows(name)
	status.Change.MissesDeletes = issued.failed(name) && !(rules.mirror && rules.prunable)
	status.Ignored = e.source.approval == schemachange.Ignore || issued.Holds[name].Ignored == status.Change.ID
}

// snapshotColumns returns a table with the columns that its first copy writes.
func (e *enumerator) snapshotColumns(t *record.Schema) *record.Schema {
	t = e.source.capture.Visible(t)
	d := e.source.heldIn(e.task, e.issued(), t.Table())
	if d == nil {
		return t
	}
	return t.WithColumns(slices.DeleteFunc(slices.Clone(t.Columns), func(c record.Column) bool { return d.Target.Index(c.Name) < 0 }))
}

// heldOutput is output for a table that is held.
func (r *reader) heldOutput(sec *section, t *record.Schema, d *schemadrift.Drift) output {
	name := t.Table()
	known := r.tables[name]
	out := output{schema: known, held: d}
	if !r.fixedColumns() {
		out.schema = r.source.withMeanings(d.Target)
		r.tables[name] = out.schema
		if sec.Brief {
			out.change = r.relaxation(d)
		}
		if out.change == nil && !sameShape(known, out.schema) {
			out.change = &record.SchemaChange{Before: known, After: out.schema}
		}
	}
	out.projection = d.Projection(t, out.schema)
	return out
}

// sparedColumns returns the dropped columns of a held table, whose old values an update would replace by null. Such an update
// inserts no row, so the result is nil unless the targets have all rows, and can apply it.
func (f *follower) sparedColumns(table int) (columns []int) {
	out, t := f.outputs[table], f.section.Tables[table]
	state := f.section.States[t.Table()]
	mayLackRows := state.Pass != 0 || state.Differs != "" || f.section.CopyAgain
	if out.held == nil || out.projection == nil || t.HasUniqueKey() || mayLackRows {
		return nil
	}
	if f.reader.task.Transformed || !slices.Contains(f.reader.source.partial, t.Table()) {
		return nil
	}
	for i, from := range out.projection.Columns {
		if from < 0 {
			columns = append(columns, i)
		}
	}
	return columns
}

// relaxation returns the change that lets columns allow null, or nil if none is needed.
func (r *reader) relaxation(d *schemadrift.Drift) *record.SchemaChange {
	if len(d.Relaxed) == 0 {
		return nil
	}
	change := d.Relaxation()
	change.Before = r.source.withMeanings(change.Before)
	change.After = r.source.withMeanings(change.After)
	change.Changes = r.source.changesWithMeanings(d.Source.Table(), change.Changes)
	return &change
}

// approves reports whether the section has noted an approval.
func (f *follower) approves() bool {
	return slices.ContainsFunc(f.at.Incidents, func(in incident) bool { return in.Decision.Approves() })
}

// stopHeld stops a held table whose rows cannot have the old columns. The other tables continue, even without a mirror, and
// the approval copies the table again.
func (f *follower) stopHeld(table string, why error) {
	stop := incident{Table: table, Failed: true, What: why.Error(), Parts: advice.Pack(why)}
	stop.Change.Leftover = "the table got no deletes while a schema change had stopped it" // outlasts the approval, unlike why
	f.noteIncident(stop)
	f.endDue = true
}
