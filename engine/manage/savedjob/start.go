package savedjob

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
)

// The actions.
const (
	Pause     = "pause"
	Resume    = "resume"
	Run       = "run"
	StartOver = "start_over"
)

// Action is something to do with a saved job.
type Action struct {
	Name   string `json:"name,omitempty"`
	Action string `json:"action"` // pause, resume, run or start_over
}

// Act records an action and takes its first step. The master takes the others.
func (v *Service) Act(ctx context.Context, a Action) (Job, error) {
	if a.Action == Run || a.Action == StartOver {
		if err := v.Upgraded(ctx); err != nil {
			return Job{}, err
		}
	}
	var refused error // without the prefix that ChangeSavedJob adds
	_, err := v.Jobs.ChangeSavedJob(ctx, a.Name, func(s *state.SavedJob) error {
		f, err := v.facts(ctx, *s)
		if err != nil {
			return err
		}
		s.RequestedBy, _ = state.ActorOf(ctx)
		refused = applyAction(s, a.Action, f)
		return refused
	})
	if err != nil {
		return Job{}, cmp.Or(refused, err)
	}
	out, err := v.advance(ctx, a.Name)
	if err != nil {
		return out, err
	}
	// Pausing, and resuming a schedule, start nothing, so a problem is not their failure.
	startsNothing := a.Action == Pause || (a.Action == Resume && out.Trigger != Continuous)
	if out.Problem != "" && !startsNothing {
		return out, submit.Conflict("%s", out.Problem)
	}
	return out, nil
}

// applyAction records in a saved job what an action asks for.
func applyAction(s *state.SavedJob, action string, f schedule.Facts) error {
	switch {
	case (action == Pause || action == Resume) && triggerOf(*s) == Manual:
		return submit.Conflict("job %s has no trigger to %s: it runs on request", s.Name, action)
	case action == Pause:
		s.Paused = true
	case action == Resume && !s.Continuous:
		if s.Paused {
			s.Paused = false
			s.Done = f.Now // the starts that were missed during the pause are not made up for
		}
	case action == Run && f.Running:
		return submit.Conflict("job %s is already running", s.Name)
	case action == Run || action == Resume:
		s.Request = cmp.Or(s.Request, state.RequestRun)
		s.Paused = s.Paused && !s.Continuous
	case action == StartOver:
		s.Request = state.RequestStartOver
		s.Paused = s.Paused && !s.Continuous
	default:
		return submit.Invalid("action: expected pause, resume, run or start_over, not %.70q", action)
	}
	return nil
}

// advance takes the next step for a job and returns its state after that.
func (v *Service) advance(ctx context.Context, name string) (Job, error) {
	if err := v.step(ctx, name); err != nil {
		return Job{}, err
	}
	s, f, err := v.read(ctx, name)
	return viewOf(s, f), err
}

// Pass takes the next step for each job that has one. The master calls it regularly.
func (v *Service) Pass(ctx context.Context) error {
	var failures []error
	err := forEachSavedJob(db.Stale(ctx), v.Jobs, v.Now(), func(s state.SavedJob, f schedule.Facts) {
		action, next, err := schedule.Decide(s, f)
		if action != schedule.Wait || next != s {
			err = v.step(ctx, s.Name)
		}
		if err != nil && !errors.Is(err, state.ErrNotFound) {
			failures = append(failures, fmt.Errorf("job %s: %w", s.Name, err))
		}
	})
	return errors.Join(append(failures, err)...)
}

// step carries out schedule.Decide. If another node does the same, one of the two writes is refused.
func (v *Service) step(ctx context.Context, name string) error {
	s, f, err := v.read(ctx, name)
	if err != nil {
		return err
	}
	action, next, err := schedule.Decide(s, f)
	if err != nil {
		return err
	}
	if action == schedule.Wait && next == s {
		return nil
	}
	by := s.RequestedBy
	byTrigger := s.Request == "" || s.Request == state.RequestCatchUp
	if byTrigger && action != schedule.Stop {
		by = state.Actor{Name: s.Owner, Client: triggerOf(s)}
	}
	ctx = state.WithActor(ctx, by)
	switch action {
	case schedule.Stop:
		_, err = v.Jobs.SetDesired(ctx, s.JobID, state.WantSavepoint)
	case schedule.Start, schedule.Resume:
		err = v.start(ctx, next, action == schedule.Resume, by.Name)
	case schedule.Skip:
		v.Log.Warn("the start of a scheduled job is skipped because it is still running",
			"name", name, "planned", next.Done)
		fallthrough
	default:
		err = v.Jobs.AdvanceSavedJob(ctx, next, nil)
	}
	if errors.Is(err, state.ErrConflict) {
		return nil
	}
	v.Wake(ctx)
	return err
}

// start submits the current version of a saved job, or resumes its last run with it, in the write that stores s.
func (v *Service) start(ctx context.Context, s state.SavedJob, resume bool, user string) error {
	run, err := v.runOf(ctx, s, 0)
	if err != nil {
		return err
	}
	start := startOf(s)
	run.Name = fillStart(run.Name, start)
	run.Text = fillStart(run.Text, start)
	run.Owner = user
	if filepath.IsAbs(s.Name) { // a job without a name is saved under its path
		run.File = s.Name
	}
	if resume {
		run.RestoredFrom = "latest"
		run.Repeats, err = v.checkResume(ctx, s.JobID, run)
		if errors.Is(err, submit.ErrInvalid) {
			s.Problem = err.Error()
			return v.Jobs.AdvanceSavedJob(ctx, s, nil)
		}
		if err != nil {
			return err
		}
	} else {
		s.JobID = v.NewID()
	}
	run.ID = s.JobID
	failpoint.Point("saved.start.before")
	err = v.Jobs.AdvanceSavedJob(ctx, s, &run)
	failpoint.Point("saved.start.after")
	if err == nil {
		v.Log.Info("saved job started", "name", s.Name, "planned", start, "job", run.ID)
	}
	return err
}

// startOf returns the planned time of the newest start, in the zone of the schedule.
func startOf(s state.SavedJob) time.Time {
	if times, err := schedule.Parse(s.Times, s.Zone); err == nil {
		return s.Started.In(times.Zone())
	}
	return s.Started
}

// checkResume returns a submit.ErrInvalid if a run cannot continue with a file, and otherwise which rows would be
// written again.
func (v *Service) checkResume(ctx context.Context, jobID string, run state.Submit) (repeats string, err error) {
	h, err := submit.ReadHistory(ctx, v.Jobs, jobID)
	if err != nil {
		return "", err
	}
	file, err := v.Open(rowOf(run))
	if err != nil {
		return "", err
	}
	before, err := v.Open(h.Job)
	if err != nil {
		return "", err
	}
	misfits := submit.Misfits(before, file)
	if len(misfits) == 0 {
		if misfits, err = v.changedPlaces(ctx, before, file); err != nil {
			return "", err
		}
	}
	if h.Job.Mode != run.Mode {
		misfits = append(misfits, "job.mode was "+h.Job.Mode)
	}
	if len(misfits) > 0 {
		return "", submit.Invalid("the job cannot resume from its position with this file: %s; undo that, or start the job over",
			strings.Join(misfits, "; "))
	}
	if !h.Job.Status.Ended() {
		return "", nil
	}
	r, err := submit.CanRestore(h, 0, file)
	return r.Warning(), err
}
