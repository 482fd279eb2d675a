package savedjob

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/manage/exclusive"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/task"
)

// The actions.
const (
	Pause     = "pause"
	Resume    = "resume"
	Run       = "run"
	StartOver = "start_over"

	ResumeBackfill = "resume_backfill"
	CancelBackfill = "cancel_backfill"
)

// Action is something to do with a saved job.
type Action struct {
	Name   string `json:"name,omitempty"`
	Action string `json:"action"` // pause, resume, run, start_over, resume_backfill or cancel_backfill
	// Parameters replace, for one run, the defaults of the parameters that the file declares, or run_date and run_time.
	Parameters map[string]string `json:"parameters,omitempty"`
}

// Act records an action and takes its first step. The master takes the others.
func (v *Service) Act(ctx context.Context, a Action) (Job, error) {
	if err := v.Jobs.CheckJob(ctx, a.Name); err != nil {
		return Job{}, err
	}
	if err := v.checkParametersOf(ctx, a); err != nil {
		return Job{}, err
	}
	if a.Action == ResumeBackfill {
		return v.resumeBackfill(ctx, a.Name)
	}
	out, err := v.change(ctx, a.Name, func(s *state.SavedJob, f schedule.Facts) error {
		if a.Action != CancelBackfill {
			s.RequestedBy, _ = state.ActorOf(ctx)
		}
		return applyAction(s, a, f)
	})
	if err != nil {
		return out, err
	}
	// Pausing, and resuming a schedule, start nothing, so a problem is not their failure.
	startsNothing := a.Action == Pause || a.Action == CancelBackfill || (a.Action == Resume && out.Trigger != Continuous)
	if out.Problem != "" && !startsNothing {
		return out, submit.Conflict("%s", out.Problem)
	}
	return out, nil
}

// checkParametersOf returns an error unless the job can run with the parameters of an action.
func (v *Service) checkParametersOf(ctx context.Context, a Action) error {
	if len(a.Parameters) == 0 {
		return nil
	}
	if a.Action != Run {
		return submit.Invalid("only the action run has parameters")
	}
	if err := v.Admit(ctx, addition("parameters")); err != nil {
		return err
	}
	s, err := v.Jobs.SavedJob(ctx, a.Name)
	if err != nil {
		return err
	}
	run, err := v.runOf(ctx, s, 0)
	if err != nil {
		return err
	}
	return v.checkGiven(run, a.Parameters)
}

// change lets edit modify a saved job, takes the next step, and returns the job's state after that.
func (v *Service) change(ctx context.Context, name string, edit func(*state.SavedJob, schedule.Facts) error) (Job, error) {
	var refused error // without the prefix that ChangeSavedJob adds
	_, err := v.Jobs.ChangeSavedJob(ctx, name, func(s *state.SavedJob) error {
		f, err := v.facts(ctx, *s)
		if err != nil {
			return err
		}
		refused = edit(s, f)
		return refused
	})
	if err != nil {
		return Job{}, cmp.Or(refused, err)
	}
	return v.advance(ctx, name)
}

// applyAction records in a saved job what an action asks for.
func applyAction(s *state.SavedJob, a Action, f schedule.Facts) error {
	action := a.Action
	given := state.ParametersOf(a.Parameters)
	backfills := s.Backfill.Status == state.BackfillRunning || s.Backfill.Status == state.BackfillStopped
	switch {
	case action == CancelBackfill && !backfills:
		return submit.Conflict("job %s has no backfill to cancel", s.Name)
	case action == CancelBackfill:
		s.Backfill.Status = state.BackfillCanceled
	case (action == Pause || action == Resume) && triggerOf(*s) == Manual:
		return submit.Conflict("job %s has no trigger to %s: it runs on request", s.Name, action)
	case action == Pause:
		s.Paused = true
		s.PauseID = ""
		s.Queued = ""
	case action == Resume && !s.Continuous:
		if s.Paused {
			s.Paused = false
			s.Done = f.Now // the starts that were missed during the pause are not made up for
		}
	case action == Run && f.Running:
		return submit.Conflict("job %s is already running", s.Name)
	case action == Run && s.Request != "" && given+s.RequestGiven != "":
		return submit.Conflict("job %s is about to start with other values", s.Name)
	case given != "":
		s.Request = state.RequestRun
		s.RequestGiven = given
		return checkNoResume(*s, f)
	case action == Run || action == Resume:
		s.Request = cmp.Or(s.Request, state.RequestRun)
		s.Paused = s.Paused && !s.Continuous
	case action == StartOver:
		s.Request = state.RequestStartOver
		s.RequestGiven = ""
		s.Paused = s.Paused && !s.Continuous
	default:
		return submit.Invalid("action: expected pause, resume, run, start_over, resume_backfill or cancel_backfill, not %.70q",
			action)
	}
	return nil
}

// advance takes the next step for a job and returns its state after that.
func (v *Service) advance(ctx context.Context, name string) (Job, error) {
	if err := v.step(ctx, name); err != nil {
		return Job{}, err
	}
	s, f, err := v.read(ctx, name)
	if err != nil {
		return Job{}, err
	}
	return v.view(ctx, s, f)
}

// passInput is all saved jobs with their facts, as of a state.Jobs.Changes. It is immutable.
type passInput struct {
	changes int64
	saved   []state.SavedJob
	facts   []schedule.Facts
}

// readPassInput reads no job while nothing is written.
func (v *Service) readPassInput(ctx context.Context) (*passInput, error) {
	changes, err := v.Jobs.Changes(ctx)
	if err != nil {
		return nil, err
	}
	if last := v.lastPass.Load(); last != nil && last.changes == changes {
		return last, nil
	}
	in := &passInput{changes: changes}
	err = forEachSavedJob(ctx, v.Jobs, time.Time{}, func(s state.SavedJob, f schedule.Facts) {
		in.saved = append(in.saved, s)
		in.facts = append(in.facts, f)
	})
	if err != nil {
		return nil, err
	}
	v.lastPass.Store(in)
	return in, nil
}

// Pass takes the next step for each job that has one. The master calls it regularly.
func (v *Service) Pass(ctx context.Context) error {
	now := v.Now()
	in, err := v.readPassInput(db.Stale(ctx))
	if err != nil {
		return err
	}
	var failures []error
	for i, s := range in.saved {
		f := in.facts[i]
		f.Now = now
		f.Effect, _ = v.effect(db.Stale(ctx), s, f.Last) // after an error, step reads it again or a later pass does
		action, next, err := schedule.Decide(s, f)
		if action != schedule.Wait || next != s || s.Origin.Coverage.Unchecked {
			err = v.step(ctx, s.Name)
		}
		if err != nil && !errors.Is(err, state.ErrNotFound) {
			failures = append(failures, fmt.Errorf("job %s: %w", s.Name, err))
		}
	}
	return errors.Join(failures...)
}

// step carries out schedule.Decide. If another node does the same, one of the two writes is refused.
func (v *Service) step(ctx context.Context, name string) error {
	stored, f, err := v.read(ctx, name)
	if err != nil {
		return err
	}
	s, err := v.withCoverage(ctx, stored, f)
	if err != nil {
		return err
	}
	action, next, err := v.decide(ctx, s, &f)
	if err != nil || (action == schedule.Wait && next == stored) {
		return err
	}
	v.recordDelivery(ctx, s, next, f)
	by := s.RequestedBy
	byTrigger := s.Request == "" || s.Request == state.RequestCatchUp
	if byTrigger && action != schedule.Stop {
		by = state.Actor{Name: s.Owner, Client: triggerOf(s)}
	}
	resumesPeriod := action == schedule.Resume && next.JobID == next.Backfill.Stopped
	if (action == schedule.Start || resumesPeriod) && next.Origin.Backfill {
		by = state.Actor{Name: s.Backfill.By.Name, Client: "backfill"}
	}
	followers, err := v.startedFollowers(ctx, s, f)
	if err != nil {
		return err
	}
	ctx = state.WithActor(ctx, by)
	switch action {
	case schedule.Fail:
		err = v.Jobs.FailLastRun(ctx, s, fmt.Sprintf("the run exceeded the job's time limit of %v", s.TimeLimit))
	case schedule.Stop:
		err = v.Jobs.StopLastRun(ctx, s)
	case schedule.Start, schedule.Resume:
		how := startRequest{user: by.Name, resumes: action == schedule.Resume, startsOver: s.Request == state.RequestStartOver}
		how.recovers = how.resumes && completes(next, f)
		err = v.start(ctx, next, how, followers)
	case schedule.Skip:
		v.Log.Warn("the start of a scheduled job is skipped because it is still running",
			"name", name, "planned", next.Done)
		fallthrough
	default:
		err = v.Jobs.AdvanceSavedJob(ctx, next, nil, followers...)
	}
	if errors.Is(err, state.ErrConflict) {
		return nil
	}
	v.Wake(ctx)
	return err
}

// startedFollowers returns the jobs that the next step of s gives a start, because its last run has finished.
func (v *Service) startedFollowers(ctx context.Context, s state.SavedJob, f schedule.Facts) ([]state.SavedJob, error) {
	if !schedule.StartsFollowers(s, f) {
		return nil, nil
	}
	followers, err := v.Jobs.Followers(ctx, s)
	if err != nil || len(followers) == 0 {
		return nil, err
	}
	rejected, err := v.rejectedBy(ctx, f.Last.ID)
	if err != nil {
		return nil, err
	}
	for i := range followers {
		if err := CheckUpstream(followers[i].Owned(), s.Owned()); err != nil {
			followers[i].Problem = err.Error()
			followers[i].Step.SkipOne(state.SkipRefused, s.Started)
			continue
		}
		followers[i] = schedule.Follow(followers[i], s, f.Last, rejected)
	}
	return followers, nil
}

// rejectedBy returns how many rows a run that has ended has rejected.
func (v *Service) rejectedBy(ctx context.Context, jobID string) (int64, error) {
	run, err := v.Jobs.Job(ctx, jobID)
	if err != nil || run.Metrics == "" {
		return 0, err
	}
	var counters map[string]int64
	if err := json.Unmarshal([]byte(run.Metrics), &counters); err != nil {
		return 0, fmt.Errorf("read the counters of job %s: %w", jobID, err)
	}
	return task.Sum(counters, "DirtyCount"), nil
}

// startRequest says how a saved job is started.
type startRequest struct {
	user       string
	resumes    bool
	recovers   bool // it resumes a run with the values with which that has begun
	key        state.StartKey
	startsOver bool // see state.Submit
}

// start submits the RunVersion of a saved job, or resumes its last run with it, in the write that stores s and
// followers.
func (v *Service) start(ctx context.Context, s state.SavedJob, how startRequest, followers []state.SavedJob) error {
	resume := how.resumes
	run, err := v.runOf(ctx, s, s.RunVersion)
	if errors.Is(err, state.ErrNotFound) {
		s.Change.Problem = ""
		s.Problem = fmt.Sprintf("version %d has failed, and version %d is too old to be resumed", s.Version, s.RunVersion)
		return v.Jobs.AdvanceSavedJob(ctx, s, nil, followers...)
	}
	if err != nil {
		return err
	}
	if filterLeavesGaps(s, run) && s.Origin.Given == "" {
		v.Log.Warn(gapsWarning, "name", s.Name)
	}
	if !how.recovers {
		fillRun(&run, s)
	} else if err := v.fillResumed(ctx, &run, s); err != nil {
		return err
	}
	run.Owner = how.user
	run.Key = how.key
	run.StartsOver = how.startsOver
	run.Group = state.RunGroup{Name: s.Group, Job: s.Name}
	if err = v.checkStart(ctx, s, run, resume); errors.Is(err, state.ErrConflict) {
		s.SetProblem(err)
		return v.Jobs.AdvanceSavedJob(ctx, s, nil, followers...)
	}
	if err != nil {
		return err
	}
	if filepath.IsAbs(s.Name) { // a job without a name is saved under its path
		run.File = s.Name
	} else {
		run.NamedFile = s.File
	}
	if resume {
		run.RestoredFrom = "latest"
	}
	if returns := s.RunVersion != s.Version; resume && !returns { // the previous version has written the position itself
		run.Repeats, err = v.checkResume(ctx, s.JobID, run, s.Change.Compared)
		if errors.Is(err, submit.ErrInvalid) {
			s.SetProblem(err)
			return v.Jobs.AdvanceSavedJob(ctx, s, nil, followers...)
		}
		if err != nil {
			return err
		}
	}
	last, unstarted := s.JobID, s
	if !resume {
		s.JobID = v.NewID()
	}
	if err := v.handOver(ctx, &s, &run, resume); err != nil {
		return err
	}
	s.Change.Started = s.Change.Started && !how.recovers // only a new run copies tables again
	if !resume && last != "" {
		if err := v.tellOfTargets(ctx, s.Name, last, &run); err != nil {
			return err
		}
	}
	run.ID = s.JobID
	failpoint.Point("saved.start.before")
	write := func() error { return v.Jobs.AdvanceSavedJob(ctx, s, &run, followers...) }
	if v.Exclusive == nil {
		err = write()
	} else {
		err = v.Exclusive(ctx, &run, write)
	}
	failpoint.Point("saved.start.after")
	if errors.Is(err, exclusive.ErrTaken) {
		return v.refuseStart(ctx, unstarted, err.Error(), followers)
	}
	if err == nil {
		v.Log.Info("saved job started", "name", s.Name, "planned", startOf(s), "job", run.ID)
	}
	return err
}

// refuseStart stores s, for which schedule.Decide has chosen a start, with the reason why its last run remains the last.
func (v *Service) refuseStart(ctx context.Context, s state.SavedJob, reason string, followers []state.SavedJob) error {
	stored, err := v.Jobs.SavedJob(ctx, s.Name)
	if err != nil {
		return err
	}
	v.Log.Warn("the saved job is not started", "name", s.Name, "reason", reason)
	if s.Origin.Backfill {
		s.Backfill.Status = state.BackfillStopped
		s.Backfill.Problem = reason
	}
	s.Started, s.Origin = stored.Started, stored.Origin
	s.Origin.Awaited = false // the followers of the last run have had their start
	s.Problem = reason
	return v.Jobs.AdvanceSavedJob(ctx, s, nil, followers...)
}

// startOf returns the planned time of the newest start, in the zone of its run_date.
func startOf(s state.SavedJob) time.Time { return schedule.StartOf(s) }

// checkResume returns a submit.ErrInvalid if a run cannot continue with a file, and otherwise which rows would be
// written again. compared says that the run knows what has changed, and can therefore fill new targets.
func (v *Service) checkResume(ctx context.Context, jobID string, run state.Submit, compared bool) (repeats string, err error) {
	h, err := submit.ReadHistory(ctx, v.Jobs, jobID)
	if err != nil {
		return "", err
	}
	file, err := v.Open(rowOf(run))
	if err != nil {
		return "", err
	}
	before, _, err := v.openEarlier(h.Job)
	if err != nil {
		return "", err
	}
	var misfits []*advice.Message
	for _, misfit := range submit.Misfits(before, file) {
		misfits = append(misfits, advice.Text(misfit))
	}
	if len(misfits) == 0 {
		if misfits, err = v.changedPlaces(ctx, before, file, compared); err != nil {
			return "", err
		}
	}
	if h.Job.Mode != run.Mode {
		misfits = append(misfits, advice.New("job.mode was %s", h.Job.Mode))
	}
	if len(misfits) > 0 {
		return "", submit.Invalid("the job cannot resume from its position with this file: %s; undo that, or start the job over",
			joinClauses(misfits))
	}
	if !h.Job.Status.Ended() {
		return "", nil
	}
	r, err := submit.CanRestore(h, 0, file)
	return r.Warning(), err
}
