package cdc

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// A swap is a reload (reload.go) into staging targets, which replace the old ones when the table has been read. To the writers
// it is a pass whose actions have Targets. An interrupted swap is abandoned and begins again, so it never repeats a row.
//
// For targets that only append (appended.go), a swap is the one repair. The job swaps them by itself only if it owns them: they
// were empty when it first read the table, or a user has asked for a resync that deletes. It gives them up as soon as a swap
// could delete anything else (tally.go) or has an obstacle. The table is then out of sync instead of repaired.

// clearers returns the targets of a table if the job may swap them, else nil.
func (e *enumerator) clearers(table string) []plugin.Clearer {
	if !e.source.swaps || e.source.planned[table] == nil {
		return nil
	}
	return e.task.Targets().Clearers(table)
}

// swapTargets returns the record.TableAction.Targets of a table, or "" if the job may not swap it.
func (e *enumerator) swapTargets(table string) string {
	return strings.Join(plugin.ClearableNames(e.clearers(table)), ", ")
}

func (e *enumerator) owns(table string) bool { return e.Owned[table] != "" }

// own records the present targets of a table as the job's.
func (e *enumerator) own(table string) {
	if e.Owned == nil {
		e.Owned = map[string]string{}
	}
	e.Owned[table] = e.swapTargets(table)
}

// mayOwn reports whether a table has targets that only append, and that the job may swap.
func (e *enumerator) mayOwn(table string) bool {
	return e.clearers(table) != nil && e.source.appends(e.task, e.source.planned[table])
}

// ownIfEmpty is called before a table is read.
func (e *enumerator) ownIfEmpty(ctx context.Context, table string) {
	if e.owns(table) || !e.mayOwn(table) || !e.source.db.Exact() {
		return
	}
	for _, target := range e.clearers(table) {
		if rows, err := target.CountRows(ctx); rows > 0 || err != nil { // the user may only write
			return
		}
	}
	e.own(table)
}

// canSwap asks the targets of a table whether they can be swapped now, and remembers the answer for TableReport.
func (e *enumerator) canSwap(ctx context.Context, table string) (bool, error) {
	delete(e.swappable, table)
	targets := e.clearers(table)
	if targets == nil || !e.source.db.Exact() {
		return false, nil
	}
	for _, target := range targets {
		var obstacle plugin.Obstacle
		err := retry.Outage(e.log).Do(ctx, func() (err error) {
			obstacle, err = target.SwapObstacle(ctx)
			return err
		})
		if retry.IsPermanent(err) {
			obstacle.Reason = err.Error()
		} else if err != nil {
			return false, err
		}
		if obstacle.Exists() {
			report.LogStep(e.log, "the target of a table without a key is not swapped", "table", table, "reason", obstacle.Reason)
			return false, nil
		}
	}
	e.swappable[table] = true
	return true, nil
}

// findSwappable finds the append-only tables that a request could swap, after a restart.
func (e *enumerator) findSwappable(ctx context.Context) error {
	for name := range e.source.planned {
		if e.owns(name) || !e.mayOwn(name) {
			continue
		}
		if _, err := e.canSwap(ctx, name); err != nil {
			return err
		}
	}
	return nil
}

// offersSwap reports whether a resync that deletes would swap the targets of an append-only table.
func (e *enumerator) offersSwap(table string) bool {
	return (e.owns(table) || e.swappable[table]) && e.mayOwn(table)
}

// disown gives up the targets of a table. If the table depends on a swap, it is out of sync.
func (e *enumerator) disown(next *section, table string) {
	if !e.owns(table) {
		return
	}
	delete(e.Owned, table)
	delete(e.Sent, table)
	if e.source.planned[table] == nil || e.source.matchesRows(e.task, table) { // it has left the job, or has a key now
		return
	}
	state := next.States[table]
	why := cmp.Or(state.Reload, state.Cause, state.Deferred)
	if _, stale := e.Stale[table]; stale {
		why = interruptedCopy
		delete(e.Stale, table)
	}
	if why == "" {
		return
	}
	state.Deferred = ""
	next.States.set(table, state)
	e.applyIncident(next, next, incident{Table: table, Differs: true, What: why}, false)
}

// disownChanged gives up the targets that the job no longer has or may no longer swap, as after a restore without mirror.
func (e *enumerator) disownChanged(next *section) {
	for _, name := range slices.Sorted(maps.Keys(e.Owned)) {
		if !e.mayOwn(name) || e.Owned[name] != e.swapTargets(name) {
			e.disown(next, name)
		}
	}
}

// reviewOwnership decides, before an incident is applied, whether the job owns the targets of its table.
func (e *enumerator) reviewOwnership(ctx context.Context, next *section, in incident) error {
	name := in.Table
	requested := in.resyncs() && in.Prune && !in.Change.Foreign && e.mayOwn(name)
	switch {
	case requested:
	case !e.owns(name) || in.Failed:
		return nil
	case in.Edited:
		_, err := e.canSwap(ctx, name) // a request may still swap it
		e.disown(next, name)
		return err
	case in.Effect&Drops != 0 || e.keepsDroppedValues(next, name):
		e.disown(next, name)
		return nil
	}
	able, err := e.canSwap(ctx, name)
	if mayReload := in.Effect != 0 || in.Missing; able && requested {
		e.Sent.set(name, tally{Waived: true})
	} else if able && mayReload {
		able, err = e.mayBeginSwap(ctx, name)
	}
	if able {
		e.own(name)
	} else if err == nil {
		e.disown(next, name)
	}
	return err
}

// keepsDroppedValues reports whether the targets of a table keep the values of a column that the source has dropped.
func (e *enumerator) keepsDroppedValues(next *section, table string) bool {
	return next.Holds[table].OwnColumns || e.writesNulls(next, table)
}

// reviewLoads handles the append-only tables that have just been read. It abandons a swap that could delete foreign rows, and
// asks for a swap after an interrupted first copy.
func (e *enumerator) reviewLoads(ctx context.Context, next *section) error {
	for _, name := range e.Reading {
		state := next.States[name]
		_, stale := e.Stale[name]
		swapping := state.Swap != ""
		if !e.mayOwn(name) || (swapping && stale) { // such a swap begins again
			continue
		}
		loaded := e.loadedRows(name)
		able, err := e.canSwap(ctx, name)
		if able && swapping {
			able, err = e.mayEndSwap(ctx, name, state.Pass)
		}
		switch {
		case err != nil:
			return err
		case !e.owns(name):
		case !able:
			e.disown(next, name)
			if swapping { // the old target lacks the inserts that the snapshot contains
				delete(next.Pieces, name)
			}
		case stale:
			delete(e.Stale, name)
			state.Reload = interruptedCopy
			next.States.set(name, state)
			e.Sent.set(name, tally{Min: loaded, Max: loaded, Partial: true})
		default:
			e.Sent.set(name, tally{Min: loaded, Max: loaded})
		}
	}
	return nil
}

// beginReload lets a section stage or empty the targets of a table that is about to be read again.
func (e *enumerator) beginReload(ctx context.Context, next *section, table string) (err error) {
	old := next.States[table]
	state := tableState{Reload: old.Reload, Deferred: old.Deferred, Unaligned: old.Unaligned}
	swaps := e.owns(table)
	if !e.owns(table) && e.source.planned[table].PrimaryKey == nil {
		if swaps, err = e.canSwap(ctx, table); err != nil {
			return err
		}
	}
	action := record.TableAction{Kind: record.Clear, Table: table}
	if swaps {
		state.Pass, state.Prune = e.Section+1, true
		state.Cause, state.Swap = state.Reload, e.swapTargets(table)
		action = record.TableAction{Kind: record.BeginPass, Table: table, Pass: state.Pass, Targets: state.Swap}
		report.LogStep(e.log, "copying the table into a staging target", "table", table, "cause", state.Reload)
	} else {
		report.LogStep(e.log, "emptying the target, and copying the table", "table", table, "cause", state.Reload)
	}
	// A pass that was turned into this reload may have the same number.
	next.Actions = slices.DeleteFunc(next.Actions, func(a record.TableAction) bool { return a.Table == table && a.Kind == record.BeginPass })
	next.Actions = append(next.Actions, action)
	next.States.set(table, state)
	return nil
}
