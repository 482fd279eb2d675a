package worker

import (
	"context"
	"errors"

	"seikan/engine/record"
	"seikan/engine/runtime/cutover"
	"seikan/engine/runtime/task"
)

// errBeginsCutover ends an attempt, because a cutover is an attempt of its own.
var errBeginsCutover = errors.New("started again for the cutover")

// startsAgain reports whether a task has ended its attempt on purpose, so that the error is no failure of the pipeline.
func startsAgain(err error) bool {
	forCutover := errors.Is(err, errBeginsCutover) || errors.As(err, new(*cutover.Error))
	return forCutover || errors.As(err, new(*task.TableStoppedError))
}

// readCutover sets r.cutover, and returns the plan to run. A cutover needs the present definitions of the source, and may change
// those of the targets, so the attempts of a job with a cutover do not share a plan.
func (r *runningTask) readCutover(ctx context.Context, shared *sharedPlan) (_ *sharedPlan, err error) {
	if r.cutover, err = r.w.environment().Cutover(ctx, shared.plan, r.identity(shared)); err != nil {
		return nil, err
	}
	if r.cutover.Number == 0 || shared.isFor(r.spec.TaskKey) {
		return shared, nil
	}
	r.w.mu.Lock()
	shared.superseded = true
	shared = r.w.acquirePlan(r.spec)
	r.w.mu.Unlock()
	return shared, r.w.awaitPlan(ctx, shared, r.spec)
}

// runUntilCutover runs a coordinator. If a cutover is requested meanwhile, the attempt ends with a checkpoint.
func (r *runningTask) runUntilCutover(
	ctx context.Context, shared *sharedPlan, coordinator *task.PipelineCoordinator,
) (record.BarrierKind, error) {
	if !shared.plan.Pipelines[r.spec.Pipeline-1].Source.Source.Traits().Resyncs {
		return coordinator.Run(ctx)
	}
	watching, stop := context.WithCancel(ctx)
	defer stop()
	requested := make(chan struct{})
	go r.followRequests(watching, func(ctx context.Context) error {
		c, err := r.w.cfg.Jobs.Cutover(ctx, r.spec.JobID)
		if c.Number > r.cutover.Number && c.Pending() {
			close(requested)
			coordinator.Move()
			stop()
		}
		return err
	})
	kind, err := coordinator.Run(ctx)
	select {
	case <-requested:
		if err == nil && kind == record.Checkpoint {
			return "", errBeginsCutover
		}
	default:
	}
	return kind, err
}
