package task

import (
	"context"
	"time"

	"seikan/engine/foundation/failpoint"
	"seikan/engine/plugin"
)

// endRun follows the last commit of a pipeline whose source has ended.
func (pc *PipelineCoordinator) endRun(ctx context.Context) (err error) {
	defer func() { pc.discardRefused(ctx, err) }()
	if err := CatchPanic(pc.cfg.Log, func() error { return pc.complete(ctx) }); err != nil {
		return err
	}
	if err := CatchPanic(pc.cfg.Log, func() error { return pc.switchTargets(ctx) }); err != nil {
		return err
	}
	pc.finishSinks(ctx)
	pc.acknowledgeEnd(ctx)
	if pc.cfg.Delivered != nil {
		failpoint.Point("delivered.before")
		err = pc.finishDeliveries(ctx)
		failpoint.Point("delivered.after")
	} else {
		err = pc.finishFullCopy(ctx)
	}
	if err == nil && pc.cfg.AcceptSchemas != nil {
		err = pc.cfg.AcceptSchemas(ctx, pc.cfg.Delivered != nil && pc.cfg.Manifest.Checkpoint > 0)
	}
	return err
}

// endCutover follows the last commit of a pipeline whose source has caught up.
func (pc *PipelineCoordinator) endCutover(ctx context.Context) error {
	if err := CatchPanic(pc.cfg.Log, func() error { return pc.cutOver(ctx) }); err != nil {
		return err
	}
	pc.finishSinks(ctx)
	return nil
}

// complete follows the last commit of a pipeline. A strict job fails before a Completer can publish its rows.
func (pc *PipelineCoordinator) complete(ctx context.Context) error {
	pc.compareTargets(ctx)
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := pc.checkStrict(ctx); err != nil {
		return err
	}
	if err := pc.completeSinks(ctx); err != nil {
		return err
	}
	return pc.checkStrict(ctx)
}

// completeSinks lets the sinks do what must follow all rows.
func (pc *PipelineCoordinator) completeSinks(ctx context.Context) error {
	for i, s := range pc.sinks() {
		for _, g := range s.Groups() {
			completer, ok := g.Joined.(plugin.Completer)
			if !ok {
				continue
			}
			if err := completer.Complete(ctx, pc.task(s.Action)); err != nil {
				return pc.atSink(inVertex(s.Action, handlingRows(err)), i)
			}
		}
	}
	return nil
}

// finishSinks tells the sinks that the pipeline has finished. The job does not wait for them for long.
func (pc *PipelineCoordinator) finishSinks(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	for _, s := range pc.sinks() {
		for _, g := range s.Groups() {
			finisher, ok := g.Joined.(plugin.Finisher)
			if !ok {
				continue
			}
			if err := finisher.Finished(ctx, pc.task(s.Action)); err != nil {
				pc.cfg.Log.Info("the job's bookkeeping could not be removed from its target", "sink", s.Action, "error", err)
			}
		}
	}
}
