package copycmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/jobgen"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin/feed"
	"seikan/engine/plugin/savemode"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/master"
)

// followRun is a copy of a database that follows its changes. Ctrl-C suspends its job, like SIGTERM. A cutover is a run of that job
// which catches up and finishes.
type followRun struct {
	copyRun
	cutover bool
	verify  verifyChoice
	fills   bool             // see hazard.Review
	slot    string           // of PostgreSQL, or ""
	digest  *terminal.Digest // may be nil
	// fromTopics indicates that the source has neither a first copy nor a cutover.
	fromTopics bool

	database jobgen.Database // see define

	job                          string // its ID, once it has started
	retained                     string // see plugin.Releaser
	resumed, suspended, finished bool
	result                       state.Cutover // once the job has ended
}

// follow runs the copy until it is stopped, and then offers the cutover. It returns an exit code.
func (f *followRun) follow(ctx context.Context, t *terminal.Terminal, request runcmd.Request) int {
	f.digest = request.Digest
	if request.People != nil {
		request.People.Follow = f
	}
	running, stop := context.WithCancel(ctx)
	defer stop()
	interrupt := func() { // leaves ctx for the question and the cutover
		t.OnInterrupt.Store(nil)
		t.Home()
		fmt.Fprintln(t.Err, "stopping…")
		stop()
	}
	t.OnInterrupt.Store(&interrupt)
	code := runcmd.Run(running, t, request, f)
	t.OnInterrupt.Store(nil)
	mayCutOver := f.suspended && !f.cutover && !f.fromTopics
	if asked := (&terminal.Questioner{Context: ctx, Terminal: t}); mayCutOver && !request.JSON && ctx.Err() == nil && asked.Possible() {
		fmt.Fprintln(t.Err, "The copy has stopped. A cutover copies the remaining changes, "+f.comparison()+", adds the constraints and ends the copy.\n"+
			"Stop everything that writes to the source first.")
		if asked.Yes("Cut over now?") {
			f.cutover = true
			f.suspended = false
			request.Intent.StartsOver = false
			code = runcmd.Run(ctx, t, request, f)
		}
	}
	f.report(t, code)
	return code
}

func (f *followRun) CopyName() string { return f.database.Name }

func (f *followRun) CutsOver() bool { return f.cutover }

// comparison says how a cutover checks the rows.
func (f *followRun) comparison() string {
	if f.verify.compares(true) {
		return "compares the rows"
	}
	return "counts the rows"
}

const dataSaveMode = "data_save_mode"

// isAboutServer reports whether a refusal concerns only the address of the source, so that no choice of tables helps.
func isAboutServer(refusal error) bool {
	problems, _ := errors.AsType[conf.Diagnostics](refusal)
	isOther := func(d conf.Diagnostic) bool { return !d.Warning && d.Option != "base-url" }
	return len(problems) > 0 && !slices.ContainsFunc(problems, isOther)
}

// report says how to continue, and what stays on the source server.
func (f *followRun) report(t *terminal.Terminal, code int) {
	switch {
	case code == exit.OK && f.job == "": // an earlier cutover has ended the copy
	case hazard.KindOf(f.attempt.refusal) != "": // it has its remedy
	case f.fromTopics:
		if f.suspended || code == exit.OK {
			fmt.Fprintln(t.Err, "The same command resumes the copy, as long as the topics keep the unread messages.")
		}
	case code == exit.Config && isAboutServer(f.attempt.refusal):
	case code == exit.Config:
		fmt.Fprintln(t.Err, "note: if the cause is a table, --exclude leaves it out; seikan copy --tables, without --follow, copies it once")
	case f.finished:
		jobview.PrintCutover(t.Err, f.result)
	case f.result.Status == state.CutoverFailed && code == exit.Failed:
		rowsDiffer := slices.ContainsFunc(f.result.Problems, func(p state.CutoverProblem) bool { return p.Code == state.RowsDiffer })
		if rowsDiffer && f.result.Verify {
			fmt.Fprintln(t.Err, "note: seikan verify SOURCE TARGET, with the same choice of tables, shows the rows\n  "+conversionRemedy)
		}
		fmt.Fprintln(t.Err, "The copy has not ended: without --cutover, the same command keeps following the changes.")
		if f.retained != "" {
			fmt.Fprintln(t.Err, f.retained)
		}
	case f.suspended, code == exit.OK: // or stopped with a savepoint
		fmt.Fprintln(t.Err, "The same command resumes the copy. With --cutover, it catches up and ends the copy.")
		fallthrough
	case code == exit.Failed:
		if f.retained != "" {
			fmt.Fprintln(t.Err, f.retained)
		}
	}
}

// Describe asks to continue an unfinished run even with another job file, because starting over would miss deleted rows.
func (f *followRun) Describe(ctx context.Context, r *runcmd.LocalRun, last state.Job, facts *feed.Facts) (err error) {
	facts.Resumes = true
	if last.Status == state.Failed { // a run that has failed before it changed the target leaves a cutover standing
		_, facts.Last.Obsolete, err = hazard.LastFinished(ctx, r.State.Jobs, last.Name, "")
	}
	return err
}

// Rename makes the command that of another copy, whose slot it then reads.
func (f *followRun) Rename(r *runcmd.LocalRun, name string) (err error) {
	d := f.database
	d.Name = name
	if err := f.define(d); err != nil {
		return err
	}
	r.JobFile, err = f.Parse()
	return err
}

// define sets the job file of the copy.
func (f *followRun) define(d jobgen.Database) (err error) {
	f.database = d
	f.slot = d.Slot()
	f.text, err = storedText(d)
	return err
}

// storedText returns the job file of a copy as its run stores it.
func storedText(d jobgen.Database) ([]byte, error) {
	text, err := d.Text()
	if err != nil {
		return nil, err
	}
	return jobgen.WithoutResolvedSecrets(text, d.From, d.To)
}

// KeepChoices gives a resumed run what the command chose from the state of the target when the run began.
func (f *followRun) KeepChoices(ctx context.Context, r *runcmd.LocalRun, id string) error {
	replacesTables := f.database.Replace && f.database.To.URL != ""
	if f.slot == "" && !replacesTables { // nothing was chosen
		return nil
	}
	row, err := r.State.Jobs.Job(ctx, id)
	if err != nil {
		return err
	}
	before, err := submit.ParseStored(row, nil)
	if err != nil {
		return err
	}
	d := f.database
	d.KeepGenerated(before.Root)
	// The run has begun without --replace, or release 0.4.0 has emptied its tables first.
	if mode := before.Root.Get("sink").Value.Items[0].Get(dataSaveMode); replacesTables && mode != nil {
		d.Replace = mode.Value.Text == savemode.DropData
	}
	if err := f.define(d); err != nil {
		return err
	}
	r.JobFile, err = f.Parse()
	return err
}

func (f *followRun) Refused(ctx context.Context, r *runcmd.LocalRun, err error) int {
	kind := hazard.KindOf(err)
	if kind == hazard.CutOver && f.cutover && r.Review.WhollyCutOver {
		fmt.Fprintln(r.Terminal.Err, r.Terminal.Render(err))
		if f.verify.on {
			fmt.Fprintln(r.Terminal.Err, "warning: this command has compared no rows, because --verify applies only to the cutover itself")
		}
		return exit.OK
	}
	code := f.copyRun.Refused(ctx, r, err)
	if kind == hazard.OutsideRows && f.database.Replace { // as for any other replacement that fails
		return exit.Failed
	}
	return code
}

// Begin makes the run a cutover if the user has asked for one.
func (f *followRun) Begin(ctx context.Context, r *runcmd.LocalRun) error {
	f.fills = r.Review.Fills
	f.resumed = r.Restore != ""
	r.Scan.End()
	r.Digest.Flush(false)
	if f.cutover {
		options := state.CutoverOptions{Verify: f.verify.compares(true), ByDefault: !f.verify.given && !f.fills}
		_, err := r.State.Jobs.RequestCutover(context.WithoutCancel(ctx), r.Run.JobID(), options)
		if err != nil {
			return err
		}
	}
	return f.copyRun.Begin(ctx, r)
}

func (f *followRun) Wait(ctx context.Context, r *runcmd.LocalRun) (master.Outcome, error) {
	defer f.watch(ctx, r.Terminal, r.State.Jobs, r.Run, r.Plan, r.Quiet)()
	return runcmd.WaitForRun(ctx, r.Terminal, r.Run, r.Plan.Env.Streaming, true)
}

func (f *followRun) End(ctx context.Context, r *runcmd.LocalRun, out master.Outcome) int {
	f.suspended = errors.As(out.Err, new(*master.SuspendedError))
	f.finished = out.Job.Status == state.Finished
	switch {
	case f.suspended:
		r.ReportSuspended(ctx, out)
		return exit.Canceled
	case out.Job.Status == state.Failed:
		return endCopy(ctx, r, out, "after fixing the cause, the same command resumes the copy; with --restart, it starts over")
	}
	return r.ReportEnd(ctx, r.Terminal, r.Store(), r.Log, out)
}

// watch is called when the job has started. Unless quiet, it says when all tables are copied. The caller must call end.
func (f *followRun) watch(ctx context.Context, t *terminal.Terminal, jobs *state.Jobs, run *master.LocalRun, p *plan.Plan, quiet bool) (end func()) {
	f.job = run.JobID()
	if source := p.Pipelines[0].Source.Releaser; source != nil {
		f.retained = jobview.WithRemoval(source.Retained(), f.job)
	}
	readResult := func() {
		f.result, _ = jobs.Cutover(context.WithoutCancel(ctx), f.job) // only for the last message
	}
	if f.cutover || quiet {
		return readResult
	}
	if f.fromTopics {
		f.digest.Flush(false)
		fmt.Fprintf(t.Err, "Following the changes in %s. Press Ctrl-C to stop.\n", terminal.Counted(len(p.Pipelines[0].Source.Tables), "topic"))
		return readResult
	}
	if f.slot != "" && !f.resumed {
		fmt.Fprintf(t.Err, "note: the source keeps the replication slot %s and its publication until the cutover; while the copy is stopped, its WAL grows\n", f.slot)
	}
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() { f.reportCopied(ctx, t, jobs) })
	return func() {
		cancel()
		watching.Wait()
		readResult()
	}
}

// reportCopied waits until no table is being copied, and says so.
func (f *followRun) reportCopied(ctx context.Context, t *terminal.Terminal, jobs *state.Jobs) {
	for clock.Sleep(ctx, 500*time.Millisecond) == nil {
		all, _ := jobs.CountTables(ctx) // read again soon
		counts := all[f.job]
		if len(counts) == 0 || counts.Copying() > 0 {
			continue
		}
		f.digest.Flush(false)
		if unsynced := jobview.UnsyncedTables(counts[state.TableOutOfSync], counts[state.TableFailed]); unsynced != "" {
			fmt.Fprintf(t.Err, "warning: %s; see seikan jobs show %s\n", unsynced, f.job)
		}
		if n := counts[state.DeferredTables]; n > 0 {
			const note = "note: %s cannot be followed, and will be copied at the cutover; see seikan jobs show %s\n"
			fmt.Fprintf(t.Err, note, terminal.Counted(n, "table"), f.job)
		}
		followed := counts[state.TableFollowing] + counts[state.TableOutOfSync]
		fmt.Fprintf(t.Err, "Following the changes of %s. Press Ctrl-C to stop, or to cut over.\n", terminal.Counted(followed, "table"))
		return
	}
}
