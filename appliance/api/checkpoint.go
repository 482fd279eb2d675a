package api

import (
	"context"

	"seikan/db/state"
	"seikan/engine/runtime/checkpoint"
)

// CheckpointDetails is a checkpoint and what is in its manifest.
type CheckpointDetails struct {
	Row      state.Checkpoint       `json:"Row"`
	Manifest *checkpoint.Inspection `json:"Manifest"` // nil: none, or it is deleted
	// Positions are the results of plugin.SourceFactory.Position.
	Positions []string `json:"Positions,omitempty"`
}

// CheckpointRequest names a checkpoint.
type CheckpointRequest struct {
	Key   state.Key `json:"key"`
	Force bool      `json:"force,omitempty"`
}

// Look reads a checkpoint and its manifest.
func (c *Client) Look(ctx context.Context, key state.Key) (out CheckpointDetails, err error) {
	err = MethodCheckpointShow.Call(ctx, c, CheckpointRequest{Key: key}, &out)
	return out, err
}

// Verify reads a manifest and its state blobs; problem is empty when all are good.
func (c *Client) Verify(ctx context.Context, key state.Key) (problem string, err error) {
	err = MethodCheckpointVerify.Call(ctx, c, CheckpointRequest{Key: key}, &problem)
	return problem, err
}

// Delete deletes a checkpoint. The newest one of an ended job needs force.
func (c *Client) Delete(ctx context.Context, key state.Key, force bool) error {
	return MethodCheckpointDelete.Call(ctx, c, CheckpointRequest{key, force}, nil)
}
