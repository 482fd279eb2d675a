package task

import (
	"context"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/reporting"
)

// SaveModes prepares the tables of every sink, once per job. A recorded save mode is not run again after a
// restore; as long as it is not recorded, no row has been written. allowed is called before each one, because a
// process that was paused must not start what another may have done since. (Invariant 8)
func SaveModes(ctx context.Context, guard *hazard.Guard, p *plan.Plan, identity plugin.Task, allowed func() error) error {
	jobs := guard.Jobs
	if err := noteSchemaChanges(ctx, jobs, p, identity); err != nil {
		return err
	}
	fresh := reporting.NewFreshTables()
	for _, pipeline := range p.Pipelines {
		reruns := guard.Reruns(ctx, p, pipeline, identity.Log)
		if err := saveModesOf(ctx, jobs, p, pipeline, identity, allowed, fresh, reruns); err != nil {
			return err
		}
		reruns.NoteRoutes(ctx, pipeline, identity.Log)
	}
	identity.Notes = jobs.Notes(identity.JobID)
	if err := reporting.ProbeTargets(ctx, p, identity, fresh); err != nil && ctx.Err() == nil {
		identity.Log.Info("cannot note which targets are empty, so they are not counted", "reason", err)
	}
	return ctx.Err()
}

// SaveModesOf is SaveModes for one pipeline. Each attempt of a source that finds its tables begins with it, because
// there may be new ones.
func SaveModesOf(ctx context.Context, jobs *state.Jobs, p *plan.Plan, pipeline *plan.Pipeline, identity plugin.Task, allowed func() error) error {
	return saveModesOf(ctx, jobs, p, pipeline, identity, allowed, nil, nil)
}

func saveModesOf(
	ctx context.Context, jobs *state.Jobs, p *plan.Plan, pipeline *plan.Pipeline, identity plugin.Task, allowed func() error,
	fresh *reporting.FreshTables, reruns *hazard.Reruns,
) error {
	if err := reporting.CheckStrict(p.Env, p.Differences); err != nil { // before anything is deleted
		return err
	}
	identity.Pipeline = pipeline.ID
	identity.Log = p.Announced.Filter(identity.Log)
	identity.Notes = jobs.Notes(identity.JobID)
	identity.Differences = nil // those of dirty.sink are only logged
	identity.Prepared = preparedBefore(jobs, pipeline, identity)
	for _, s := range sinksToPrepare(p, pipeline) {
		task := identity
		task.Parallelism, task.Action = pipeline.Parallelism, s.Action
		if s != p.Dirty {
			task.Differences = new(report.Set)
		}
		task.Emptied = func(table string) { fresh.Add(s, table, true) }
		err := followDrifts(ctx, pipeline, s, task, allowed)
		if err == nil {
			err = saveModesOfSink(ctx, jobs, p.Env, pipeline, s, task, allowed, fresh, reruns)
		}
		if err != nil {
			return atPreparedSink(err, p, pipeline, s)
		}
	}
	return nil
}

// sinksToPrepare returns the sinks whose tables are prepared with a pipeline.
func sinksToPrepare(p *plan.Plan, pipeline *plan.Pipeline) []*plan.SinkNode {
	if pipeline.ID == 1 && p.Dirty != nil {
		return append(slices.Clip(pipeline.Sinks), p.Dirty)
	}
	return pipeline.Sinks
}

// HasSaveModes says whether SaveModes has anything to do.
func HasSaveModes(p *plan.Plan) bool {
	for _, pipeline := range p.Pipelines {
		if len(pipeline.Drifts()) > 0 || slices.ContainsFunc(sinksToPrepare(p, pipeline), hasSaveModes) {
			return true
		}
	}
	return false
}

// hasSaveModes is also true for a sink without save modes whose target is counted, because only a table that SaveModes
// records is known to have no rows of the run yet. See reporting.ProbeTargets.
func hasSaveModes(s *plan.SinkNode) bool {
	return slices.ContainsFunc(s.Tables, func(t plan.SinkTable) bool {
		prepares := t.TablePreparer != nil
		counts := t.CountedSink != nil
		return prepares || t.MayErase() || (counts && t.Destination != nil)
	})
}

// tablesPerSaveMode is how many tables of a group are prepared and recorded together.
const tablesPerSaveMode = 50

// saveModesOfSink prepares the tables of a sink whose save modes are not recorded yet, and records them.
func saveModesOfSink(
	ctx context.Context, jobs *state.Jobs, env plan.Env, p *plan.Pipeline, s *plan.SinkNode, task plugin.Task,
	allowed func() error, fresh *reporting.FreshTables, reruns *hazard.Reruns,
) error {
	if !hasSaveModes(s) {
		return nil
	}
	sink := s.SaveModeKey()
	done, err := jobs.SaveModesDone(ctx, task.JobID, sink)
	if err != nil {
		return err
	}
	if err := checkRestore(ctx, s, task, done); err != nil {
		return err
	}
	for _, g := range s.Groups() {
		var waiting []int
		for index, i := range g.Tables {
			if _, prepared := done[s.Tables[i].Table]; !prepared {
				waiting = append(waiting, index)
			}
		}
		apply := func(ctx context.Context, tables []int) error {
			if err := allowed(); err != nil {
				return err
			}
			if err := announceDeletions(ctx, s, g, task, tables); err != nil {
				return err
			}
			names := make([]string, len(tables))
			for i, index := range tables {
				names[i] = s.Tables[g.Tables[index]].Table
				fresh.Add(s, names[i], false)
			}
			err := prepareRecorded(ctx, jobs, p, s, names, task, func(task plugin.Task) error {
				failpoint.Point("savemode.before")
				err := prepareTables(ctx, s, g, task, tables, allowed, fresh)
				failpoint.Point("savemode.after")
				return err
			})
			if err != nil {
				return err
			}
			for _, index := range tables {
				hazard.ReportAppends(ctx, p, s, g.Tables[index], reruns, task)
			}
			found := task.Differences.Take()
			if err := jobs.AddSaveModeDifferences(ctx, task.JobID, int64(task.Pipeline), found); err != nil {
				return err
			}
			if err := jobs.MarkSaveMode(ctx, task.JobID, sink, names...); err != nil {
				return err
			}
			return reporting.CheckStrict(env, found) // before further tables are emptied, and before any pipeline writes
		}
		preparer := g.JoinedPreparer
		concurrent := preparer != nil && preparer.PreparesConcurrently()
		if err := applyInChunks(ctx, task, waiting, concurrent, apply); err != nil {
			return err
		}
	}
	return nil
}

// applyInChunks calls apply for tablesPerSaveMode tables at a time. If concurrent is set, the chunks after the first
// one run in parallel.
func applyInChunks(ctx context.Context, task plugin.Task, tables []int, concurrent bool, apply func(context.Context, []int) error) error {
	rest, restCtx := errgroup.WithContext(ctx)
	rest.SetLimit(max(task.Parallelism, 1))
	for i, chunk := range slices.Collect(slices.Chunk(tables, tablesPerSaveMode)) {
		if i > 0 && concurrent {
			rest.Go(func() error { return fault.CatchPanic(task.Log, func() error { return apply(restCtx, chunk) }) })
			continue
		}
		if err := apply(ctx, chunk); err != nil {
			return err
		}
	}
	return rest.Wait()
}

// prepareTables applies the save modes of some tables of a group, together if its sink can do that.
func prepareTables(
	ctx context.Context, s *plan.SinkNode, g plan.SinkGroup, task plugin.Task, tables []int, allowed func() error,
	fresh *reporting.FreshTables,
) error {
	if err := keepColumns(ctx, s, g, task, tables); err != nil {
		return err
	}
	if preparer := g.JoinedPreparer; preparer != nil {
		return preparer.PrepareTables(ctx, task, tables, allowed)
	}
	for _, index := range tables {
		t := s.Tables[g.Tables[index]]
		preparer := t.TablePreparer
		if preparer == nil {
			continue
		}
		if err := allowed(); err != nil {
			return err
		}
		task.Created = func() { fresh.AddCreated(s, t.Table) }
		if err := preparer.PrepareTable(ctx, task); err != nil {
			return advice.Errorf("prepare %s: %w", strings.TrimSpace("table "+t.Table), err)
		}
	}
	return nil
}

// keepColumns applies the rule for upserts that lack columns, before the save modes change anything.
func keepColumns(ctx context.Context, s *plan.SinkNode, g plan.SinkGroup, task plugin.Task, tables []int) error {
	if task.Redefined { // the writers will find other columns
		return nil
	}
	for _, index := range tables {
		t := &s.Tables[g.Tables[index]]
		if err := t.KeepColumns(ctx, task, plan.Upsert{Input: t.Schema}); err != nil {
			return advice.Errorf("prepare %s: %w", strings.TrimSpace("table "+t.Table), err)
		}
	}
	return nil
}
