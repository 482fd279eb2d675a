package revision

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/record"
)

// Files, messages and the rows of a history table keep the values of their time. So a run that upserts them after a later period may put
// old values in place of new ones. That is assumed of every source that cannot prove the opposite.

// olderPeriod describes a run that follows one of a later period.
type olderPeriod struct {
	later  string                // the ID of the run with the latest period
	before map[plan.Target]int64 // the rows of each target that upserts, or unknownRows
}

const unknownRows = -1

// periodLead is how long before the time of its period a run may start, because a date has no zone.
const periodLead = 48 * time.Hour

// timeOfPeriod returns the time by which the periods of a job are ordered, or the zero time if the parameters name none.
func timeOfPeriod(values map[string]string) time.Time {
	const limit = time.DateTime + "-07:00"
	for _, form := range [][2]string{
		{time.DateTime, values[job.RunDate] + " " + values[job.RunTime]},
		{limit, values[job.PeriodEnd]},
		{limit, values[job.PeriodStart]},
		{time.DateOnly, values[job.RunDate]},
	} {
		if at, err := time.Parse(form[0], form[1]); err == nil {
			return at
		}
	}
	return time.Time{}
}

// beginOlderPeriod sets r.older. It must precede the first row of the attempt.
func (r *Revision) beginOlderPeriod(ctx context.Context) error {
	later, err := r.runOfLaterPeriod(ctx)
	if err != nil || later == "" {
		return err
	}
	targets := r.targetsSharedByPeriods(ctx)
	r.older = olderPeriod{later: later, before: map[plan.Target]int64{}}
	for _, shared := range targets {
		if r.mayHaveVersions(ctx, shared) {
			r.older.before[shared.at] = r.countRows(ctx, shared.at)
		}
	}
	return nil
}

// sharedTarget is a target that the runs of all periods upsert.
type sharedTarget struct {
	at     plan.Target
	source string   // the name of its table there
	key    []string // change.Route.KeyColumns
}

// versionsWithin limits the scan of mayHaveVersions.
const versionsWithin = 30 * time.Second

// mayHaveVersions reports whether the source has older rows with the key of a target, or cannot tell.
func (r *Revision) mayHaveVersions(ctx context.Context, shared sharedTarget) bool {
	p := r.cfg.Pipeline
	if p.Source.HistorySource == nil {
		return true
	}
	var columns []string
	if derivation := p.Sinks[shared.at.Sink].Tables[shared.at.Table].Derivation; derivation != nil {
		for _, column := range shared.key {
			columns = append(columns, derivation.CopyOf(column))
		}
	}
	if slices.Contains(columns, "") {
		columns = nil
	}
	limited, cancel := context.WithTimeout(ctx, versionsWithin)
	defer cancel()
	has, err := p.Source.HistorySource.MayHaveVersions(limited, shared.source, columns)
	if err != nil {
		r.cfg.Task.Log.Debug("the source does not tell whether it has older versions of its rows", "error", err)
	}
	return has || err != nil
}

// targetsSharedByPeriods returns the targets in which the rows of different periods may replace each other.
func (r *Revision) targetsSharedByPeriods(ctx context.Context) (targets []sharedTarget) {
	p := r.cfg.Pipeline
	if p.Source == nil || !r.cfg.Plan.RowsVary() {
		return nil
	}
	for _, t := range r.after.Tables {
		for i, route := range t.Routes {
			at := p.Targets(t.Name)[i]
			table := p.Sinks[at.Sink].Tables[at.Table]
			hasDatedKey := slices.ContainsFunc(table.Schema.Columns, func(c record.Column) bool {
				return c.Type.Kind.Temporal() && slices.Contains(route.KeyColumns, c.Name)
			})
			if route.Overwrites && !route.Variable && !hasDatedKey && !replacesRows(ctx, table) {
				targets = append(targets, sharedTarget{at: at, source: t.Name, key: route.KeyColumns})
			}
		}
	}
	return targets
}

// runOfLaterPeriod returns the ID of the finished run with the latest period, if that follows the one of this run and no backfill
// is about to load it again.
func (r *Revision) runOfLaterPeriod(ctx context.Context) (id string, _ error) {
	jobs := r.cfg.Jobs
	own, err := jobs.ParametersOfRun(ctx, r.cfg.Task.JobID)
	latest := timeOfPeriod(own.Values())
	if err != nil || latest.IsZero() {
		return "", err
	}
	name, file, err := jobs.IdentityOfRun(ctx, r.cfg.Task.JobID)
	if err != nil {
		return "", err
	}
	for run, err := range jobs.EachRun(ctx, name, file, state.FinishedRuns, state.WritingRuns) {
		if err != nil {
			return "", err
		}
		if run.Submitted.Before(latest.Add(-periodLead)) {
			break
		}
		parameters, err := jobs.ParametersOfRun(ctx, run.ID)
		if err != nil {
			return "", err
		}
		if at := timeOfPeriod(parameters.Values()); at.After(latest) && maps.Equal(withoutPeriod(own), withoutPeriod(parameters)) {
			id, latest = run.ID, at
		}
	}
	if id == "" {
		return "", nil
	}
	saved, err := jobs.SavedJob(ctx, name)
	if err != nil && !errors.Is(err, state.ErrNotFound) {
		return "", err
	}
	if saved.Backfill.Status == state.BackfillRunning && saved.Origin.Backfill && saved.Backfill.To >= latest.Format(time.DateOnly) {
		return "", nil
	}
	return id, nil
}

func withoutPeriod(parameters state.Parameters) map[string]string {
	values := parameters.Values()
	maps.DeleteFunc(values, func(name, _ string) bool { return slices.Contains(job.StartVariables, name) })
	return values
}

func (r *Revision) countRows(ctx context.Context, at plan.Target) int64 {
	sink := r.cfg.Pipeline.Sinks[at.Sink]
	counted := sink.Tables[at.Table].CountedSink
	if counted == nil {
		return unknownRows
	}
	rows, err := counted.CountTarget(ctx, r.coordinator.Task(sink.Action), 0)
	if err != nil {
		return unknownRows
	}
	return rows
}

// finishOlderPeriod reports the targets of r.older, unless their sizes show that the run has replaced no row of another period. The
// values may be equal, so a strict job does not fail.
func (r *Revision) finishOlderPeriod(ctx context.Context) {
	for at, before := range r.older.before {
		sinks := r.cfg.Pipeline.Sinks
		sink := sinks[at.Sink]
		table := sink.Tables[at.Table].Table
		written := r.account.Counters()["SinkWriteCount#"+table] / int64(len(sinks))
		after := r.countRows(ctx, at)
		hasOnlyAdded := before != unknownRows && after >= before+written
		if written == 0 || before == 0 || hasOnlyAdded {
			continue
		}
		if others, isKnown := r.writtenByOtherPeriods(ctx, sink.Action, table); isKnown && after == others+written {
			continue
		}
		r.account.Unenforced.Report(r.cfg.Task.Log, report.Difference{
			Code:    report.ValuesChanged,
			Table:   table,
			Cause:   "the rows of an older period were upserted after those of a later one, so their values may have replaced newer ones",
			Remedy:  "run the later periods again in their order, as a backfill up to today does",
			Example: "job " + r.older.later,
		})
	}
}
