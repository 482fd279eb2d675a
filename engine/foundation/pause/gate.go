// Package pause holds a task between the calls of its connectors while its node has no lease.
//
// A task brackets everything that has an effect outside the process with Begin and End. Pause and Begin exclude each other, so
// either Pause reports the work, or the work does not begin before Resume.
package pause

import (
	"context"
	"slices"
	"sync"
)

// Gate pauses one task. It is safe for concurrent use. For the task's own methods, a nil Gate is always open.
type Gate struct {
	check func()

	mu      sync.Mutex
	resumed chan struct{} // nil while the gate is open
	work    []string      // begun and not ended, oldest first
}

// NewGate returns an open gate. It calls check, without holding a lock, before it lets the task have an effect. check is
// cheap, and calls Pause if the lease has expired unnoticed, as after a stall of the process.
func NewGate(check func()) *Gate { return &Gate{check: check} }

// Pause closes the gate, and returns "" if the task can have no effect until Resume. Otherwise it returns what the task
// is in the middle of, such as "a write", and the caller must stop the task before the lease expires. Until then, the caller may
// ask again whether that work has ended. Pause never blocks.
func (g *Gate) Pause() (busyWith string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.resumed == nil {
		g.resumed = make(chan struct{})
	}
	if len(g.work) == 0 {
		return ""
	}
	return g.work[0]
}

// Resume opens the gate.
func (g *Gate) Resume() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.resumed != nil {
		close(g.resumed)
		g.resumed = nil
	}
}

// Begin waits until the gate is open, and keeps the task from pausing until End is called with the same work, which is a noun
// phrase for the log. If ctx ends during the wait, Begin returns its error, and the work must not be done.
func (g *Gate) Begin(ctx context.Context, work string) error {
	for {
		resumed := g.tryBegin(work)
		if resumed == nil {
			return nil
		}
		select {
		case <-ctx.Done():
		case <-resumed:
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
}

// noWork passes the gate without keeping the task from pausing.
const noWork = ""

// tryBegin returns nil if the work has begun, or else a channel that Resume closes.
func (g *Gate) tryBegin(work string) <-chan struct{} {
	if g == nil {
		return nil
	}
	g.check()
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.resumed == nil && work != noWork {
		g.work = append(g.work, work)
	}
	return g.resumed
}

// End ends the work of one successful Begin.
func (g *Gate) End(work string) {
	if g == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if i := slices.Index(g.work, work); i >= 0 {
		g.work = slices.Delete(g.work, i, i+1)
	}
}

// Do calls f between Begin and End.
func (g *Gate) Do(ctx context.Context, work string, f func() error) error {
	if err := g.Begin(ctx, work); err != nil {
		return err
	}
	defer g.End(work)
	return f()
}

// Wait waits until the gate is open or ctx ends. It precedes work without an effect, during which the task may pause.
func (g *Gate) Wait(ctx context.Context) error { return g.Begin(ctx, noWork) }

// Closed reports whether Wait would wait.
func (g *Gate) Closed() bool { return g.tryBegin(noWork) != nil }

type gateKey struct{}

// With returns the context of a task that g pauses.
func With(ctx context.Context, g *Gate) context.Context { return context.WithValue(ctx, gateKey{}, g) }

// From returns the gate of a task's context, or nil if the task never pauses.
func From(ctx context.Context) *Gate {
	g, _ := ctx.Value(gateKey{}).(*Gate)
	return g
}
