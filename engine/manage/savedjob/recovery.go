package savedjob

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin/recovery"
)

// recoverWithin limits how long an outage of the checkpoint storage delays a start.
const recoverWithin = 10 * time.Second

// decide is schedule.Decide with the facts about an interrupted run. It adds them to f only for a start, because they are in the
// checkpoint storage.
func (v *Service) decide(ctx context.Context, s state.SavedJob, f *schedule.Facts) (schedule.Action, state.SavedJob, error) {
	action, next, err := schedule.Decide(s, *f)
	starts := action == schedule.Start || action == schedule.Resume
	if err != nil || !starts || s.Continuous {
		return action, next, err
	}
	if err := v.addRecovery(ctx, next, f); err != nil { // the claim of the run still prevents duplicates
		v.Log.Warn("cannot find out whether an interrupted run must be resumed", "name", s.Name, "error", err)
	}
	return schedule.Decide(s, *f)
}

func (v *Service) addRecovery(ctx context.Context, s state.SavedJob, f *schedule.Facts) error {
	ctx, cancel := context.WithTimeout(ctx, recoverWithin)
	defer cancel()
	run, err := v.runOf(ctx, s, 0)
	if err != nil || run.Mode == streaming || s.JobID == "" {
		return err
	}
	isDated := slices.Contains(slices.Collect(maps.Values(parametersOf(run))), "") // each start fills in those without a default
	fillRun(&run, s)
	file, err := v.Open(rowOf(run))
	if err != nil {
		return err
	}
	same := submit.Identity{Name: run.Name}
	if filepath.IsAbs(s.Name) {
		same = submit.Identity{File: s.Name}
	}
	next, err := submit.NextStart(ctx, v.Jobs, v.Rejected.Blobs, same, file)
	if next.Is(recovery.Continue) {
		f.Interrupted = next.Run
	}
	// A new run may read the data of another date, or exceed the time limit at the same row.
	f.ReadsAgain = next.Is(recovery.ReadAgain) && !isDated && s.TimeLimit == 0
	return err
}

// allEvents is more than the events of a batch run.
const allEvents = 100_000

// fillResumed is fillRun with the parameters with which the last run of s has begun.
func (v *Service) fillResumed(ctx context.Context, run *state.Submit, s state.SavedJob) error {
	row, err := v.Jobs.Job(ctx, s.JobID)
	if err != nil {
		return err
	}
	original := parametersOf(state.Submit{Text: row.Text})
	events, err := v.Jobs.Events(ctx, s.JobID, 0, allEvents)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(events, func(e state.Event) bool { return e.Message == state.JobSubmitted }); i >= 0 {
		var detail state.AuditDetail
		if err := json.Unmarshal([]byte(events[i].Detail), &detail); err != nil {
			return fmt.Errorf("read the parameters of job %s: %w", s.JobID, err)
		}
		maps.Copy(original, detail.Parameters.Values())
	}
	s.Origin.Given = state.ParametersOf(original)
	fillRun(run, s)
	run.NoCursors = false
	return nil
}
