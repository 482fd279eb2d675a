package revision

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// alterer carries out change.RouteSteps.Alter for the targets of a pipeline.
type alterer struct {
	pipeline *plan.Pipeline
	log      *slog.Logger
	// accepts reports whether apply can change the columns of a target, and its key.
	accepts func(plan.SinkTable) (columns, key bool)
	// apply returns a permanent error if the target refuses the change.
	apply func(ctx context.Context, at plan.Target, name string, alteration *record.SchemaChange) error
	// allowed is called before each apply, and ends the work with an error.
	allowed func() error
	// report takes the columns that keep another type.
	report func(report.Difference)
}

// alterTargets gives old targets the columns and keys that the new version writes. It returns why targets have refused that, by
// table of the source.
func (a alterer) alterTargets(ctx context.Context, steps []change.Steps) (map[string]error, error) {
	p := a.pipeline
	refusals := map[string]error{}
	for _, route := range routesOf(p, steps) {
		if !route.Alter {
			continue
		}
		sink := p.Sinks[route.Sink]
		t := sink.Tables[route.Table]
		columns, key := a.accepts(t)
		if !columns {
			continue
		}
		if !route.Rekey || !key {
			route.Was.KeyColumns = route.Is.KeyColumns
		}
		source := p.Source.WithExcluded(p.Source.Tables[route.source])
		alteration, otherTypes := alterationOf(source, t.Schema, route.Was, route.Is)
		for _, column := range otherTypes {
			a.report(keptType(t.Table, column))
		}
		if err := a.allowed(); err != nil {
			return nil, err
		}
		err := a.apply(ctx, route.Target, route.Is.TargetName, alteration)
		if err != nil && !retry.IsPermanent(err) {
			return nil, advice.Errorf("%s: %w", advice.Vertex(sink.Action), err)
		}
		if err != nil {
			a.log.Warn("the target cannot follow the changed job", "target", route.Is.TargetName, "error", err)
			refusals[steps[route.source].Table] = err
		}
	}
	return refusals, nil
}

func keptType(table, column string) report.Difference {
	return report.Difference{
		Code:   report.SchemaDiffers,
		Table:  table,
		Column: column,
		Cause:  "the changed job gives the column a type that may not hold its old values, so the target keeps its type",
		Remedy: "start the job anew into a new target",
	}
}

// AlterBeforeRun adapts the existing targets to a version that is stored with cursors or in the approval. It precedes the save
// modes. Those stores get the new version later, so a run that fails here leaves the work to the next one. allowed is called
// before each change of a target. Of cfg, only the fields that describe the whole job are used.
func AlterBeforeRun(ctx context.Context, cfg Config, allowed func() error) error {
	for _, stepsOf := range []func(context.Context, Config) (map[int][]change.Steps, error){stepsFromCursors, stepsFromApproval} {
		byPipeline, err := stepsOf(ctx, cfg)
		if err != nil {
			return err
		}
		for _, id := range slices.Sorted(maps.Keys(byPipeline)) {
			task := cfg.Task
			task.Pipeline = id
			task.Revision = "@" + task.JobID
			task.Differences = new(report.Set)
			// After a refusal, the save modes or the writer fail if the rows do not fit.
			if _, err := throughSinks(cfg.Plan.Pipelines[id-1], task, allowed).alterTargets(ctx, byPipeline[id]); err != nil {
				return err
			}
			if err := cfg.Jobs.AddSaveModeDifferences(ctx, task.JobID, int64(id), task.Differences.Take()); err != nil {
				return err
			}
		}
	}
	return nil
}

// throughSinks returns an alterer for targets that the save modes have not prepared yet, and that may be missing.
func throughSinks(p *plan.Pipeline, task plugin.Task, allowed func() error) alterer {
	a := alterer{pipeline: p, log: task.Log, allowed: allowed, report: task.Report}
	a.accepts = func(t plan.SinkTable) (columns, key bool) { return altersTable(t), true }
	a.apply = func(ctx context.Context, at plan.Target, name string, alteration *record.SchemaChange) error {
		sink := p.Sinks[at.Sink]
		task.Action = sink.Action
		err := sink.Tables[at.Table].TableAlterer.AlterTable(ctx, task, alteration)
		if err != nil && !retry.IsPermanent(err) {
			return fmt.Errorf("alter %s: %w", name, err)
		}
		return err
	}
	return a
}

func altersTable(t plan.SinkTable) bool {
	return t.TableAlterer != nil
}

// alterRestored is alterTargets through writers, for an attempt that continues from a checkpoint.
func (r *Revision) alterRestored(ctx context.Context, found func(report.Difference)) (refusals map[string]error, _ error) {
	w := alteringWriters{cfg: r.cfg, revision: r.id, groups: map[int][]plan.SinkGroup{}, open: map[[2]int]plugin.ResolvedWriter{}}
	defer w.close()
	a := alterer{pipeline: r.cfg.Pipeline, log: r.cfg.Task.Log, apply: w.alter, allowed: func() error { return nil }, report: found}
	a.accepts = func(t plan.SinkTable) (columns, key bool) {
		if t.KeyedSink == nil { // files and topics take any rows
			return false, false
		}
		staged := !r.cfg.Plan.Env.Streaming && replacesRows(ctx, t)
		schemaless := t.SchemalessSink != nil
		return !staged, !schemaless
	}
	return a.alterTargets(ctx, r.steps)
}

// alteringWriters are writers that get no rows, only schema changes.
type alteringWriters struct {
	cfg      Config
	revision string                           // see plugin.Task
	groups   map[int][]plan.SinkGroup         // by sink
	open     map[[2]int]plugin.ResolvedWriter // by sink and group
}

// alter applies a change to a target, if its sink can.
func (a alteringWriters) alter(ctx context.Context, target plan.Target, _ string, alteration *record.SchemaChange) error {
	s := a.cfg.Pipeline.Sinks[target.Sink]
	if a.groups[target.Sink] == nil {
		a.groups[target.Sink] = s.Groups()
	}
	groups := a.groups[target.Sink]
	g := slices.IndexFunc(groups, func(g plan.SinkGroup) bool { return slices.Contains(g.Tables, target.Table) })
	key := [2]int{target.Sink, g}
	if a.open[key].Writer == nil {
		task := a.cfg.Task
		task.Action = s.Action
		task.Revision = a.revision
		task.Differences = a.cfg.Plan.LateDifferences
		task.Dirty = func(_ context.Context, row plugin.DirtyRow) error { return retry.Permanent(row.Err) }
		w, err := groups[g].Joined.Writer(ctx, task, make([][]plugin.State, len(groups[g].Tables)))
		if err != nil {
			return err
		}
		a.open[key] = plugin.ResolveWriter(w)
	}
	changer := a.open[key].SchemaChanger
	if changer == nil {
		return nil
	}
	err := changer.ChangeSchema(ctx, slices.Index(groups[g].Tables, target.Table), alteration)
	if err != nil { // a writer is of no use after an error
		err = errors.Join(err, a.open[key].Writer.Close())
		delete(a.open, key)
	}
	return err
}

func (a alteringWriters) close() {
	for _, w := range a.open {
		_ = w.Writer.Close() // each change is done when ChangeSchema returns
	}
}
