package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"seikan/engine/record"
)

// SaveSplits records a checkpoint of a pipeline whose readers have not begun. Call it before Run: the sinks have nothing to
// prepare, so no barrier is needed.
func (c *Coordinator) SaveSplits(ctx context.Context, e Enumeration) error {
	id, err := c.Rows.Begin(ctx, record.Checkpoint, 0)
	if err != nil {
		return fmt.Errorf("begin a checkpoint with the splits: %w", err)
	}
	m := &Manifest{
		Checkpoint:  id,
		Kind:        record.Checkpoint,
		Parallelism: c.Config.Subtasks,
		Enumeration: e,
		Counters:    maps.Clone(c.Config.Counters),
	}
	ref, err := c.putManifest(ctx, Store{Manifest: m, Within: c.Config.Timeout})
	if err != nil {
		return errors.Join(err, c.Rows.Abort(ctx, id, err.Error()))
	}
	if err := c.Rows.Complete(ctx, id, ref); err != nil {
		return fmt.Errorf("record checkpoint %d with the splits: %w", id, err)
	}
	c.shared.recorded(id)
	return nil
}
