package node

import (
	"context"

	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/submit"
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
	subject, err := s.services.Jobs.SubjectOf(ctx, jobID)
	if err != nil {
		return nil, err
	}
	problems, err = s.services.Jobs.Retry(ctx, subject, jobID, rows)
	if err != nil {
		return nil, submit.Conflict("the rows cannot be retried: %s", secret.Conceal(err.Error()))
	}
	return problems, nil
}
