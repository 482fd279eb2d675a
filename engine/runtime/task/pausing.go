package task

import (
	"context"
	"slices"

	"seikan/engine/foundation/pause"
	"seikan/engine/record"
)

// The work during which a task cannot pause, see pause.Gate.
const (
	busyOpening       = "opening its connectors"
	busyStartingSplit = "opening a split"
	busyConsuming     = "reading a source without stored positions"
	busyAcknowledging = "an acknowledgement to the source"
	busyTransforming  = "a request of a transform"
	busyWriting       = "a write"
	busyEnumerating   = "finding splits"
	busyCommitting    = "a commit"
	busyCompleting    = "completing its targets"
)

// awaitGate lets the reader's goroutine wait while the task is paused, which counts as idle time.
func (c *Subtask) awaitGate(ctx context.Context) error {
	gate := pause.From(ctx)
	if !gate.Closed() {
		return nil
	}
	defer c.meter.enter(c.meter.enter(idle))
	return gate.Wait(ctx)
}

// writerGate keeps a subtask from pausing while the writers of one sinkRunner may have an effect. Only the runner's goroutine uses it.
type writerGate struct {
	gate     *pause.Gate
	held     bool // busyWriting has begun
	prepared bool // the writers' last call was Prepare
	fed      bool // they have got rows, a schema change or an action since the last Prepare
}

// enter waits until the writers may be called for an event, which is empty for a flush or a question to a ledger.
func (w *writerGate) enter(ctx context.Context, e record.Event) error {
	hasRows := e.Batch != nil && e.Batch.Rows() > 0
	emptyCheckpoint := w.prepared && e.Barrier != nil && !e.Barrier.Kind.Final()
	w.prepared = e.Barrier != nil
	w.fed = !w.prepared && (w.fed || hasRows || e.Change != nil || e.Action != nil)
	if w.held || emptyCheckpoint {
		return w.gate.Wait(ctx)
	}
	err := w.gate.Begin(ctx, busyWriting)
	w.held = err == nil
	return err
}

// leave follows successful calls. It lets the subtask pause unless a writer may still be working.
func (w *writerGate) leave(groups []*groupWriter) {
	if w.gate == nil || !w.held || slices.ContainsFunc(groups, w.mayBeWorking) {
		return
	}
	w.gate.End(busyWriting)
	w.held = false
}

func (w *writerGate) mayBeWorking(g *groupWriter) bool {
	if w.prepared {
		return false
	}
	if g.PausableWriter != nil {
		return !g.PausableWriter.Quiescent()
	}
	return w.fed
}
