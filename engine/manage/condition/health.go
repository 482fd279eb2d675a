package condition

import (
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/cause"
	"seikan/engine/manage/schedule"
)

// LateStart is the delay from which a scheduled start counts as missed.
const LateStart = 5 * time.Minute

// Health says how a saved job is doing. Every page, command, alert, metric and view takes it from HealthOf. Times are 0 if there is none.
type Health struct {
	// Failing indicates that a run has failed, that no success has followed, and that the job is not paused.
	Failing bool `json:"failing"`
	// FailingSinceMS is the end of the first run that has failed since the last success. A pause keeps it, and the next three fields.
	FailingSinceMS int64       `json:"failing_since_ms,omitempty"`
	FailedMS       int64       `json:"failed_ms,omitempty"`     // the end of the newest such run
	FailedJobID    string      `json:"failed_job_id,omitempty"` // of that run, which may have been resumed or have expired since
	Cause          state.Cause `json:"cause,omitzero"`          // of that run, or else of a start that was refused
	// LastSuccessMS is when a run last finished, or a streaming run last stored a checkpoint. An idle one stores none.
	LastSuccessMS int64 `json:"last_success_ms,omitempty"`
	// NextDueMS is the first scheduled start that has neither happened nor been skipped. It is in the past while that start is awaited.
	NextDueMS int64 `json:"next_due_ms,omitempty"`
	// Late indicates that the last start was refused, that a run has outlasted a start, or that one is overdue. A paused job is never late.
	Late bool `json:"late"`
	// OutOfSync indicates that a table is known to differ from its source, or that its schema change waits for a decision.
	OutOfSync bool `json:"out_of_sync"`

	PausedBy string `json:"paused_by,omitempty"` // empty if the user is unknown
	PausedMS int64  `json:"paused_ms,omitempty"` // 0 also for a pause of a release before 0.6.0
	PauseID  string `json:"pause_id,omitempty"`  // of the bulk action that has paused the job
}

// HealthOf returns the health of a saved job. Of the facts, it needs only Now and Running.
func HealthOf(s state.SavedJob, o state.Outcome, f schedule.Facts) Health {
	h := Health{
		FailingSinceMS: millis(o.FailingSince),
		FailedMS:       millis(o.Failed),
		FailedJobID:    o.JobID,
		LastSuccessMS:  millis(o.Success),
		OutOfSync:      o.OutOfSync,
	}
	if h.FailingSinceMS != 0 {
		h.Cause = o.Cause.OrUnknown()
	}
	if s.Paused {
		h.PausedBy = s.PausedBy
		h.PausedMS = millis(s.PausedAt)
		h.PauseID = s.PauseID
		return h
	}
	h.Failing = h.FailingSinceMS != 0
	if times, err := schedule.Parse(s.Times, s.Zone); err == nil && !s.Done.IsZero() {
		h.NextDueMS = millis(times.Next(s.Done))
	}
	refused := s.Problem != "" && !f.Running
	if refused && !h.Failing {
		h.Cause = state.Cause{Code: string(cause.StartRefused)}
	}
	overruns := s.Skipped > 0 && f.Running
	overdue := h.NextDueMS != 0 && f.Now.UnixMilli()-h.NextDueMS > LateStart.Milliseconds()
	h.Late = refused || overruns || overdue
	return h
}

func millis(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}
