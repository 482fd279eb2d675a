// Package state gives typed access to jobs, pipelines, checkpoints and history in the state store.
// It contains all SQL that writes them. Every change is one conditional write that takes effect
// exactly once, however often it is sent.
package state

import (
	"errors"
	"sync/atomic"
	"time"

	"seikan/db"
)

var (
	// ErrNotFound: there is no such row.
	ErrNotFound = errors.New("not found")
	// ErrExists: another request has used the job ID.
	ErrExists = errors.New("job ID is already in use")
	// ErrConflict: the current state of the row does not allow this change, possibly because of a
	// concurrent one. Nothing was changed.
	ErrConflict = errors.New("state has changed")
	// ErrNoCheckpoint: a pipeline has no completed checkpoint with the number that a job should be
	// restored from.
	ErrNoCheckpoint = errors.New("no checkpoint")
	// ErrUnacknowledged: a completed checkpoint has uncommitted data.
	ErrUnacknowledged = errors.New("commits are not acknowledged")
	// ErrDeposed: another master has taken a later epoch. Nothing was changed.
	ErrDeposed = errors.New("another master has taken over")
	// ErrUnknown: the store could not tell in time whether the change took effect. It may have, or
	// still may. Read again, or repeat the call with the same operation ID.
	ErrUnknown = errors.New("outcome unknown")
)

// Jobs reads and writes jobs and everything that belongs to them. It is safe for concurrent use.
type Jobs struct {
	store    db.Store
	clock    func() time.Time
	newID    func() string
	ops      *atomic.Uint32                   // see newOp
	pause    func(failures int) time.Duration // nil: see runOperation
	epoch    int64                            // 0: no fencing
	failFast bool                             // see FailFast
	dropped  func([]Checkpoint)
	batches  *batches // see Batched
}

// New returns the jobs of a store. clock gives the times that are written, newID the operation IDs
// (RandomID, except in repeatable tests).
func New(store db.Store, clock func() time.Time, newID func() string) *Jobs {
	return &Jobs{store: store, clock: clock, newID: newID, ops: new(atomic.Uint32)}
}

// WithPause returns a copy that asks pause how long to wait before each retry, with its number from 1, instead of
// waiting 5 ms doubling up to 1 s.
func (j *Jobs) WithPause(pause func(failures int) time.Duration) *Jobs {
	c := *j
	c.pause = pause
	return &c
}

// TellDropped returns a copy that passes checkpoints to f before their rows are deleted (Dropping). Those of a job that has ended are
// deleted so soon that a history which reads the rows can miss them.
func (j *Jobs) TellDropped(f func([]Checkpoint)) *Jobs {
	c := *j
	c.dropped = f
	return &c
}

// Dropping tells that the rows of checkpoints are about to be deleted.
func (j *Jobs) Dropping(all []Checkpoint) {
	if j.dropped != nil {
		j.dropped(all)
	}
}

// InEpoch returns a copy whose writes are fenced: they fail with ErrDeposed unless epoch is still
// the latest one (TakeEpoch).
func (j *Jobs) InEpoch(epoch int64) *Jobs {
	c := *j
	c.epoch = epoch
	return &c
}

// FailFast returns a copy for callers that wait for a response: an operation fails as soon as the
// store has found no leader in time (db.Unavailable), instead of being retried for more than a
// minute.
func (j *Jobs) FailFast() *Jobs {
	c := *j
	c.failFast = true
	return &c
}

// now is the current time in the stored precision.
func (j *Jobs) now() time.Time { return time.UnixMilli(j.clock().UnixMilli()).UTC() }
