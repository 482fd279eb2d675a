package task

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"seikan/engine/plugin"
)

// completeSinks lets the sinks do what must follow all rows.
func (pc *PipelineCoordinator) completeSinks(ctx context.Context) error {
	for i, s := range pc.sinks() {
		for _, g := range s.Groups() {
			completer, ok := g.Joined.(plugin.Completer)
			if !ok {
				continue
			}
			skipped, err := completer.Complete(ctx, pc.task(s.Action))
			pc.reportSkipped(skipped)
			if err != nil {
				return pc.atSink(fmt.Errorf("%s: %w", s.Action, err), i)
			}
		}
	}
	return nil
}

// LogSkipped warns of the objects that a sink has left out.
func LogSkipped(log *slog.Logger, skipped plugin.SkippedObjects) {
	log.Warn("the target lacks some definitions of the source", "left_out", skipped)
}

func (pc *PipelineCoordinator) reportSkipped(skipped plugin.SkippedObjects) {
	switch {
	case len(skipped) == 0:
	case pc.cfg.Skipped != nil:
		pc.cfg.Skipped(skipped)
	default:
		LogSkipped(pc.cfg.Log, skipped)
	}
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
