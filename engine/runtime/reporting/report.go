package reporting

import (
	"context"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/schemadrift"
	"seikan/engine/runtime/fault"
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

// LoadSaveModeDifferences adds the differences that the save modes have found.
func (a *Account) LoadSaveModeDifferences(ctx context.Context) error {
	if a.cfg.SaveModeDifferences == nil {
		return nil
	}
	differences, err := a.cfg.SaveModeDifferences(ctx)
	a.Planned.Add(differences...)
	return err
}

// differences returns every difference that the pipeline knows of, given its counters.
func (a *Account) differences(counters map[string]int64) []report.Difference {
	a.addDifferences(a.cfg.Plan.LateDifferences.Take())
	a.addDifferences(a.Reported.Take())
	return report.Merge(
		a.withoutDisproved(a.Planned.List()),
		a.withoutDisproved(a.found.List()),
		a.compared.Load().differences,
		rejectedDifferences(counters, a.cfg.Plan.Env.Dirty),
		outOfSyncDifferences(a.coordinator.TableStates()),
	)
}

// reportedDifferences adds what changes of the job have left behind. That does not fail a strict job, which no longer writes it.
func (a *Account) reportedDifferences(counters map[string]int64) []report.Difference {
	left := a.cfg.Leftovers.LeftDifferences()
	return report.Merge(a.differences(counters), left, keptColumns(a.cfg.Pipeline), a.Unenforced.List())
}

func rejectedDifferences(counters map[string]int64, budget plan.Dirty) (out []report.Difference) {
	remedy := rejectedRemedy
	if !budget.AllowsAny() {
		remedy = notKeptRemedy
	}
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
			Remedy: remedy,
		})
	}
	return out
}

func outOfSyncDifferences(tables []plugin.TableStatus) (out []report.Difference) {
	for _, t := range tables {
		if t.Change != nil {
			out = append(out, schemadrift.Difference(t.Table, t.Change, t.Ignored))
		}
		d := report.Difference{Code: report.OutOfSync, Table: t.Table}.Advise("%s", TableRemedy(t, "seikan job resync"))
		reason := t.Reason
		switch {
		case t.State == plugin.TableOutOfSync && t.OnlyInserts:
			d.Cause = "the table is out of sync: it has no key, so it gets only inserts"
			if t.NoResync != "" {
				d = d.Advise("give the table a key, which in MongoDB is _id in the schema, and start the job anew into an empty target")
			}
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
		d.Example = fault.Truncate(reason, fault.LongestReason) // an error may quote a value
		out = append(out, d)
	}
	return out
}

var (
	viewRejected = advice.Do(advice.ViewRejected, "seikan job rejected lists the rows with their errors")

	// A second run is no remedy: it repeats the other rows in a target without a key.
	rejectedRemedy = advice.Define("%s", advice.New(
		"%s; correct the cause, and retry them if a database has refused them, or else copy only the missing rows", viewRejected).
		For(advice.Console, "correct the cause and retry the rows if a database has refused them, or else copy only the missing rows; "+
			"discarded rows stay in this report"))

	// The reports of release 0.3.0 have this text.
	_ = advice.Define("%s; correct the cause, and retry them or run the job again", viewRejected)

	// A job that allows no rejected rows keeps none.
	notKeptRemedy = advice.Define("correct the row or the column that the error names, or %s to skip such rows",
		advice.Set("dirty.max-count", "").Worded("set env.dirty.max-count"))

	// Stored reports have this text.
	_ = advice.Define("correct the row that the error names, or %s to skip such rows",
		advice.Set("dirty.max-count", "").Worded("set env.dirty.max-count"))
)

// TableRemedy returns what makes the target of a table equal to the source again. command is the one that resyncs it.
func TableRemedy(t plugin.TableStatus, command string) *advice.Message {
	resync := advice.Do(advice.Resync, "copy the table again with %s", advice.Plain(command))
	remedy := resync
	switch {
	case t.NoResync != "":
		return advice.New("start the job anew into an empty target; the table cannot be resynced: %s", advice.Text(t.NoResync))
	case t.State == plugin.TableFailed && t.Change != nil:
		return advice.Text(schemadrift.Remedy)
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

// Report returns the pipeline's report as of the subtasks' newest answers.
func (a *Account) Report() report.Report {
	counters, counts := a.totals()
	if a.LiveCounters != nil && !a.drained.Load() {
		counters = a.LiveCounters()
	}
	p := a.cfg.Pipeline
	paths := p.Paths()
	excluded := a.cfg.Plan.NotCompared(p)
	out := report.Of(a.markAnnounced(a.reportedDifferences(counters)))
	out.Hosted = p.HostedPlugins()
	for i, s := range p.Sinks {
		for k, table := range s.Tables {
			target := plan.Target{Sink: i, Table: k}
			t := countRows(p, paths[target], counters, counts)
			t.Pipeline = p.ID
			t.Sink = s.Action
			t.Table = table.Table
			t.Target = s.TargetName(k)
			a.describeComparison(target, &t, excluded)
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
		t.Filtered += counts[CountKey(FilteredRows, step)]
		t.Rejected += counts[CountKey(RejectedRows, step)]
		names[step.Table] = true
	}
	// The counters have the rejected rows of all vertices under one name. What counts does not explain is the source's,
	// or the only sink's.
	for name := range names {
		unexplained := counters["DirtyCount#"+name]
		for vertex := 1; vertex < p.SinkVertex(len(p.Sinks)); vertex++ {
			unexplained -= counts[CountKey(RejectedRows, plan.Step{Vertex: vertex, Table: name})]
		}
		t.Rejected += max(unexplained, 0)
	}
	sink := path[len(path)-1]
	if len(p.Sinks) > 1 {
		t.Written = counts[CountKey(WrittenRows, sink)]
		t.Deleted = counts[CountKey(DeletedRows, sink)]
		return t
	}
	t.Written = counters["SinkWriteCount#"+sink.Table]
	t.Deleted = counters["SinkDeletes#"+sink.Table]
	return t
}

// keptColumns describes the dropped columns that the approvals of a batch run leave in its targets.
func keptColumns(p *plan.Pipeline) (out []report.Difference) {
	for _, d := range p.Drifts() {
		for _, c := range d.Target.Columns {
			if !d.Approved || d.Applied.Target.Index(c.Name) >= 0 {
				continue
			}
			if d.Change.ErasesDropped {
				out = append(out, schemadrift.Erased(d.Source.Table(), c.Name))
				continue
			}
			out = append(out, report.Difference{
				Code:   report.SchemaDiffers,
				Table:  d.Source.Table(),
				Column: c.Name,
				Cause:  "the source has dropped the column, and the approval leaves its earlier values in the target",
				Remedy: "drop the column in the target if you do not need these values",
			})
		}
	}
	return out
}
