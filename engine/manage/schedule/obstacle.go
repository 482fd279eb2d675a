package schedule

import (
	"math"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
)

// Obstacle is why the trigger leaves a start to the user's decision, which is a run with the values of that start or a backfill.
// The zero value is none.
type Obstacle string

// The obstacles. The API shows their values.
const (
	Appended Obstacle = "appended" // a run has appended a part of the rows, and cannot continue exactly
	Newer    Obstacle = "newer"    // it may overwrite the rows of a later period
	Unknown  Obstacle = "unknown"  // it may have taken place after a backup, and would then double rows
	Limit    Obstacle = "limit"    // it is more than MaxCatchUp starts old
)

func mayDouble(w state.Writes) bool { return w.Doubles || !w.Known }

func mayOverwrite(w state.Writes) bool { return w.Overwrites || !w.Known }

// obstacleOf returns what keeps the trigger from making a start late.
func obstacleOf(s state.SavedJob, start state.Start) Obstacle {
	c := s.Origin.Coverage
	p := periodOfStart(s, start)
	isUnknown := start.At.Unix() <= c.Restored
	if isUnknown && mayDouble(c.Writes) {
		return Unknown
	}
	if !mayOverwrite(c.Writes) {
		return ""
	}
	mayHaveNewer := isUnknown && endOfNext(s, p) <= c.Restored
	if mayHaveNewer || len(delivered(c, state.Period{From: p.To, To: math.MaxInt64})) > 0 {
		return Newer
	}
	return ""
}

// endOfNext returns the end of the period after p. Without a schedule, it assumes the same length.
func endOfNext(s state.SavedJob, p state.Period) int64 {
	times, err := Parse(s.Times, s.Zone)
	if err != nil {
		return p.To + (p.To - p.From)
	}
	return times.Next(time.Unix(p.To, 0)).Unix()
}

// admit reports whether a start of the trigger takes place. Otherwise it was delivered before a restore, or becomes a gap and the
// job's problem.
func admit(s *state.SavedJob, start state.Start) bool {
	c := &s.Origin.Coverage
	p := periodOfStart(*s, start)
	isUnknown := start.At.Unix() <= c.Restored
	// Given values pass on what the user has decided for the job before this one.
	if !isUnknown && (start.Given != "" || !c.Periodic) {
		return true
	}
	if parts := delivered(*c, p); isUnknown && len(parts) == 1 && parts[0].Period == p {
		return false
	}
	obstacle := obstacleOf(*s, start)
	if obstacle == "" {
		return true
	}
	*c = withGap(skippedUntil(*c, p.From, p.Zone), state.Gap{Period: p})
	if s.After != "" && p.From < c.Since { // the job before this one has caught up a period that is older than the first one here
		c.Gaps = compacted(append([]state.Gap{{Period: state.Period{From: p.From, To: c.Since, Zone: p.Zone}}}, c.Gaps.List()...))
		c.Since = p.From
	}
	_, end := Limits(p)
	at := end.Format("2006-01-02 15:04 MST")
	if obstacle == Newer {
		s.Step.SkipOne(state.SkipWouldOverwrite, start.At)
		s.SetProblem(advice.New("the start of %s is skipped, because it may overwrite newer rows; backfill the dates from it up to today", at))
	} else {
		s.Step.SkipOne(state.SkipRestored, start.At)
		s.SetProblem(advice.New("the start of %s may have taken place after the restored backup, and is not repeated; "+
			"if the targets lack its rows, run the job for it", at))
	}
	return false
}

// admitQueued drops the starts at the head of the queue that do not take place.
func admitQueued(s *state.SavedJob) {
	for s.Queued != "" && !admit(s, s.Queued.Starts()[0]) {
		dequeue(s)
	}
}
