package state

import "slices"

// Status is the status of a job, as SeaTunnel spells it.
type Status string

const (
	Initializing Status = "INITIALIZING" // just submitted
	Created      Status = "CREATED"      // planned
	Pending      Status = "PENDING"      // waiting for slots
	Scheduled    Status = "SCHEDULED"    // slots are assigned
	// its tasks are running
	Running Status = "RUNNING"
	Failing Status = "FAILING" // a pipeline has failed, the others are being canceled
	// ended with an error
	Failed Status = "FAILED"
	// taking a savepoint before it stops
	DoingSavepoint Status = "DOING_SAVEPOINT"
	// stopped with a savepoint
	SavepointDone Status = "SAVEPOINT_DONE"
	// its tasks are being stopped
	Canceling Status = "CANCELING"
	// ended on request
	Canceled Status = "CANCELED"
	// ended with all data written
	Finished   Status = "FINISHED"
	Unknowable Status = "UNKNOWABLE" // returned for an unknown job; never stored
)

// Statuses are all statuses.
var Statuses = []Status{
	Initializing, Created, Pending, Scheduled, Running, Failing, Failed,
	DoingSavepoint, SavepointDone, Canceling, Canceled, Finished, Unknowable,
}

// Ended reports whether s is final. Only a restart leaves a final status.
func (s Status) Ended() bool {
	switch s {
	case Failed, SavepointDone, Canceled, Finished, Unknowable:
		return true
	}
	return false
}

var forward = map[Status][]Status{
	Initializing:   {Created},
	Created:        {Pending},
	Pending:        {Scheduled, Running},
	Scheduled:      {Running},
	Running:        {Finished, DoingSavepoint},
	Failing:        {Failed},
	DoingSavepoint: {SavepointDone},
	Canceling:      {Canceled},
}

// CanMove reports whether a job can change from one status to another. The same status is not a
// change.
func CanMove(from, to Status) bool {
	if slices.Contains(forward[from], to) {
		return true
	}
	if from.Ended() || from == to || !from.known() {
		return false
	}
	return to == Failing || to == Canceling
}

func (s Status) known() bool {
	return slices.Contains(Statuses, s)
}

// Desired is the state that the user requested for a job.
type Desired string

const (
	// run to the end
	WantRun Desired = "RUN"
	// stop now
	WantCancel    Desired = "CANCEL"
	WantSavepoint Desired = "SAVEPOINT" // take a savepoint, then stop
	WantStop      Desired = "STOP"      // stop after writing the data that was read
)

// CanRequest reports whether a request can replace an earlier one: a job that should stop cannot
// run again, and nothing replaces CANCEL.
func CanRequest(from, to Desired) bool {
	switch from {
	case WantRun:
		return to == WantCancel || to == WantSavepoint || to == WantStop
	case WantSavepoint, WantStop:
		return to == WantCancel
	}
	return false
}

// PipelineStatus is the status of an attempt of a pipeline, as SeaTunnel spells it.
type PipelineStatus string

// The statuses of a pipeline have the same meaning as those of a job.
const (
	PipelineInitializing PipelineStatus = "INITIALIZING"
	PipelineCreated      PipelineStatus = "CREATED"
	PipelineScheduled    PipelineStatus = "SCHEDULED"
	PipelineDeploying    PipelineStatus = "DEPLOYING"
	PipelineRunning      PipelineStatus = "RUNNING"
	PipelineFinished     PipelineStatus = "FINISHED"
	PipelineCanceling    PipelineStatus = "CANCELING"
	PipelineCanceled     PipelineStatus = "CANCELED"
	PipelineFailing      PipelineStatus = "FAILING"
	PipelineFailed       PipelineStatus = "FAILED"
)

// Ended reports whether the attempt is over.
func (s PipelineStatus) Ended() bool {
	return s == PipelineFinished || s == PipelineCanceled || s == PipelineFailed
}
