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
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
)

// recoverWithin limits how long an outage of the checkpoint storage delays a start.
const recoverWithin = 10 * time.Second

// decide is schedule.Decide with the facts about interrupted runs. It adds them to f only for a start, because some are in the
// checkpoint storage.
func (v *Service) decide(ctx context.Context, s state.SavedJob, f *schedule.Facts) (schedule.Action, state.SavedJob, error) {
	action, next, err := schedule.Decide(s, *f)
	starts := action == schedule.Start || action == schedule.Resume
	if err != nil || !starts || s.Continuous {
		return action, next, err
	}
	if err := v.readClaim(ctx, next, f); err != nil { // the claim of the run still prevents duplicates
		v.Log.Warn("cannot find out whether an interrupted run must be resumed", "name", s.Name, "error", err)
	}
	f.Unfinished = map[string]schedule.Remains{}
	for {
		action, next, err = schedule.Decide(s, *f)
		if err != nil || !schedule.AsksAbout(action, next, *f) {
			return action, next, err
		}
		left, err := v.remainsOf(ctx, next)
		if err != nil {
			return action, next, err
		}
		if (f.Claim.Appended || f.Claim.Abandoned) && f.Claimant.ID == next.JobID { // a job with a cursor keeps its splits with its claim
			left.Claim = f.Claim
		}
		f.Unfinished[next.JobID] = left
	}
}

// nextFile returns the newest version of a job, with the values of its newest start.
func (v *Service) nextFile(ctx context.Context, s state.SavedJob) (run state.Submit, file *job.File, err error) {
	if run, err = v.runOf(ctx, s, 0); err != nil {
		return run, nil, err
	}
	filled := run
	fillRun(&filled, s)
	run.Name = filled.Name
	file, err = v.Open(rowOf(filled))
	return run, file, err
}

func (v *Service) readClaim(ctx context.Context, s state.SavedJob, f *schedule.Facts) error {
	if s.JobID == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, recoverWithin)
	defer cancel()
	run, file, err := v.nextFile(ctx, s)
	if err != nil || run.Mode == streaming {
		return err
	}
	same := submit.Identity{Name: run.Name}
	if filepath.IsAbs(s.Name) {
		same = submit.Identity{File: s.Name}
	}
	claimant, claim, err := submit.OpenClaim(ctx, v.Jobs, v.Rejected.Blobs, same, file)
	if err != nil {
		return err
	}
	f.Claimant, f.Claim = claimant, claim
	f.Dated = slices.Contains(slices.Collect(maps.Values(parametersOf(run))), "") // each start fills in those without a default
	return nil
}

// completes reports whether the decision for a job is to resume the run of a claim or of a period.
func completes(next state.SavedJob, f schedule.Facts) bool {
	_, ofPeriod := f.Unfinished[next.JobID]
	return ofPeriod || (f.Claim.Appended && next.JobID == f.Claimant.ID)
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
