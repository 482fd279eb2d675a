package cdc

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// advance prepares what follows a finished section: the next section, or the snapshots of new tables.
func (e *enumerator) advance(ctx context.Context, ended plugin.Split) error {
	var end positionToken
	if err := decode(ended.At.Token, &end, "position", ended.ID); err != nil {
		return err
	}
	var last section
	if err := decode(ended.Data, &last, "data", ended.ID); err != nil {
		return err
	}
	last.restoreDefaults()
	reason := end.Next
	if reason == nil || reason.Stopped {
		e.Stopped = true
		return nil
	}
	e.caughtUp = e.task.Cutover && reason.CaughtUp == e.task.Attempt
	if e.caughtUp && e.source.outgrowsKeys(last.Tables) { // the cutover counts the rows with the columns of the plan
		e.caughtUp = false
		e.outdated = true
	}
	next := last
	next.Tables = end.withOptions(last.Tables)
	next.From = positionToken{
		Offset:      end.Offset,
		Skip:        end.Skip,
		Omitted:     end.Omitted,
		Cleared:     end.Cleared,
		AbsentUntil: end.AbsentUntil,
		Pages:       end.Pages,
	}
	next.Changed = nil
	next.Actions = nil
	next.Brief = false
	next.Unread = false
	next.CopyAgain = false
	if e.source.changes == Evolve {
		e.settle(&last, &next)
	}
	if reason.Passed || reason.Tables {
		next.Pieces = nil
		next.Copied = nil
	}
	if reason.Schema != nil {
		restoreDefaults(reason.Schema)
		if ready, err := e.applyColumnChange(&next, reason); !ready || err != nil {
			e.Paused = &ended
			return err
		}
	}
	e.Paused = nil
	for table, rows := range end.Sent {
		e.Sent.add(table, rows)
	}
	e.noteOmittedChanges(&last, end.Omitted)
	e.noteOmittedJoins(&last, end.Omitted)
	if last.Unread { // requests wait until the tables have been read
		return e.readBefore(ctx, &next, next.takeUnread())
	}
	e.disownChanged(&next)
	end.Incidents = append(e.takeStale(), end.Incidents...)
	if err := e.applyIncidents(ctx, &last, &next, end); err != nil {
		return err
	}
	// The last section may have ended under an earlier version of the job. The requests of this version describe the targets
	// of joining tables, so they come first, and a later section regroups.
	if reason.Tables && !next.beginsWithEdits(e.task) {
		findsOthers := e.source.pattern != nil && !last.reloads() // the reader knows of tables that the plan lacks
		e.outdated = findsOthers && next.delivers(e.source.capture.Tables())
		return e.regroup(ctx, &next)
	}
	e.Next = &next
	return nil
}

// applyColumnChange gives a table another definition from the next section on. ready is false if the job has to wait.
func (e *enumerator) applyColumnChange(next *section, reason *endReason) (ready bool, err error) {
	before := next.Tables[reason.Table]
	name := before.Table()
	reason.Before = before
	held := e.withhold(next, reason)
	switch {
	case next.failed(name): // no policy applies, because the target gets no changes
	case reason.SameRow: // the rows still fit the target, so no policy stops the job
		if e.source.changes == Evolve && len(reason.Changes) > 0 && !held {
			next.Changed = reason
		}
		next.Tables = withTable(next.Tables, reason.Schema)
		return true, nil
	case e.source.changes == Freeze:
		return false, retry.Permanent(advice.Errorf("the columns of table %s have changed (%s), "+
			"and schema-changes.policy is freeze: restore the job with evolve, to change the target as well, or with discard, "+
			"to keep it as it is", advice.Table(name), advice.Plain(reason.described())))
	case e.source.changes == Pause:
		e.log.Warn("the columns of a table have changed, and the job waits: stop it with a savepoint, and restore it with schema-changes.policy = evolve or discard", "table", name, "change", reason.described())
		return false, nil
	case e.source.changes == Discard:
		e.log.Warn("the columns of a table have changed, and the target keeps its own (schema-changes.policy = discard)", "table", name, "change", reason.described())
		next.keep(before)
	case !held:
		next.Changed = reason
	}
	next.Tables = withTable(next.Tables, reason.Schema)
	if s := next.States[name]; s.Differs == lostKey && reason.Schema.PrimaryKey != nil { // the new key starts a resync, or puts it out of sync again
		s.Differs = ""
		next.States.set(name, s)
	}
	if next.Pieces[name] != nil { // the table was being read while its columns changed, perhaps without the new ones
		next.Pieces = maps.Clone(next.Pieces)
		delete(next.Pieces, name)
		if !e.reloadIfRepeated(next, reason.Schema, "its columns changed while it was copied") {
			e.reportRepeats(reason.Schema)
		}
	}
	return true, nil
}

// reportRepeats says that changes of a table may be written twice. That is no difference if the targets replace rows by key.
func (e *enumerator) reportRepeats(t *record.Schema) {
	d := report.Difference{
		Code:   report.ReadIncomplete,
		Table:  t.Table(),
		Cause:  "the columns of a table have changed while it was read: some of its changes may be written twice",
		Remedy: "remove the repeated rows from the target, or use one that replaces rows by their key",
	}
	if e.source.overwrites(e.task, t) {
		d.Log(e.log)
		return
	}
	e.task.Report(d)
}

// regroup continues with the tables that the job has now. A new table is copied by a pass if its target allows that,
// and otherwise before the next section.
func (e *enumerator) regroup(ctx context.Context, next *section) error {
	tables, gone := e.dropRemovedTables(next)
	staying := byName(tables)
	var added []*record.Schema
	for _, t := range e.source.capture.Tables() {
		if staying[t.Table()] == nil && !next.failed(t.Table()) {
			added = append(added, withoutForeignKeys(e.inheritExclusions(t)))
		}
	}
	next.Tables = append(tables, added...)
	next.From.Omitted = nil
	if len(added) > 0 {
		if _, err := e.source.db.Prepare(ctx, next.Tables); err != nil {
			return advice.Errorf("add tables to the database's log: %w", err)
		}
	}
	if err := e.reconcile(ctx, next, added, true); err != nil {
		return err
	}
	var readFirst []*record.Schema
	for _, t := range added {
		former := e.join(next, t)
		gone = slices.DeleteFunc(gone, func(name string) bool { return name == former }) // the sink reports a target that stays
		if next.failed(t.Table()) {
			continue
		}
		if byPass := e.admit(next, t); !byPass && !e.deferOrReload(next, t) {
			readFirst = append(readFirst, t)
		}
	}
	e.forgetDepartures(next)
	for _, name := range gone {
		e.task.Report(Abandoned(name))
	}
	e.reviewKeyless(next)
	reloaded, err := e.beginReloads(ctx, next)
	if err != nil {
		return err
	}
	if len(reloaded) > 0 { // a brief section stages or empties their targets
		for _, t := range readFirst {
			reloaded = append(reloaded, t.Table())
		}
		next.Reloaded = reloaded
		next.Unread = true
		e.Next = next
		return nil
	}
	if len(readFirst) > 0 {
		return e.readBefore(ctx, next, readFirst)
	}
	e.Next = next
	return nil
}

// dropRemovedTables removes the state of the tables that the job has lost from a section, and returns the other tables.
// gone has those that the pattern no longer finds.
func (e *enumerator) dropRemovedTables(next *section) (tables []*record.Schema, gone []string) {
	depart := func(name string, t *record.Schema) {
		e.depart(t)
		delete(e.Owned, name)
		delete(e.Sent, name)
		if e.source.pattern != nil && e.source.planned[name] == nil {
			gone = append(gone, name)
		}
	}
	for _, t := range next.Tables {
		name := t.Table()
		if e.source.planned[name] != nil && !next.From.omits(name) {
			tables = append(tables, t)
		} else if !next.failed(name) && !slices.Contains(e.Removed, name) {
			if !slices.Contains(e.Moved, name) {
				e.Removed = append(e.Removed, name)
			}
			e.rememberDefinition(t)
			next.Holds.set(name, hold{})
			depart(name, t)
		}
	}
	e.Moved = nil
	staying := byName(tables)
	for _, name := range next.States.names() {
		if e.source.planned[name] == nil || (staying[name] == nil && !next.failed(name)) {
			e.rememberDefinition(next.States[name].Target)
			if next.failed(name) {
				depart(name, next.States[name].Target)
			}
			state := tableState{}
			if e.source.planned[name] != nil {
				state = next.States[name].awaitingCopy()
			}
			next.States.set(name, state)
			next.Holds.set(name, hold{})
			delete(next.From.Pages, name)
		}
	}
	next.Kept = maps.Clone(next.Kept)
	maps.DeleteFunc(next.Kept, func(name string, _ *record.Schema) bool { return staying[name] == nil })
	return tables, gone
}

// admit gives a table that joins the job its state. It reports whether a pass copies the table.
func (e *enumerator) admit(next *section, t *record.Schema) (byPass bool) {
	table := t.Table()
	// Nodes that write format 2 know no passes. A target that does not overwrite needs each change exactly once.
	byPass = e.task.Completes && e.source.rules(e.task, table, false).overwrites
	if e.source.matchesRows(e.task, table) && (t.PrimaryKey == nil || e.unfollowable(next, t) != "") {
		byPass = false
	}
	in := incident{Table: table, Missing: byPass, What: "it was added to the job"}
	if i := slices.Index(e.Removed, table); i >= 0 {
		e.Removed = slices.Delete(e.Removed, i, i+1)
		in.Effect = Removes
		in.What = "it was removed from the job and added again"
	}
	if byPass || in.Effect != 0 {
		e.applyIncident(next, next, in, false)
	}
	return byPass
}

// issueSection returns the split of the next section.
func (e *enumerator) issueSection() (plugin.Split, error) {
	next := e.Next
	next.Brief = next.Changed != nil || len(next.Actions) > 0 || next.Unread || e.altersTargets(next)
	e.outdated = e.outdated || (e.source.pattern != nil && e.source.planShowsExcluded(next.Tables))
	next.Owned = slices.Sorted(maps.Keys(e.Owned))
	e.Tables = next.Tables
	e.Kept = next.Kept
	e.Holds = next.Holds
	e.States = maps.Clone(next.States)
	e.Handled = next.Handled
	e.Pruning = nil
	for _, a := range next.Actions {
		if a.Kind == record.EndPass {
			e.Pruning = append(e.Pruning, a.Table)
		}
	}
	e.Section++
	e.Next = nil
	if e.source.startsConfirmed {
		next.Number = e.Section
	}
	at, err := next.position()
	if err != nil {
		return plugin.Split{}, err
	}
	data, err := json.Marshal(next)
	// One subtask reads all sections, so its writers know the definitions of all tables.
	return plugin.Split{ID: fmt.Sprintf("log:%d", e.Section), Data: data, At: at, Owner: logReader + 1}, err
}

// takeStale returns an incident for each table whose first copy was given up (see reader.giveUp) or outgrown.
func (e *enumerator) takeStale() (out []incident) {
	for _, name := range slices.Sorted(maps.Keys(e.Stale)) {
		in := incident{Table: name, Missing: true, What: "its columns changed while it was copied"}
		if e.Stale[name] == outgrown { // a target that appends has all rows already
			in = incident{Table: name, Effect: Rewrites, What: "its first copy had rows that need other columns"}
		}
		out = append(out, in)
	}
	e.Stale = nil
	return out
}
