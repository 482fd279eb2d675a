package node

import (
	"context"
	"fmt"
	"log/slog"

	"seikan/appliance/api"
	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/verify"
	"seikan/engine/plan"
	"seikan/engine/runtime/cutover"
	"seikan/engine/runtime/master"
)

// cutOver requests a cutover, unless the job offers none.
func (s *Server) cutOver(ctx context.Context, q api.CutoverRequest) (state.Cutover, error) {
	job, err := s.jobs.Job(ctx, q.ID)
	if err != nil {
		return state.Cutover{}, err
	}
	tables, err := s.jobs.Tables(ctx, q.ID)
	if err != nil {
		return state.Cutover{}, err
	}
	if why := master.NoCutover(job, len(tables)); why != "" {
		return state.Cutover{}, submit.Conflict("%s", why)
	}
	return s.jobs.RequestCutover(ctx, q.ID, q.CutoverOptions)
}

// verifyRows is task.Environment.Verify.
func (s *Server) verifyRows(ctx context.Context, jobID string, p *plan.Plan) ([]cutover.VerifiedTarget, error) {
	_, common, err := consoleControl{s}.ofRun(ctx, jobID)
	if err != nil {
		return nil, err
	}
	return verify.ForCutover(ctx, p, common)
}

// CutOver implements consoleapi.Control.
func (c consoleControl) CutOver(ctx context.Context, id string, o state.CutoverOptions) (state.Cutover, error) {
	return c.s.cutOver(ctx, api.CutoverRequest{ID: id, CutoverOptions: o})
}

// Plan implements consoleapi.Control.
func (c consoleControl) Plan(ctx context.Context, id string) (*plan.Plan, error) {
	file, common, err := c.ofRun(ctx, id)
	if err != nil {
		return nil, err
	}
	common.Log = slog.New(slog.DiscardHandler)
	p, err := plan.Build(ctx, file, common)
	if err == nil {
		err = reachable(p, c.s.network.Alone)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s", state.ErrConflict, secret.Conceal(err.Error()))
	}
	return p, nil
}
