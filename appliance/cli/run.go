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
	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/master"
)

// runRequest is a job to run, here or on a cluster. What only one command needs is in its runKind.
type runRequest struct {
	file       string // "" for a copy
	variables  []string
	envFile    string
	name       string
	id         string
	restore    string
	from       int64 // of restore: number of the checkpoint; 0: the newest
	noRepeat   bool  // of restore: not if rows are written a second time
	strict     bool  // set env.strict
	sameSource bool  // set env.same_source
	scheduled  bool  // a start of a schedule
	compat     bool  // called as seatunnel.sh: its log lines and blocks
	cluster    bool  // a cluster runs it
	intent     hazard.Intent

	shown  map[string]string // variables, apart from secret ones
	secret []string          // names of the others

	runOutput
}

// runOutput says how a run is shown.
type runOutput struct {
	quiet    bool        // no progress, no statistics
	json     bool        // print only the JSON of the job, at its end; it implies quiet
	plainLog bool        // the log is shown without times
	people   *textOutput // nil unless the output is for people
	verbose  bool        // people get the full report
	digest   *digest     // nil unless people get the summary
	scan     *scanStatus // shows what happens before the job starts; may be nil
}

// request is what is submitted; the job file comes beside it.
func (r runRequest) request() submit.Request {
	path := absolutePath(r.file)
	out := submit.Request{Name: r.name, ID: cmp.Or(r.restore, r.id), Restore: r.restore != "", From: r.from, NoRepeat: r.noRepeat, Path: path}
	out.Scheduled = r.scheduled
	out.Intent = r.intent
	if path != "" && !r.cluster {
		out.Command, out.Variables = r.command(path), r.shown
	}
	return out
}

func runCommand(t *terminal) *cobra.Command {
	var r runRequest
	var output *string
	var console bool
	c := &cobra.Command{
		Use:   "run FILE",
		Short: "Run a job file on this machine and wait for it to end",
		Long: "Run checks a job file (HOCON, JSON or SQL), runs it in this process with checkpoints, and prints a summary:\n" +
			"what was moved, and where the targets differ from the sources.\n\n" +
			"The job's state is stored in $SEIKAN_STATE_DIR, else $XDG_STATE_HOME/seikan, else ~/.local/state/seikan, so that\n" +
			"seikan jobs lists it and --restore resumes it after a crash. For a cluster, use seikan jobs run FILE -m cluster.\n\n" +
			"With --console, the web console shows the job while it runs and afterwards, until Ctrl-C.\n\n" +
			"Ctrl-C cancels the job: committed data stays, and uncommitted data is removed. A second Ctrl-C ends the process at once.\n" +
			"SIGTERM cancels a batch job, too. A streaming job takes a last checkpoint instead, and --restore resumes it.\n" +
			"With defaults = \"copy\" in env, Ctrl-C stops a streaming job in the same way.\n\n" +
			"Exit codes: 0 finished or stopped by a savepoint, 1 failed, 2 invalid flags, 3 the file is invalid, 6 cancelled or stopped by SIGTERM,\n" +
			"7 with --restore last: the job is already running, 130 interrupted twice.",
		Example: runExamples,
		Args:    exactlyOne("a job file"),
		RunE: func(c *cobra.Command, args []string) error {
			r.file = args[0]
			r.chooseOutput(t, *output)
			if r.json && console {
				return coded{exitUsage, errors.New("--console prints a link, which is no JSON: omit -o json")}
			}
			if r.id != "" && r.restore != "" {
				return coded{exitUsage, errors.New("--restore keeps the job's id: omit --job-id")}
			}
			if r.intent.StartsOver && r.restore != "" {
				return coded{exitUsage, errors.New("--restart starts a new run: omit --restore")}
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
			if console {
				return exitWith(runWithConsole(c.Context(), t, r))
			}
			return exitWith(runJob(c.Context(), t, r, &fileRun{}))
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
	sameSourceFlag(c, &r)
	f.BoolVar(&r.intent.StartsOver, "restart", false, "start a new run, even if another job has filled or cut over its targets")
	output = runOutputFlag(c, &r)
	f.BoolVarP(&r.quiet, "quiet", "q", false, "print neither progress nor statistics, only warnings and errors")
	f.BoolVar(&console, "console", false, "show the job in the web console, and keep the console open until Ctrl-C")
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
	return slog.New(findingHandler{r.logHandler(t), t, r.verbose})
}

func (r runRequest) logHandler(t *terminal) slog.Handler {
	level := slog.LevelInfo
	if r.quiet {
		level = slog.LevelWarn
	}
	if r.plainLog {
		return wordedHandler{plainHandler{t: t, level: level, digest: r.digest}, t}
	}
	h := newLogHandler(t, level)
	if r.compat {
		h.Layout = joblog.ClientLayout
		return h
	}
	return wordedHandler{h, t}
}

// loadFile reads a job file and shows what is odd in it. restore says that the job has run before.
func loadFile(t *terminal, path string, variables []string, restore bool) (*job.File, error) {
	vars, warnings := job.ParseVariables(variables)
	if err := warnings.Err(); err != nil {
		return &job.File{Name: path}, err
	}
	return loadWith(t, path, vars, warnings, restore)
}

func loadWith(t *terminal, path string, vars map[string]string, warnings conf.Diagnostics, restore bool) (*job.File, error) {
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

// absolutePath returns the submit.Request.Path of a job file, which is "" for the standard input.
func absolutePath(file string) string {
	path, err := filepath.Abs(file)
	if err != nil || file == "" || file == "-" {
		return ""
	}
	return path
}

// exitWith returns the error of a command that has printed why it ends with an exit code.
func exitWith(code int) error {
	if code == exitOK {
		return nil
	}
	return coded{code: code}
}

// explainRefusal adds to the error of a submit what the user has asked for. It returns nil for nil.
func (r runRequest) explainRefusal(t *terminal, err error) error {
	switch {
	case errors.Is(err, state.ErrExists):
		return fmt.Errorf("job id %s is in use by an earlier job: choose another id, or restore that job: %s", r.id, r.restoreCommand(t, r.id))
	case (errors.Is(err, state.ErrConflict) || errors.Is(err, state.ErrNoCheckpoint)) && r.restore != "":
		return fmt.Errorf("job %s cannot be restored: %w", r.restore, err)
	}
	return err
}

// ended is reportEnd with what the user of a job file can do next.
func (r runRequest) ended(ctx context.Context, t *terminal, l jobStore, log *slog.Logger, out master.Outcome) int {
	code := r.reportEnd(ctx, t, l, log, out)
	switch out.Job.Status {
	case state.Failed: // after the report, so that the error is the last thing on the screen
		jobFailed(t, log, r, out.Job.ID, out.Err)
	case state.SavepointDone:
		log.Info(fmt.Sprintf("savepoint completed; to resume from it: %s", r.restoreCommand(t, out.Job.ID)))
	}
	return code
}

// reportEnd says how a job ended, and prints its report but not its error. It returns the exit code.
func (r runRequest) reportEnd(ctx context.Context, t *terminal, l jobStore, log *slog.Logger, out master.Outcome) int {
	id, status := out.Job.ID, out.Job.Status
	ends := r.seaTunnelLog(t, log, id)
	ends.Info(fmt.Sprintf("Job (%s) end with state %s", id, status))
	if out.Dirty > 0 {
		ends.Warn(fmt.Sprintf("%d rejected rows", out.Dirty))
	}
	switch {
	case status == state.Failed:
	case r.compat:
		log.Info("\n" + statisticsBox(out, time.Local))
	case !r.quiet && r.people == nil:
		fmt.Fprint(t.out, statisticsBox(out, time.Local))
	}
	r.printReport(ctx, t, l, out.Job)
	switch status {
	case state.Failed:
		return exitFailed
	case state.Canceled:
		return exitCanceled
	}
	return exitOK
}
