package jobs

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/exclusive"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/seatunneldiff"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/verify"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/cutover"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// Plugins returns the plugin.Job for a plugin that is used outside a plan, for example to list tables. Its log is discarded.
func (h Host) Plugins() plugin.Job {
	return plugin.Job{
		Parallelism: 1,
		Log:         slog.New(slog.DiscardHandler),
		Services:    h.Services,
	}
}

// Draft is a job file that has not been submitted.
type Draft struct {
	File *job.File
	// Name and Path are those of submit.Request. With env.job.name, they say which earlier runs belong to the same job.
	Name, Path string
	// NeedsTargets is plugin.Job.NeedsTargets.
	NeedsTargets bool
	// Lenient makes Check use task.LenientDryRun.
	Lenient bool
	Log     *slog.Logger // may be nil

	checked bool // see plugin.Job.Checked
}

// Plan plans a file as a new run of it would be planned now, and records nothing. The error is conf.Diagnostics if the file is wrong.
func (s *Service) Plan(ctx context.Context, d Draft) (*plan.Plan, error) {
	common, err := s.forNewRun(ctx, d.Log, nil)
	if err != nil {
		return nil, err
	}
	common.File = d.Path
	common.NeedsTargets = d.NeedsTargets
	common.Checked = d.checked
	if s.State != nil {
		named := common // plugins get no Identity, because they must not claim anything for a draft
		named.Identity = func(ctx context.Context) (string, error) { return s.identityOfDraft(ctx, d) }
		common.AcceptedSchemas = task.AcceptedSchemas(s.State, named)
	}
	if common, err = s.withOldRulesOf(ctx, common, state.Job{}, d); err != nil {
		return nil, err
	}
	return s.build(ctx, d.File, common)
}

// identityOfDraft returns "" for the name of another group's job, whose schemas the caller must not see.
func (s *Service) identityOfDraft(ctx context.Context, d Draft) (string, error) {
	j, err := submit.FromFile(submit.Request{Name: d.Name, Path: d.Path}, d.File)
	if err != nil {
		return "", nil // the plan reports the problems of env
	}
	identity := j.Identity().String()
	if err = s.State.CheckJob(ctx, identity); errors.Is(err, state.ErrForbidden) {
		return "", nil
	}
	return identity, err
}

// PlanRun plans a recorded run for the master.
func (s *Service) PlanRun(ctx context.Context, row state.Job, log *slog.Logger) (*plan.Plan, error) {
	file, err := s.openRun(ctx, row)
	if err != nil {
		return nil, err
	}
	common, err := s.forNewRun(ctx, log, submit.Additions(file)) // an older node may have accepted the job
	if err != nil {
		return nil, err
	}
	common.FindConnection = s.Cluster.ConnectionsOf(row.ID)
	p, err := s.buildStored(ctx, row, file, common)
	if err != nil || row.Status != state.Initializing {
		return p, err
	}
	s.recordWarnings(ctx, row.ID, p)
	return p, exclusive.CheckServers(ctx, s.pluginsOf(row.ID), file)
}

// PlanStarted plans a run for the tasks on a node. The master has planned it before.
func (s *Service) PlanStarted(ctx context.Context, row state.Job, log *slog.Logger) (*plan.Plan, error) {
	file, err := s.openRun(ctx, row)
	if err != nil {
		return nil, err
	}
	common, err := s.forPlannedRun(row)
	if err != nil {
		return nil, err
	}
	common.Log = log
	common.Started = true
	return s.buildStored(ctx, row, file, common)
}

// PlanVersion plans a version of a saved job as its next run would be planned, with the connections that the caller of ctx may use.
func (s *Service) PlanVersion(ctx context.Context, row state.Job) (p *plan.Plan, err error) {
	file, err := s.Open(row)
	if err != nil {
		return nil, err
	}
	common, err := s.forNewRun(ctx, nil, nil)
	if err != nil {
		return nil, err
	}
	common.Checked = true
	ctx, cancel := context.WithTimeout(ctx, savedjob.PlanWithin)
	defer cancel()
	err = fault.CatchPanic(s.Log, func() (err error) {
		p, err = s.buildStored(ctx, row, file, common)
		return err
	})
	return p, err
}

// Prepared is a job of local mode that has been planned. Local mode plans before it submits, because it stores no secrets.
type Prepared struct {
	Plan  *plan.Plan
	Guard *hazard.Guard

	service *Service
	job     *submit.Job
	common  plugin.Job
}

// Prepare plans a job of local mode, which must have its ID, and records no run. log may be nil.
func (s *Service) Prepare(ctx context.Context, j *submit.Job, log *slog.Logger) (*Prepared, error) {
	if !j.Restore && !j.Scheduled {
		if err := submit.Unsupported(j.File, nil).Err(); err != nil {
			return nil, err
		}
	}
	common, err := s.forNewRun(ctx, log, nil)
	if err != nil {
		return nil, err
	}
	common.File = j.Path
	if j.Path == "" { // a copy is no job file of SeaTunnel
		common.Compatibility.Forms = plugin.OwnForms
	}
	if common, err = s.withHistory(ctx, common, j.ID, j.Identity()); err != nil {
		return nil, err
	}
	common.JobNotes = &earlyNotes{Notes: common.JobNotes}
	if err := s.takeOver(ctx, j); err != nil {
		return nil, err
	}
	if j.Handover != "" { // it is not stored yet
		taken, err := decodeHandover(j.Handover)
		if err != nil {
			return nil, err
		}
		common.HandedOver = taken.Positions
	}
	p, err := s.buildRun(ctx, j.File, j.Identity(), &common)
	if err != nil {
		return nil, err
	}
	guard := s.guard(p, j.ID, j.Identity())
	guard.Intent = j.Intent
	return &Prepared{Plan: p, Guard: guard, service: s, job: j, common: common}, nil
}

// CheckStart returns an error if another job uses what a source needs, or if the job reads only what is new and an earlier run
// must be resumed first.
func (p *Prepared) CheckStart(ctx context.Context) error {
	if err := exclusive.CheckServers(ctx, p.common, p.job.File); err != nil {
		return err
	}
	same := p.job.Identity()
	if p.job.Restore || same == (submit.Identity{}) || !slices.ContainsFunc(p.Plan.Pipelines, readsOnlyNew) {
		return nil
	}
	claimant, claim, err := submit.OpenClaim(ctx, p.service.State, p.service.Blobs, same, p.job.File)
	if err != nil || feed.Decide(feed.Facts{Claim: claim}) == feed.Begin {
		return err
	}
	return incremental.Refusal(ctx, p.service.State, claimant, claim.Exact)
}

// PlanStarted plans the job for another attempt.
func (p *Prepared) PlanStarted(ctx context.Context) (*plan.Plan, error) {
	return p.service.build(ctx, p.job.File, p.started())
}

// VerifyRunning is task.Environment.Verify for this job.
func (p *Prepared) VerifyRunning(ctx context.Context, _ string, running *plan.Plan, scope cutover.Scope) ([]cutover.VerifiedTarget, error) {
	return verify.Running(ctx, running, p.started(), p.service.build, scope)
}

func (p *Prepared) started() plugin.Job {
	common := p.common
	common.Started = true
	return common
}

// forNewRun returns the plugin.Job with the defaults that apply now. It fails if a node would ignore one of the options.
func (s *Service) forNewRun(ctx context.Context, log *slog.Logger, options []option.Addition) (common plugin.Job, err error) {
	common = s.Host.Plugins()
	common.Log = cmp.Or(log, common.Log)
	if common.Compatibility, err = s.Host.compatibility(); err != nil {
		return common, err
	}
	if s.Cluster != nil {
		common.OldestRelease, err = s.Cluster.OldestRelease(ctx, options)
	}
	return common, err
}

// forPlannedRun returns the plugin.Job with the defaults and the connections with which a run has begun.
func (s *Service) forPlannedRun(row state.Job) (common plugin.Job, err error) {
	common = s.Host.Plugins()
	if s.Cluster != nil {
		common.FindConnection = s.Cluster.ConnectionsOf(row.ID)
		if common.OldestRelease, err = plannedRelease(row); err != nil {
			return common, err
		}
	}
	common.Compatibility, err = s.plannedCompatibility(row)
	return common, err
}

// pluginsOf returns what the plugins of a job need to connect.
func (s *Service) pluginsOf(jobID string) plugin.Job {
	common := s.Host.Plugins()
	common.ID = jobID
	common.Log = s.Log.With("job", jobID)
	return common
}

// withHistory adds what the checkpoints of a run and the earlier runs of the same job have left.
func (s *Service) withHistory(ctx context.Context, common plugin.Job, jobID string, same submit.Identity) (plugin.Job, error) {
	taken, err := s.handoverOf(ctx, jobID)
	if err != nil {
		return common, err
	}
	common.HandedOver = taken.Positions
	common.ID = jobID
	common.Identity = func(context.Context) (string, error) { return same.String(), nil }
	common.Saved = checkpoint.EnumeratorStates(s.State, s.Blobs, jobID, common.HashKey)
	common.AcceptedSchemas = task.AcceptedSchemas(s.State, common)
	common.JobNotes = state.InheritedNotes{Notes: s.State.Notes(jobID), Name: same.Name, File: same.File}
	common = s.withOldRules(common, jobID, same)
	if !common.Compatibility.Fixed {
		zone, planned, err := s.State.SeaTunnelZone(ctx, jobID)
		if err != nil {
			return common, err
		}
		if planned {
			common.Compatibility = plugin.StoredCompatibility(zone)
		}
	}
	return checkpoint.WithSavedRules(ctx, s.State, s.Blobs, common)
}

// buildStored plans the opened file of a row on a node.
func (s *Service) buildStored(ctx context.Context, row state.Job, file *job.File, common plugin.Job) (*plan.Plan, error) {
	defer s.Cluster.Enter(row.ID)()
	if err := submit.PlaceAsShown(file); err != nil { // errors then name the line of the stored text
		common.Log.Debug("the lines of the job file are not known", "error", err)
	}
	name, path, err := s.State.Identity(ctx, row)
	if err != nil {
		return nil, err
	}
	common.File = path
	if name != "" {
		if common.File, err = s.State.Notes(row.ID).Get(ctx, notekey.JobFile()); err != nil {
			return nil, err
		}
	}
	same := submit.Identity{Name: name, File: path}
	if common, err = s.withHistory(ctx, common, row.ID, same); err != nil {
		return nil, err
	}
	return s.buildRun(ctx, file, same, &common)
}

func (s *Service) build(ctx context.Context, file *job.File, common plugin.Job) (*plan.Plan, error) {
	done, err := s.admitHosted(ctx, file, common.Started)
	if err != nil {
		return nil, err
	}
	defer done()
	p, err := plan.Build(ctx, file, common)
	if err == nil {
		p.Warn(seatunneldiff.Warnings(p)...)
	}
	if s.Cluster != nil {
		err = s.Cluster.Explain(err)
	}
	return p, err
}

// plannedRelease returns the plugin.Job.OldestRelease with which the master has planned the current run of a job.
func plannedRelease(row state.Job) (string, error) {
	if row.Shape == "" { // the run has no tasks
		return release.Unreported, nil
	}
	summary, err := master.ReadPlanSummary(row.Shape)
	if err != nil {
		return "", err
	}
	return cmp.Or(summary.OldestRelease, release.Unreported), nil
}
