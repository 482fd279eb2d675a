// Package runcmd is seikan run, and runs a job for every other command that starts one: in this process (Run) or on a cluster (RunOnCluster).
// It shows the progress and the end of the job. What only one command needs is in its Kind.
package runcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/joblog"
	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/master"
)

// Request is a job to run, here or on a cluster. What only one command needs is in its Kind.
type Request struct {
	File       string // "" for a copy
	Variables  []string
	EnvFile    string
	Name       string
	ID         string
	Restore    string
	From       int64 // of restore: number of the checkpoint; 0: the newest
	NoRepeat   bool  // of restore: not if rows are written a second time
	Strict     bool  // set env.strict
	sameSource bool  // set env.same_source
	Scheduled  bool  // a start of a schedule
	Compat     bool  // called as seatunnel.sh: its log lines and blocks
	Cluster    bool  // a cluster runs it
	Intent     hazard.Intent

	Shown  map[string]string // variables, apart from secret ones
	secret []string          // names of the others

	Output
}

// Output says how a run is shown.
type Output struct {
	Quiet    bool             // no progress, no statistics
	JSON     bool             // print only the JSON of the job, at its end; it implies quiet
	PlainLog bool             // the log is shown without times
	People   *TextOutput      // nil unless the output is for people
	verbose  bool             // people get the full report
	Digest   *terminal.Digest // nil unless people get the summary
	Scan     *ScanStatus      // shows what happens before the job starts; may be nil
}

// ToSubmit is what is submitted; the job file comes beside it.
func (r Request) ToSubmit() submit.Request {
	path := AbsolutePath(r.File)
	out := submit.Request{Name: r.Name, ID: cmp.Or(r.Restore, r.ID), Restore: r.Restore != "", From: r.From, NoRepeat: r.NoRepeat, Path: path}
	out.Scheduled = r.Scheduled
	out.Intent = r.Intent
	if path != "" && !r.Cluster {
		out.Command, out.Variables = r.Command(path), r.Shown
	}
	return out
}

// Command returns seikan run.
func Command(t *terminal.Terminal) *cobra.Command {
	var r Request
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
		Args:    cmdline.ExactlyOne("a job file"),
		RunE: func(c *cobra.Command, args []string) error {
			r.File = args[0]
			r.ChooseOutput(t, *output)
			if r.JSON && console {
				return exit.Error{Code: exit.Usage, Err: errors.New("--console prints a link, which is no JSON: omit -o json")}
			}
			if r.ID != "" && r.Restore != "" {
				return exit.Error{Code: exit.Usage, Err: errors.New("--restore keeps the job's id: omit --job-id")}
			}
			if r.Intent.StartsOver && r.Restore != "" {
				return exit.Error{Code: exit.Usage, Err: errors.New("--restart starts a new run: omit --restore")}
			}
			if c.Flags().Changed("from") && r.Restore == "" {
				return exit.Error{Code: exit.Usage, Err: errors.New("--from names a checkpoint of the job in --restore: add --restore ID")}
			}
			if r.NoRepeat && r.Restore == "" {
				return exit.Error{Code: exit.Usage, Err: errors.New("--no-repeat is for a job that is restored: add --restore ID")}
			}
			if err := CheckFrom(c, r.From); err != nil {
				return err
			}
			if c.Flags().Changed("from") && r.Restore == RestoreLast {
				return exit.Error{Code: exit.Usage,
					Err: errors.New("--from names a checkpoint of a specific job: replace last with its id, which seikan jobs shows")}
			}
			if err := connect.CheckID(r.ID); err != nil {
				return exit.Error{Code: exit.Usage, Err: err}
			}
			if err := LoadEnvironment(r.EnvFile); err != nil {
				return exit.Error{Code: exit.Usage, Err: err}
			}
			if r.Restore != "" && r.Restore != RestoreLast {
				if err := r.ChooseRestored(c.Context(), t, connect.LocalScope(), r.Restore); err != nil {
					return err
				}
			}
			if console {
				return exit.With(runWithConsole(c.Context(), t, r))
			}
			return exit.With(Run(c.Context(), t, r, &FileRun{}))
		},
	}
	f := c.Flags()
	f.StringArrayVarP(&r.Variables, "variable", "i", nil, "set `key=value` for ${key} in the file; comma-separated or repeated")
	f.StringVarP(&r.Name, "name", "n", "", "job name; overrides env.job.name")
	f.StringVar(&r.ID, "job-id", "", "`ID` for a new job, a number")
	f.StringVarP(&r.Restore, "restore", "r", "",
		"continue `JOB`, an ID or a name, from its newest checkpoint or savepoint; last: the last run of this job if it did not finish, else a new one")
	RestoreFlags(c, &r)
	EnvFileFlag(c, &r.EnvFile)
	StrictFlag(c, &r)
	SameSourceFlag(c, &r)
	f.BoolVar(&r.Intent.StartsOver, "restart", false, "start a new run, even if another job has filled or cut over its targets")
	output = OutputFlag(c, &r)
	f.BoolVarP(&r.Quiet, "quiet", "q", false, "print neither progress nor statistics, only warnings and errors")
	f.BoolVar(&console, "console", false, "show the job in the web console, and keep the console open until Ctrl-C")
	_ = c.RegisterFlagCompletionFunc("restore", jobview.CompleteJobs(jobview.IsRestorable)) // the flag is there
	return c
}

// Log makes the logger of a run.
func (r Request) Log(t *terminal.Terminal) *slog.Logger {
	return slog.New(terminal.FindingHandler{Handler: r.logHandler(t), Terminal: t, All: r.verbose})
}

func (r Request) logHandler(t *terminal.Terminal) slog.Handler {
	level := slog.LevelInfo
	if r.Quiet {
		level = slog.LevelWarn
	}
	if r.PlainLog {
		return terminal.WordedHandler{Handler: terminal.PlainHandler{Terminal: t, Level: level, Digest: r.Digest}, Terminal: t}
	}
	h := terminal.NewLogHandler(t, level)
	if r.Compat {
		h.Layout = joblog.ClientLayout
		return h
	}
	return terminal.WordedHandler{Handler: h, Terminal: t}
}

// LoadFile reads a job file and shows what is odd in it. restore says that the job has run before.
func LoadFile(t *terminal.Terminal, path string, variables []string, restore bool) (*job.File, error) {
	vars, warnings := job.ParseVariables(variables)
	if err := warnings.Err(); err != nil {
		return &job.File{Name: path}, err
	}
	return loadWith(t, path, vars, warnings, restore)
}

func loadWith(t *terminal.Terminal, path string, vars map[string]string, warnings conf.Diagnostics, restore bool) (*job.File, error) {
	opts := job.Local(vars)
	opts.Specs, opts.Restore = submit.Specs, restore
	file, err := job.Load(path, opts)
	if err == nil {
		if w := append(warnings, file.Warnings...); len(w) > 0 {
			t.Show(w, submit.Excerpts(file))
		}
	}
	return file, err
}

// AbsolutePath returns the submit.Request.Path of a job file, which is "" for the standard input.
func AbsolutePath(file string) string {
	path, err := filepath.Abs(file)
	if err != nil || file == "" || file == "-" {
		return ""
	}
	return path
}

// explainRefusal adds to the error of a submit what the user has asked for. It returns nil for nil.
func (r Request) explainRefusal(t *terminal.Terminal, err error) error {
	switch {
	case errors.Is(err, state.ErrExists):
		return fmt.Errorf("job id %s is in use by an earlier job: choose another id, or restore that job: %s", r.ID, r.restoreCommand(t, r.ID))
	case (errors.Is(err, state.ErrConflict) || errors.Is(err, state.ErrNoCheckpoint)) && r.Restore != "":
		return fmt.Errorf("job %s cannot be restored: %w", r.Restore, err)
	}
	return err
}

// Ended is ReportEnd with what the user of a job file can do next.
func (r Request) Ended(ctx context.Context, t *terminal.Terminal, l connect.JobStore, log *slog.Logger, out master.Outcome) int {
	code := r.ReportEnd(ctx, t, l, log, out)
	switch out.Job.Status {
	case state.Failed: // after the report, so that the error is the last thing on the screen
		jobFailed(t, log, r, out.Job.ID, out.Err)
	case state.SavepointDone:
		log.Info(fmt.Sprintf("savepoint completed; to resume from it: %s", r.restoreCommand(t, out.Job.ID)))
	}
	return code
}

// ReportEnd says how a job ended, and prints its report but not its error. It returns the exit code.
func (r Request) ReportEnd(ctx context.Context, t *terminal.Terminal, l connect.JobStore, log *slog.Logger, out master.Outcome) int {
	id, status := out.Job.ID, out.Job.Status
	ends := r.seaTunnelLog(t, log, id)
	ends.Info(fmt.Sprintf("Job (%s) end with state %s", id, status))
	if out.Dirty > 0 {
		ends.Warn(fmt.Sprintf("%d rejected rows", out.Dirty))
	}
	switch {
	case status == state.Failed:
	case r.Compat:
		log.Info("\n" + statisticsBox(out, time.Local))
	case !r.Quiet && r.People == nil:
		fmt.Fprint(t.Out, statisticsBox(out, time.Local))
	}
	r.PrintReport(ctx, t, l, out.Job)
	switch status {
	case state.Failed:
		return exit.Failed
	case state.Canceled:
		return exit.Canceled
	}
	return exit.OK
}
