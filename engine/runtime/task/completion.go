package task

import (
	"context"
	"time"

	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/reporting"
)

// endRun follows the last commit of a pipeline whose source has ended.
func (pc *PipelineCoordinator) endRun(ctx context.Context) (err error) {
	defer func() { pc.discardRefused(ctx, err) }()
	if err := fault.CatchPanic(pc.cfg.Log, func() error { return pc.complete(ctx) }); err != nil {
		return err
	}
	if err := fault.CatchPanic(pc.cfg.Log, func() error { return pc.switchTargets(ctx) }); err != nil {
		return err
	}
	if err := pc.keepSplits(ctx, checkpoint.Enumeration{Done: true}); err != nil { // the ledgers are about to forget the run
		return err
	}
	pc.appends.Store(ctx, pc.cfg.jobs, pc.Task(""))
	pc.finishSinks(ctx)
	pc.acknowledgeEnd(ctx)
	pc.closeEarlierRows(ctx)
	left, err := pc.cfg.Revision.Finish(ctx)
	if err == nil {
		err = reporting.CheckStrict(pc.cfg.Plan.Env, left)
	}
	if err == nil {
		err = pc.account.CheckRepeats()
	}
	if err == nil && pc.cfg.AcceptSchemas != nil {
		err = pc.cfg.AcceptSchemas(ctx, pc.cfg.Delivered != nil && pc.cfg.Manifest.Checkpoint > 0)
	}
	return err
}

// endCutover follows the last commit of a pipeline whose source has caught up.
func (pc *PipelineCoordinator) endCutover(ctx context.Context) error {
	if err := fault.CatchPanic(pc.cfg.Log, func() error { return pc.cfg.cutover.Run(ctx, pc, pc.account) }); err != nil {
		return err
	}
	pc.finishSinks(ctx)
	return nil
}

// complete follows the last commit of a pipeline. A strict job fails before a Completer can publish its rows.
func (pc *PipelineCoordinator) complete(ctx context.Context) error {
	pc.account.CompareTargets(ctx)
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := pc.account.CheckStrict(ctx); err != nil {
		return err
	}
	if err := pc.CompleteSinks(ctx); err != nil {
		return err
	}
	return pc.account.CheckStrict(ctx)
}

// CompleteSinks lets the sinks do what must follow all rows.
func (pc *PipelineCoordinator) CompleteSinks(ctx context.Context) error {
	for i, s := range pc.Sinks() {
		for _, g := range s.Groups() {
			completer := g.Completer
			if completer == nil {
				continue
			}
			if err := completer.Complete(ctx, pc.Task(s.Action)); err != nil {
				return pc.SinkError(handlingRows(err), i)
			}
		}
	}
	return nil
}

// finishSinks tells the sinks that the pipeline has finished. The job does not wait for them for long.
func (pc *PipelineCoordinator) finishSinks(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	for _, s := range pc.Sinks() {
		for _, g := range s.Groups() {
			finisher := g.Finisher
			if finisher == nil {
				continue
			}
			if err := finisher.Finished(ctx, pc.Task(s.Action)); err != nil {
				pc.cfg.Log.Info("the job's bookkeeping could not be removed from its target", "sink", s.Action, "error", err)
			}
		}
	}
}
