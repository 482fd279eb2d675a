package worker

import (
	"context"
	"fmt"
	"time"

	"seikan/db/state"
	"seikan/engine/plugin"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/task"
)

const (
	// clearFirst is how long after its start a node first looks for work that it staged and nobody committed,
	// clearEvery how often it looks again.
	clearFirst = 5 * time.Second
	clearEvery = 10 * time.Minute
	// clearWithin limits the clearing of one pipeline, which may connect to the job's systems.
	clearWithin = time.Minute
	// clearFor is how long after the end of a job its staged work is looked for.
	clearFor = 7 * 24 * time.Hour
)

// clearStaged regularly removes what this node has staged for jobs that ended without it: it was offline when
// they were settled, or one of their tasks hung here.
func (w *Worker) clearStaged(ctx context.Context) {
	warned := map[string]bool{} // jobs that a warning was logged for
	for wait := clearFirst; ; wait = clearEvery {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
		w.clearOnce(ctx, warned)
	}
}

func (w *Worker) clearOnce(ctx context.Context, warned map[string]bool) {
	node := w.cfg.Info()
	all, err := w.cfg.Jobs.UncleanedPipelines(ctx, node.ID, node.Addr, time.Now().Add(-clearFor), 1000)
	if err != nil {
		w.cfg.Log.Debug("cannot look up staged files of ended jobs: the state store does not respond", "error", err)
		return
	}
	for _, p := range all {
		if w.runsJob(p.JobID) { // it may still be staging
			continue
		}
		log := w.cfg.JobLog(p.JobID).With("pipeline", p.ID, "attempt", p.Attempt)
		err := fault.CatchPanic(log, func() error { return w.clear(ctx, p) })
		switch {
		case ctx.Err() != nil:
			return
		case err == nil:
			log.Info("removed what the ended job had staged on this node")
		case !warned[p.JobID]:
			warned[p.JobID] = true
			log.Warn("cannot remove what the ended job staged on this node; retrying",
				"error", err, "every", clearEvery, "for", clearFor)
		}
	}
}

// runsJob reports whether a task of a job is still running here.
func (w *Worker) runsJob(job string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for key, r := range w.tasks {
		if key.JobID == job && !r.Ended() {
			return true
		}
	}
	return false
}

// clear removes what attempts of a pipeline up to p's have staged. If the job is restarted in the meantime, its
// new attempts have higher numbers, and what its checkpoints hold is committed.
func (w *Worker) clear(ctx context.Context, p state.Pipeline) error {
	clearCtx, cancel := context.WithTimeout(ctx, clearWithin)
	defer cancel()
	job, err := w.cfg.Jobs.Job(clearCtx, p.JobID)
	if err != nil {
		return err
	}
	log := w.cfg.JobLog(p.JobID)
	built, err := w.cfg.Plan(clearCtx, job, log)
	if err != nil {
		return fmt.Errorf("plan job %s: %w", p.JobID, err)
	}
	if p.ID > int64(len(built.Pipelines)) {
		return fmt.Errorf("job %s no longer has a pipeline %d", p.JobID, p.ID)
	}
	pipeline := built.Pipelines[p.ID-1]
	retention := checkpoint.Retention{Jobs: w.cfg.Jobs, Blobs: w.cfg.Blobs, Log: log}
	if pipeline.Source != nil && built.SavesProgress(clearCtx, pipeline) {
		if err := retention.DiscardProvisional(clearCtx, p.JobID, pipeline.ID, p.Attempt); err != nil {
			return err
		}
	}
	identity := plugin.Task{
		JobID:       p.JobID,
		RunID:       job.RunID,
		Pipeline:    pipeline.ID,
		Parallelism: pipeline.Parallelism,
		Attempt:     p.Attempt + 1,
		Log:         log,
		Now:         now,
	}
	coordinator := task.NewPipelineCoordinator(task.CoordinatorConfig{
		Plan:              built,
		Pipeline:          pipeline,
		Task:              identity,
		Log:               log,
		DiscardUnrecorded: func(ctx context.Context) { retention.DiscardUnrecorded(ctx, p.JobID, pipeline.ID) },
	})
	err = coordinator.Settle(clearCtx)
	if closeErr := coordinator.Close(); err == nil {
		err = closeErr
	}
	if err != nil {
		return err
	}
	return w.cfg.Jobs.MarkCleaned(clearCtx, p)
}
