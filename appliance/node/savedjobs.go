package node

import (
	"context"

	"seikan/engine/foundation/release"
	"seikan/engine/manage/savedjob"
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
	planner := savedjob.Planner{Jobs: a.jobs, Blobs: a.Blobs, Build: a.services.Jobs.PlanVersion}
	planner.Upgraded = release.JobChanges.In(oldest.release)
	return planner.Try(ctx, trial)
}
