package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/verify"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/rejected"
)

// Subject is what is inspected: a run or, if Run has no ID, a job file. A file is the version that the user has chosen, so it
// is never outdated.
type Subject struct {
	Run  state.Job
	File *job.File
	Path string       // of a job file, absolute
	Log  *slog.Logger // may be nil
}

// SubjectOf returns a run with its file, if the caller of ctx may use it.
func (s *Service) SubjectOf(ctx context.Context, jobID string) (Subject, error) {
	row, err := s.permittedRun(ctx, jobID)
	if err != nil {
		return Subject{}, err
	}
	file, err := s.Open(row)
	return Subject{Run: row, File: file}, err
}

// Inspection reads and corrects the targets of a job outside its tasks.
type Inspection struct {
	Plan *plan.Plan

	service *Service
	subject Subject
	common  plugin.Job
}

// ElsewhereError says why the data of a job may be on another node.
type ElsewhereError string

// Error implements error.
func (e ElsewhereError) Error() string { return string(e) }

// Inspect plans a subject, a run with the defaults with which it has begun. It writes nothing.
func (s *Service) Inspect(ctx context.Context, subject Subject) (*Inspection, error) {
	if subject.Run.ID != "" && s.State == nil {
		return nil, fmt.Errorf("the history of job %s cannot be read; give its job file instead", subject.Run.ID)
	}
	if err := s.checkHostedOfRun(ctx, subject.Run.ID, subject.File); err != nil {
		return nil, err
	}
	common, err := s.forPlannedRun(subject.Run)
	if err != nil {
		return nil, err
	}
	common.Log = cmp.Or(subject.Log, common.Log)
	common.HashKey = s.Host.ExistingHashKey
	if common, err = s.withOldRulesOf(ctx, common, subject.Run, Draft{File: subject.File, Path: subject.Path}); err != nil {
		return nil, err
	}
	if common.JobNotes, err = s.notesOf(ctx, subject); err != nil {
		return nil, err
	}
	if j, invalid := submit.FromFile(submit.Request{Path: subject.Path}, subject.File); invalid == nil { // otherwise the plan fails
		common.LastSaved = s.lastSaved(subject.Run, j.Identity())
		last, err := s.lastCompatibility(ctx, j.Identity(), common.Compatibility)
		if err != nil {
			return nil, err
		}
		if !asksForOtherForms(subject.File, last) {
			common.Compatibility = last
		}
	}
	p, err := s.build(ctx, subject.File, common)
	if err != nil {
		return nil, err
	}
	if s.Cluster != nil && !s.Cluster.HasAllFiles() {
		for _, pipeline := range p.Pipelines {
			if reason := pipeline.NodeBound().Reason; reason != "" {
				return nil, ElsewhereError(reason)
			}
		}
	}
	return &Inspection{Plan: p, service: s, subject: subject, common: common}, nil
}

// readOnlyNotes discard what a plugin notes.
type readOnlyNotes struct{ plugin.Notes }

// Set implements plugin.Notes.
func (readOnlyNotes) Set(context.Context, notekey.Key, string) error { return nil }

// notesOf returns what the runs of a subject's job have noted, such as the new names of excluded columns, or nil.
func (s *Service) notesOf(ctx context.Context, subject Subject) (_ plugin.Notes, err error) {
	if s.State == nil {
		return nil, nil
	}
	notes := state.InheritedNotes{Notes: s.State.Notes(subject.Run.ID)}
	if subject.Run.ID != "" {
		notes.Name, notes.File, err = s.State.Identity(ctx, subject.Run)
		return readOnlyNotes{notes}, err
	}
	j, invalid := submit.FromFile(submit.Request{Path: subject.Path}, subject.File)
	if invalid != nil || j.Identity() == (submit.Identity{}) {
		return nil, nil
	}
	notes.Name, notes.File = j.Identity().Name, j.Identity().File
	return readOnlyNotes{notes}, nil
}

// lastSaved returns plugin.Job.LastSaved for a run or, if that has no ID, for the last run of a job. A checkpoint that is damaged or gone
// counts as none.
func (s *Service) lastSaved(run state.Job, same submit.Identity) func(context.Context, int) (*plugin.State, error) {
	if s.State == nil {
		return nil
	}
	return func(ctx context.Context, pipeline int) (*plugin.State, error) {
		jobID := run.ID
		if jobID == "" {
			last, found, err := s.State.LastRun(ctx, same.Name, same.File, state.EffectiveRuns)
			if !found {
				return nil, err
			}
			jobID = last.ID
		}
		saved, err := checkpoint.EnumeratorStates(s.State, s.Blobs, jobID, s.Host.ExistingHashKey)(ctx, pipeline)
		if errors.Is(err, checkpoint.ErrDamaged) {
			return nil, nil
		}
		return saved, err
	}
}

// InspectRun is Inspect for a client of a node. The error is a state.ErrConflict without secrets if the run cannot be planned here.
func (s *Service) InspectRun(ctx context.Context, jobID string) (*Inspection, error) {
	subject, err := s.SubjectOf(ctx, jobID)
	if err != nil {
		return nil, err
	}
	i, err := s.Inspect(ctx, subject)
	if err != nil {
		return nil, fmt.Errorf("%w: %s", state.ErrConflict, secret.Conceal(err.Error()))
	}
	return i, nil
}

// CompareDefinitions returns how the definitions of the targets differ from those of the sources.
func (i *Inspection) CompareDefinitions(ctx context.Context) ([]report.Difference, error) {
	return verify.Definitions(ctx, i.Plan)
}

// Compare compares the rows, and writes nothing. A repair of the result keeps the rows of other runs, and refuses a run that is
// outdated, and targets that were cut over. A negative o.Wait means the default.
func (i *Inspection) Compare(ctx context.Context, o verify.Options) (_ *verify.Comparison, err error) {
	if o.Wait < 0 {
		o.Wait = verify.DefaultWait(i.Plan)
	}
	of := savedjob.Compared{JobID: i.subject.Run.ID, Path: i.subject.Path}
	if o.Partial, err = i.lineage(ctx).IsPartial(ctx, of, false); err != nil {
		return nil, err
	}
	if o.Repair && !o.Partial {
		if o.KeepsExtra, err = i.lineage(ctx).IsPartial(ctx, of, true); err != nil {
			return nil, err
		}
	}
	if o.Repair {
		o.CheckRepair = i.checkRepair
	}
	o.Build = i.service.build
	return verify.Job(ctx, i.Plan, i.common, o)
}

var errOutdatedRun = errors.New("the job has changed since this run, so a repair could write what the job excludes or masks; " +
	"run the job, and compare the new run")

func (i *Inspection) checkRepair(ctx context.Context) error {
	if i.subject.Run.ID == "" {
		return i.checkTargetsNotCutOver(ctx)
	}
	outdated, err := i.checkWrite(ctx, i.subject.Run.ID)
	if len(outdated) > 0 {
		return errOutdatedRun
	}
	if err != nil {
		return err
	}
	return i.checkTargetsNotCutOver(ctx) // by another job
}

// checkWrite fails if the job of a run was cut over. It returns the targets that the job's present version writes differently.
func (i *Inspection) checkWrite(ctx context.Context, jobID string) (outdated map[savedjob.SinkTable]bool, _ error) {
	if err := CheckNotCutOver(ctx, i.service.State, jobID); err != nil || i.subject.Run.ID == "" {
		return nil, err
	}
	return i.lineage(ctx).OutdatedTargets(ctx, jobID)
}

var errOutdated = errors.New("the job's definition of this table has changed since the run, so a retry could write " +
	"what the job excludes or masks; discard the row, and let the changed job copy the table again")

// Retry writes rows that a run has rejected, and returns by ID why it has not written the others. A saved job uses its current
// version. Any other job leaves out the tables that its newest run defines differently.
func (s *Service) Retry(ctx context.Context, with Subject, jobID string, rows []rejected.Row) (map[string]error, error) {
	if s.Cluster != nil {
		saved, err := savedjob.Lineage{Jobs: s.State}.SavedVersion(ctx, jobID, with.File)
		if err != nil {
			return nil, err
		}
		if saved != nil {
			return s.retryWithVersion(ctx, with, *saved, rows)
		}
	}
	i, err := s.Inspect(ctx, with)
	if err != nil {
		return nil, err
	}
	outdated, err := i.checkWrite(ctx, jobID)
	if err != nil {
		return nil, err
	}
	problems := map[string]error{}
	var current []rejected.Row
	for _, row := range rows {
		if outdated[savedjob.SinkTable{Pipeline: row.Pipeline, Action: row.Action, Table: row.Table}] {
			problems[row.ID] = errOutdated
		} else {
			current = append(current, row)
		}
	}
	if len(current) == 0 {
		return problems, nil
	}
	failed, err := verify.Retry(ctx, i.Plan, i.common, s.build, current, false)
	maps.Copy(problems, failed)
	return problems, err
}

// retryWithVersion does not plan the file of the run, which may name tables that are gone.
func (s *Service) retryWithVersion(ctx context.Context, of Subject, version state.Job, rows []rejected.Row) (_ map[string]error, err error) {
	if err := CheckNotCutOver(ctx, s.State, of.Run.ID); err != nil {
		return nil, err
	}
	if of.File, err = s.Open(version); err != nil {
		return nil, err
	}
	i, err := s.Inspect(ctx, of)
	if err != nil {
		return nil, err
	}
	return verify.Retry(ctx, i.Plan, i.common, s.build, rows, true)
}

func (i *Inspection) lineage(ctx context.Context) savedjob.Lineage {
	s := i.service
	build := func(version state.Job) (*plan.Plan, error) {
		if s.Cluster == nil && strings.Contains(version.Text, job.Masked) {
			return nil, errors.New("its user names and passwords are not stored; give the job file (for rejected rows, with --file)")
		}
		file, err := s.Open(version)
		if err != nil {
			return nil, err
		}
		return s.build(ctx, file, i.common)
	}
	return savedjob.Lineage{Jobs: s.State, Plan: i.Plan, Build: build}
}
