package node

import (
	"context"
	"time"

	"seikan/appliance/api"
	"seikan/db/state"
	"seikan/engine/manage/savedjob"
)

// outlasts is master.Cluster.Outlasts.
func (a *jobAPI) outlasts(ctx context.Context, jobID string) (bool, error) {
	return savedjob.Outlasts(ctx, a.Master.Jobs, jobID)
}

// savedJobs lists the saved jobs, with the status of their last runs as asSeen has it.
func (a *jobAPI) savedJobs(ctx context.Context, _ api.Empty) ([]savedjob.Job, error) {
	all, err := savedjob.List(ctx, a.jobs, time.Now())
	runs := make([]state.Job, len(all))
	for i, j := range all {
		runs[i] = lastRunOf(j)
	}
	for i, run := range a.asSeen(ctx, runs) {
		all[i].Status = string(run.Status)
	}
	return all, err
}

// savedJob is savedJobs for the details of one.
func (a *jobAPI) savedJob(ctx context.Context, ref savedjob.Ref) (savedjob.Details, error) {
	out, err := a.services.Saved.Show(ctx, ref)
	out.Status = string(a.asSeen(ctx, []state.Job{lastRunOf(out.Job)})[0].Status)
	return out, err
}

func lastRunOf(j savedjob.Job) state.Job {
	return state.Job{ID: j.JobID, Status: state.Status(j.Status)}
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
	planner := savedjob.Planner{Jobs: a.jobs, Blobs: a.Blobs, Build: a.services.Jobs.PlanVersion}
	return planner.Try(ctx, trial)
}
