// Package savedjob manages the saved jobs of a cluster: their versions, triggers and starts. The console, the API and
// the command line all use [Service].
//
// Start reading at [Service.Save] in save.go, and then at Service.step in start.go, which carries out what
// schedule.Decide says. approve.go decides whether a version may be saved, from the plan that trial.go makes and review.go
// describes, and pending.go hands the result to the job's runs. file.go handles the job files of versions, moved.go detects
// changes with which a job cannot resume, and remove.go deletes a job and releases what it holds (release_*.go).
// remove_unsaved.go does the same for a streaming job of local mode.
// What has to wait, including the deletions that a change requests (deletions.go), is a cleanup for the master (cleanup.go).
// settings.go has the triggers, parameters.go the values that each start fills in, and backfill.go the checks of a backfill.
// coverage.go gathers the facts about periods, and delivered.go keeps them beyond a restore of the state.
// bulk.go applies an action to several jobs, which filter.go helps to choose.
// duplicate.go keeps the duplicate of a job apart from the original.
//
// A start must never happen twice, although any node may take a step: the run and the changed saved job are stored in
// one conditional write. A job must never resume with a file that its position does not fit, and a replication slot
// that another job may need must never be dropped.
package savedjob

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/condition"
	"seikan/engine/manage/schedule"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/rejected"
)

// Service manages saved jobs. Any node may use it, because all writes are conditional.
type Service struct {
	Jobs    *state.Jobs
	Seal    func(*conf.Node) (*conf.Node, error)
	Open    func(state.Job) (*job.File, error)             // reads a stored file with its secrets
	NewID   func() string                                  // of a job
	Wake    func(context.Context)                          // tells the master of a change
	Admit   func(context.Context, []option.Addition) error // fails while a node would ignore one of the options
	Compare func(ctx context.Context, jobID string) error  // returns when the result is recorded
	Plugins func() plugin.Job                              // what the node provides to plugins
	// Node is the state.Submit.Node of the versions that are saved here.
	Node string
	// Locate says on which node a version with local files would run, and is nil without a cluster.
	Locate func(context.Context, Trial) (*Location, error)
	// Exclusive is exclusive.Service.Start. If it is nil, runs are not compared with other jobs.
	Exclusive func(ctx context.Context, run *state.Submit, write func() error) error
	// TryPlan is Planner.Try on the node that plans the job's runs.
	TryPlan func(context.Context, Trial) (Outcome, error)
	// PlanFile plans a file on this node as a new run would be planned.
	PlanFile func(context.Context, *job.File) (*plan.Plan, error)
	// Build plans a job on this node without starting it.
	Build func(context.Context, state.Job) (*plan.Plan, error)
	// Select returns the names of the saved jobs that the list of jobs has for a filter.
	Select   func(context.Context, Filter) ([]string, error)
	Rejected *rejected.Service // also for its checkpoint storage
	Alone    func() bool       // reports whether the cluster has only this node
	Now      func() time.Time
	Log      *slog.Logger

	lastPass atomic.Pointer[passInput]
}

// Job is a saved job without its file.
type Job struct {
	Name string `json:"name"`
	Settings
	Paused       bool          `json:"paused"`
	Version      int64         `json:"version"`
	SavedBy      string        `json:"saved_by"`
	SavedMS      int64         `json:"saved_ms"`
	NextMS       int64         `json:"next_start_ms,omitempty"`
	JobID        string        `json:"last_job_id,omitempty"`
	Status       string        `json:"last_status,omitempty"`
	RunVersion   int64         `json:"last_version,omitempty"`   // with which the last run started
	Skipped      int64         `json:"skipped_starts,omitempty"` // since then, because it was still running
	Pending      bool          `json:"start_pending,omitempty"`  // a start waits until the last run has stopped
	Problem      string        `json:"problem,omitempty"`        // why the last start failed
	ProblemParts advice.Packed `json:"-"`
	Queued       int           `json:"queued_starts,omitempty"` // that wait for their turn
	// Given are the values that the last run got instead of the defaults of its parameters.
	Given    map[string]string `json:"last_parameters,omitempty"`
	Backfill *BackfillProgress `json:"backfill,omitempty"` // the newest one
	// MissingSinceMS is the start of the oldest period that no run has finished, if the file uses periods.
	MissingSinceMS int64 `json:"missing_since_ms,omitempty"`
	// Health is zero if a node of release 0.5.0 has answered.
	Health condition.Health `json:"health"`

	running bool // whoever has started it
}

// view returns a saved job with its present health.
func (v *Service) view(ctx context.Context, s state.SavedJob, f schedule.Facts) (Job, error) {
	outcomes, err := v.Jobs.Outcomes(ctx, s.Name)
	return viewOf(s, outcomes[s.Name], f), err
}

func viewOf(s state.SavedJob, o state.Outcome, f schedule.Facts) Job {
	v := Job{
		Name:     secret.Mask(s.Name),
		Settings: settingsOf(s),
		Paused:   s.Paused,
		Version:  s.Version,
		SavedBy:  s.Owner,
		SavedMS:  s.Changed.UnixMilli(),
		JobID:    s.JobID,
		Status:   string(f.Last.Status),
		Skipped:  s.Skipped,
		Pending:  s.Request != "",
		Queued:   len(s.Queued.Starts()) + schedule.Backlog(s, f),
		Given:    s.Origin.Given.Values(),
		Backfill: progressOf(s.Backfill),
		running:  f.Running,
		Health:   condition.HealthOf(s, o, f),
	}
	if s.JobID != "" {
		v.RunVersion = s.RunVersion
	}
	if oldest, found := schedule.OldestMissing(s, f); found {
		v.MissingSinceMS = oldest.From * 1000
	}
	v.Problem = s.Change.Problem
	if !f.Running && s.Problem != "" {
		v.Problem = s.Problem
		v.ProblemParts = s.Origin.ProblemParts
	}
	if times, err := schedule.Parse(s.Times, s.Zone); err == nil && !s.Paused {
		v.NextMS = times.Next(f.Now).UnixMilli()
	}
	return v
}

// forEachSavedJob calls do for all saved jobs, without their files.
func forEachSavedJob(ctx context.Context, jobs *state.Jobs, now time.Time, do func(state.SavedJob, schedule.Facts)) error {
	all, err := jobs.SavedJobHeads(ctx)
	if len(all) == 0 {
		return err
	}
	heads, err := jobs.RunsOfSaved(ctx)
	if err != nil {
		return err
	}
	byName := map[string][]state.Job{}
	byID := map[string][]state.Job{}
	for _, j := range heads {
		byName[j.Name] = append(byName[j.Name], j)
		byID[j.ID] = []state.Job{j}
	}
	var open []string
	for _, s := range all {
		open = append(open, schedule.OpenRuns(s)...)
	}
	finished, err := jobs.FinishedAmong(ctx, open)
	if err != nil {
		return err
	}
	for _, s := range all {
		f := schedule.FactsOf(s, slices.Concat(byName[s.Name], byID[s.JobID]), now)
		f.Finished = finished
		do(s, f)
	}
	return nil
}

// List returns all saved jobs by name.
func List(ctx context.Context, jobs *state.Jobs, now time.Time) ([]Job, error) {
	out := []Job{}
	outcomes, err := jobs.Outcomes(ctx)
	if err != nil {
		return out, err
	}
	err = forEachSavedJob(ctx, jobs, now, func(s state.SavedJob, f schedule.Facts) {
		out = append(out, viewOf(s, outcomes[s.Name], f))
	})
	return out, err
}

func (v *Service) facts(ctx context.Context, s state.SavedJob) (schedule.Facts, error) {
	runs, err := v.Jobs.RunsOf(ctx, s)
	f := schedule.FactsOf(s, runs, v.Now())
	if err == nil {
		f.Finished, err = v.Jobs.FinishedAmong(ctx, schedule.OpenRuns(s))
	}
	if err == nil {
		f.Effect, err = v.effect(ctx, s, f.Last)
	}
	if err == nil {
		f.CutOver, err = v.Jobs.IsCutOver(ctx, f.Last)
	}
	return f, err
}

// read returns a saved job with its facts.
func (v *Service) read(ctx context.Context, name string) (state.SavedJob, schedule.Facts, error) {
	s, err := v.Jobs.SavedJob(ctx, name)
	if err != nil {
		return s, schedule.Facts{}, err
	}
	f, err := v.facts(ctx, s)
	return s, f, err
}

// Details are a saved job with the file of one version.
type Details struct {
	Job
	JobSystems
	Mode     string             `json:"job_mode"` // BATCH or STREAMING
	Text     string             `json:"text"`     // secrets masked
	Format   string             `json:"format"`   // hocon, json or sql
	Versions []state.JobVersion `json:"versions"` // the newest first
	// Parameters can be given to a run. They are listed with their defaults, which are empty for those that each start sets.
	Parameters map[string]string `json:"parameters,omitempty"`
	Followers  []string          `json:"followers,omitempty"` // the jobs that run after this one
	RunDate    string            `json:"run_date,omitempty"`  // that a run would get now, if the file uses it
	// MissedPeriods were skipped or have failed, if the file uses periods. The oldest is first.
	MissedPeriods []MissedPeriod `json:"missed_periods,omitempty"`
	// FilterLeavesGaps indicates that the job selects the rows of run_date, and so misses those that arrive after a start.
	FilterLeavesGaps bool `json:"filter_leaves_gaps,omitempty"`
}

// Ref names a version of a saved job. Version 0 is the current one.
type Ref struct {
	Name    string `json:"name"`
	Version int64  `json:"version,omitempty"`
}

// Show returns a saved job, or state.ErrNotFound.
func (v *Service) Show(ctx context.Context, r Ref) (out Details, err error) {
	s, f, err := v.read(ctx, r.Name)
	if err != nil {
		return out, err
	}
	run, err := v.runOf(ctx, s, r.Version)
	if err != nil {
		return out, err
	}
	source, err := editable(run)
	if err != nil {
		return out, err
	}
	out = Details{Mode: run.Mode, Text: source.Text, Format: source.Format}
	if out.Job, err = v.view(ctx, s, f); err != nil {
		return out, err
	}
	out.Parameters = parametersOf(run)
	out.MissedPeriods = missedPeriods(s, f, run)
	out.FilterLeavesGaps = filterLeavesGaps(s, run)
	if _, used := out.Parameters[job.RunDate]; used {
		now := state.SavedJob{Times: s.Times, Zone: s.Zone, Started: f.Now}
		out.RunDate = schedule.StartOf(now).Format(time.DateOnly)
	}
	if out.JobSystems, err = systemsOfRun(run); err != nil {
		return out, err
	}
	if out.Followers, err = v.followersOf(ctx, s); err != nil {
		return out, err
	}
	out.Versions, err = v.Jobs.NotedVersions(ctx, s.Name)
	return out, err
}

// followersOf returns the names of the jobs that run after a saved job.
func (v *Service) followersOf(ctx context.Context, s state.SavedJob) (names []string, _ error) {
	followers, err := v.Jobs.Followers(ctx, s)
	for _, follower := range followers {
		names = append(names, follower.Name)
	}
	return names, err
}
