package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/savedjob"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/task"
)

// outlasts is master.Cluster.Outlasts. Like every changed default, it applies once all nodes are upgraded.
func (a *jobAPI) outlasts(ctx context.Context, jobID string) (bool, error) {
	yes, err := savedjob.Outlasts(ctx, a.Master.Jobs, jobID)
	if err != nil || !yes {
		return false, err
	}
	oldest, err := a.gate.oldest(ctx)
	return err == nil && !release.Before(oldest.release, "0.3.0"), err
}

// tryPlanWithin is shorter than the minute for which the command line waits for an answer.
const tryPlanWithin = 45 * time.Second

// tryPlan is savedjob.Service.TryPlan. It asks the master, which plans every run and may see other files and servers than this node.
func (a *jobAPI) tryPlan(ctx context.Context, row state.Job) (problem string, err error) {
	oldest, err := a.gate.oldest(ctx)
	if err != nil {
		return "", err
	}
	if release.Before(oldest.release, "0.3.0") { // the master may not know the method
		return a.tryPlanHere(ctx, row)
	}
	err = a.peers.AskMaster(ctx, "saved.plan", row, &problem)
	return problem, err
}

// tryPlanHere plans a job without starting it, and returns why that fails, or "".
func (a *jobAPI) tryPlanHere(ctx context.Context, row state.Job) (problem string, err error) {
	file, err := a.opened(row)
	if err != nil {
		return "", err
	}
	oldest, err := a.gate.oldest(ctx)
	if err != nil {
		return "", err
	}
	within, cancel := context.WithTimeout(ctx, tryPlanWithin)
	defer cancel()
	failure := task.CatchPanic(a.Log, func() error {
		_, err := a.build(within, row, file, plugin.Job{Log: slog.New(slog.DiscardHandler), OldestRelease: oldest.release})
		return err
	})
	switch {
	case failure == nil:
		return "", nil
	case errors.Is(within.Err(), context.DeadlineExceeded):
		return fmt.Sprintf("a source or sink did not respond within %v", tryPlanWithin), nil
	}
	return secret.Mask(failure.Error()), ctx.Err()
}

// planHere is savedjob.Service.Build.
func (a *jobAPI) planHere(ctx context.Context, row state.Job) (p *plan.Plan, err error) {
	file, err := a.opened(row)
	if err != nil {
		return nil, err
	}
	oldest, err := a.gate.oldest(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, tryPlanWithin)
	defer cancel()
	err = task.CatchPanic(a.Log, func() (err error) {
		p, err = a.build(ctx, row, file, plugin.Job{Log: slog.New(slog.DiscardHandler), OldestRelease: oldest.release})
		return err
	})
	return p, err
}
