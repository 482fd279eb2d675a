package cli

import (
	"context"
	"errors"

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

// runOf returns the run of a generated job file.
func (r *copyRequest) runOf(text []byte, c jobgen.Copy) (copyRun, error) {
	text, err := jobgen.WithoutResolvedSecrets(text, c.From, c.To)
	return copyRun{text: text, restart: r.restart, onlyNew: r.cursors != nil, attempt: &r.attempt}, err
}

func (c *copyRun) load(*localRun) (*job.File, error) { return c.parse() }

func (c *copyRun) parse() (*job.File, error) {
	file, err := job.Parse("copy.conf", c.text, job.Options{Specs: submit.Specs}) // its places may have ${, which are no variables
	if err == nil && c.chosen != "" {
		file.Source[0].Template = c.chosen
	}
	return file, err
}

func (c *copyRun) describe(ctx context.Context, r *localRun, last state.Job, facts *feed.Facts) (err error) {
	facts.Resumes = !c.restart
	if facts.Last.End != feed.Over {
		facts.Last.Obsolete, err = isObsoleteCopy(ctx, r.state, last.ID, r.jobFile)
	}
	return err
}

func (c *copyRun) refused(ctx context.Context, r *localRun, err error) int {
	c.attempt.refusal = err
	return r.refused(ctx, err)
}

func (c *copyRun) begin(ctx context.Context, r *localRun) error {
	c.attempt.started = true
	c.onlyNew = c.onlyNew || r.plan.Pipelines[0].Source.Source.Traits().OnlyNew
	r.announce(ctx)
	return nil
}

func (*copyRun) wait(ctx context.Context, r *localRun) (master.Outcome, error) {
	return waitForRun(ctx, r.t, r.run, r.plan.Env.Streaming, false)
}

// endCopy is runKind.end with the remedy for a copy that has failed.
func endCopy(ctx context.Context, r *localRun, out master.Outcome, remedy string) int {
	if out.Job.Status != state.Failed || errors.As(out.Err, new(*master.SuspendedError)) {
		return r.end(ctx, out)
	}
	code := r.reportEnd(ctx, r.t, r.store(), r.log, out)
	_, cause := appendedBy(out.Err)
	showFailure(r.t, r.log, r.runRequest, out.Job.ID, cause, remedy)
	return code
}

// appendedBy returns how many rows a failed job has left in its targets, and its error without the remedy for a job file.
func appendedBy(err error) (rows int64, cause error) {
	if partial, ok := errors.AsType[*master.PartialError](err); ok && partial.Appended > 0 {
		return partial.Appended, partial.Err
	}
	return 0, err
}

const repeatCopy = "after fixing the cause, run the same command again"

// repeatRemedy is for a failed copy that can be repeated without doubling rows.
func repeatRemedy(cause error) string {
	if plugin.MismatchOf(cause) != nil {
		return jobgen.SkipAdvice
	}
	return repeatCopy
}

// tableCopy is the runKind of a copy of one table.
type tableCopy struct {
	copyRun
	provisional bool  // see jobgen.Job
	cause       error // why the job has failed
}

func (c *tableCopy) end(ctx context.Context, r *localRun, out master.Outcome) int {
	left, err := r.prepared.EndLoad(ctx, out)
	if err != nil {
		r.log.Warn("cannot record whether the copy has left rows; check the target before repeating it", "error", err)
	}
	c.cause = out.Err
	if startsOver := c.provisional && plugin.MismatchOf(out.Err) != nil; !startsOver {
		return endCopy(ctx, r, out, c.remedy(r.intent.Load != nil, left))
	}
	r.json = false // only the next job is reported
	if r.digest != nil {
		r.digest.discard()
	}
	return exitFailed
}

// remedy is for a failed copy. left is the number of rows that it has left if it is a load.
func (c *tableCopy) remedy(isLoad bool, left int64) string {
	appended, cause := appendedBy(c.cause)
	hasLeft := "the copy has left "
	if partial, ok := errors.AsType[*master.PartialError](c.cause); ok && partial.Unconfirmed {
		hasLeft = "the last commit is not known to have succeeded, so the copy has left between 0 and "
	}
	switch {
	case left > 0:
		return hasLeft + quantity(left, "row") + " in the target. To repeat it after fixing the cause, " + hazard.LeftRowsRemedy
	case !isLoad && appended > 0 && !c.onlyNew:
		return hasLeft + quantity(appended, "row") + " in the target, which the same command would add again: " +
			"choose another target, or add --replace to replace all rows of the target"
	}
	return repeatRemedy(cause)
}

// databaseCopy is the runKind of a copy of all tables that does not follow changes.
type databaseCopy struct {
	copyRun
	verify   verifyChoice
	replaces bool

	repeats  bool // the same copy has finished before, and may have created the tables
	fills    bool // see hazard.Review
	declined bool // the user has not let it start
}

func (c *databaseCopy) describe(ctx context.Context, r *localRun, last state.Job, facts *feed.Facts) error {
	c.repeats = last.Status == state.Finished
	return c.copyRun.describe(ctx, r, last, facts)
}

func (c *databaseCopy) begin(ctx context.Context, r *localRun) error {
	refreshes := c.onlyNew || (c.repeats && !c.replaces)
	c.fills = r.review.Fills && !refreshes
	return c.copyRun.begin(ctx, r)
}

func (c *databaseCopy) refused(ctx context.Context, r *localRun, err error) int {
	c.declined = errors.As(err, new(declinedError))
	return c.copyRun.refused(ctx, r, err)
}

func (c *databaseCopy) wait(ctx context.Context, r *localRun) (master.Outcome, error) {
	if !r.quiet && r.digest == nil {
		defer showTables(r.t.err, len(r.plan.Pipelines[0].Source.Tables), r.run.Tables)()
	}
	return c.copyRun.wait(ctx, r)
}

func (c *databaseCopy) end(ctx context.Context, r *localRun, out master.Outcome) int {
	_, cause := appendedBy(out.Err)
	remedy := repeatRemedy(cause)
	if r.restore != "" && !c.onlyNew && retry.IsPermanent(cause) {
		remedy = "this run has resumed an earlier one. If the source or the target has changed since, run the same command again: it starts over"
	}
	return endCopy(ctx, r, out, remedy)
}
