package master

import (
	"cmp"
	"time"

	"seikan/db/state"
)

// How long each transient state may last (Invariant 10). The master writes the limit into the row, and also applies
// these values to the rows of older releases, which have none. When a limit has passed, the master escalates: from
// asking for a checkpoint or savepoint to canceling, and from waiting for a task to abandoning it.
const (
	// planWithin bounds planning, which may connect to the job's systems.
	planWithin = time.Minute
	// startWithin is from placing an attempt until all its tasks run, including the commit of uncommitted work.
	startWithin = 10 * time.Minute
	// prepareWithin is for the save modes of a job, which may move much data.
	prepareWithin = 30 * time.Minute
	// moveWithin is for the checkpoint that a pipeline takes before it leaves a draining node.
	moveWithin = 15 * time.Second
	// savepointWithin is for a savepoint; several times checkpoint.timeout are added.
	savepointWithin = 10 * time.Minute
	// cancelWithin is until a cancel is forced: uncommitted work is left for a restore.
	cancelWithin = 2 * time.Minute
	// failWithin is for a failed job to stop, and to commit its uncommitted work if possible.
	failWithin = 90 * time.Second
	// abandonAfter is how long a task may take to stop before it is abandoned. Its attempt is fenced off, so
	// whatever it still does is refused or has no effect.
	abandonAfter = time.Minute
	// immediately forces the end of a state, for a job that has waited long enough in another one.
	immediately = time.Millisecond
)

// timeLimit is how long a job may stay in its present status, 0 for no limit.
func timeLimit(j JobSnapshot) time.Duration {
	limit := time.Duration(0)
	switch j.Job.Status {
	case state.Initializing:
		limit = 2 * planWithin
	case state.DoingSavepoint:
		limit = savepointWithin
		if j.Summary != nil {
			limit += 5 * time.Duration(j.Summary.CheckpointTimeoutMS) * time.Millisecond
		}
	case state.Canceling:
		limit = cancelWithin
	case state.Failing:
		limit = failWithin
	}
	return cmp.Or(j.Job.Allowed, limit)
}

// moveTo is a move into a transient status with the time that it may last.
func moveTo(j JobSnapshot, s state.Status) state.Move {
	j.Job.Status = s // j is a copy
	j.Job.Allowed = 0
	return state.Move{To: s, Allowed: timeLimit(j)}
}

// overdue reports whether a job has been in its status for too long.
func (d *decider) overdue(j JobSnapshot) bool {
	limit := timeLimit(j)
	return limit > 0 && d.Now-j.Since > limit
}
