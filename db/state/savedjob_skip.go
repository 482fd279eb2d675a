package state

import (
	"context"
	"encoding/json"
	"time"

	"seikan/db"
)

// StartSkipped is the audit action of starts that a trigger has not made. Its detail has Schedule, Reason, Count, PlannedMS and
// LastPlannedMS.
const StartSkipped = "start_skipped"

// SkipReason is why a start has not happened. The view skipped_starts shows its values.
type SkipReason string

// The reasons.
const (
	SkipMissed           SkipReason = "missed"            // it was noticed too late, or only with a later start
	SkipStillRunning     SkipReason = "still_running"     // the job was running
	SkipQueueFull        SkipReason = "queue_full"        // too many starts were waiting
	SkipUpstreamRejected SkipReason = "upstream_rejected" // the run of the job before this one has rejected rows
	SkipWouldOverwrite   SkipReason = "would_overwrite"   // a later period is delivered already
	SkipRestored         SkipReason = "restored"          // it may have happened between a backup and its restore
	SkipRefused          SkipReason = "refused"           // the job could not be submitted
)

// Skip is one or more consecutive starts that have not happened, by their planned times.
type Skip struct {
	Reason      SkipReason
	First, Last time.Time
	Count       int
}

// Step is what a decision about a saved job adds to the history. It is no part of the job's row: the write that stores the job
// records it as events.
type Step struct {
	Planned time.Time // of the start that the trigger makes; zero if it makes none
	skips   string    // a JSON array, or empty, so that saved jobs can be compared
}

// Skip adds skipped starts.
func (s *Step) Skip(starts Skip) { s.skips = detailOf(append(s.Skips(), starts)) }

// SkipOne adds a skipped start.
func (s *Step) SkipOne(reason SkipReason, planned time.Time) {
	s.Skip(Skip{Reason: reason, First: planned, Last: planned, Count: 1})
}

// Skips returns the skipped starts in the order in which they were added.
func (s Step) Skips() (out []Skip) {
	_ = json.Unmarshal([]byte(s.skips), &out) // only the empty text is not JSON
	return out
}

// refuseStep turns the start of the Step into a skipped one. A job that catches up only postpones it.
func (s *SavedJob) refuseStep() {
	if !s.Step.Planned.IsZero() && s.Missed != CatchUp {
		s.Step.SkipOne(SkipRefused, s.Step.Planned)
	}
}

// skipEvents returns the events of the starts that the Step of a job skips.
func (j *Jobs) skipEvents(s SavedJob) (events []db.Statement) {
	for _, skip := range s.Step.Skips() {
		d := AuditDetail{Schedule: s.Name, Reason: string(skip.Reason), Count: skip.Count}
		d.PlannedMS = skip.First.UnixMilli()
		d.LastPlannedMS = skip.Last.UnixMilli()
		events = append(events, j.audit(StartSkipped, "", d))
	}
	return events
}

type plannedKey struct{}

// WithPlannedStart makes the runs that are started with ctx record when the schedule of s has planned its Step, if it has.
func WithPlannedStart(ctx context.Context, s SavedJob) context.Context {
	if s.Times == "" || s.Step.Planned.IsZero() {
		return ctx
	}
	return context.WithValue(ctx, plannedKey{}, s.Step.Planned.UnixMilli())
}

// auditOfStart returns the event of a new or restored run, if ctx has an actor or a planned start.
func (j *Jobs) auditOfStart(ctx context.Context, action, jobID string, parameters Parameters) []db.Statement {
	by, known := ActorOf(ctx)
	planned, isPlanned := ctx.Value(plannedKey{}).(int64)
	if !known && !isPlanned {
		return nil
	}
	return []db.Statement{j.audit(action, jobID, AuditDetail{Actor: by, Parameters: parameters, PlannedMS: planned})}
}
