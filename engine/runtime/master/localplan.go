package master

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/task"
)

// planOf returns the plan of a pipeline's newest attempt.
func (r *LocalRun) planOf(pipeline int) *plan.Plan {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.replanned[pipeline]; p != nil {
		return p
	}
	return r.plan
}

// replan plans the job again for the next attempt of a pipeline whose tables or named connections may have changed, and
// prepares new targets.
func (r *LocalRun) replan(ctx context.Context, p *plan.Pipeline, attempt int64, log *slog.Logger) error {
	findsTables := p.Source.Source.Traits().FindsTables
	mayHaveChanged := findsTables || len(r.plan.Connections) > 0
	if !mayHaveChanged || r.local.Plan == nil {
		return nil
	}
	next, err := r.local.Plan(ctx)
	if err != nil {
		return fmt.Errorf("plan the job again: %w", err)
	}
	r.mu.Lock()
	r.replanned[p.ID] = next
	r.mu.Unlock()
	if !findsTables {
		return nil
	}
	identity := plugin.Task{JobID: r.job.ID, RunID: r.job.RunID, Attempt: attempt, Completes: true, Log: log, Now: time.Now}
	return task.SaveModesOf(ctx, r.local.Jobs, next, next.Pipelines[p.ID-1], identity, ctx.Err)
}
