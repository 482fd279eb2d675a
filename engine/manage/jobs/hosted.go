package jobs

import (
	"context"
	"fmt"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
)

// hostedPlans has an entry for each plan that may start JVMs for which no memory is reserved yet.
var hostedPlans = make(chan struct{}, 4)

// admitHosted precedes every plan, because planning already runs the code of a hosted plugin. On a node, it returns conf.Diagnostics
// unless the caller of ctx may use the plugins of a file. done must be called after the plan.
func (s *Service) admitHosted(ctx context.Context, file *job.File, started bool) (done func(), err error) {
	plugins := plan.ForeignPlugins(file)
	for _, p := range plugins {
		if err := submit.NodeGrants().Check(state.CallerOf(ctx), p); err != nil && s.Cluster != nil {
			return nil, conf.Diagnostics{conf.Diagnostic{Pos: p.Pos, Cause: retry.Permanent(err)}.Saying("%s", advice.Of(err))}
		}
	}
	if len(plugins) == 0 || started {
		return func() {}, nil
	}
	select {
	case hostedPlans <- struct{}{}:
		return func() { <-hostedPlans }, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for the plans of other jobs with hosted connectors: %w", ctx.Err())
	}
}

// checkHostedOfRun returns an error unless the group of a run may use its hosted plugins. The node plans a run on its own behalf, and
// the grants or the group may have changed since the run was submitted.
func (s *Service) checkHostedOfRun(ctx context.Context, jobID string, file *job.File) error {
	plugins := plan.ForeignPlugins(file)
	if s.Cluster == nil || jobID == "" || len(plugins) == 0 {
		return nil
	}
	run, err := s.State.OwnedRun(ctx, jobID)
	if err != nil {
		return err
	}
	if err := submit.NodeGrants().CheckJob(run.Group, plugins); err != nil {
		return retry.Permanent(err)
	}
	return nil
}

// openRun is Open for a run that is about to be planned.
func (s *Service) openRun(ctx context.Context, row state.Job) (*job.File, error) {
	file, err := s.Open(row)
	if err != nil {
		return nil, err
	}
	return file, s.checkHostedOfRun(ctx, row.ID, file)
}
