package worker

import (
	"time"

	"seikan/engine/runtime/rpc"
)

// Standing is what a worker's tasks may do.
type Standing int

// The standings. Only the master's confirmation leads to Confirmed.
const (
	Revoked   Standing = iota // all tasks must end, and none may start
	Paused                    // tasks must pause, or end if they cannot, and none may start
	Confirmed                 // the assigned tasks may run
)

// MaxPause is how long tasks stay paused before they end, which releases what they hold in other systems.
const MaxPause = time.Minute

// Rules decide whether a worker may run tasks, and which messages of masters it obeys. They are pure, so that the cluster
// simulation runs the same code. Times are on the worker's monotonic clock.
type Rules struct {
	// Alone reports whether this is the cluster's only node, whose tasks no other node can take. It may be nil.
	Alone func() bool

	newest     int64 // the highest epoch of any message
	epoch      int64 // of the newest answer in a session
	generation uint64

	length    time.Duration
	renewed   time.Time // when the newest granted renewal was sent
	heldSince time.Time // when the lease was granted after a time without one
	answered  time.Time // when the newest answered report was sent

	standing Standing
	pausedAt time.Time
}

// Epoch is that of the newest master that has answered in a session.
func (r *Rules) Epoch() int64 { return r.epoch }

// ObservedGeneration is the newest generation of desired tasks applied in Epoch.
func (r *Rules) ObservedGeneration() uint64 { return r.generation }

// Lease is the length of the lease, 0 before the first one.
func (r *Rules) Lease() time.Duration { return r.length }

// leaseEnd leaves an eighth of the lease for tasks to stop, and before that some time for their calls to return. Invariant 7: the
// worker counts from sending a renewal, and the master from receiving it.
func (r *Rules) leaseEnd() time.Time { return r.renewed.Add(r.length - r.length/8 - r.timeToPause()) }

func (r *Rules) timeToPause() time.Duration { return r.length / 32 }

// pauseDeadline is when the tasks that have not paused must be stopped, while the standing is Paused.
func (r *Rules) pauseDeadline() time.Time { return r.pausedAt.Add(r.timeToPause()) }

// Expires is when tasks must pause, unless the master answers before.
func (r *Rules) Expires() time.Time {
	if unanswered := r.answered.Add(rpc.AnswerWithin(r.length)); unanswered.Before(r.leaseEnd()) {
		return unanswered
	}
	return r.leaseEnd()
}

// Check returns the standing at a time. The caller must act on it before each call of Accept, which can end a pause.
func (r *Rules) Check(now time.Time) Standing {
	if r.standing == Confirmed && !now.Before(r.Expires()) && !r.isAlone() {
		r.standing = Paused
		r.pausedAt = r.Expires()
	}
	if r.standing == Paused && now.Sub(r.pausedAt) >= MaxPause {
		r.standing = Revoked
	}
	return r.standing
}

func (r *Rules) isAlone() bool { return r.Alone != nil && r.Alone() }

// Renew takes in the answer to a renewal that was sent at sent, and reports whether it has extended the lease. It never ends a
// pause: the master may have given the tasks to other nodes in the meantime.
func (r *Rules) Renew(grant rpc.Grant, sent, now time.Time) bool {
	r.Check(now)
	if grant.Epoch < r.newest || grant.Lease <= 0 || !sent.After(r.renewed) {
		return false
	}
	if !now.Before(r.leaseEnd()) {
		r.heldSince = now
	}
	r.newest = grant.Epoch
	r.length = time.Duration(grant.Lease) * time.Millisecond
	r.renewed = sent
	return true
}

// Accept takes in desired tasks that answer the report sent at sent, which is zero if they answer none.
// obey is false if they come from a replaced master (Invariant 6), or a newer generation was applied already.
//
// They confirm the tasks that they assign if the worker has held its lease without a gap since it sent that report. The master has
// then withdrawn every attempt for which it took this node for lost, and cannot do so again before the lease expires.
func (r *Rules) Accept(desired *rpc.DesiredTasks, sent, now time.Time) (obey bool) {
	deposed := desired.Epoch < r.newest
	overtaken := desired.Epoch == r.epoch && desired.Generation < r.generation
	if deposed || overtaken {
		return false
	}
	r.Check(now)
	r.newest = desired.Epoch
	r.epoch = desired.Epoch
	r.generation = desired.Generation
	if sent.After(r.answered) {
		r.answered = sent
	}
	confirms := !sent.Before(r.heldSince)
	if confirms && now.Before(r.Expires()) {
		r.standing = Confirmed
	}
	return true
}
