package api

import (
	"context"
	"errors"
	"fmt"

	"seikan/db/state"
)

// CutoverRequest asks a job to cut over.
type CutoverRequest struct {
	ID string `json:"id"`
	state.CutoverOptions
}

// RequestCutover asks a job to cut over, see state.Jobs.RequestCutover.
func (c *Client) RequestCutover(ctx context.Context, id string, o state.CutoverOptions) (out state.Cutover, err error) {
	if err = MethodJobCutoverRequest.Call(ctx, c, CutoverRequest{id, o}, &out); errors.Is(err, ErrRequest) {
		return out, fmt.Errorf("%w: the node runs a release without cutovers; upgrade all nodes first", state.ErrConflict)
	}
	return out, err
}

// Cutover returns the newest cutover of a job, see state.Jobs.Cutover. Nodes of older versions know none.
func (c *Client) Cutover(ctx context.Context, id string) (out state.Cutover, err error) {
	if err = MethodJobCutover.Call(ctx, c, JobRequest{ID: id}, &out); errors.Is(err, ErrRequest) {
		return out, nil
	}
	return out, err
}
