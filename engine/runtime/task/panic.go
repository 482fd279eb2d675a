package task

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
			bug := &panicError{p, string(debug.Stack())}
			if log != nil {
				log.Error("panic in a task: this is a bug, please report it with this stack", "panic", p, "stack", bug.stack)
			}
			err = bug
		}
	}()
	return f()
}

// panicError is a panic that was caught.
type panicError struct {
	value any
	stack string
}

func (e *panicError) Error() string { return fmt.Sprintf("%v: %v", errBug, e.value) }
func (e *panicError) Unwrap() error { return errBug }

var errBug = errors.New("the task panicked: this is a bug, please report it with the stack in this node's log")
