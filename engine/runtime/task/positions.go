package task

import (
	"context"
	"slices"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/pause"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// savedPositions are the positions of splits in the newest completed checkpoint and in later ones, for a plugin.CheckpointListener.
type savedPositions struct {
	at    map[int64][]plugin.Split // by checkpoint
	ended []plugin.Split           // read to their end since the newest barrier

	provisional int64 // the newest checkpoint that publishes nothing
}

// end notes that a split has been read to its end.
func (p *savedPositions) end(s plugin.Split) {
	if p != nil {
		p.ended = append(p.ended, s)
	}
}

// save notes the positions of all splits at a barrier.
func (p *savedPositions) save(checkpoint int64, open []plugin.Split) {
	if p != nil {
		p.at[checkpoint] = append(p.ended, open...)
		p.ended = nil
	}
}

// withhold notes a provisional checkpoint, whose rows must not be acknowledged to the source.
func (p *savedPositions) withhold(b record.Barrier) {
	if p != nil && b.Provisional {
		p.provisional = b.Checkpoint
	}
}

// complete returns the positions in a checkpoint, with the splits that have ended before it since the last call. It may be
// called again for the same checkpoint.
func (p *savedPositions) complete(checkpoint int64) []plugin.Split {
	var out []plugin.Split
	for id, splits := range p.at {
		if id > checkpoint {
			continue
		}
		for _, s := range splits {
			if id == checkpoint || s.At.Done {
				out = append(out, s)
			}
		}
		delete(p.at, id)
	}
	p.at[checkpoint] = slices.DeleteFunc(slices.Clone(out), func(s plugin.Split) bool { return s.At.Done })
	return out
}

// notifyReader tells a reader that asks for it that a checkpoint is complete.
func (c *Subtask) notifyReader(ctx context.Context, id int64) error {
	if c.positions == nil || id <= c.positions.provisional {
		return nil
	}
	if err := c.awaitGate(ctx); err != nil {
		return err
	}
	gate := pause.From(ctx)
	if err := gate.Begin(ctx, busyAcknowledging); err != nil {
		return err
	}
	defer gate.End(busyAcknowledging)
	if err := c.reader.CheckpointListener.CheckpointComplete(ctx, id, c.positions.complete(id)); err != nil {
		return advice.Errorf("%s: checkpoint %d is complete: %w", advice.Vertex(c.cfg.Pipeline.Source.Action), id, err)
	}
	return nil
}

// acknowledgeEnd tells the source that a restored pipeline has finished. Its readers did not see the splits that had
// ended before the restore, so they could not acknowledge them.
func (pc *PipelineCoordinator) acknowledgeEnd(ctx context.Context) {
	source := pc.cfg.Pipeline.Source.EndAcknowledger
	if source == nil || pc.cfg.Manifest.Checkpoint == 0 || pc.cfg.Plan.Env.MaxRows > 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	if state := pc.enumeration.sourceState(); state != nil {
		if err := source.AcknowledgeEnd(ctx, *state); err != nil {
			pc.cfg.Log.Warn("cannot acknowledge the written rows to the source; a new job may read them again", "error", err)
		}
	}
}

// notifyOfLast tells the reader of the checkpoint after which the pipeline has been stopped.
func (c *Subtask) notifyOfLast(ctx context.Context) {
	if pause.From(ctx).Closed() {
		return
	}
	select {
	case id := <-c.complete:
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		defer cancel()
		if err := c.notifyReader(ctx, id); err != nil {
			c.cfg.Task.Log.Warn("cannot acknowledge the written rows to the source", "error", err)
		}
	default:
	}
}
