package schedule

import "seikan/db/state"

// resumeInterrupted makes a run the last one of s, and lets a start follow its success, because it reads only what was new when it
// began. onRequest indicates that the start is neither planned nor queued.
func resumeInterrupted(s *state.SavedJob, run state.Job, start state.Start, onRequest bool) Action {
	if s.JobID != run.ID {
		s.JobID = run.ID
		s.Started = run.Submitted
		s.Origin.Given = ""
		s.Origin.Period = state.Period{} // it is that of a later run
		s.Origin.Backfill = false
	}
	s.Request = state.RequestCatchUp
	if onRequest && !s.Paused {
		enqueue(s, start)
	}
	return Resume
}
