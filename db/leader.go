package db

import "errors"

// The errors of a replicated store that clients may retry. They are here so that a client need not link the store.
// Nodes send these texts to each other and compare them: never change them.
var (
	// ErrNotLeader is inside the error of an operation that only the leader can execute.
	ErrNotLeader = errors.New("this node is not the leader of the state store")
	// ErrNotReady is inside the error of a write before the store is ready.
	ErrNotReady = errors.New("the state store is not ready")
)

// NoLeaderError tells users why a replicated store has no leader. It is never sent to another node, which would compare
// the text of Err.
type NoLeaderError struct {
	Reason string
	Err    error // contains ErrNotLeader
}

// Error returns the reason.
func (e *NoLeaderError) Error() string { return e.Reason }

// Unwrap returns Err.
func (e *NoLeaderError) Unwrap() error { return e.Err }
