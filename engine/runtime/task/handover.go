package task

import (
	"context"
	"fmt"

	"seikan/engine/plugin"
)

// handover is for a source that continues where its splits end, such as change data capture, which reads tables and
// then the log.
//
// What follows a split is decided only once a checkpoint has all of its rows, and readers get what follows only once a
// checkpoint has that, too. Otherwise, a restart could decide differently, while some writers already have rows of the
// first decision.
type handover struct {
	listener plugin.SplitListener // nil if the source does not want to know
	saved    bool                 // both wait for checkpoints; false in a preview, which takes none
	complete int64                // newest completed checkpoint
	read     []readSplit          // not yet in the source's state
	found    []foundSplit         // not yet in a completed checkpoint
	wakeup   chan struct{}        // has an element if the source may have to be told something
}

// readSplit is a split that has been read. At is its end.
type readSplit struct {
	plugin.Split
	passed   int64 // newest barrier that its reader had passed then
	reported bool  // the source has been given the split
}

// foundSplit is a split that readers get once a completed checkpoint has it.
type foundSplit struct {
	plugin.Split
	barrier int64 // the first one with a snapshot that has the split, or 0
}

func (h *handover) wake() {
	select {
	case h.wakeup <- struct{}{}:
	default:
	}
}

func (h *handover) add(splits []plugin.Split) {
	for _, s := range splits {
		h.found = append(h.found, foundSplit{Split: s})
	}
}

// snapshot returns the splits that belong into the checkpoint of a barrier. Those that have been read are there with
// their ends.
func (h *handover) snapshot(barrier int64) (out []plugin.Split) {
	for i := range h.found {
		f := &h.found[i]
		if f.barrier == 0 {
			f.barrier = barrier
		}
		out = append(out, f.Split)
	}
	for _, r := range h.read {
		if r.passed < barrier {
			out = append(out, r.Split)
		}
	}
	return out
}

// report tells the source which splits have been read since the last call.
func (e *Enumeration) report(ctx context.Context) error {
	h := &e.handover
	e.mu.Lock()
	var splits []plugin.Split
	for i := range h.read {
		r := &h.read[i]
		durable := r.passed < h.complete || !h.saved
		if durable && !r.reported {
			r.reported = true
			splits = append(splits, r.Split)
		}
	}
	e.mu.Unlock()
	if len(splits) == 0 {
		return nil
	}
	if err := h.listener.SplitsRead(ctx, splits); err != nil {
		return fmt.Errorf("continue after splits that have been read: %w", err)
	}
	return nil
}

// complete says that a checkpoint is complete.
func (e *Enumeration) complete(checkpoint int64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	h := &e.handover
	if !h.saved {
		return
	}
	h.complete = checkpoint
	var rest []foundSplit
	for _, f := range h.found {
		if f.barrier == 0 || f.barrier > checkpoint {
			rest = append(rest, f)
			continue
		}
		e.waiting = append(e.waiting, f.Split)
	}
	h.found = rest
	h.wake()
	e.notify()
}

// awaitsCheckpoint reports whether readers have nothing to do until a checkpoint with a higher number than after is
// complete.
func (e *Enumeration) awaitsCheckpoint() (after int64, ok bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	h := &e.handover
	if !h.saved || e.withheld || len(e.waiting) > 0 {
		return 0, false
	}
	for _, f := range h.found {
		ok = true
		after = max(after, f.barrier-1)
		if f.barrier == 0 {
			after = max(after, e.saved)
		}
	}
	for _, r := range h.read {
		if e.open == 0 && !r.reported && r.passed >= h.complete {
			ok = true
			after = max(after, r.passed)
		}
	}
	return after, ok
}
