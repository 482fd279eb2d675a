package cdc

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// rules returns what applies to a table. fixed says that the targets cannot follow schema changes.
func (s *source) rules(task plugin.Task, table string, fixed bool) rules {
	prunable := len(task.Targets().Prunes(table)) > 0
	r := rules{mirror: s.mirror, evolves: s.changes == Evolve && !fixed, ignoresBulk: s.ignoresBulk, prunable: prunable}
	r.overwrites = (task.Overwrites || r.prunable) && s.noResync(task, table) == ""
	return r
}

// noResync returns why a table cannot be copied while the log is read, or "".
func (s *source) noResync(task plugin.Task, table string) string {
	switch t := s.planned[table]; {
	case t == nil:
		return "the job does not have this table"
	case s.stop != nil:
		return "the job ends at a position of the log (stop.mode); submit it again"
	case t.PrimaryKey == nil && !s.matchesRows(task, table):
		return "the table has no key, so its rows would be added a second time; empty the target, remove the table from the job, and add it again"
	}
	return ""
}

// applyIncidents gives the next section the table states that result from the passes and incidents of the last one.
func (e *enumerator) applyIncidents(ctx context.Context, last, next *section, end positionToken) error {
	for _, name := range next.States.names() {
		if s := next.States[name]; s.Pass != 0 && next.From.Pages[name].Done {
			e.finishPass(next, name)
		}
	}
	for _, in := range end.Incidents {
		next.Handled = max(next.Handled, in.Request)
		if e.source.planned[in.Table] == nil {
			continue
		}
		if in.resyncs() && !in.Prune && !in.Edited && e.offersSwap(in.Table) {
			e.log.Warn("the table cannot be resynced", "table", in.Table, "reason", "it has no key, so its old rows cannot be kept")
			continue
		}
		if err := e.reviewOwnership(ctx, next, in); err != nil {
			return err
		}
		if in.Missing && !e.owns(in.Table) && last.owns(in.Table) && !e.source.matchesRows(e.task, in.Table) {
			continue // a pass would add its rows a second time, and the table is out of sync already
		}
		if in.Decision != "" {
			if err := e.decide(ctx, last, next, in, end.Next.Fixed); err != nil {
				return err
			}
			continue
		}
		if in.resyncs() {
			ready, err := e.revive(ctx, next, in.Table)
			if err != nil {
				return err
			}
			if !ready && !in.Edited {
				continue
			}
			in.Change.Copy = in.Change.Copy && ready // otherwise the table is out of sync
		}
		e.applyIncident(last, next, in, end.Next.Fixed)
	}
	e.reviewKeyless(next)
	if next.From.Skip == 0 { // within a transaction, the rows of all its tables are counted
		next.Tables = slices.DeleteFunc(slices.Clone(next.Tables), func(t *record.Schema) bool { return next.failed(t.Table()) })
	}
	return nil
}

// finishPass ends the pass of a table whose rows have all been copied.
func (e *enumerator) finishPass(next *section, table string) {
	before := next.States[table]
	after := before.finished()
	next.States.set(table, after)
	delete(next.From.Pages, table)
	actions := passActions(table, before, after, true)
	e.limitSwap(table, actions)
	next.Actions = append(next.Actions, actions...)
	if before.Cause != "" {
		report.LogStep(e.log, "the table is copied", "table", table, "cause", before.Cause)
	}
}

// applyIncident gives a table its state in the next section, and adds the actions that its target needs.
func (e *enumerator) applyIncident(last, next *section, in incident, fixed bool) {
	name := in.Table
	before := next.States[name]
	at := indexOf(next.Tables, name)
	if at < 0 && !in.Failed && !in.Edited {
		return
	}
	if in.Change.Moved {
		e.noteMoved(next, name)
	}
	r := e.source.rules(e.task, name, fixed)
	if e.owns(name) { // reviewKeyless turns the pass into a reload
		r.overwrites, r.prunable = true, true
	}
	if in.Effect == Rewrites && e.writesNulls(next, name) { // copying it again would erase the values of a dropped column
		r.overwrites = false
	}
	after := before.after(in, r, e.Section+1)
	if after.Failure != "" && before.Failure == "" && at >= 0 {
		after.Target = cmp.Or(last.changedFrom(name), last.Kept[name], next.changedFrom(name), next.Tables[at])
		if next.changedFrom(name) != nil {
			next.Changed = nil
		}
	}
	if in.Cleared && after.Failure == "" {
		next.Actions = append(next.Actions, record.TableAction{Kind: record.Clear, Table: name})
		delete(next.Pieces, name) // the target no longer has what the snapshots contain
	}
	if after.Pass != before.Pass {
		delete(next.From.Pages, name)
	}
	if after.Failure == "" { // the target of a failed table may refuse every statement
		next.Actions = append(next.Actions, passActions(name, before, after, false)...)
	}
	next.States.set(name, after)
	e.logTransition(in, before, after)
}

// logTransition tells the user what an incident has done to the state of its table.
func (e *enumerator) logTransition(in incident, before, after tableState) {
	name := in.Table
	help := advice.Do(advice.Resync, "seikan job resync copies it again")
	if after.Leftover != "" && len(e.task.Targets().Prunes(name)) == 0 && !e.offersSwap(name) {
		help = advice.New("%s; that cannot delete rows from this target, so if the source has lost any, start the job anew into an empty one", help)
	} else if after.Differs == keptRows {
		help = advice.New("%s, without --keep-rows", help).For(advice.Console, "%s", help)
	}
	if why := e.source.noResync(e.task, name); why != "" && !e.offersSwap(name) {
		help = advice.New("%s", advice.Plain(why))
	}
	if in.Misfit {
		help = misfitAdvice
	}
	if in.Effect&Drops != 0 {
		help = advice.New("remove the table from the job, which leaves its rows in the target; if it returns to the source instead, %s", help)
	}
	switch {
	case after.Failure != "" && before.Failure == "":
		help = advice.New("fix the cause; then %s", help)
		if plugin.StoredFailure(after.Failure, after.Parts).Advises(advice.StartOver) {
			help = advice.Text(plugin.StartAnew)
		}
		e.log.Error("the table has failed and gets no more changes; the other tables continue",
			"table", name, "error", after.loggedProblem(), "help", help)
	case after.Differs != before.Differs && e.owns(name) && swapRepairs(after.Differs):
		report.LogStep(e.log, "the table is out of sync until it is copied again", "table", name, "cause", after.Differs)
	case after.Differs != "" && after.Differs != before.Differs:
		e.warnOutOfSync(name, after, help)
	case in.Cleared && after.Failure == "":
		report.LogStep(e.log, "all rows of the table are deleted, as in the source", "table", name, "cause", in.What)
	}
	if after.Pass != 0 && after.Pass != before.Pass && !e.owns(name) {
		report.LogStep(e.log, "copying the table while the job runs", "table", name, "cause", after.Cause, "deletes leftover rows", after.Prune)
	}
}

func (e *enumerator) warnOutOfSync(table string, s tableState, help *advice.Message) {
	if s.Differs == missedChanges {
		e.log.Warn("the table is out of sync: it gets only inserts", "table", table, "cause", s.loggedProblem(), "help", help)
		return
	}
	e.log.Warn("the table is out of sync: it still gets changes, but its target may differ",
		"table", table, "cause", s.loggedProblem(), "help", help)
}

// changedFrom returns the definition that a table has before the change with which the section begins, or nil.
func (s *section) changedFrom(table string) *record.Schema {
	if s.Changed == nil || s.Changed.Schema.Table() != table {
		return nil
	}
	return s.Changed.Before
}

// revive prepares a requested resync: a failed table returns to the log with its present definition. It reports whether the table can be copied.
func (e *enumerator) revive(ctx context.Context, next *section, table string) (ready bool, err error) {
	if why := e.source.noResync(e.task, table); why != "" && !e.owns(table) {
		e.log.Warn("the table cannot be resynced", "table", table, "reason", why)
		return false, nil
	}
	state := next.States[table]
	if state.Failure == "" || indexOf(next.Tables, table) >= 0 {
		return true, nil
	}
	now, err := e.source.capture.Current(ctx, table)
	if _, grows := e.source.capture.(GrowingCapture); grows { // the plan may lack columns that the target has
		now = cmp.Or(next.Holds[table].Source, state.Target, now)
	}
	if err == nil {
		_, err = e.source.db.Prepare(ctx, append(slices.Clip(next.Tables), now))
	}
	if retry.IsPermanent(err) {
		state.Failure, state.Parts = err.Error(), advice.Pack(err)
		next.States.set(table, state)
		e.log.Error("the table cannot be resynced", "table", table, "error", err)
		return false, nil
	}
	if err != nil {
		return false, advice.Errorf("resync table %s: %w", advice.Table(table), err)
	}
	if state.Target != nil {
		now = e.source.keepLikelyExcluded(state.Target, now, e.task.Report)
	}
	next.Tables = append(slices.Clip(next.Tables), now)
	delete(next.Kept, table)
	if state.Target != nil && len(schemadiff.Between(state.Target, now)) > 0 {
		next.keep(state.Target)
	}
	return true, nil
}

// keep records the definition that the target of a table has, unless an older one is recorded.
func (s *section) keep(t *record.Schema) {
	if s.Kept[t.Table()] == nil {
		s.Kept = maps.Clone(s.Kept)
		if s.Kept == nil {
			s.Kept = map[string]*record.Schema{}
		}
		s.Kept[t.Table()] = t
	}
}
