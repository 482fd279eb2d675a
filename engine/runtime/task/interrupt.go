package task

import (
	"context"
	"time"

	"seikan/engine/plugin"
)

// stopsWithin is how long work may take to stop after its context has ended before it is interrupted.
const stopsWithin = 10 * time.Second

// interruptWhenStuck calls cut if work does not stop in time after ctx has ended. The caller calls stop when
// the work is over.
func interruptWhenStuck(ctx context.Context, cut func()) (stop func()) {
	over := make(chan struct{})
	forget := context.AfterFunc(ctx, func() {
		timer := time.NewTimer(stopsWithin)
		defer timer.Stop()
		select {
		case <-over:
		case <-timer.C:
			cut()
		}
	})
	return func() {
		forget()
		close(over)
	}
}

func interrupt(part plugin.Interrupter) {
	if part != nil {
		part.Interrupt()
	}
}

// interrupt interrupts all parts of a subtask.
func (c *Subtask) interrupt() {
	interrupt(c.reader.Interrupter)
	for _, rs := range c.runners {
		for _, r := range rs {
			r.interrupt()
		}
	}
	if c.dirty != nil {
		c.dirty.runner.interrupt()
	}
}

func (r *sinkRunner) interrupt() {
	for _, g := range r.groups {
		interrupt(g.Interrupter)
	}
}

// interrupt interrupts the enumerator and the committers.
func (pc *PipelineCoordinator) interrupt() {
	pc.mu.Lock()
	defer pc.mu.Unlock()
	if pc.enumeration != nil {
		interrupt(pc.enumeration.source.Interrupter)
	}
	for _, c := range pc.committers {
		interrupt(c.Interrupter)
	}
}
