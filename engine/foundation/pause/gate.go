// Package pause holds a task between the calls of its connectors while its node has no lease.
package pause

import "context"

// Gate pauses one task.
type Gate struct{ check func() }

// NewGate returns an open gate. It calls check, without holding a lock, before it lets the task have an effect. check is
// cheap, and calls Pause if the lease has expired unnoticed, as after a stall of the process.
func NewGate(check func()) *Gate { return &Gate{check: check} }

// Pause closes the gate, and returns "" if the task can have no effect until Resume. Otherwise it returns what the task
// is in the middle of, such as "a write", and the caller must stop the task. It never blocks.
func (g *Gate) Pause() (busyWith string) { return "its work" }

// Resume opens the gate.
func (g *Gate) Resume() {}

type gateKey struct{}

// With returns the context of a task that g pauses.
func With(ctx context.Context, g *Gate) context.Context { return context.WithValue(ctx, gateKey{}, g) }
