package node

import (
	"context"
	"log/slog"

	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/verify"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/rejected"
)

// rejectedChange is a retry or a discard that a node passes to the master.
type rejectedChange struct {
	Request rejected.Request
	By      state.Actor
}

// changeRejected is rejected.Service.AtMaster.
func (s *Server) changeRejected(ctx context.Context, r rejected.Request) (out rejected.Result, _ error) {
	by, _ := state.ActorOf(ctx)
	if err := methodRejectedChange.Call(ctx, s.peers.ToMaster(), rejectedChange{r, by}, &out); err != nil {
		return out, submit.Conflict("%v", err)
	}
	return out, nil
}

// retryRejected is rejected.Service.Write.
func (s *Server) retryRejected(ctx context.Context, jobID string, rows []rejected.Row) (problems map[string]error, _ error) {
	file, common, err := consoleControl{s}.ofRun(ctx, jobID)
	if err != nil {
		return nil, err
	}
	common.Log = slog.New(slog.DiscardHandler)
	p, err := plan.Build(ctx, file, common)
	if err == nil {
		err = reachable(p, s.network.Alone)
	}
	if err == nil {
		retry := s.retryOf(ctx, p, common)
		retry.Write = func(rows []rejected.Row) (map[string]error, error) { return verify.Retry(ctx, p, common, rows) }
		problems, err = retry.Do(ctx, jobID, rows)
	}
	if err != nil {
		return nil, submit.Conflict("the rows cannot be retried: %s", secret.Conceal(err.Error()))
	}
	return problems, nil
}

// retryOf returns the Retry for the plan of a run, without its Write.
func (s *Server) retryOf(ctx context.Context, p *plan.Plan, common plugin.Job) savedjob.Retry {
	build := func(version state.Job) (*plan.Plan, error) {
		file, err := s.jobAPI.opened(version)
		if err != nil {
			return nil, err
		}
		return plan.Build(ctx, file, common)
	}
	return savedjob.Retry{Jobs: s.jobs, Plan: p, Build: build}
}
