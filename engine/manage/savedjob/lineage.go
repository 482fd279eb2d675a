package savedjob

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/keyring"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
)

// Lineage relates the plan of a run or a file to the other runs and versions of its job.
type Lineage struct {
	Jobs *state.Jobs // nil if there is no history
	Plan *plan.Plan
	// Build plans another version of the job in the way that Plan was planned.
	Build func(state.Job) (*plan.Plan, error)
}

// Compared is a run or, if JobID is empty, a job file.
type Compared struct {
	JobID string
	Path  string // absolute
}

// SinkTable is a target as a rejected row names it.
type SinkTable struct {
	Pipeline      int
	Action, Table string
}

// OutdatedTargets returns the targets of a run that the present version does not write alike.
func (l Lineage) OutdatedTargets(ctx context.Context, jobID string) (map[SinkTable]bool, error) {
	later, saved, err := l.laterVersion(ctx, jobID, l.Plan.File())
	if err != nil || later == nil {
		return nil, err
	}
	built, err := l.Build(*later)
	if err != nil {
		return nil, fmt.Errorf("plan the present version of the job, to compare it with that of run %s: %w", jobID, err)
	}
	present := built.Version()
	// The runs of a job that is not saved may each copy other tables, as a variable selects them.
	allowsOtherTables := !saved && !hasMasks(present)
	outdated := map[SinkTable]bool{}
	for _, c := range change.Compare(present, l.Plan.Version()) { // the retry goes back from the present version to the run's
		if c.Kind == change.Unchanged || c.Kind == change.Removed || (c.Kind == change.Added && allowsOtherTables) {
			continue
		}
		pipeline := l.Plan.Pipelines[c.Pipeline-1]
		for _, target := range pipeline.Targets(c.Table) {
			sink := pipeline.Sinks[target.Sink]
			outdated[SinkTable{c.Pipeline, sink.Action, sink.Tables[target.Table].Table}] = true
		}
	}
	return outdated, nil
}

// SavedVersion returns the saved file that has replaced that of a run, with the run's parameters, or nil. It needs only Jobs.
func (l Lineage) SavedVersion(ctx context.Context, jobID string, ofRun *job.File) (*state.Job, error) {
	later, saved, err := l.laterVersion(ctx, jobID, ofRun)
	if !saved {
		return nil, err
	}
	return later, err
}

func hasMasks(v change.Version) bool {
	masks := func(r change.Route) bool { return r.Digests[change.Masks] != "" }
	return slices.ContainsFunc(v.Tables, func(t change.Table) bool { return slices.ContainsFunc(t.Routes, masks) })
}

// laterVersion returns the file that has replaced that of a run, or nil: the saved one, or else that of the newest run.
func (l Lineage) laterVersion(ctx context.Context, jobID string, ofRun *job.File) (later *state.Job, saved bool, _ error) {
	run, err := l.Jobs.Job(ctx, jobID)
	if err != nil {
		return nil, false, err
	}
	name, path, err := l.Jobs.Identity(ctx, run)
	if err != nil || name+path == "" {
		return nil, false, err
	}
	newest, err := l.newestRun(ctx, run, name, path, nameTemplate(ofRun))
	if err != nil {
		return nil, false, err
	}
	s, err := l.savedJobNamed(ctx, name+path)
	if err != nil && !errors.Is(err, state.ErrNotFound) {
		return nil, false, err
	}
	namesEachRun := s.Name != name+path
	if saved = err == nil && (namesEachRun || s.JobID == newest.ID || s.Changed.After(newest.Submitted)); saved {
		later, err = l.savedSince(ctx, s, run)
		return later, true, err
	}
	if keyring.Identity(newest.Text) == keyring.Identity(run.Text) || WithoutTemplates(newest.Text) == run.Text {
		return nil, false, nil
	}
	return &newest, false, nil
}

// savedSince returns the file of a saved job with the parameters of a run, or nil if the run had that version.
func (l Lineage) savedSince(ctx context.Context, s state.SavedJob, run state.Job) (*state.Job, error) {
	isPresent := s.Changed.Before(run.Submitted)
	if s.JobID == run.ID {
		isPresent = s.RunVersion == s.Version
	}
	if isPresent {
		return nil, nil
	}
	version, err := (&Service{Jobs: l.Jobs}).runOf(ctx, s, 0)
	if err != nil {
		return nil, err
	}
	version.Text, _ = fillGiven(version.Text, run.Submitted, parametersOf(state.Submit{Text: run.Text}))
	row := rowOf(version)
	return &row, nil
}
