package task

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/readiness"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/reporting"
)

// Past is what a run takes over from earlier runs. The zero Past is that of a new job.
type Past struct {
	Version    change.Version // that has written the targets
	Resumes    bool           // the run continues from a checkpoint, so it prepares only the targets that Version lacks
	StartsOver bool           // the run may alter any target before the save modes
}

// maxDryProblems is the number of problems after which a dry run leaves out the remaining tables.
const maxDryProblems = 20

// DryRun is SaveModes without the writes. It returns errors for what a run would certainly fail at, and warnings for what it
// may fail at. The plan must not be run afterwards.
func DryRun(ctx context.Context, p *plan.Plan, past Past, log *slog.Logger) conf.Diagnostics {
	return new(dryRun).run(ctx, p, past, log)
}

// LenientDryRun is DryRun with errors only for the targets that do not answer or are readiness.Unusable.
func LenientDryRun(ctx context.Context, p *plan.Plan, past Past, log *slog.Logger) conf.Diagnostics {
	d := dryRun{lenient: true}
	return d.run(ctx, p, past, log)
}

func (d *dryRun) run(ctx context.Context, p *plan.Plan, past Past, log *slog.Logger) conf.Diagnostics {
	differences := new(report.Set)
	for _, pipeline := range p.Pipelines {
		d.prepared, d.altered = past.targets(p, pipeline)
		for _, s := range sinksToPrepare(p, pipeline) {
			task := plugin.Task{DryRun: true, Pipeline: pipeline.ID, Action: s.Action, Parallelism: pipeline.Parallelism,
				Attempt: 1, Completes: true, Log: log, Now: time.Now}
			if s != p.Dirty {
				task.Differences = differences
			}
			task.Doubts = func(err error) { d.doubt(s, err) }
			d.sink(ctx, s, task)
			d.afterSQL = d.afterSQL || slices.ContainsFunc(s.Tables, hasCustomSQL)
		}
	}
	if err := reporting.CheckStrict(p.Env, report.Merge(slices.Concat(p.Differences, differences.Take()))); err != nil {
		d.problems.AddErr(p.Env.Raw.Pos, err)
		d.problems[len(d.problems)-1].Warning = d.lenient
	}
	return append(d.problems, d.doubts...)
}

func hasCustomSQL(t plan.SinkTable) bool { return t.Options.Raw().Lookup("custom_sql") != nil }

// targets returns the tables of a pipeline whose save modes a run skips, and those that it alters before the save modes.
func (past Past) targets(p *plan.Plan, pipeline *plan.Pipeline) (prepared, altered map[*plan.SinkTable]bool) {
	prepared, altered = map[*plan.SinkTable]bool{}, map[*plan.SinkTable]bool{}
	if p.Dirty != nil {
		prepared[&p.Dirty.Tables[0]] = past.Resumes
	}
	drifted := map[string]bool{}
	for _, d := range pipeline.Drifts() {
		drifted[d.Source.Table()] = d.Applied != nil && len(d.Applied.Changes) > 0
	}
	last := change.Last{Store: change.InApproval, Version: past.Version.OfPipeline(pipeline.ID)}
	for _, steps := range change.Decide(last, p.VersionOf(pipeline), change.Run{}) {
		if steps.Kind == change.Removed {
			continue
		}
		for k, target := range pipeline.Targets(steps.Table) {
			table, route := &pipeline.Sinks[target.Sink].Tables[target.Table], steps.Routes[k]
			prepared[table] = prepared[table] || (past.Resumes && route.Continues)
			altered[table] = altered[table] || past.StartsOver || route.Alter || drifted[steps.Table]
		}
	}
	return prepared, altered
}

// dryRun collects the problems of the targets.
type dryRun struct {
	prepared, altered map[*plan.SinkTable]bool // of the present pipeline, see Past.targets
	problems, doubts  conf.Diagnostics
	lenient           bool
	afterSQL          bool // the custom_sql of an earlier sink may have changed any target
}

// doubt adds a warning once, although a table may be prepared twice.
func (d *dryRun) doubt(s *plan.SinkNode, err error) {
	problem := diagnose(s, s.Tables[0], err, true)
	problem.Warning = true
	if len(d.doubts) < maxDryProblems && !hasMessage(d.doubts, problem.Message) {
		d.doubts = append(d.doubts, problem)
	}
}

func hasMessage(problems conf.Diagnostics, message string) bool {
	return slices.ContainsFunc(problems, func(p conf.Diagnostic) bool { return p.Message == message })
}

func (d *dryRun) sink(ctx context.Context, s *plan.SinkNode, task plugin.Task) {
	for _, g := range s.Groups() {
		waiting := map[bool][]int{} // by whether they are altered first
		for index, i := range g.Tables {
			t := &s.Tables[i]
			if t.DryPreparer != nil && !d.prepared[t] {
				waiting[d.altered[t]] = append(waiting[d.altered[t]], index)
			}
		}
		for _, altered := range []bool{false, true} {
			task.Redefined = altered
			for tables := range slices.Chunk(waiting[altered], tablesPerSaveMode) {
				if !d.tables(ctx, s, g, task, tables) {
					return
				}
			}
		}
	}
}

// tables prepares some tables of a group, and reports whether the other tables of the sink are worth trying.
func (d *dryRun) tables(ctx context.Context, s *plan.SinkNode, g plan.SinkGroup, task plugin.Task, tables []int) bool {
	err := fault.CatchPanic(task.Log, func() error { return prepareTables(ctx, s, g, task, tables, ctx.Err, nil) })
	if err == nil {
		return true
	}
	certain := retry.IsPermanent(err) && ctx.Err() == nil
	if certain && len(tables) > 1 { // the sink has stopped at the first problem
		return !slices.ContainsFunc(tables, func(index int) bool { return !d.tables(ctx, s, g, task, []int{index}) })
	}
	problem := diagnose(s, s.Tables[g.Tables[tables[0]]], err, certain)
	if certain && !readiness.IsUnusable(err) {
		problem.Warning = d.lenient || d.afterSQL
	}
	if concernsSink := hasMessage(d.problems, problem.Message); concernsSink {
		return false
	}
	d.problems = append(d.problems, problem)
	return certain && len(d.problems) < maxDryProblems
}

// diagnose places the error of a table, whose sink is a plugin.DryPreparer, in the job file.
func diagnose(s *plan.SinkNode, t plan.SinkTable, err error, certain bool) conf.Diagnostic {
	warning := !certain && !t.DryPreparer.CheckNeedsTarget()
	if warning {
		err = advice.Errorf("the target was not checked: %w", err)
	}
	var found conf.Diagnostics
	found.AddErr(t.Options.Pos(), err)
	problem := found[0]
	problem.Warning = warning
	if !certain {
		problem.Cause = fmt.Errorf("%w", err) // comparable, whatever err is
	}
	problem.Plugin = "sink/" + s.Factory.Spec.Name
	if solvable, ok := errors.AsType[readiness.Solvable](err); ok {
		problem.Statement = strings.Join(solvable.Statements, "; ")
		problem.Help = problem.Statement
	}
	return problem
}
