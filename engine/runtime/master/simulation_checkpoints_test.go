package master

import (
	"slices"

	"seikan/db/state"
	"seikan/engine/record"
)

func (w *world) beginCheckpoint(id string, pipeline int, attempt int64, kind record.BarrierKind, acknowledged int64) (int64, error) {
	j := w.store.jobs[id]
	p := j.pipes[pipeline]
	if j.row.Status.Ended() || p.row.Attempt != attempt {
		return 0, state.ErrConflict
	}
	if w.mutant != mutantNumberReused || len(p.rows) == 0 || p.rows[len(p.rows)-1].status != state.CheckpointAborted {
		p.row.LastCheckpoint++
	}
	for _, c := range p.rows {
		if c.id == p.row.LastCheckpoint && !c.gone {
			w.fail("checkpoint number %d of %s/%d is given out twice", c.id, id, pipeline)
		}
	}
	p.rows = append(p.rows, &checkpointRow{id: p.row.LastCheckpoint, kind: kind, attempt: attempt, status: state.CheckpointPending})
	w.stats.checkpoints++
	p.acknowledge(acknowledged)
	return p.row.LastCheckpoint, nil
}

func (p *pipeRow) find(id int64) *checkpointRow {
	for _, c := range p.rows {
		if c.id == id && !c.gone {
			return c
		}
	}
	return nil
}

func (w *world) completeCheckpoint(id string, pipeline int, n int64, blob blobName) error {
	p := w.store.jobs[id].pipes[pipeline]
	c := p.find(n)
	if w.mutant == mutantBlindRetry && c != nil && c.status != state.CheckpointCompleted {
		c.status, c.blob = state.CheckpointCompleted, blob
		w.after(0, func() { w.checkCompleted(id, pipeline, c) })
		return nil
	}
	switch {
	case c == nil:
		return state.ErrNotFound
	case c.status == state.CheckpointCompleted && c.blob == blob:
		return nil
	case c.status != state.CheckpointPending || c.attempt != p.row.Attempt:
		return state.ErrConflict
	case w.mutant != mutantLateRecord && p.latest() != nil && p.latest().id > n:
		return state.ErrConflict
	}
	c.status, c.blob = state.CheckpointCompleted, blob
	w.note("%s/%d: checkpoint %d is recorded (%s)", id, pipeline, n, c.kind)
	w.checkCompleted(id, pipeline, c)
	return nil
}

func (w *world) checkCompleted(id string, pipeline int, c *checkpointRow) {
	p := w.store.jobs[id].pipes[pipeline]
	switch m, ok := w.blobs[c.blob]; {
	case !ok:
		w.fail("checkpoint %d of %s/%d is recorded without its manifest", c.id, id, pipeline)
	case m.Kind != c.kind:
		w.fail("checkpoint %d of %s/%d is a %s, its row says %s", c.id, id, pipeline, m.Kind, c.kind)
	}
	if c.attempt != p.row.Attempt {
		w.fail("P3: checkpoint %d of attempt %d of %s/%d is recorded in attempt %d", c.id, c.attempt, id, pipeline, p.row.Attempt)
	}
}

func (w *world) abortCheckpoint(id string, pipeline int, n int64) error {
	c := w.store.jobs[id].pipes[pipeline].find(n)
	if c == nil || c.status == state.CheckpointCompleted {
		return state.ErrConflict
	}
	c.status = state.CheckpointAborted
	return nil
}

func (w *world) acknowledge(id string, pipeline int, n int64) error {
	p := w.store.jobs[id].pipes[pipeline]
	c := p.find(n)
	if c == nil || c.status != state.CheckpointCompleted {
		return state.ErrConflict
	}
	p.acknowledge(n)
	return nil
}

func (p *pipeRow) acknowledge(n int64) {
	for _, o := range p.rows {
		if o.id <= n && o.status == state.CheckpointCompleted {
			o.acked = true
		}
	}
}

// newest is the completed row with the highest number, or nil.
func (p *pipeRow) latest() *checkpointRow {
	for _, c := range slices.Backward(p.rows) {
		if c.status == state.CheckpointCompleted && !c.gone {
			return c
		}
	}
	return nil
}

// prune keeps the newest completed checkpoint up to n.
func (w *world) prune(id string, pipeline int, n int64) {
	p := w.store.jobs[id].pipes[pipeline]
	kept := false
	for _, c := range slices.Backward(p.rows) {
		if c.id > n || c.gone || c.status == state.CheckpointPending || c.kind == record.Savepoint {
			continue
		}
		if c.status == state.CheckpointCompleted && !kept {
			kept = true
			continue
		}
		delete(w.blobs, c.blob)
		c.gone = true
	}
}
