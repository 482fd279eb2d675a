// Package exit has the exit codes of the native commands, and the error that carries one to the end of the program.
package exit

import (
	"errors"
	"fmt"

	"seikan/db/state"
	"seikan/engine/manage/submit"
)

// Exit codes of the native commands. SeaTunnel's scripts have their own.
const (
	OK          = 0
	Failed      = 1 // the job FAILED, or any other error
	Usage       = 2
	Config      = 3 // a file is invalid
	NotFound    = 5
	Canceled    = 6
	Running     = 7 // the job is running, so it was not started again
	Unreachable = 8 // only in the forms of seikan jobs for scripts, like the next one
	Refused     = 9
	Signal      = 130 // a second Ctrl-C
)

// Error is an error with an exit code. Without an error inside, the message has already been printed.
type Error struct {
	Code int
	Err  error
}

// Error returns the text of Err, or else names the code.
func (c Error) Error() string {
	if c.Err == nil {
		return fmt.Sprintf("exit code %d", c.Code)
	}
	return c.Err.Error()
}

// Unwrap returns Err.
func (c Error) Unwrap() error { return c.Err }

// Classify gives the error of a service its exit code.
func Classify(err error) error {
	switch {
	case errors.Is(err, state.ErrNotFound):
		return Error{NotFound, err}
	case errors.Is(err, submit.ErrInvalid):
		return Error{Config, err}
	}
	return err
}

// With returns the error of a command that has printed why it ends with an exit code.
func With(code int) error {
	if code == OK {
		return nil
	}
	return Error{Code: code}
}
