package master

import (
	"context"
	"errors"
	"fmt"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/cause"
	"seikan/engine/runtime/crash"
	"seikan/engine/runtime/task"
)

// A job fails when crashLimit crashes within crashWindow point to its run.
const (
	crashLimit  = 3
	crashWindow = time.Hour
)

// RecordCrash counts a crash of the node at addr against the job that it points to, and fails the job at the limit. The
// node calls it itself before it takes any work, so that a single node does not start the job once more. Repeating the
// call counts the crash once.
func RecordCrash(ctx context.Context, jobs *state.Jobs, addr string, c crash.Crash) error {
	job, err := jobs.Job(ctx, c.JobID)
	if errors.Is(err, state.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	if job.Status.Ended() || c.At.Before(job.Submitted) { // the run is over
		return nil
	}
	what, remedy := explainCrash(addr, c.Cause)
	details := state.Failure{RootCause: what, Node: addr, Stack: task.CutStack(c.Stack), Crashed: c.Process, Cause: state.CauseOf(cause.Crashed)}
	count, err := jobs.AddCrash(ctx, job.ID, c.At, details, crashWindow)
	if err != nil || count < crashLimit {
		return err
	}
	if job.Status == state.Failing { // cleaning up crashes nodes, too; a restore commits what is left
		_, err = jobs.FinishJob(ctx, job.ID, state.Failed, job.Error, "")
		return err
	}
	reason := fmt.Sprintf("%s, %d times within an hour: %s; %s", state.CrashesNodes, count, what, remedy)
	failure := &state.Failure{Summary: reason, Node: addr, Permanent: true, Cause: state.CauseOf(cause.Crashed)}
	_, err = jobs.Move(ctx, job.ID, state.Move{To: state.Failing, Allowed: failWithin, Error: reason, Failure: failure})
	return err
}

func explainCrash(addr string, cause crash.Cause) (what, remedy string) {
	const lessMemory = "leave out very large values, lower parallelism or memory.bytes, or give the nodes more memory, then restore the job"
	switch cause {
	case crash.RanAlone:
		return "node " + addr + " ran out of memory while only this job ran on it", lessMemory
	case crash.HeldMemory:
		return "node " + addr + " ran out of memory while this job held the most", lessMemory
	}
	return "node " + addr + " crashed with a panic in a task of this job", "this is a bug, please report it with the stack in the job's errors"
}
