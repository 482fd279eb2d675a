package schedule

import (
	"fmt"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
)

// Effect is how far a run has carried out a state.PendingChange.
type Effect uint8

// The effects.
const (
	MayHaveWritten Effect = iota // neither of the others is certain
	WroteNothing                 // the run has failed, and the targets and the position are as before
	CarriedOut                   // the job's state is that of the new version
)

// settleChange updates the pending change of a job by the run that was started with it. It reports whether the previous version
// resumes, which is then the job's RunVersion.
func settleChange(s *state.SavedJob, f Facts) (returns bool) {
	c := &s.Change
	switch {
	case !c.Started:
		return false
	case f.Effect == CarriedOut:
		*c = state.PendingChange{}
		return false
	case f.Running || c.Previous == 0:
		return false
	case f.Effect != WroteNothing: // the previous version would not replace what this run has written
		c.Previous = 0
		return false
	}
	c.Started = false
	if s.Request != "" || (s.Continuous && s.Paused) { // the user has decided what comes next
		return false
	}
	failed := fmt.Sprintf("version %d failed before it wrote anything", c.Version)
	if c.Restricts {
		s.Problem = fmt.Sprintf("%s, and the job stays stopped, because version %d may deliver data that version %d withholds; "+
			"correct the cause and run the job, or save another version", failed, c.Previous, c.Version)
		return false
	}
	c.Problem = fmt.Sprintf("%s, so version %d was resumed; %s", failed, c.Previous, saveAgain)
	s.RunVersion = c.Previous
	s.Origin.Awaited = true
	return true
}

var saveAgain = advice.Define("correct the cause and %s",
	advice.New("save the job with --apply resume").For(advice.Console, "save the job again"))
