package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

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
	fills   bool    // see hazard.Review
	slot    string  // of PostgreSQL, or ""
	digest  *digest // may be nil
	// fromTopics indicates that the source has neither a first copy nor a cutover.
	fromTopics bool

	database jobgen.Database // see define

	job                          string // its ID, once it has started
	retained                     string // see plugin.Releaser
	resumed, suspended, finished bool
	result                       state.Cutover // once the job has ended
}

// follow runs the copy until it is stopped, and then offers the cutover. It returns an exit code.
func (f *followRun) follow(ctx context.Context, t *terminal, request runRequest) int {
	f.digest = request.digest
	if request.people != nil {
		request.people.follow = f
	}
	running, stop := context.WithCancel(ctx)
	defer stop()
	interrupt := func() { // leaves ctx for the question and the cutover
		t.onInterrupt.Store(nil)
		t.home()
		fmt.Fprintln(t.err, "stopping…")
		stop()
	}
	t.onInterrupt.Store(&interrupt)
	code := runJob(running, t, request, f)
	t.onInterrupt.Store(nil)
	mayCutOver := f.suspended && !f.cutover && !f.fromTopics
	if asked := (&questioner{ctx: ctx, t: t}); mayCutOver && !request.json && ctx.Err() == nil && asked.possible() {
		fmt.Fprintln(t.err, "The copy has stopped. A cutover copies the remaining changes, "+f.comparison()+", adds the constraints and ends the copy.\n"+
			"Stop everything that writes to the source first.")
		if asked.yes("Cut over now?") {
			f.cutover = true
			f.suspended = false
			request.intent.StartsOver = false
			code = runJob(ctx, t, request, f)
		}
	}
	f.report(t, code)
	return code
}

func (f *followRun) copyName() string { return f.database.Name }

func (f *followRun) cutsOver() bool { return f.cutover }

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
func (f *followRun) report(t *terminal, code int) {
	switch {
	case code == exitOK && f.job == "": // an earlier cutover has ended the copy
	case hazard.KindOf(f.attempt.refusal) != "": // it has its remedy
	case f.fromTopics:
		if f.suspended || code == exitOK {
			fmt.Fprintln(t.err, "The same command resumes the copy, as long as the topics keep the unread messages.")
		}
	case code == exitConfig && isAboutServer(f.attempt.refusal):
	case code == exitConfig:
		fmt.Fprintln(t.err, "note: if the cause is a table, --exclude leaves it out; seikan copy --tables, without --follow, copies it once")
	case f.finished:
		printCutover(t.err, f.result)
	case f.result.Status == state.CutoverFailed && code == exitFailed:
		rowsDiffer := slices.ContainsFunc(f.result.Problems, func(p state.CutoverProblem) bool { return p.Code == state.RowsDiffer })
		if rowsDiffer && f.result.Verify {
			fmt.Fprintln(t.err, "note: seikan verify SOURCE TARGET, with the same choice of tables, shows the rows\n  "+conversionRemedy)
		}
		fmt.Fprintln(t.err, "The copy has not ended: without --cutover, the same command keeps following the changes.")
		if f.retained != "" {
			fmt.Fprintln(t.err, f.retained)
		}
	case f.suspended, code == exitOK: // or stopped with a savepoint
		fmt.Fprintln(t.err, "The same command resumes the copy. With --cutover, it catches up and ends the copy.")
		fallthrough
	case code == exitFailed:
		if f.retained != "" {
			fmt.Fprintln(t.err, f.retained)
		}
	}
}

// describe asks to continue an unfinished run even with another job file, because starting over would miss deleted rows.
func (f *followRun) describe(ctx context.Context, r *localRun, last state.Job, facts *feed.Facts) (err error) {
	facts.Resumes = true
	if last.Status == state.Failed { // a run that has failed before it changed the target leaves a cutover standing
		_, facts.Last.Obsolete, err = hazard.LastFinished(ctx, r.state.Jobs, last.Name, "")
	}
	return err
}

// rename makes the command that of another copy, whose slot it then reads.
func (f *followRun) rename(r *localRun, name string) (err error) {
	d := f.database
	d.Name = name
	if err := f.define(d); err != nil {
		return err
	}
	r.jobFile, err = f.parse()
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

// keepChoices gives a resumed run what the command chose from the state of the target when the run began.
func (f *followRun) keepChoices(ctx context.Context, r *localRun, id string) error {
	replacesTables := f.database.Replace && f.database.To.URL != ""
	if f.slot == "" && !replacesTables { // nothing was chosen
		return nil
	}
	row, err := r.state.Jobs.Job(ctx, id)
	if err != nil {
		return err
	}
	before, err := submit.ParseStored(row, nil)
	if err != nil {
		return err
	}
	d := f.database
	d.Generated = jobgen.CopiesGenerated(before.Root)
	// The run has begun without --replace, or release 0.4.0 has emptied its tables first.
	if mode := before.Root.Get("sink").Value.Items[0].Get(dataSaveMode); replacesTables && mode != nil {
		d.Replace = mode.Value.Text == savemode.DropData
	}
	if err := f.define(d); err != nil {
		return err
	}
	r.jobFile, err = f.parse()
	return err
}

func (f *followRun) refused(ctx context.Context, r *localRun, err error) int {
	kind := hazard.KindOf(err)
	if kind == hazard.CutOver && f.cutover && r.review.WhollyCutOver {
		fmt.Fprintln(r.t.err, r.t.render(err))
		if f.verify.on {
			fmt.Fprintln(r.t.err, "warning: this command has compared no rows, because --verify applies only to the cutover itself")
		}
		return exitOK
	}
	code := f.copyRun.refused(ctx, r, err)
	if kind == hazard.OutsideRows && f.database.Replace { // as for any other replacement that fails
		return exitFailed
	}
	return code
}

// begin makes the run a cutover if the user has asked for one.
func (f *followRun) begin(ctx context.Context, r *localRun) error {
	f.fills = r.review.Fills
	f.resumed = r.restore != ""
	r.scan.end()
	r.digest.flush(false)
	if f.cutover {
		options := state.CutoverOptions{Verify: f.verify.compares(true), ByDefault: !f.verify.given && !f.fills}
		_, err := r.state.Jobs.RequestCutover(context.WithoutCancel(ctx), r.run.JobID(), options)
		if err != nil {
			return err
		}
	}
	return f.copyRun.begin(ctx, r)
}

func (f *followRun) wait(ctx context.Context, r *localRun) (master.Outcome, error) {
	defer f.watch(ctx, r.t, r.state.Jobs, r.run, r.plan, r.quiet)()
	return waitForRun(ctx, r.t, r.run, r.plan.Env.Streaming, true)
}

func (f *followRun) end(ctx context.Context, r *localRun, out master.Outcome) int {
	f.suspended = errors.As(out.Err, new(*master.SuspendedError))
	f.finished = out.Job.Status == state.Finished
	switch {
	case f.suspended:
		r.reportSuspended(ctx, out)
		return exitCanceled
	case out.Job.Status == state.Failed:
		return endCopy(ctx, r, out, "after fixing the cause, the same command resumes the copy; with --restart, it starts over")
	}
	return r.reportEnd(ctx, r.t, r.store(), r.log, out)
}

// watch is called when the job has started. Unless quiet, it says when all tables are copied. The caller must call end.
func (f *followRun) watch(ctx context.Context, t *terminal, jobs *state.Jobs, run *master.LocalRun, p *plan.Plan, quiet bool) (end func()) {
	f.job = run.JobID()
	if source := p.Pipelines[0].Source.Releaser; source != nil {
		f.retained = withRemoval(source.Retained(), f.job)
	}
	readResult := func() {
		f.result, _ = jobs.Cutover(context.WithoutCancel(ctx), f.job) // only for the last message
	}
	if f.cutover || quiet {
		return readResult
	}
	if f.fromTopics {
		f.digest.flush(false)
		fmt.Fprintf(t.err, "Following the changes in %s. Press Ctrl-C to stop.\n", counted(len(p.Pipelines[0].Source.Tables), "topic"))
		return readResult
	}
	if f.slot != "" && !f.resumed {
		fmt.Fprintf(t.err, "note: the source keeps the replication slot %s and its publication until the cutover; while the copy is stopped, its WAL grows\n", f.slot)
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
func (f *followRun) reportCopied(ctx context.Context, t *terminal, jobs *state.Jobs) {
	for clock.Sleep(ctx, 500*time.Millisecond) == nil {
		all, _ := jobs.CountTables(ctx) // read again soon
		counts := all[f.job]
		if len(counts) == 0 || counts.Copying() > 0 {
			continue
		}
		f.digest.flush(false)
		if unsynced := unsyncedTables(counts[state.TableOutOfSync], counts[state.TableFailed]); unsynced != "" {
			fmt.Fprintf(t.err, "warning: %s; see seikan jobs show %s\n", unsynced, f.job)
		}
		if n := counts[state.DeferredTables]; n > 0 {
			const note = "note: %s cannot be followed, and will be copied at the cutover; see seikan jobs show %s\n"
			fmt.Fprintf(t.err, note, counted(n, "table"), f.job)
		}
		followed := counts[state.TableFollowing] + counts[state.TableOutOfSync]
		fmt.Fprintf(t.err, "Following the changes of %s. Press Ctrl-C to stop, or to cut over.\n", counted(followed, "table"))
		return
	}
}
