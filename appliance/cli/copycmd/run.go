package copycmd

import (
	"context"
	"errors"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobgen"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/master"
)

// copyRun has what the kinds of copy have in common.
type copyRun struct {
	text    []byte // of the job file
	chosen  string // see jobgen.Job.Chosen
	restart bool   // start over in any case
	onlyNew bool   // the copy has --incremental, or reads only new files
	attempt *copyAttempt
}

// RunOf returns the run of a generated job file.
func (r *Request) RunOf(text []byte, c jobgen.Copy) (copyRun, error) {
	text, err := jobgen.WithoutResolvedSecrets(text, c.From, c.To)
	return copyRun{text: text, restart: r.restart, onlyNew: r.cursors != nil, attempt: &r.attempt}, err
}

func (c *copyRun) Load(*runcmd.LocalRun) (*job.File, error) { return c.Parse() }

// Parse returns the job file of the copy.
func (c *copyRun) Parse() (*job.File, error) {
	file, err := job.Parse("copy.conf", c.text, job.Options{Specs: submit.Specs}) // its places may have ${, which are no variables
	if err == nil && c.chosen != "" {
		file.Source[0].Template = c.chosen
	}
	return file, err
}

func (c *copyRun) Describe(ctx context.Context, r *runcmd.LocalRun, last state.Job, facts *feed.Facts) (err error) {
	facts.Resumes = !c.restart
	if facts.Last.End != feed.Over {
		facts.Last.Obsolete, err = isObsoleteCopy(ctx, r.State, last.ID, r.JobFile)
	}
	return err
}

func (c *copyRun) Refused(ctx context.Context, r *runcmd.LocalRun, err error) int {
	c.attempt.refusal = err
	return r.Refused(ctx, err)
}

func (c *copyRun) Begin(ctx context.Context, r *runcmd.LocalRun) error {
	c.attempt.started = true
	c.onlyNew = c.onlyNew || r.Plan.Pipelines[0].Source.Source.Traits().OnlyNew
	r.Announce(ctx)
	return nil
}

func (*copyRun) Wait(ctx context.Context, r *runcmd.LocalRun) (master.Outcome, error) {
	return runcmd.WaitForRun(ctx, r.Terminal, r.Run, r.Plan.Env.Streaming, false)
}

// endCopy is runcmd.Kind.End with the remedy for a copy that has failed.
func endCopy(ctx context.Context, r *runcmd.LocalRun, out master.Outcome, remedy string) int {
	if out.Job.Status != state.Failed || errors.As(out.Err, new(*master.SuspendedError)) {
		return r.End(ctx, out)
	}
	code := r.ReportEnd(ctx, r.Terminal, r.Store(), r.Log, out)
	_, cause := appendedBy(out.Err)
	runcmd.ShowFailure(r.Terminal, r.Log, r.Request, out.Job.ID, cause, remedy)
	return code
}

// appendedBy returns how many rows a failed job has left in its targets, and its error without the remedy for a job file.
func appendedBy(err error) (rows int64, cause error) {
	if partial, ok := errors.AsType[*master.PartialError](err); ok && partial.Appended > 0 {
		return partial.Appended, partial.Err
	}
	return 0, err
}

// repeatRemedy is for a failed copy that can be repeated without doubling rows.
func repeatRemedy(cause error) string {
	if plugin.MismatchOf(cause) != nil {
		return jobgen.SkipAdvice
	}
	return runcmd.RepeatCopy
}

// tableCopy is the runcmd.Kind of a copy of one table.
type tableCopy struct {
	copyRun
	provisional bool  // see jobgen.Job
	cause       error // why the job has failed
}

func (c *tableCopy) End(ctx context.Context, r *runcmd.LocalRun, out master.Outcome) int {
	left, err := r.Prepared.EndLoad(ctx, out)
	if err != nil {
		r.Log.Warn("cannot record whether the copy has left rows; check the target before repeating it", "error", err)
	}
	c.cause = out.Err
	if startsOver := c.provisional && plugin.MismatchOf(out.Err) != nil; !startsOver {
		return endCopy(ctx, r, out, c.remedy(r.Intent.Load != nil && !r.Intent.Load.FromServer, left))
	}
	r.JSON = false // only the next job is reported
	if r.Digest != nil {
		r.Digest.Discard()
	}
	return exit.Failed
}

// remedy is for a failed copy. left is the number of rows that it has left if it is a load; isLoad is true only of files.
func (c *tableCopy) remedy(isLoad bool, left int64) string {
	appended, cause := appendedBy(c.cause)
	hasLeft := "the copy has left "
	if partial, ok := errors.AsType[*master.PartialError](c.cause); ok && partial.Unconfirmed {
		hasLeft = "the last commit is not known to have succeeded, so the copy has left between 0 and "
	}
	switch {
	case left > 0:
		return hasLeft + terminal.Quantity(left, "row") + " in the target. To repeat it after fixing the cause, " + hazard.LeftRowsRemedy
	case !isLoad && appended > 0 && !c.onlyNew:
		return hasLeft + terminal.Quantity(appended, "row") + " in the target, which the same command would add again: " +
			"choose another target, or add --replace to replace all rows of the target"
	}
	return repeatRemedy(cause)
}

// databaseCopy is the runcmd.Kind of a copy of all tables that does not follow changes.
type databaseCopy struct {
	copyRun
	verify   verifyChoice
	replaces bool

	repeats  bool // the same copy has finished before, and may have created the tables
	fills    bool // see hazard.Review
	declined bool // the user has not let it start
}

func (c *databaseCopy) Describe(ctx context.Context, r *runcmd.LocalRun, last state.Job, facts *feed.Facts) error {
	c.repeats = last.Status == state.Finished
	return c.copyRun.Describe(ctx, r, last, facts)
}

func (c *databaseCopy) Begin(ctx context.Context, r *runcmd.LocalRun) error {
	refreshes := c.onlyNew || (c.repeats && !c.replaces)
	c.fills = r.Review.Fills && !refreshes
	return c.copyRun.Begin(ctx, r)
}

func (c *databaseCopy) Refused(ctx context.Context, r *runcmd.LocalRun, err error) int {
	c.declined = errors.As(err, new(runcmd.DeclinedError))
	return c.copyRun.Refused(ctx, r, err)
}

func (c *databaseCopy) Wait(ctx context.Context, r *runcmd.LocalRun) (master.Outcome, error) {
	if !r.Quiet && r.Digest == nil {
		defer runcmd.ShowTables(r.Terminal.Err, len(r.Plan.Pipelines[0].Source.Tables), r.Run.Tables)()
	}
	return c.copyRun.Wait(ctx, r)
}

func (c *databaseCopy) End(ctx context.Context, r *runcmd.LocalRun, out master.Outcome) int {
	_, cause := appendedBy(out.Err)
	remedy := repeatRemedy(cause)
	if r.Restore != "" && !c.onlyNew && retry.IsPermanent(cause) {
		remedy = "this run has resumed an earlier one. If the source or the target has changed since, run the same command again: it starts over"
	}
	return endCopy(ctx, r, out, remedy)
}
