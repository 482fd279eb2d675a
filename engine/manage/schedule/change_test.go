package schedule

import (
	"testing"
	"time"

	"seikan/db/state"
)

func TestP13TheOldVersionResumesOnlyIfThatIsSafe(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 5, 2, 0, 0, 0, time.UTC)
	started := state.PendingChange{Version: 2, Previous: 1, Started: true}
	restricting := started
	restricting.Restricts = true
	for name, c := range map[string]struct {
		job     state.SavedJob
		status  state.Status
		effect  Effect
		want    Action
		version int64 // RunVersion afterwards
		stopped bool  // with a problem
		pending bool
	}{
		"failed before writing": {state.SavedJob{Change: started}, state.Failed, WroteNothing, Resume, 1, false, true},
		"adds a mask":           {state.SavedJob{Change: restricting}, state.Failed, WroteNothing, Wait, 2, true, true},
		"adds a mask, and resumes after failures": {
			state.SavedJob{Change: restricting, AfterFailure: state.ResumeAfterFailure}, state.Failed, WroteNothing, Wait, 2, true, true,
		},
		"may have written": {state.SavedJob{Change: started}, state.Failed, MayHaveWritten, Wait, 2, false, true},
		"still starting":   {state.SavedJob{Change: started}, state.Running, MayHaveWritten, Wait, 2, false, true},
		"carried out":      {state.SavedJob{Change: started}, state.Running, CarriedOut, Wait, 2, false, false},
		"failed later":     {state.SavedJob{Change: started}, state.Failed, CarriedOut, Wait, 2, false, false},
		"paused":           {state.SavedJob{Change: started, Paused: true}, state.Failed, WroteNothing, Wait, 2, false, true},
		"run again": {
			state.SavedJob{Change: started, Request: state.RequestRun}, state.Failed, WroteNothing, Resume, 2, false, true,
		},
	} {
		c.job.Continuous = true
		c.job.JobID = "1"
		c.job.Version = 2
		c.job.RunVersion = 2
		last := state.Job{ID: "1", Mode: "STREAMING", Status: c.status, Desired: state.WantRun, Finished: now.Add(-time.Hour)}
		f := Facts{Now: now, Last: last, Running: c.status == state.Running, Effect: c.effect}
		got, next, err := Decide(c.job, f)
		if err != nil || got != c.want || next.RunVersion != c.version {
			t.Errorf("%s: action %d with version %d, %v", name, got, next.RunVersion, err)
		}
		returned := c.version == 1
		if (next.Problem != "") != c.stopped || (next.Change.Problem != "") != returned || (next.Change.Version != 0) != c.pending {
			t.Errorf("%s: %+v", name, next)
		}
		if again, _, _ := Decide(next, f); again != Wait {
			t.Errorf("%s: action %d follows", name, again)
		}
		if c.effect == MayHaveWritten && !f.Running && next.Change.Previous != 0 {
			t.Errorf("%s: a later run that writes nothing would return to version %d", name, next.Change.Previous)
		}
	}
}
