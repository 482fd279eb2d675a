package doctor

import (
	"context"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/config"
	"seikan/db/state"
	"seikan/engine/manage/alert"
)

// JobFacts are the failed jobs and the alerts of a cluster.
type JobFacts struct {
	Failing []state.FailingJob
	Alerts  alert.Overview
}

// jobFacts asks the master. It returns nil if there is none, or if it runs an earlier release.
func jobFacts(ctx context.Context, c *config.Config, status *api.ClusterStatus) *JobFacts {
	if status == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	for _, n := range status.Nodes {
		var out JobFacts
		if client, err := ask(c, status.Name, n.Addr); n.Master && err == nil &&
			api.MethodJobsFailing.Call(ctx, client, api.Empty{}, &out.Failing) == nil &&
			api.MethodAlertList.Call(ctx, client, api.Empty{}, &out.Alerts) == nil {
			return &out
		}
	}
	return nil
}

// jobs reports failed jobs, firing alerts and channels that do not deliver.
func jobs(f Facts) []Finding {
	if f.Jobs == nil {
		return nil
	}
	l := list{check: "jobs"}
	for _, j := range f.Jobs.Failing {
		l.add(Warning, j.Name, "the last run failed: "+j.Cause, "a run without errors", "seikan jobs show "+j.JobID+" -m cluster")
	}
	for _, a := range f.Jobs.Alerts.Alerts {
		if a.ResolvedMS == 0 && a.Kind != alert.Failed && a.Kind != alert.NodeLost {
			l.add(Warning, a.Subject, "alert "+a.Rule+" is firing: "+a.Cause, "no alert", "seikan alert")
		}
	}
	for _, c := range f.Jobs.Alerts.Channels {
		if c.Problem != "" {
			l.add(Warning, "channel "+c.Name, c.Problem, "delivered alerts", "seikan alert channel test "+c.Name)
		}
	}
	if len(l.all) == 0 {
		l.good(f.Config.ClusterName, "none is failing")
	}
	return l.all
}
