package task

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/foundation/notekey"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/readiness"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/revision"
)

// SaveModes prepares the targets of a run, unless its hazard.Guard refuses the run.
func (e Environment) SaveModes(ctx context.Context, p *plan.Plan, identity plugin.Task, allowed func() error) (err error) {
	guard := e.Guard
	if guard == nil {
		if guard, err = hazard.OfRun(ctx, e.Jobs, e.Blobs, p, identity.JobID); err != nil {
			return err
		}
	}
	err = guard.Admit(ctx, identity, allowed, func(task plugin.Task) error { return e.prepareTargets(ctx, guard, p, task, allowed) })
	if failed, ok := errors.AsType[*hazard.SinkError](err); ok {
		return atPreparedSink(failed.Err, p, failed.Pipeline, failed.Sink)
	}
	if refusal, ok := errors.AsType[hazard.Hazard](err); ok {
		return atPreparedSink(err, p, refusal.Pipeline, refusal.Sink)
	}
	return err
}

// atPreparedSink adds to an error that it comes from one of sinksToPrepare, or from the source that this sink has asked.
func atPreparedSink(err error, p *plan.Plan, pipeline *plan.Pipeline, s *plan.SinkNode) error {
	first := p.FirstVertex(pipeline.ID)
	if readiness.IsOfSource(err) {
		return located(inVertex(pipeline.Source.Action, err), first, pipeline, 0)
	}
	vertex := pipeline.SinkVertex(slices.Index(sinksToPrepare(p, pipeline), s))
	return located(placeOf(s).Mark(inVertex(s.Action, err)), first, pipeline, vertex) // the sink of rejected rows is no vertex
}

// prepareTargets is the function SaveModes, after it has prepared the targets that a changed job file gives to the job's tables.
func (e Environment) prepareTargets(
	ctx context.Context, guard *hazard.Guard, p *plan.Plan, identity plugin.Task, allowed func() error,
) error {
	if err := e.prepareChangedTargets(ctx, p, identity, allowed); err != nil {
		return err
	}
	if err := revision.AlterBeforeRun(ctx, revision.Config{Jobs: e.Jobs, Blobs: e.Blobs, Plan: p, Task: identity}, allowed); err != nil {
		return err
	}
	return SaveModes(ctx, guard, p, identity, allowed)
}

func (e Environment) prepareChangedTargets(ctx context.Context, p *plan.Plan, identity plugin.Task, allowed func() error) error {
	manifests, err := checkpoint.NewestManifests(ctx, e.Jobs, e.Blobs, identity.JobID)
	if err != nil {
		return err
	}
	modes := revision.SaveModes{CheckRestore: checkRestore}
	modes.Apply = func(ctx context.Context, s *plan.SinkNode, tables map[int]bool, task plugin.Task) error {
		return e.prepareWaiting(ctx, s, tables, task, allowed)
	}
	for _, m := range manifests {
		if m.Pipeline > len(p.Pipelines) {
			continue
		}
		pipeline := p.Pipelines[m.Pipeline-1]
		cfg := revision.Config{Jobs: e.Jobs, Blobs: e.Blobs, Plan: p, Pipeline: pipeline, Task: identity, Manifest: m}
		r, err := revision.Load(ctx, cfg)
		if err != nil {
			return err
		}
		for i, s := range pipeline.Sinks {
			if !hasSaveModes(s) {
				continue
			}
			if err := r.PrepareTargets(ctx, i, modes); err != nil {
				return atPreparedSink(err, p, pipeline, s)
			}
		}
	}
	return nil
}

// prepareWaiting applies the save modes of some tables of a sink, once for the revision of task.
func (e Environment) prepareWaiting(
	ctx context.Context, s *plan.SinkNode, waiting map[int]bool, task plugin.Task, allowed func() error,
) error {
	for _, g := range s.Groups() {
		var tables []int
		for index, i := range g.Tables {
			if waiting[i] {
				tables = append(tables, index)
			}
		}
		err := applyInChunks(ctx, task, tables, false, func(ctx context.Context, tables []int) error {
			if err := prepareTables(ctx, s, g, task, tables, allowed, nil); err != nil {
				return err
			}
			if err := e.Jobs.AddSaveModeDifferences(ctx, task.JobID, int64(task.Pipeline), task.Differences.Take()); err != nil {
				return err
			}
			names := make([]string, len(tables))
			for i, index := range tables {
				names[i] = s.Tables[g.Tables[index]].Table
			}
			return e.Jobs.MarkSaveMode(ctx, task.JobID, notekey.PreparedAgain(s.SaveModeKey(), task.Revision), names...)
		})
		if err != nil {
			return err
		}
	}
	return nil
}
