package hazard

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/incremental"
	"seikan/engine/plugin/savemode"
)

const saveModeKey = "data_save_mode"

// ReportAppends reports that a run adds rows which the target of a table may have already, or leaves that to a Watch of the rows.
// It follows the save modes of that table, once per job, so the rows of the run itself do not count. reruns may be nil.
func ReportAppends(ctx context.Context, p *plan.Pipeline, sink *plan.SinkNode, table int, reruns *Reruns, task plugin.Task) {
	t := sink.Tables[table]
	if readsAgain(p) && t.OnAppend != nil && t.CountedSink != nil && !replaces(ctx, t) { // the sink has a key that it does not use, which says more
		if found, err := countedAppending(ctx, t, task); err == nil && found.HasRows {
			t.OnAppend(ctx, task)
			return
		}
	}
	if reruns == nil || !keepsRepeats(sink, table) || task.Differences == nil { // rejected rows are meant to accumulate
		return
	}
	at := place{p, plan.Target{Sink: slices.Index(p.Sinks, sink), Table: table}}
	if reruns.restoresUnknown {
		reportUnknownRestore(ctx, sink, table, task)
	} else {
		reruns.guard.reportLeftRows(ctx, sink, table, task)
	}
	logUnknown(ctx, task.Log, reruns.report(ctx, at, task))
}

// reportUnknownRestore reports that a table may have rows of the run that was to be restored.
func reportUnknownRestore(ctx context.Context, sink *plan.SinkNode, table int, task plugin.Task) {
	if !appends(ctx, sink, table) {
		return
	}
	if found, err := appending(ctx, sink.Tables[table], task); err == nil && !found.HasRows {
		return
	}
	task.Report(report.Difference{
		Code:   report.RowsRepeated,
		Table:  sink.Tables[table].Table,
		Cause:  "the job to restore is not in the state and has started from the beginning, so rows that it had written are there twice",
		Remedy: "in that case, remove the repeated rows from the target",
		Strict: report.PassesStrict,
	})
}

// reportLeftRows reports that a table may get the rows of an unfinished run again, unless the user has agreed to that.
func (g *Guard) reportLeftRows(ctx context.Context, sink *plan.SinkNode, table int, task plugin.Task) {
	if g.found == nil || g.Intent.Confirmed {
		return
	}
	for _, t := range g.found.targets {
		if t.left == nil || t.sink != sink || !slices.Contains(t.group.Tables, table) || !keepsOldRows(ctx, sink, table) {
			continue
		}
		task.Report(report.Difference{
			Code:   report.RowsRepeated,
			Table:  sink.Tables[table].Table,
			Cause:  "an earlier run did not finish and has left rows in the target, so those that this run reads again are there twice",
			Remedy: "delete the duplicates; after the next failure, restore the run instead of starting a new one",
			Strict: report.PassesStrict,
		}.Counted("job %s of %s", shown(t.left.JobID), shownTime(t.left.began)))
	}
}

func (h *Reruns) report(ctx context.Context, at place, task plugin.Task) error {
	isReplaced := replaces(ctx, at.table())
	watches := h.watches && at.isWatchable() && (!isReplaced || h.guard.Intent.Copy)
	isSuspected := !isReplaced && slices.ContainsFunc(h.since(at), func(run rerun) bool { return run.SameSource })
	if !watches && !isSuspected {
		return nil
	}
	found, err := appending(ctx, at.table(), task)
	if found.KeepsOne {
		return nil
	}
	own := appended{InFiles: found.CountsFiles}
	if watches {
		own.Target = at.identify(h.sinks)
		own.Location = at.location(ctx)
	}
	if isEmpty := isReplaced || (err == nil && !found.HasRows); !isEmpty {
		if !watches {
			own.Earlier = slices.DeleteFunc(slices.Clone(h.since(at)), func(run rerun) bool { return !run.SameSource })
		} else if err := h.lookBack(ctx, at, found, task, &own); err != nil {
			return err
		}
	}
	proven := slices.IndexFunc(own.Earlier, func(run rerun) bool { return run.sameFiles })
	if proven >= 0 || (!watches && len(own.Earlier) > 0) {
		run := own.Earlier[max(proven, 0)]
		isCertain := run.sameFiles && found.HasRows && !run.hasShrunk
		if isCertain && own.Carried && own.Before != unknownSize {
			isCertain = own.areKept(ctx, found, task, 0)
		}
		task.Report(run.difference(at, found, isCertain))
		own.Earlier = nil
	}
	if !watches {
		return nil
	}
	return at.store(ctx, h.guard.Jobs, h.guard.JobID, own)
}

// readsAgain reports whether a new run of a pipeline reads its source from the beginning.
func readsAgain(p *plan.Pipeline) bool {
	traits := p.Source.Source.Traits()
	return !traits.OnlyNew && !traits.Consumes && !traits.Unbounded
}

// mayReadAll reports whether a pipeline is a batch that reads its whole source, at least if the job has no position yet.
func mayReadAll(env plan.Env, p *plan.Pipeline) bool {
	traits := p.Source.Source.Traits()
	return !env.Streaming && !traits.Consumes && !traits.Unbounded
}

func replaces(ctx context.Context, t plan.SinkTable) bool {
	return t.DataReplacer != nil && len(t.DataReplacer.Replaces(ctx)) > 0
}

// keepsRepeats reports whether the plan says that a table gets a second row if one is written again. That is not known of a hosted sink.
func keepsRepeats(sink *plan.SinkNode, table int) bool {
	t := sink.Tables[table]
	merges := t.MergingSink != nil && len(t.MergingSink.MergeKey()) > 0
	return t.TablePreparer != nil && sink.Factory.Hosted == nil && sink.Appends(table) && !merges
}

// appends reports whether a table gets its rows in addition to the old ones.
func appends(ctx context.Context, sink *plan.SinkNode, table int) bool {
	return keepsRepeats(sink, table) && !replaces(ctx, sink.Tables[table])
}

// keepsOldRows reports whether a table appends, and is not known to be empty.
func keepsOldRows(ctx context.Context, sink *plan.SinkNode, table int) bool {
	if !appends(ctx, sink, table) {
		return false
	}
	rows, err := countRows(ctx, sink.Tables[table])
	return err != nil || rows > 0
}

func appendsAny(ctx context.Context, sink *plan.SinkNode) bool {
	for table := range sink.Tables {
		if appends(ctx, sink, table) {
			return true
		}
	}
	return false
}

func appending(ctx context.Context, t plan.SinkTable, task plugin.Task) (plugin.Appending, error) {
	if t.AppendingSink != nil {
		found, err := t.AppendingSink.Appending(ctx)
		if found.Count == nil && t.CountedSink != nil {
			found.Count = t.CountedSink.CountTarget
		}
		if t.CountedSink == nil || !errors.Is(err, errors.ErrUnsupported) {
			return found, err
		}
	}
	return countedAppending(ctx, t, task)
}

func countedAppending(ctx context.Context, t plan.SinkTable, task plugin.Task) (plugin.Appending, error) {
	if t.CountedSink == nil {
		return plugin.Appending{}, errors.ErrUnsupported
	}
	rows, err := t.CountedSink.CountTarget(ctx, task, 1)
	return plugin.Appending{HasRows: err == nil && rows > 0, Count: t.CountedSink.CountTarget}, err
}

// difference fails a strict job only if the repetition is certain, and the job does not ask to append.
func (r *rerun) difference(at place, found plugin.Appending, isCertain bool) report.Difference {
	sink, t := at.node(), at.table()
	hasSaveMode := sink.Factory.Spec.Find(saveModeKey) != nil
	asksToAppend := hasSaveMode && t.Options.Given(saveModeKey) && t.Options.String(saveModeKey) == savemode.AppendData
	d := report.Difference{
		Code:  report.RowsRepeated,
		Table: t.Table,
		Cause: "an earlier run has added rows of the same source to the target, so those that this run reads again are there twice",
	}
	if !isCertain || asksToAppend {
		d.Strict = report.PassesStrict
	}
	if r.sameFiles {
		d.Cause = "an earlier run has added the rows of the same files to the target, and this run adds them again"
	} else if r.hasEqualRows {
		d.Cause = "an earlier run has added the same rows to the target, and this run adds them again"
	}
	mayBeNew := (r.ChangedFiles || r.OtherQuery || !r.SameSource) && !r.sameRows
	if asksToAppend && mayBeNew {
		d.Origin = report.Chosen
	}
	d = d.Advise("%s", r.remedy(at, found, mayBeNew && !asksToAppend))
	if r.Finished.IsZero() { // only the target knows the run
		return d.Counted("job %s", shown(r.Job))
	}
	return d.Counted("job %s of %s", shown(r.Job), shownTime(r.Finished))
}

// remedy is for a difference. mayDeclareNew indicates that the rows may be new, and that the job does not say so yet.
func (r *rerun) remedy(at place, found plugin.Appending, mayDeclareNew bool) *advice.Message {
	if at.pipeline.Source.Source.Traits().OnlyNew {
		return advice.New("if no other job writes the target, %s; otherwise, remove the repeated rows from it", advice.Text(incremental.StartOver))
	}
	t := at.table()
	hasSaveMode := at.node().Factory.Spec.Find(saveModeKey) != nil
	remedy := advice.New("to get each row once, write each run to a new target")
	add := func(other *advice.Message) { remedy = advice.New("%s; %s", remedy, other) }
	if r.SameNames && !r.OtherQuery && at.pipeline.Source.Factory.Spec.Find("discovery_mode") != nil {
		remedy = advice.New("to read only new files from now on, start with a new target and %s", advice.Set("discovery_mode", "new"))
	}
	if mayDeclareNew && hasSaveMode {
		add(advice.New("if each run reads only new rows, %s", advice.Set(saveModeKey, savemode.AppendData).InSink()))
	}
	if t.DataReplacer != nil && hasSaveMode && !found.Unreplaceable {
		if t.KeyedSink != nil && t.CountedSink != nil {
			add(advice.New("to update rows, give the target a unique key and %s", advice.Do(advice.ChooseKey, "name it in the sink")))
		}
		add(advice.New("to replace all rows, %s", advice.Do(advice.Replace, "set data_save_mode = DROP_DATA in the sink")))
	}
	return remedy
}
