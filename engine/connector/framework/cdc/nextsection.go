package cdc

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// advance makes what follows a section of the log.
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
	t := end.Next
	if t == nil || t.Stopped {
		e.Stopped = true
		return nil
	}
	next := last
	next.Tables = end.withOptions(last.Tables)
	next.From = positionToken{Offset: end.Offset, Skip: end.Skip, Omitted: end.Omitted, Cleared: end.Cleared, Pages: end.Pages}
	next.Changed = nil
	next.Actions = nil
	next.Brief = false
	next.Unread = false
	next.CopyAgain = false
	if e.source.changes == Evolve { // the target has got the columns of last.Tables
		next.Kept = nil
	}
	if t.Passed || t.Tables {
		next.Pieces = nil
	}
	if t.Schema != nil {
		restoreDefaults(t.Schema)
		if ready, err := e.applyColumnChange(&next, t); !ready || err != nil {
			e.Paused = &ended
			return err
		}
	}
	e.Paused = nil
	e.noteOmittedChanges(&last, end.Omitted)
	if last.Unread { // requests wait until the tables have been read
		return e.readBefore(ctx, &next, next.Tables)
	}
	end.Incidents = append(e.takeStale(), end.Incidents...)
	if err := e.applyIncidents(ctx, &last, &next, end); err != nil {
		return err
	}
	if t.Tables {
		e.outdated = e.source.pattern != nil && next.delivers(e.source.capture.Tables()) // the reader knows of tables that the plan lacks
		return e.regroup(ctx, &next)
	}
	e.Next = &next
	return nil
}

// applyColumnChange gives a table another definition from the next section on. ready is false if the job has to wait.
func (e *enumerator) applyColumnChange(next *section, t *endReason) (ready bool, err error) {
	before := next.Tables[t.Table]
	name := before.Table()
	t.Before = before
	switch {
	case next.States[name].Failure != "":
	case t.SameRow: // the rows still fit the target, so no policy stops the job
		if e.source.changes == Evolve && len(t.Changes) > 0 {
			next.Changed = t
		}
		next.Tables = withTable(next.Tables, t.Schema)
		return true, nil
	case e.source.changes == Freeze:
		return false, retry.Permanent(fmt.Errorf("the columns of table %s have changed (%s), and schema-changes.policy is freeze: restore the job with evolve, to change the target as well, or with discard, to keep it as it is", name, t.described()))
	case e.source.changes == Pause:
		e.log.Warn("the columns of a table have changed, and the job waits: stop it with a savepoint, and restore it with schema-changes.policy = evolve or discard", "table", name, "change", t.described())
		return false, nil
	case e.source.changes == Discard:
		e.log.Warn("the columns of a table have changed, and the target keeps its own (schema-changes.policy = discard)", "table", name, "change", t.described())
		next.keep(before)
	default:
		next.Changed = t
	}
	next.Tables = withTable(next.Tables, t.Schema)
	if s := next.States[name]; s.Differs == lostKey && t.Schema.PrimaryKey != nil { // the new key starts a resync, or puts it out of sync again
		s.Differs = ""
		next.States.set(name, s)
	}
	if next.Pieces[name] != nil { // the table was being read while its columns changed, perhaps without the new ones
		next.Pieces = maps.Clone(next.Pieces)
		delete(next.Pieces, name)
		e.log.Warn("the columns of a table have changed while it was read: some of its changes may be written twice", "table", name)
	}
	return true, nil
}

// regroup continues with the tables that the job has now. New ones are copied beside the log, or else before it.
func (e *enumerator) regroup(ctx context.Context, next *section) error {
	var tables, added, first []*record.Schema
	for _, t := range next.Tables {
		if e.source.planned[t.Table()] != nil && !next.From.omits(t.Table()) {
			tables = append(tables, t)
		} else if next.States[t.Table()].Failure == "" && !slices.Contains(e.Removed, t.Table()) {
			e.Removed = append(e.Removed, t.Table())
			e.rememberDefinition(t)
			e.warnIfGone(next, t.Table())
		}
	}
	staying := byName(tables)
	for _, name := range next.States.names() {
		if e.source.planned[name] == nil || staying[name] == nil && next.States[name].Failure == "" {
			e.rememberDefinition(next.States[name].Target)
			delete(next.States, name)
			delete(next.From.Pages, name)
		}
	}
	next.Kept = maps.Clone(next.Kept)
	maps.DeleteFunc(next.Kept, func(name string, _ *record.Schema) bool { return staying[name] == nil })
	for _, t := range e.source.capture.Tables() {
		if staying[t.Table()] == nil && next.States[t.Table()].Failure == "" {
			tables, added = append(tables, t), append(added, t)
		}
	}
	next.Tables, next.From.Omitted = tables, nil
	if len(added) > 0 {
		if _, err := e.source.db.Prepare(ctx, tables); err != nil {
			return fmt.Errorf("add tables to the database's log: %w", err)
		}
	}
	if err := e.reconcile(ctx, next, added, true); err != nil {
		return err
	}
	for _, t := range added {
		// Nodes of release 001bff20 know no passes. A target that does not overwrite needs each change once.
		in := incident{Table: t.Table(), Missing: e.task.Completes && e.source.rules(e.task, t.Table(), false).overwrites, What: "it was added to the job"}
		if i := slices.Index(e.Removed, in.Table); i >= 0 {
			e.Removed = slices.Delete(e.Removed, i, i+1)
			in.Effect = Removes
			in.What = "it was removed from the job and added again"
		}
		if !in.Missing {
			first = append(first, t)
		}
		if in.Missing || in.Effect != 0 {
			e.applyIncident(next, next, in, false)
		}
	}
	if len(first) > 0 {
		return e.readBefore(ctx, next, first)
	}
	e.Next = next
	return nil
}

// warnIfGone tells the user of a table that the pattern no longer finds, unless the log has reported that already.
func (e *enumerator) warnIfGone(next *section, table string) {
	if e.source.pattern != nil && e.source.planned[table] == nil && next.States[table].Differs == "" {
		e.log.Warn("the table was dropped, renamed or excluded; its target keeps its rows and gets no more changes", "table", table)
	}
}

// issueSection returns the split of the next section.
func (e *enumerator) issueSection() (plugin.Split, error) {
	next := e.Next
	next.Brief = next.Changed != nil || len(next.Actions) > 0 || len(next.Kept) > 0 && e.source.changes == Evolve
	e.Tables = next.Tables
	e.Kept = next.Kept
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
	data, err := json.Marshal(next)
	// One subtask reads all sections, so its writers know the definitions of all tables.
	return plugin.Split{ID: fmt.Sprintf("log:%d", e.Section), Data: data, Owner: 1}, err
}

// takeStale returns an incident for each table whose first copy was given up, see reader.giveUp.
func (e *enumerator) takeStale() (out []incident) {
	for _, name := range slices.Sorted(maps.Keys(e.Stale)) {
		out = append(out, incident{Table: name, Missing: true, What: "its columns changed while it was copied"})
	}
	e.Stale = nil
	return out
}
