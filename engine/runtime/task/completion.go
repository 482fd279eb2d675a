package task

import (
	"context"
	"fmt"
	"time"

	"seikan/engine/plugin"
)

// complete follows the last commit of a pipeline. A strict job fails before a Completer can publish its rows.
func (pc *PipelineCoordinator) complete(ctx context.Context) error {
	pc.compareTargets(ctx)
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := pc.checkStrict(); err != nil {
		return err
	}
	if err := pc.completeSinks(ctx); err != nil {
		return err
	}
	return pc.checkStrict()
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
				return pc.atSink(fmt.Errorf("%s: %w", s.Action, err), i)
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
