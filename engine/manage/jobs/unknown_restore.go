package jobs

import (
	"context"
	"fmt"

	"seikan/db/state"
	"seikan/engine/runtime/checkpoint"
)

// checkNoTrace returns a state.ErrConflict if the storage has checkpoints under the ID of a job that the state does not know. They
// are not adopted: nothing proves that they are of this job, or that their cluster has stopped.
func (s *Service) checkNoTrace(ctx context.Context, id string) error {
	stored, err := checkpoint.OfJob(ctx, s.Blobs, id)
	if err != nil {
		return fmt.Errorf("look for checkpoints of job %s: %w", id, err)
	}
	if len(stored) == 0 {
		return nil
	}
	return fmt.Errorf("%w: job %s cannot be restored: it is not in the state, but %s has checkpoints under its ID, such as %s. "+
		"They belong to a lost state or to another cluster. To continue the job, restore a backup that has it (seikan backup restore). "+
		"To start from the beginning, remove the rows that it has written and submit it as a new job, without a restore",
		state.ErrConflict, id, s.Blobs, stored[len(stored)-1].Name)
}
