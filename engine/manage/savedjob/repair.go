package savedjob

import (
	"cmp"
	"context"
	"errors"

	"seikan/db/state"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/verify"
	"seikan/engine/plugin"
)

var errOutdatedRun = errors.New("the job has changed since this run, so a repair could write what the job excludes or masks; " +
	"run the job, and compare the new run")

// ErrCutOver is why the rows of a source are not written after its job was cut over.
var ErrCutOver = submit.Conflict("the job was cut over, so this would overwrite its targets with the old source")

// CheckNotCutOver returns ErrCutOver if a run, or the newest run of the same job, has ended with a cutover.
func CheckNotCutOver(ctx context.Context, jobs *state.Jobs, jobID string) error {
	run, err := jobs.Job(ctx, jobID)
	if errors.Is(err, state.ErrNotFound) { // rejected rows may outlive the record
		return nil
	}
	if err != nil {
		return err
	}
	name, path, err := jobs.Identity(ctx, run)
	var newest []state.Job
	if err == nil && name+path != "" {
		newest, err = jobs.SameJob(ctx, name, path, 1)
	}
	if err != nil {
		return err
	}
	for _, job := range append(newest, run) {
		if isCutOver, err := jobs.IsCutOver(ctx, job); err != nil || isCutOver {
			return cmp.Or(err, ErrCutOver)
		}
	}
	return nil
}

// checkRepair returns an error if a job was cut over, or if its present version does not write all tables as one of its runs did.
func (r Retry) checkRepair(ctx context.Context, jobID string) error {
	if err := CheckNotCutOver(ctx, r.Jobs, jobID); err != nil {
		return err
	}
	outdated, err := r.outdatedTargets(ctx, jobID)
	if len(outdated) > 0 {
		return errOutdatedRun
	}
	return err
}

// Compared is a run or, if JobID is empty, a job file. A file is the version that the user has chosen, so it is never outdated.
type Compared struct {
	JobID string
	Path  string // absolute
}

// Compare is verify.Job with the guards of a repair, which then keeps the rows of other runs and refuses an outdated run. A negative
// o.Wait means the default. Compare does not use Write. For a file, it does not use Build, and Jobs is nil if there is no history.
func (r Retry) Compare(ctx context.Context, of Compared, common plugin.Job, o verify.Options) (_ *verify.Comparison, err error) {
	if o.Wait < 0 {
		o.Wait = verify.DefaultWait(r.Plan)
	}
	if o.Partial, err = r.isPartial(ctx, of, o.Repair); err != nil {
		return nil, err
	}
	if o.Repair && of.JobID != "" {
		o.CheckRepair = func(ctx context.Context) error { return r.checkRepair(ctx, of.JobID) }
	}
	return verify.Job(ctx, r.Plan, common, o)
}
