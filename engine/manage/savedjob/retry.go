package savedjob

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/keyring"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/runtime/rejected"
)

// Retry writes rejected rows with the file of the run that has rejected them. Compare prepares a repair with that file.
type Retry struct {
	Jobs *state.Jobs
	Plan *plan.Plan // of that file
	// Build plans another version of the job in the way that Plan was planned.
	Build func(state.Job) (*plan.Plan, error)
	// Write returns by ID why it has not written rows.
	Write func([]rejected.Row) (map[string]error, error)
}

var errOutdated = errors.New("the job's definition of this table has changed since the run, so a retry could write " +
	"what the job excludes or masks; discard the row, and let the changed job copy the table again")

// Do is rejected.Service.Write. It leaves out the rows of the tables that the present version of the job defines differently.
func (r Retry) Do(ctx context.Context, jobID string, rows []rejected.Row) (map[string]error, error) {
	if err := CheckNotCutOver(ctx, r.Jobs, jobID); err != nil {
		return nil, err
	}
	outdated, err := r.outdatedTargets(ctx, jobID)
	if err != nil {
		return nil, err
	}
	problems := map[string]error{}
	var current []rejected.Row
	for _, row := range rows {
		if outdated[sinkTable{row.Pipeline, row.Action, row.Table}] {
			problems[row.ID] = errOutdated
		} else {
			current = append(current, row)
		}
	}
	if len(current) == 0 {
		return problems, nil
	}
	failed, err := r.Write(current)
	maps.Copy(problems, failed)
	return problems, err
}

// sinkTable is a target as a rejected row names it.
type sinkTable struct {
	pipeline      int
	action, table string
}

// outdatedTargets returns the targets of a run that the present version does not write alike.
func (r Retry) outdatedTargets(ctx context.Context, jobID string) (map[sinkTable]bool, error) {
	later, saved, err := r.laterVersion(ctx, jobID)
	if err != nil || later == nil {
		return nil, err
	}
	built, err := r.Build(*later)
	if err != nil {
		return nil, fmt.Errorf("plan the present version of the job, to compare it with that of run %s: %w", jobID, err)
	}
	present := built.Version()
	// The runs of a job that is not saved may each copy other tables, as a variable selects them.
	allowsOtherTables := !saved && !hasMasks(present)
	outdated := map[sinkTable]bool{}
	for _, c := range change.Compare(present, r.Plan.Version()) { // the retry goes back from the present version to the run's
		if c.Kind == change.Unchanged || c.Kind == change.Removed || c.Kind == change.Added && allowsOtherTables {
			continue
		}
		pipeline := r.Plan.Pipelines[c.Pipeline-1]
		for _, target := range pipeline.Targets(c.Table) {
			sink := pipeline.Sinks[target.Sink]
			outdated[sinkTable{c.Pipeline, sink.Action, sink.Tables[target.Table].Table}] = true
		}
	}
	return outdated, nil
}

func hasMasks(v change.Version) bool {
	masks := func(r change.Route) bool { return r.Digests[change.Masks] != "" }
	return slices.ContainsFunc(v.Tables, func(t change.Table) bool { return slices.ContainsFunc(t.Routes, masks) })
}

// laterVersion returns the file that has replaced that of a run, or nil: the saved one, or else that of the newest run.
func (r Retry) laterVersion(ctx context.Context, jobID string) (later *state.Job, saved bool, _ error) {
	run, err := r.Jobs.Job(ctx, jobID)
	if err != nil {
		return nil, false, err
	}
	name, path, err := r.Jobs.Identity(ctx, run)
	if err != nil || name+path == "" {
		return nil, false, err
	}
	newest, err := r.newestRun(ctx, run, name, path)
	if err != nil {
		return nil, false, err
	}
	s, err := r.savedJobNamed(ctx, name+path)
	if err != nil && !errors.Is(err, state.ErrNotFound) && !errors.Is(err, state.ErrUpgrading) {
		return nil, false, err
	}
	namesEachRun := s.Name != name+path
	if saved = err == nil && (namesEachRun || s.JobID == newest.ID || s.Changed.After(newest.Submitted)); saved {
		later, err = r.savedSince(ctx, s, run)
		return later, true, err
	}
	if keyring.Identity(newest.Text) == keyring.Identity(run.Text) || WithoutTemplates(newest.Text) == run.Text {
		return nil, false, nil
	}
	return &newest, false, nil
}

// savedSince returns the file of a saved job with the parameters of a run, or nil if the run had that version.
func (r Retry) savedSince(ctx context.Context, s state.SavedJob, run state.Job) (*state.Job, error) {
	isPresent := s.Changed.Before(run.Submitted)
	if s.JobID == run.ID {
		isPresent = s.RunVersion == s.Version
	}
	if isPresent {
		return nil, nil
	}
	version, err := (&Service{Jobs: r.Jobs}).runOf(ctx, s, 0)
	if err != nil {
		return nil, err
	}
	version.Text, _ = fillGiven(version.Text, run.Submitted, parametersOf(state.Submit{Text: run.Text}))
	row := rowOf(version)
	return &row, nil
}
