package task

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/outage"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/drift"
)

// plannedDifferences returns the differences of a job's plan for the report of one pipeline. Only the first pipeline gets
// their counts, because report.Join adds those up.
func plannedDifferences(p *plan.Plan, pipeline *plan.Pipeline) []report.Difference {
	out := slices.Clone(p.Differences)
	if pipeline.ID > 1 {
		for i := range out {
			out[i].Count = 0
		}
	}
	return out
}

func (pc *PipelineCoordinator) loadSaveModeDifferences(ctx context.Context) error {
	if pc.cfg.SaveModeDifferences == nil {
		return nil
	}
	differences, err := pc.cfg.SaveModeDifferences(ctx)
	pc.account.planned.Add(differences...)
	return err
}

// differences returns every difference that the pipeline knows of, given its counters.
func (pc *PipelineCoordinator) differences(counters map[string]int64) []report.Difference {
	pc.account.addDifferences(pc.cfg.Task.Differences.Take())
	pc.account.addDifferences(pc.reported.Take())
	return report.Merge(
		pc.account.planned.List(),
		pc.account.found.List(),
		pc.compared.Load().differences,
		rejectedDifferences(counters),
		outOfSyncDifferences(pc.tableStates()),
	)
}

// reportedDifferences adds what changes of the job have left behind. That does not fail a strict job, which no longer writes it.
func (pc *PipelineCoordinator) reportedDifferences(counters map[string]int64) []report.Difference {
	left := leftDifferences(pc.reportedLeftovers())
	return report.Merge(pc.differences(counters), left, keptColumns(pc.cfg.Pipeline), pc.unenforced.List())
}

// tableStates returns the newest states of the source's tables, if it has any.
func (pc *PipelineCoordinator) tableStates() []plugin.TableStatus {
	pc.mu.Lock()
	enumeration := pc.enumeration
	pc.mu.Unlock()
	if enumeration == nil {
		return nil
	}
	return enumeration.reports.states()
}

func rejectedDifferences(counters map[string]int64) (out []report.Difference) {
	for key, n := range counters {
		table, rejected := strings.CutPrefix(key, "DirtyCount#")
		if !rejected || n == 0 {
			continue
		}
		out = append(out, report.Difference{
			Code:   report.RowsRejected,
			Table:  table,
			Count:  n,
			Cause:  "rows were rejected",
			Remedy: rejectedRemedy,
		})
	}
	return out
}

func outOfSyncDifferences(tables []plugin.TableStatus) (out []report.Difference) {
	for _, t := range tables {
		if t.Change != nil {
			out = append(out, drift.Difference(t.Table, t.Change, t.Ignored))
		}
		d := report.Difference{Code: report.OutOfSync, Table: t.Table}.Advise("%s", tableRemedy(t, "seikan job resync"))
		reason := t.Reason
		switch {
		case t.State == plugin.TableOutOfSync:
			d.Cause = "the table is out of sync: it still gets changes, but its target may differ"
		case t.State == plugin.TableFailed:
			d.Cause = "the table has failed, and gets no changes"
		case t.Leftover != "":
			d.Code = report.RowsExtra
			d.Cause = "the target may have rows that the source no longer has, because the resync does not delete"
			reason = t.Leftover
		default:
			continue
		}
		d.Example = truncateText(reason, longestReason) // an error may quote a value
		out = append(out, d)
	}
	return out
}

var rejectedRemedy = advice.Define("%s", advice.New("%s; correct the cause, and retry them or run the job again",
	advice.Do(advice.ViewRejected, "seikan job rejected lists the rows with their errors")).
	For(advice.Console, "correct the cause and retry the rows, or run the job again; discarded rows stay in this report"))

// tableRemedy returns what makes the target of a table equal to the source again. command is the one that resyncs it.
func tableRemedy(t plugin.TableStatus, command string) *advice.Message {
	resync := advice.Do(advice.Resync, "copy the table again with %s", advice.Plain(command))
	remedy := resync
	switch {
	case t.NoResync != "":
		return advice.New("start the job anew into an empty target; the table cannot be resynced: %s", advice.Text(t.NoResync))
	case t.State == plugin.TableFailed && t.Change != nil:
		return advice.Text(drift.Remedy)
	case t.State == plugin.TableFailed && plugin.StoredFailure(t.Reason, t.ReasonParts).Advises(advice.StartOver):
		return advice.Text(plugin.StartAnew)
	case t.Leftover != "" && len(t.Prunes) == 0:
		remedy = advice.New("start the job anew into an empty target, or with env.mirror and exclusive = true if the sink has that option; " +
			"a resync cannot delete rows from this target")
	case t.Leftover != "":
		remedy = advice.New("%s, without --keep-rows", resync).
			For(advice.Console, "%s, and let the copy delete the rows that the source no longer has", resync)
	}
	if t.State == plugin.TableFailed {
		return advice.New("correct the cause, and %s", remedy)
	}
	return remedy
}

// report returns the pipeline's report as of the subtasks' newest answers.
func (pc *PipelineCoordinator) report() report.Report {
	counters, counts := pc.account.totals()
	if pc.liveCounters != nil && !pc.drained.Load() {
		counters = pc.liveCounters()
	}
	p := pc.cfg.Pipeline
	paths := p.Paths()
	excluded := pc.cfg.Plan.NotCompared(p)
	out := report.Report{Differences: pc.reportedDifferences(counters)}
	for i, s := range p.Sinks {
		for k, table := range s.Tables {
			target := plan.Target{Sink: i, Table: k}
			t := countRows(p, paths[target], counters, counts)
			t.Pipeline = p.ID
			t.Sink = s.Action
			t.Table = table.Table
			t.Target = s.TargetName(k)
			pc.describeComparison(target, &t, excluded)
			noteLateStart(&t, p, paths[target], counts)
			noteSkipped(&t, paths[target], counts)
			noteSkippedValues(&t, table, paths[target], counts)
			out.Tables = append(out.Tables, t)
		}
	}
	return out
}

// countRows returns the counts of the sink's table at the end of path.
func countRows(p *plan.Pipeline, path []plan.Step, counters, counts map[string]int64) (t report.Table) {
	names := map[string]bool{}
	for _, step := range path {
		if step.Vertex == 0 {
			t.Read += counters["SourceReceivedCount#"+step.Table]
		}
		t.Filtered += counts[countKey(filteredRows, step)]
		t.Rejected += counts[countKey(rejectedRows, step)]
		names[step.Table] = true
	}
	// The counters have the rejected rows of all vertices under one name. What counts does not explain is the source's,
	// or the only sink's.
	for name := range names {
		unexplained := counters["DirtyCount#"+name]
		for vertex := 1; vertex < p.SinkVertex(len(p.Sinks)); vertex++ {
			unexplained -= counts[countKey(rejectedRows, plan.Step{Vertex: vertex, Table: name})]
		}
		t.Rejected += max(unexplained, 0)
	}
	sink := path[len(path)-1]
	if len(p.Sinks) > 1 {
		t.Written = counts[countKey(writtenRows, sink)]
		t.Deleted = counts[countKey(deletedRows, sink)]
		return t
	}
	t.Written = counters["SinkWriteCount#"+sink.Table]
	t.Deleted = counters["SinkDeletes#"+sink.Table]
	return t
}

const (
	// storeReportEvery is how long new counts wait to be stored, because the state store is not meant for metrics.
	storeReportEvery = 30 * time.Second
	// firstReportAfter spares a short batch job any report but its last.
	firstReportAfter = time.Second
	// storeReportWithin limits how long the state store may take, and reportGrace how long after the attempt was stopped.
	storeReportWithin = time.Minute
	reportGrace       = 2 * time.Second
)

// storeReports stores the report until ctx ends: at the start, after the first checkpoint and after one with other differences, and at
// intervals.
func (pc *PipelineCoordinator) storeReports(ctx context.Context) {
	if pc.cfg.StoreReport == nil {
		return
	}
	if !pc.cfg.Plan.Env.Streaming {
		select {
		case <-ctx.Done():
		case <-time.After(firstReportAfter):
		}
	}
	failing := outage.Log{To: pc.cfg.Log, Tolerate: 1, What: "cannot store the report of the run; retrying"}
	ticker := time.NewTicker(storeReportEvery)
	defer ticker.Stop()
	for first := true; ctx.Err() == nil; first = false {
		pc.reviewLeftovers(ctx)
		r := pc.report()
		err := pc.storeReport(ctx, r)
		failing.Note(ctx, err)
		pc.awaitNewReport(ctx, ticker.C, r.Differences, first || err != nil)
	}
}

// awaitNewReport returns at a tick, or after a checkpoint with other differences than the stored ones. If the stored
// report is provisional, any checkpoint will do.
func (pc *PipelineCoordinator) awaitNewReport(ctx context.Context, tick <-chan time.Time, stored []report.Difference, provisional bool) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick:
			return
		case <-pc.checkpointed:
			pc.reviewLeftovers(ctx)
			counters, _ := pc.account.totals()
			if provisional || !slices.EqualFunc(stored, pc.reportedDifferences(counters), report.Difference.Repeats) {
				return
			}
		}
	}
}

// storeLastReport stores the report of an attempt that has ended, even if ctx has.
func (pc *PipelineCoordinator) storeLastReport(ctx context.Context) {
	if pc.cfg.StoreReport == nil {
		return
	}
	if err := pc.storeReport(ctx, pc.report()); err != nil {
		pc.cfg.Log.Warn("the stored report of the run is not up to date", "error", err)
	}
}

// storeReport stores a report, unless the cluster cannot store reports yet or a later attempt has begun. It outlasts
// ctx for a moment, because the outcome of an interrupted write is unknown.
func (pc *PipelineCoordinator) storeReport(ctx context.Context, r report.Report) error {
	if reflect.DeepEqual(pc.storedReport.Load(), &r) { // thousands of idle jobs would keep the leader busy with queries
		return nil
	}
	pc.storedReport.Store(nil)
	storing, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeReportWithin)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(reportGrace, cancel) })
	defer stop()
	err := pc.cfg.StoreReport(storing, r)
	if err == nil {
		pc.storedReport.Store(&r)
	}
	if errors.Is(err, state.ErrUpgrading) || errors.Is(err, state.ErrConflict) {
		return nil
	}
	return err
}

// unstartedReportWithin limits how long ReportUnstarted waits for the state store.
const unstartedReportWithin = 5 * time.Second

// ReportUnstarted stores what the plan, the save modes and the checkpoint say about a pipeline that has ended before its
// coordinator ran. It keeps the report that an earlier attempt of the run has stored. Errors are only logged.
func (e Environment) ReportUnstarted(ctx context.Context, cfg CoordinatorConfig) {
	ctx, cancel := context.WithTimeout(ctx, unstartedReportWithin)
	defer cancel()
	pc := NewPipelineCoordinator(cfg)
	err := CatchPanic(cfg.Log, func() error { // nothing here may keep the pipeline from being settled
		if err := pc.loadSaveModeDifferences(ctx); err != nil {
			return err
		}
		return e.Jobs.SaveFirstReport(ctx, cfg.Task.JobID, int64(cfg.Pipeline.ID), pc.report())
	})
	if err != nil && !errors.Is(err, state.ErrUpgrading) {
		cfg.Log.Info("the run may have no report", "reason", err)
	}
}
