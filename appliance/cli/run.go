package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"path/filepath"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/joblog"
	"seikan/appliance/local"
	"seikan/db/state"
	filekit "seikan/engine/connector/framework/file"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// runRequest is a job to run, from seikan or seatunnel.sh.
type runRequest struct {
	file        string
	text        []byte // of a job without a file
	variables   []string
	envFile     string
	name        string
	id          string
	restore     string
	from        int64  // of restore: number of the checkpoint; 0: the newest
	noRepeat    bool   // of restore: not if rows are written a second time
	quiet       bool   // no progress, no statistics
	json        bool   // print only the JSON of the job, at its end; it implies quiet
	strict      bool   // set env.strict
	compat      bool   // called as seatunnel.sh: its log lines and blocks
	cluster     bool   // a cluster runs it
	console     bool   // serve the web console until Ctrl-C
	provisional bool   // see jobgen.Job; such a failure is not reported
	cause       *error // gets why the job has failed; may be nil
	appends     bool   // a copy, which warns if an earlier one wrote the same rows

	restart   bool            // of --restore last: start over in any case
	scheduled bool            // a start of a schedule
	abandoned *state.Job      // the failed run of a copy that this one starts over; may be nil
	onlyNew   bool            // a copy with --incremental
	byTable   bool            // show the progress of each table
	follow    *followRun      // nil unless it is a copy that follows changes
	begun     func(id string) // gets the id of the job that was started or resumed; may be nil

	guard   *loadGuard // nil unless it is a copy that appends files to a table
	resumes bool       // the same command continues the job, or starts it over without doubling rows

	plainLog bool              // the log is shown without times
	people   *textOutput       // nil unless the output is for people
	verbose  bool              // people get the full report
	digest   *digest           // nil unless people get the summary
	scan     *scanStatus       // shows what happens before the job starts; may be nil
	files    *filekit.Activity // of the job, once it is submitted
	refused  func(err error)   // gets why the job could not start; may be nil

	shown  map[string]string // variables, apart from secret ones
	secret []string          // names of the others

	temporary *temporaryState // nil if the state directory is permanent
}

// request is what is submitted; the job file comes beside it.
func (r runRequest) request() submit.Request {
	path := absolutePath(r.file)
	out := submit.Request{Name: r.name, ID: cmp.Or(r.restore, r.id), Restore: r.restore != "", From: r.from, NoRepeat: r.noRepeat, Path: path}
	out.Scheduled = r.scheduled
	if path != "" && !r.cluster {
		out.Command, out.Variables = r.command(path), r.shown
	}
	return out
}

func runCommand(t *terminal) *cobra.Command {
	var r runRequest
	var output *string
	c := &cobra.Command{
		Use:   "run FILE",
		Short: "Run a job file on this machine and wait for it to end",
		Long: "Run checks a job file (HOCON, JSON or SQL), runs it in this process with checkpoints, and prints a summary:\n" +
			"what was moved, and where the targets differ from the sources.\n\n" +
			"The job's state is stored in $SEIKAN_STATE_DIR, else $XDG_STATE_HOME/seikan, else ~/.local/state/seikan, so that\n" +
			"seikan jobs lists it and --restore resumes it after a crash. seikan job run runs a job file on a cluster instead.\n\n" +
			"With --console, the web console shows the job while it runs and afterwards, until Ctrl-C.\n\n" +
			"Ctrl-C cancels the job: committed data stays, and uncommitted data is removed. A second Ctrl-C ends the process at once.\n" +
			"SIGTERM cancels a batch job, too. A streaming job takes a last checkpoint instead, and --restore resumes it.\n\n" +
			"Exit codes: 0 finished or stopped by a savepoint, 1 failed, 2 invalid flags, 3 the file is invalid, 6 cancelled or stopped by SIGTERM,\n" +
			"7 with --restore last: the job is already running, 130 interrupted twice.",
		Example: runExamples,
		Args:    exactlyOne("a job file"),
		RunE: func(c *cobra.Command, args []string) error {
			r.file = args[0]
			r.chooseOutput(t, *output)
			if r.json && r.console {
				return coded{exitUsage, errors.New("--console prints a link, which is no JSON: omit -o json")}
			}
			if r.id != "" && r.restore != "" {
				return coded{exitUsage, errors.New("--restore keeps the job's id: omit --job-id")}
			}
			if c.Flags().Changed("from") && r.restore == "" {
				return coded{exitUsage, errors.New("--from names a checkpoint of the job in --restore: add --restore ID")}
			}
			if r.noRepeat && r.restore == "" {
				return coded{exitUsage, errors.New("--no-repeat is for a job that is restored: add --restore ID")}
			}
			if err := checkFrom(c, r.from); err != nil {
				return err
			}
			if c.Flags().Changed("from") && r.restore == restoreLast {
				return coded{exitUsage, errors.New("--from names a checkpoint of a specific job: replace last with its id, which seikan jobs shows")}
			}
			if err := checkID(r.id); err != nil {
				return coded{exitUsage, err}
			}
			if err := loadEnvironment(r.envFile); err != nil {
				return coded{exitUsage, err}
			}
			if r.restore != "" && r.restore != restoreLast {
				if err := r.chooseRestored(c.Context(), t, localScope(), r.restore); err != nil {
					return err
				}
			}
			if code := runJob(c.Context(), t, r); code != exitOK {
				return coded{code: code}
			}
			return nil
		},
	}
	f := c.Flags()
	f.StringArrayVarP(&r.variables, "variable", "i", nil, "set `key=value` for ${key} in the file; comma-separated or repeated")
	f.StringVarP(&r.name, "name", "n", "", "job name; overrides env.job.name")
	f.StringVar(&r.id, "job-id", "", "`ID` for a new job, a number")
	f.StringVarP(&r.restore, "restore", "r", "",
		"continue `JOB`, an ID or a name, from its newest checkpoint or savepoint; last: the last run of this job if it did not finish, else a new one")
	restoreFlags(c, &r)
	envFileFlag(c, &r.envFile)
	strictFlag(c, &r)
	output = runOutputFlag(c, &r)
	f.BoolVarP(&r.quiet, "quiet", "q", false, "print neither progress nor statistics; errors and exit code only")
	f.BoolVar(&r.console, "console", false, "show the job in the web console, and keep the console open until Ctrl-C")
	_ = c.RegisterFlagCompletionFunc("restore", completeJobs(isRestorable)) // the flag is there
	return c
}

// checkID allows what SeaTunnel's job ids are: positive numbers of 64 bits. They name files.
func checkID(id string) error {
	if id == "" {
		return nil
	}
	if n, err := strconv.ParseInt(id, 10, 64); err != nil || n <= 0 || strconv.FormatInt(n, 10) != id {
		return fmt.Errorf("job id %q: expected a whole number from 1 to %d", id, int64(math.MaxInt64))
	}
	return nil
}

// log makes the logger of a run.
func (r runRequest) log(t *terminal) *slog.Logger {
	level := slog.LevelInfo
	if r.quiet {
		level = slog.LevelWarn
	}
	if r.plainLog {
		return slog.New(wordedHandler{plainHandler{t: t, level: level, digest: r.digest}, t})
	}
	h := newLogHandler(t, level)
	if r.compat {
		h.Layout = joblog.ClientLayout
		return slog.New(h)
	}
	return slog.New(wordedHandler{h, t})
}

// loadFile reads a job file and shows what is odd in it. restore says that the job has run before.
func (t *terminal) loadFile(path string, variables []string, restore bool) (*job.File, error) {
	vars, warnings := job.ParseVariables(variables)
	if err := warnings.Err(); err != nil {
		return &job.File{Name: path}, err
	}
	return t.loadWith(path, vars, warnings, restore)
}

func (t *terminal) loadWith(path string, vars map[string]string, warnings conf.Diagnostics, restore bool) (*job.File, error) {
	opts := job.Local(vars)
	opts.Specs, opts.Restore = submit.Specs, restore
	file, err := job.Load(path, opts)
	if err == nil {
		if w := append(warnings, file.Warnings...); len(w) > 0 {
			t.show(w, submit.Excerpts(file))
		}
	}
	return file, err
}

// runJob runs a job file to its end and returns the exit code.
func runJob(ctx context.Context, t *terminal, r runRequest) int {
	log := r.log(t)
	defer r.digest.flush(true)
	file, err := r.load(t)
	if err != nil {
		configError(t, log, r, err, file)
		return exitConfig
	}
	r.remember(file)
	if r.compat {
		logConfig(log, file)
	}
	var dir string
	if dir, r.temporary, err = runState(t, r); err != nil {
		t.show(err, nil)
		return exitFailed
	}
	defer r.temporary.remove()
	log, logs, closed := localLog(t, r, dir, log)
	defer closed()
	l, err := local.Open(ctx, dir, log)
	if err != nil {
		t.show(err, nil)
		return exitFailed
	}
	defer func() {
		if err := l.Close(); err != nil {
			t.show(err, nil)
		}
	}()
	if !r.console {
		return runOn(ctx, t, l, file, r, log, func(*master.LocalRun) {})
	}
	c, err := l.OpenConsole(ctx, logs, Version, SQLWorker)
	if err != nil {
		t.show(err, nil)
		return exitFailed
	}
	defer func() { _ = c.Close() }() // the process ends
	fmt.Fprintf(t.out, "console: %s\n", c.Link())
	code := runOn(ctx, t, l, file, r, log, c.Show)
	if ctx.Err() == nil && c.Shows() { // else the job has not started
		fmt.Fprintf(t.out, "\nOpen the web console to see the job: %s\nPress Ctrl-C to quit.\n", c.Link())
		<-ctx.Done()
	}
	return code
}

// checkSupported refuses a new job with an option that Seikan would ignore although it changes the result.
func (r runRequest) checkSupported(file *job.File) error {
	if r.restore != "" || r.scheduled {
		return nil
	}
	return submit.Unsupported(file, nil).Err()
}

// runOn runs a job on an open state. started gets the run once it has begun.
func runOn(ctx context.Context, t *terminal, l *local.State, file *job.File, r runRequest, log *slog.Logger, started func(*master.LocalRun)) int {
	recorded := func() {}
	if r.restore == restoreLast {
		r.resumes = true
		var code int
		if file, recorded, code = r.last(ctx, t, l, file); code != exitOK {
			return code
		}
		defer recorded()
	}
	r.applyStrict(file)
	if r.restore != "" {
		lines, err := reviewRestore(ctx, localJobs{l.Jobs, l}, r, file)
		for _, line := range lines {
			fmt.Fprintln(t.err, line)
		}
		if err != nil {
			t.show(err, nil)
			return exitFailed
		}
	}
	r.scan = cmp.Or(r.scan, r.newScanStatus(t, "the job"))
	r.scan.begin(ctx, "Preparing")
	ctx, r.files = filekit.WithActivity(ctx)
	run, p, release, err := l.SubmitIf(ctx, r.request(), file, func(p *plan.Plan) error {
		if r.follow != nil { // it may ask a question
			r.scan.end()
			r.digest.flush(false)
		}
		if err := r.approve(ctx, t, p); err != nil {
			return err
		}
		return r.guard.approve(ctx, l.Jobs, p)
	})
	recorded()
	if err != nil {
		r.scan.end()
		r.digest.flush(true)
		if r.refused != nil {
			r.refused(err)
		}
	}
	defer r.scan.end()
	var problems conf.Diagnostics
	switch {
	case errors.Is(err, errCutOver) && r.follow.repeatsCutover:
		fmt.Fprintln(t.err, err)
		if r.follow.verify {
			fmt.Fprintln(t.err, "warning: this command has compared no rows, because --verify applies only to the cutover itself")
		}
		return exitOK
	case errors.Is(err, errDeclined), errors.Is(err, errStaysCutOver):
		fmt.Fprintln(t.err, err)
		return exitCanceled
	case errors.Is(err, errOtherFiles):
		t.show(err, nil)
		return exitUsage
	case errors.As(err, &problems), errors.As(err, new(plugin.RefusedDeletion)):
		configError(t, log, r, err, file)
		return exitConfig
	case errors.Is(err, state.ErrExists):
		t.show(fmt.Errorf("job id %s is in use by an earlier job: choose another id, or restore that job: %s", r.id, r.restoreCommand(r.id)), nil)
		return exitFailed
	case (errors.Is(err, state.ErrConflict) || errors.Is(err, state.ErrNoCheckpoint)) && r.restore != "":
		t.show(fmt.Errorf("job %s cannot be restored: %w", r.restore, err), nil)
		return exitFailed
	case ctx.Err() != nil && err != nil:
		return exitCanceled
	case err != nil:
		t.show(err, submit.Excerpts(file))
		return exitFailed
	}
	defer release()
	r.guard.begin(ctx, l.Jobs.Notes(run.JobID()), log)
	if err := r.follow.requestCutover(ctx, l.Jobs, run.JobID()); err != nil {
		t.show(err, nil)
		return exitFailed
	}
	started(run)
	if r.begun != nil {
		r.begun(run.JobID())
	}
	log = log.With("job", run.JobID())
	t.nameFlows(p)
	name := submit.Name(r.name, p.Env.JobName)
	if !r.compat {
		t.job.Store(&shownJob{id: run.JobID(), name: name})
	}
	r.warnOfPlan(t, p.Warnings, submit.Excerpts(file))
	r.seaTunnelLog(t, log, run.JobID()).Info(fmt.Sprintf("Submit job finished, job id: %s, job name: %s", run.JobID(), name))
	if r.people != nil {
		r.people.begin(ctx, t, r, p, run.JobID())
	}
	if r.restore == "" && r.text == nil && !r.quiet || r.appends {
		warnOfRepeats(ctx, t, l, run.JobID(), p)
	}
	r.scan.end()
	measured := &measuredRun{progressing: run, files: r.files}
	stopEstimating := func() {}
	if !r.quiet && t.err.bars() {
		stopEstimating = measured.estimate(ctx, p)
	}
	stop := r.showProgress(t, measured, progressEvery, log)
	defer l.Publish(run)()
	stopTables := func() {}
	if r.byTable && !r.quiet && r.digest == nil {
		stopTables = showTables(t.err, len(p.Pipelines[0].Source.Tables), run.Tables)
	}
	if r.follow != nil {
		stopTables = r.follow.begin(ctx, t, l.Jobs, run, p, r.quiet)
	}
	out, err := t.wait(ctx, run, p.Env.Streaming, r.follow != nil)
	stopTables()
	stopEstimating()
	stop(err == nil && out.Job.Status == state.Finished)
	if r.abandoned != nil {
		task.ReleaseSinks(ctx, p.Pipelines[0], plugin.Task{JobID: r.abandoned.ID, RunID: r.abandoned.RunID}, log)
	}
	if err != nil {
		t.show(fmt.Errorf("record the end of job %s: %w", run.JobID(), err), nil)
		return exitFailed
	}
	r.guard.end(ctx, l.Jobs.Notes(run.JobID()), log, out)
	jobs := localJobs{l.Jobs, l}
	code := r.ended(ctx, t, jobs, log, out)
	r.digest.flush(true)
	if r.text == nil {
		r.people.end(t, code)
	}
	if r.json && !r.startsOver(out) {
		if err := showJob(context.WithoutCancel(ctx), t, jobs, run.JobID(), "json"); err != nil {
			t.show(err, nil)
			return cmp.Or(code, exitFailed)
		}
	}
	return code
}

// startsOver reports whether a run has failed in a way after which its copy begins again.
func (r runRequest) startsOver(out master.Outcome) bool {
	return r.provisional && plugin.MismatchOf(out.Err) != nil
}

// ended says how a job ended, and prints its report. It returns the exit code.
func (r runRequest) ended(ctx context.Context, t *terminal, l jobStore, log *slog.Logger, out master.Outcome) int {
	id, status := out.Job.ID, out.Job.Status
	var suspended *master.SuspendedError
	if errors.As(out.Err, &suspended) {
		r.printReport(ctx, t, l, out.Job)
		reportSuspended(log, r, out, suspended)
		return exitCanceled
	}
	if r.cause != nil {
		*r.cause = out.Err
	}
	if r.startsOver(out) {
		if r.digest != nil {
			r.digest.discard()
		}
		return exitFailed
	}
	if r.follow != nil {
		r.follow.finished = status == state.Finished
	}
	ends := r.seaTunnelLog(t, log, id)
	ends.Info(fmt.Sprintf("Job (%s) end with state %s", id, status))
	if out.Dirty > 0 {
		ends.Warn(fmt.Sprintf("%d rejected rows", out.Dirty))
	}
	switch {
	case status == state.Failed:
		r.printReport(ctx, t, l, out.Job) // first, so that the error is the last thing on the screen
		jobFailed(t, log, r, id, out.Err)
		return exitFailed
	case r.compat:
		log.Info("\n" + statisticsBox(out, time.Local))
	case !r.quiet && r.people == nil:
		fmt.Fprint(t.out, statisticsBox(out, time.Local))
	}
	r.printReport(ctx, t, l, out.Job)
	switch {
	case status == state.Canceled:
		return exitCanceled
	case status == state.SavepointDone && r.follow == nil:
		log.Info(fmt.Sprintf("savepoint completed; to resume from it: %s", r.restoreCommand(id)))
	}
	return exitOK
}

// absolutePath returns the submit.Request.Path of a job file, which is "" for the standard input.
func absolutePath(file string) string {
	path, err := filepath.Abs(file)
	if err != nil || file == "" || file == "-" {
		return ""
	}
	return path
}
