package schedule

import (
	"time"

	"seikan/db/state"
	"seikan/engine/plugin/feed"
)

// Action is the next step for a saved job.
type Action uint8

// The actions.
const (
	Wait   Action = iota // start and stop nothing
	Skip                 // a start is due, but the job is still running
	Start                // a new run
	Resume               // the last run, from its checkpoint
	Stop                 // the last run, with a savepoint
	Fail                 // the last run, which has exceeded its time limit
)

// Facts are what Decide needs besides the saved job.
type Facts struct {
	Now     time.Time
	Last    state.Job // of the newest start; zero if there is none, or if it has expired
	Running bool      // the job is running, whoever has started it
	Effect  Effect    // of Last, if it runs a pending change
	CutOver bool      // Last has ended with a cutover
	// Finished has the IDs of those OpenRuns that somebody has restored and finished. It may have others.
	Finished []string

	// These are needed only for a start of a batch job.
	Claim    feed.Claim
	Claimant state.Job // the run that has the Claim
	// Dated indicates that each start gives the job other values.
	Dated bool
	// Unfinished has what is known of the runs of periods, by ID. Decide resumes a run that is missing here, so that the caller
	// adds it and asks again; see AsksAbout.
	Unfinished map[string]Remains
	// Keyed indicates that the request comes from an orchestrator, which chooses the periods and repeats them itself.
	Keyed bool
}

// FactsOf returns the facts of a saved job from its runs, see state.Jobs.RunsOf.
func FactsOf(s state.SavedJob, runs []state.Job, now time.Time) Facts {
	f := Facts{Now: now}
	for _, r := range runs {
		f.Running = f.Running || !r.Status.Ended()
		if r.ID == s.JobID {
			f.Last = r
		}
	}
	return f
}

// Resumes reports whether a failed run is resumed by the trigger. That is the default only without a cluster.
func Resumes(s state.SavedJob, local bool) bool {
	if s.AfterFailure == "" {
		return local
	}
	return s.AfterFailure == state.ResumeAfterFailure
}

// NoPosition is why a streaming job is not started after its position was lost.
const NoPosition = "the job has no position to resume from, because its last run was canceled or has expired; start it over"

// IsCutOver is why a job is not started after its cutover.
const IsCutOver = "the job was cut over, and a new run would overwrite its targets with the old source; " +
	"start it over if you want that"

// resumeDelay is how long a continuous job stays failed before it is resumed.
const resumeDelay = time.Minute

// Decide returns the next step for a saved job, and the job as it is to be stored with that step. It is pure, and
// serves timers and clusters alike.
func Decide(s state.SavedJob, f Facts) (Action, state.SavedJob, error) {
	s.Step = state.Step{}
	if exceedsTimeLimit(s, f) {
		return Fail, s, nil
	}
	if s.Origin.Coverage.Unchecked { // AfterRestore comes first
		return Wait, s, nil
	}
	settlePeriod(&s, f)
	noteOutcome(&s, f)
	s.Origin.CutOver = s.Origin.CutOver || f.CutOver
	if settleChange(&s, f) {
		return Resume, s, nil
	}
	now := f.Now.Truncate(time.Second).UTC()
	start := state.Start{At: now}
	due := false
	if s.Times != "" && !s.Paused {
		times, err := Parse(s.Times, s.Zone)
		if err != nil {
			return Wait, s, err
		}
		if due = takeDue(&s, f, times); due {
			due = admit(&s, state.Start{At: s.Done})
		}
		if due {
			start.At = s.Done
		}
	}
	if f.Running {
		action := whileRunning(&s, f.Last, due)
		return action, s, nil
	}
	admitQueued(&s)
	startsOver := s.Request == state.RequestStartOver
	onRequest := s.Request != "" && s.Request != state.RequestCatchUp && !due
	action := Start
	if !catchUp(&s, f, &start) {
		action = whileStopped(&s, f, &start, due)
	}
	if action != Wait {
		s.Step.Planned = plannedTime(s, action, start, now, onRequest)
	} else if due {
		s.Step.SkipOne(state.SkipRefused, s.Done)
	}
	backfills := action == Wait && s.Backfill.Status == state.BackfillRunning && !AwaitsResume(s, f)
	if backfills {
		if !canContinueBackfill(&s, f) {
			return Wait, s, nil
		}
		var err error
		if start.Given, start.Period, err = nextOfBackfill(s.Backfill); err != nil {
			return Wait, s, err
		}
		action = Start
	}
	if action == Start || (action == Resume && s.Started.IsZero()) {
		_, offset := start.At.Zone()
		s.Started = start.At.UTC()
		before := s.Origin
		s.Origin = state.Origin{Given: start.Given, Offset: offset, Backfill: backfills}
		beginPeriod(&s, start, before)
	}
	if id := runToResume(s, f, startsOver); action == Start && id != "" {
		s.JobID = id
		s.Origin.Coverage.Earlier = ""
		action = Resume
	}
	if action != Wait {
		s.Origin.Awaited = true
		s.Problem = ""
		s.Skipped = 0
		s.RunVersion = s.Version
	}
	return action, s, nil
}

// exceedsTimeLimit reports whether the last run is to be stopped because it takes too long.
func exceedsTimeLimit(s state.SavedJob, f Facts) bool {
	canFail := f.Last.Desired == state.WantRun && state.CanMove(f.Last.Status, state.Failing)
	return s.TimeLimit > 0 && canFail && f.Now.Sub(f.Last.Submitted) > s.TimeLimit
}

// AwaitsResume reports whether the next start resumes the last run. A run with given values must not take the place of that one.
func AwaitsResume(s state.SavedJob, f Facts) bool {
	facts := feedFacts(s, f)
	facts.Claim.Appended = false // that concerns another run
	return feed.Decide(facts) == feed.Resume
}

// feedFacts returns the facts of a start by the trigger. That never resumes a run with given values.
func feedFacts(s state.SavedJob, f Facts) feed.Facts {
	facts := feed.Facts{Claim: f.Claim, Last: feed.Run{End: EndOf(f.Last)}}
	facts.Resumes = Resumes(s, false) && s.Origin.Given == "" && !catchesUp(s) // which resumes the run of each period
	facts.Insists = f.Dated || s.TimeLimit > 0
	return facts
}

// outcomeOf returns how a start continues the unfinished run of its period. To resume a backfill is the consent to the rows that
// a failed run repeats after its checkpoint.
func outcomeOf(s state.SavedJob, f Facts, id string, ofBackfill bool) feed.Outcome {
	left, isKnown := f.Unfinished[id]
	if !isKnown {
		return feed.Resume
	}
	facts := feed.Facts{Claim: left.Claim, Last: left.Run}
	facts.Resumes = Resumes(s, false) && !ofBackfill
	facts.Insists = true
	facts.AcceptsRepeats = ofBackfill && left.Run.End != feed.Over && !left.Run.Obsolete
	return feed.Decide(facts)
}

// EndOf returns how a run has ended, as far as its status tells.
func EndOf(run state.Job) feed.End {
	switch run.Status {
	case state.Failed:
		return feed.Failed
	case state.SavepointDone:
		return feed.Paused
	}
	return feed.Over
}

// whileRunning decides for a job that is running, and updates s. due reports that a planned start has come.
func whileRunning(s *state.SavedJob, last state.Job, due bool) Action {
	if due {
		s.Skipped++
		s.Step.SkipOne(state.SkipStillRunning, s.Done)
		return Skip
	}
	if skipQueued(s) {
		return Skip
	}
	active := last.ID != "" && !last.Status.Ended() && last.Status != state.Failing && last.Desired == state.WantRun
	if !active { // the run is stopping already, or this saved job has not started it
		return Wait
	}
	switch {
	case s.Continuous && s.Paused, s.Request == state.RequestApply, s.Request == state.RequestStartOver:
		return Stop
	case s.Request == state.RequestRun && s.RequestGiven == "": // a run with given values is not the one that is running
		s.Request = ""
	}
	return Wait
}

// whileStopped decides for a job that is not running, and updates s. It changes start if the new run stands for an
// earlier planned start, or is given values.
func whileStopped(s *state.SavedJob, f Facts, start *state.Start, due bool) Action {
	if s.Continuous && s.Paused {
		return Wait
	}
	request := s.Request
	last := f.Last
	s.Request = ""
	start.Given, s.RequestGiven = s.RequestGiven, ""
	if request == state.RequestCatchUp && last.Status != state.Finished {
		dequeue(s) // each start resumes a failed run only once
	}
	queued := s.Queued != "" && !s.Paused && !holdsQueue(*s)
	requested := request == state.RequestRun || request == state.RequestApply
	isTriggered := requested || due || queued
	streaming := last.Mode == "STREAMING"
	facts := feedFacts(*s, f)
	facts.StartsOver = request == state.RequestStartOver
	facts.Resumes = facts.Resumes || (requested && streaming)
	if facts.StartsOver || start.Given != "" { // the run itself refuses to repeat the rows of a claim
		facts = feed.Facts{Request: feed.Request{StartsOver: facts.StartsOver}}
	} else if requested && lostPosition(*s, last) { // a new snapshot would miss the rows that were deleted since
		facts.Last.End = feed.Dropped
	}
	if s.Origin.CutOver {
		facts = feed.Facts{Request: facts.Request, Last: feed.Run{End: feed.CutOver}}
	}
	switch outcome := feed.Decide(facts); {
	case outcome == feed.RefuseCutOver:
		if requested {
			s.Problem = IsCutOver
		}
	case outcome == feed.RefuseLostPosition:
		s.Problem = NoPosition
	case facts.StartsOver, start.Given != "":
		return Start
	case isTriggered && outcome == feed.Complete:
		return complete(s, f.Claimant, *start, !due && !queued)
	case isTriggered && outcome == feed.Resume:
		if (due || queued) && !(requested && streaming) {
			s.Request = state.RequestCatchUp
		}
		return Resume
	case requested || due:
		return Start
	case queued:
		*start = dequeue(s)
		return Start
	case request == state.RequestCatchUp && last.Status == state.Finished && s.After == "" && !s.Paused:
		start.At = s.Done
		return Start
	case resumesByItself(*s, f):
		return Resume
	}
	return Wait
}

// complete makes a run the last one of s, and lets a start follow its success, because it reads only what was new when it
// began. onRequest indicates that the start is neither planned nor queued.
func complete(s *state.SavedJob, run state.Job, start state.Start, onRequest bool) Action {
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

// lostPosition reports whether a streaming job has had a position, and has lost it with its last run.
func lostPosition(s state.SavedJob, last state.Job) bool {
	expired := s.Continuous && s.JobID != "" && last.ID == ""
	hadPosition := !last.Started.IsZero() || last.RestoredFrom != ""
	canceled := last.Mode == "STREAMING" && last.Status == state.Canceled
	return expired || (canceled && hadPosition)
}

// resumesByItself reports whether it is time to resume a continuous job that has failed.
func resumesByItself(s state.SavedJob, f Facts) bool {
	if !s.Continuous || f.Last.Status != state.Failed || !Resumes(s, false) {
		return false
	}
	needsPerson := s.Problem != "" || f.Last.CrashedNodes()
	return !needsPerson && f.Now.Sub(f.Last.Finished) >= resumeDelay
}
