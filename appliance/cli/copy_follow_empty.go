package cli

import (
	"context"
	"errors"
	"fmt"

	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobgen"
	"seikan/engine/plan"
	"seikan/engine/plugin/savemode"
)

// A job that follows changes replaces each table at its first checkpoint, which the foreign keys of an application refuse. So with
// --follow --replace, the command empties such tables itself, and runs the job that it would run without --replace.

// errPlanAgain ends the attempt to start a job after followRun.emptiesFirst has been set.
var errPlanAgain = errors.New("the copy needs another job file")

// textWithoutReplace returns followRun.plainText.
func textWithoutReplace(d jobgen.Database) ([]byte, error) {
	if !d.Replace || d.To.URL == "" {
		return nil, nil
	}
	d.Replace = false
	return storedText(d)
}

// start is runJob, with a second attempt after errPlanAgain.
func (f *followRun) start(ctx context.Context, t *terminal, request runRequest) int {
	code := runJob(ctx, t, request, f)
	if !f.emptiesFirst {
		return code
	}
	f.text = f.plainText
	return runJob(ctx, t, request, f)
}

// keepSaveMode lets the same command resume a run that has emptied its tables first.
func (f *followRun) keepSaveMode(before *job.File) {
	mode := before.Root.Get("sink").Value.Items[0].Get("data_save_mode")
	if f.plainText != nil && mode != nil && mode.Value.Text != savemode.DropData {
		f.text = f.plainText
	}
}

// emptyTargets is the last step before a new run is recorded, so a kill cannot leave a run that resumes on the old rows.
func emptyTargets(ctx context.Context, r *localRun, p *plan.Plan) error {
	fmt.Fprintln(r.t.err, "warning: foreign keys link the tables of the target, so their rows are deleted before the copy")
	if err := fillingSinkOf(p).EmptyTargets(ctx, r.log); err != nil {
		return fmt.Errorf("delete the rows of the target: %w", err)
	}
	return nil
}
