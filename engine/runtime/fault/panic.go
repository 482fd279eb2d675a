// Package fault turns the panics of plugins into errors, and limits the length of the error texts that are stored.
package fault

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
)

// CatchPanic runs f and turns a panic into an error, so that a bug in a plugin fails its task and not the node,
// nor one node after the other as the task is restarted. Panics on goroutines that a plugin started itself
// cannot be caught.
func CatchPanic(log *slog.Logger, f func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			bug := &Panic{p, string(debug.Stack())}
			if log != nil {
				log.Error("panic in a task: this is a bug, please report it with this stack", "panic", p, "stack", bug.Stack)
			}
			err = bug
		}
	}()
	return f()
}

// Panic is a panic that was caught.
type Panic struct {
	Value any
	Stack string
}

// Error implements error.
func (e *Panic) Error() string { return fmt.Sprintf("%v: %v", ErrBug, e.Value) }

// Unwrap returns ErrBug.
func (e *Panic) Unwrap() error { return ErrBug }

// ErrBug is wrapped by every Panic.
var ErrBug = errors.New("the task panicked: this is a bug, please report it with the stack in this node's log")
