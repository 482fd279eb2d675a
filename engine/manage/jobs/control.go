package jobs

import (
	"cmp"
	"context"
	"errors"

	"seikan/db/state"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/verify"
	"seikan/engine/plan"
	"seikan/engine/runtime/cutover"
	"seikan/engine/runtime/master"
)

// Stop asks a job to end, by cancellation or with a savepoint, and does not wait for that. The returned row has no text.
func (s *Service) Stop(ctx context.Context, jobID string, want state.Desired) (state.Job, error) {
	if err := s.State.CheckRun(ctx, jobID); err != nil {
		return state.Job{}, err
	}
	failpoint.Point("job.desired.before")
	row, err := s.State.SetDesired(ctx, jobID, want)
	failpoint.Point("job.desired.after")
	row.Text = ""
	if err == nil && s.Cluster != nil {
		s.Cluster.Wake(ctx)
	}
	return row, err
}

// Resync asks a job to copy a table again. With prune, the rows that the source no longer has are deleted afterwards.
func (s *Service) Resync(ctx context.Context, jobID, table string, prune bool) (state.Resync, error) {
	return s.State.RequestResync(ctx, jobID, table, prune)
}

// CutOver asks a job to cut over, unless it offers no cutover.
func (s *Service) CutOver(ctx context.Context, jobID string, o state.CutoverOptions) (state.Cutover, error) {
	row, err := s.State.Job(ctx, jobID)
	if err != nil {
		return state.Cutover{}, err
	}
	tables, err := s.State.Tables(ctx, jobID)
	if err != nil {
		return state.Cutover{}, err
	}
	if why := master.NoCutover(row, len(tables)); why != "" {
		return state.Cutover{}, submit.Conflict("%s", why)
	}
	o.Verify = o.Verify || o.ByDefault
	return s.State.RequestCutover(ctx, jobID, o)
}

// VerifyRunning is task.Environment.Verify on a node.
func (s *Service) VerifyRunning(ctx context.Context, jobID string, running *plan.Plan, scope cutover.Scope) ([]cutover.VerifiedTarget, error) {
	row, err := s.permittedRun(ctx, jobID)
	if err != nil {
		return nil, err
	}
	common, err := s.forPlannedRun(row)
	if err != nil {
		return nil, err
	}
	return verify.Running(ctx, running, common, s.build, scope)
}

// ErrCutOver is why the rows of a source are not written after its job was cut over.
var ErrCutOver = submit.Conflict("the job was cut over, so this would overwrite its targets with the old source")

// CheckNotCutOver returns ErrCutOver if a run, or the newest run of the same job, has ended with a cutover. A start
// that has failed or was refused does not count as the newest run.
func CheckNotCutOver(ctx context.Context, jobs *state.Jobs, jobID string) error {
	run, err := jobs.Job(ctx, jobID)
	if errors.Is(err, state.ErrNotFound) { // rejected rows may outlive the record
		return nil
	}
	if err != nil {
		return err
	}
	name, path, err := jobs.Identity(ctx, run)
	if err != nil {
		return err
	}
	newest, _, err := jobs.LastRun(ctx, name, path, state.EffectiveRuns)
	if err != nil {
		return err
	}
	for _, job := range []state.Job{newest, run} {
		if isCutOver, err := jobs.IsCutOver(ctx, job); err != nil || isCutOver {
			return cmp.Or(err, ErrCutOver)
		}
	}
	return nil
}
