package cdc

import (
	"context"
	"fmt"
	"maps"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// turn makes what follows a section of the log.
func (e *enumerator) turn(ctx context.Context, ended plugin.Split) error {
	var end place
	if err := decode(ended.At.Token, &end, "position", ended.ID); err != nil {
		return err
	}
	var last section
	if err := decode(ended.Data, &last, "data", ended.ID); err != nil {
		return err
	}
	last.restoreDefaults()
	next := last
	next.From, next.Changed = place{Offset: end.Offset, Skip: end.Skip, Omitted: end.Omitted}, nil
	if e.s.changes == Evolve { // the target has got the columns of last.Tables
		next.Kept = nil
	}
	switch t := end.Next; {
	case t == nil || t.Stopped:
		e.Stopped = true
		return nil
	case t.Passed:
		if next.Pieces = nil; next.CopyAgain {
			return e.copyAgain(ctx, &next)
		}
	case t.Tables:
		next.Pieces = nil
		e.outdated = e.s.pattern != nil && next.delivers(e.s.Tables()) // the reader knows of tables that the plan lacks
		return e.regroup(ctx, &next)
	case t.Schema != nil:
		restoreDefaults(t.Schema)
		if ready, err := e.change(&next, t); !ready || err != nil {
			e.Paused = &ended
			return err
		}
	}
	e.Next, e.Paused = &next, nil
	return nil
}

// change gives a table other columns from the next section on. ready is false if the job has to wait.
func (e *enumerator) change(next *section, t *turn) (ready bool, err error) {
	if t.SameRow { // the rows still fit the target, so no policy stops the job
		if next.Tables = replace(next.Tables, t.Schema); e.s.changes == Evolve {
			next.Changed = t
		}
		return true, nil
	}
	before := next.Tables[t.Table]
	name := before.Table()
	log := e.task.Log
	switch e.s.changes {
	case Freeze:
		return false, plugin.Permanent(fmt.Errorf("the columns of table %s have changed (%s), and schema-changes.policy is freeze: restore the job with evolve, to change the target as well, or with discard, to keep it as it is", name, t.described()))
	case Pause:
		if log != nil {
			log.Warn("the columns of a table have changed, and the job waits: stop it with a savepoint, and restore it with schema-changes.policy = evolve or discard", "table", name, "change", t.described())
		}
		return false, nil
	case Discard:
		if log != nil {
			log.Warn("the columns of a table have changed, and the target keeps its own (schema-changes.policy = discard)", "table", name, "change", t.described())
		}
		next.Kept = maps.Clone(next.Kept)
		if next.Kept == nil {
			next.Kept = map[string]*record.Schema{}
		}
		if next.Kept[name] == nil {
			next.Kept[name] = before
		}
	case Evolve:
		next.Changed = t
	}
	next.Tables = replace(next.Tables, t.Schema)
	if next.Pieces[name] != nil { // the table was being read while its columns changed, perhaps without the new ones
		next.Pieces = maps.Clone(next.Pieces)
		delete(next.Pieces, name)
		if log != nil {
			log.Warn("the columns of a table have changed while it was read: some of its changes may be written twice", "table", name)
		}
	}
	return true, nil
}

// regroup continues with the tables that the job has now. New ones are read first.
func (e *enumerator) regroup(ctx context.Context, next *section) error {
	var tables, added []*record.Schema
	for _, t := range next.Tables {
		if indexOf(e.s.Tables(), t.Table()) >= 0 && !next.From.omits(t.Table()) {
			tables = append(tables, t)
		}
	}
	for _, t := range e.s.Tables() {
		if indexOf(tables, t.Table()) < 0 {
			tables, added = append(tables, t), append(added, t)
		}
	}
	next.Tables, next.From.Omitted = tables, nil
	if len(added) == 0 {
		e.Next = next
		return nil
	}
	if _, err := e.s.db.Prepare(ctx, tables); err != nil {
		return fmt.Errorf("add tables to the log of the database: %w", err)
	}
	return e.readBefore(ctx, next, added)
}
