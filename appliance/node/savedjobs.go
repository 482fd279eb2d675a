package node

import (
	"context"
	"log/slog"

	"seikan/db/state"
	"seikan/engine/foundation/release"
	"seikan/engine/manage/savedjob"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/fault"
)

// outlasts is master.Cluster.Outlasts.
func (a *jobAPI) outlasts(ctx context.Context, jobID string) (bool, error) {
	return savedjob.Outlasts(ctx, a.Master.Jobs, jobID)
}

// tryPlan is savedjob.Service.TryPlan. It asks the node that plans the runs, which may see other files and servers than this one.
func (a *jobAPI) tryPlan(ctx context.Context, trial savedjob.Trial) (out savedjob.Outcome, err error) {
	location, err := a.hosts.locateVersion(ctx, trial)
	switch {
	case err != nil:
	case location == nil:
		err = methodSavedPlan.Call(ctx, a.peers.ToMaster(), trial, &out)
	case location.Problem != "":
		out.Problem = location.Problem
	default:
		if err = methodSavedPlan.Call(ctx, a.peers.To(location.Node), trial, &out); out.Problem != "" {
			out.Problem = "on node " + location.Node + ": " + out.Problem
		}
	}
	return out, err
}

// tryPlanHere is savedjob.Planner.Try on this node.
func (a *jobAPI) tryPlanHere(ctx context.Context, trial savedjob.Trial) (savedjob.Outcome, error) {
	oldest, err := a.gate.oldest(ctx)
	if err != nil {
		return savedjob.Outcome{}, err
	}
	planner := savedjob.Planner{Jobs: a.jobs, Blobs: a.Blobs, Build: a.planHere, Upgraded: release.JobChanges.In(oldest.release)}
	return planner.Try(ctx, trial)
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
	ctx, cancel := context.WithTimeout(ctx, savedjob.PlanWithin)
	defer cancel()
	err = fault.CatchPanic(a.Log, func() (err error) {
		common := plugin.Job{Log: slog.New(slog.DiscardHandler), OldestRelease: oldest.release}
		common.FindConnection = a.services.Connections.Find // a version is no run, so the groups of the caller count
		p, err = a.build(ctx, row, file, common)
		return err
	})
	return p, err
}
