package node

import (
	"context"
	"log/slog"

	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/verify"
	"seikan/engine/plan"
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
	if err := s.peers.AskMaster(ctx, "rejected.change", rejectedChange{r, by}, &out); err != nil {
		return out, submit.Conflict("%v", err)
	}
	return out, nil
}

// retryRejected is rejected.Service.Write.
func (s *Server) retryRejected(ctx context.Context, jobID string, rows []rejected.Row) (problems map[string]error, _ error) {
	if err := submit.CheckMasksCurrent(ctx, s.jobs, jobID); err != nil {
		return nil, err
	}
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
		problems, err = verify.Retry(ctx, p, common, rows)
	}
	if err != nil {
		return nil, submit.Conflict("the rows cannot be retried: %s", secret.Mask(err.Error()))
	}
	return problems, nil
}
