// Package seatunnel implements SeaTunnel's scripts with their flags, output and exit codes: seatunnel.sh, seatunnel-cluster.sh,
// stop-seatunnel-cluster.sh and seatunnel-connector.sh.
package seatunnel

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"seikan/appliance/cli/checkcmd"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/jobscmd"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/submit"
)

// UsageCode is SeaTunnel's exit code for help and wrong options. Later errors exit with 1.
const UsageCode = 234

// Client is seatunnel.sh. Like SeaTunnel's, it looks first at check, encrypt and decrypt, then at
// queries about jobs, then at a job to submit.
func Client(ctx context.Context, t *terminal.Terminal, argv []string) int {
	a, err := parseCompat(argv)
	if err != nil || len(argv) == 0 || a.has("help") {
		return compatUsageExit(t, err)
	}
	installed.HostAsUser(t, a.jvm)
	for _, w := range a.unknown {
		if err := a.checkIgnorable(w); err != nil {
			return compatUsageExit(t, err)
		}
		fmt.Fprintf(t.Err, "warning: unknown option %s ignored%s\n", w, hint(w))
	}
	if a.old != "" {
		fmt.Fprintf(t.Err, "warning: %s is deprecated; use -m or --master\n", a.old)
	}
	if err := a.checkLaterFlags(); err != nil {
		return compatUsageExit(t, err)
	}
	if (a.has("dry-run") || a.has("check") || a.has("encrypt") || a.has("decrypt")) && !a.has("config") {
		return compatUsageExit(t, errNoConfig)
	}
	switch {
	case a.has("dry-run") || a.has("check"):
		options, err := a.checkOptions()
		if err != nil {
			return compatUsageExit(t, err)
		}
		if err := checkcmd.File(ctx, t, a.last("config"), options); err != nil {
			return exit.Failed
		}
		return exit.OK
	case a.has("encrypt"):
		return compatShade(t, a.last("config"), "encrypt")
	case a.has("decrypt"):
		return compatShade(t, a.last("config"), "decrypt")
	}
	mode := strings.ToLower(a.last("deploy-mode"))
	if mode != "" && mode != "local" && mode != "cluster" {
		return compatUsageExit(t, fmt.Errorf("-m %s: expected local or cluster", mode))
	}
	for _, flag := range []string{"set-job-id", "restore", "restore-job", "job-id", "metrics", "savepoint", "cancel-job"} {
		for _, id := range a.values[flag] {
			if err := connect.CheckID(id); err != nil {
				return compatUsageExit(t, fmt.Errorf("--%s: %w", flag, err))
			}
		}
	}
	with := func(query func(connect.JobStore) error) error { return connect.WithCluster(ctx, t, a.place(), query) }
	if mode == "local" {
		with = func(query func(connect.JobStore) error) error { return connect.WithLocal(ctx, t, query) }
	}
	if query := compatQuery(ctx, t, a); query != nil {
		if err := with(query); err != nil {
			fmt.Fprintln(t.Err, "error:", err)
			return exit.Failed
		}
		return exit.OK
	}
	return compatSubmit(ctx, t, a, mode == "local")
}

//lint:ignore ST1005 SeaTunnel's words
var errNoConfig = errors.New("The following option is required: [-c, --config]")

func compatUsageExit(t *terminal.Terminal, err error) int {
	if err != nil {
		fmt.Fprintln(t.Err, err)
	}
	fmt.Fprint(t.Out, compatUsage())
	return UsageCode
}

// place returns the cluster that the flags choose.
func (a compatArgs) place() connect.Target {
	return connect.Target{Name: a.last("cluster"), JVM: a.jvm, Compat: true}
}

// compatQuery returns the query or change of jobs that the flags ask for, or nil.
func compatQuery(ctx context.Context, t *terminal.Terminal, a compatArgs) func(connect.JobStore) error {
	switch {
	case a.has("list"):
		return func(l connect.JobStore) error { return compatList(ctx, t, l) }
	case a.has("get_running_job_metrics"):
		return func(l connect.JobStore) error { return compatRunning(ctx, t, l) }
	case a.has("job-id"):
		return func(l connect.JobStore) error { return compatStatus(ctx, t, l, a.last("job-id")) }
	case a.has("cancel-job"):
		return func(l connect.JobStore) error { return compatCancel(ctx, t, l, a.values["cancel-job"]) }
	case a.has("metrics"):
		return func(l connect.JobStore) error { return compatMetrics(ctx, t, l, a.last("metrics")) }
	case a.has("savepoint"):
		return func(l connect.JobStore) error {
			_, err := jobscmd.StopJob(ctx, l, a.last("savepoint"), state.WantSavepoint)
			return err
		}
	}
	return nil
}

func compatSubmit(ctx context.Context, t *terminal.Terminal, a compatArgs, local bool) int {
	if !a.has("config") {
		return compatUsageExit(t, errNoConfig)
	}
	r := runcmd.Request{File: a.last("config"), Variables: a.values["variable"], Name: a.last("name"),
		ID: a.last("set-job-id"), Restore: a.last("restore"), NoRepeat: a.has("no-repeat"), Compat: true}
	if a.has("restore-job") {
		r.Restore = a.last("restore-job")
	}
	if !local {
		run := runcmd.ClusterRun{Request: r, Place: a.place(), Async: a.has("async"), Keep: a.has("close-job")}
		run.StartsUnknown = !a.has("restore-job")
		_, _, code := runcmd.RunOnCluster(ctx, t, run)
		return compatCode(t, code)
	}
	if a.has("async") {
		r.Log(t).Warn("--async is ignored in local mode: the job runs in this process")
	}
	if a.has("close-job") { // the job should keep running when the client stops
		r.Log(t).Warn("-cj is ignored in local mode: the job runs in this process and ends with it")
	}
	return compatCode(t, runcmd.Run(ctx, t, r, &runcmd.FileRun{}))
}

// compatCode turns an exit code of the native commands into SeaTunnel's. A job that was canceled on purpose is not a failure;
// one whose client was ended by a signal is: schedulers would run the next step without its data.
func compatCode(t *terminal.Terminal, code int) int {
	switch code {
	case exit.Canceled:
		if s := t.Signal.Load(); s != 0 {
			return 128 + int(s)
		}
		return exit.OK
	case exit.Config:
		return exit.Failed
	}
	return code
}

// compatCancel cancels jobs. As in SeaTunnel, a job that has ended or is unknown is not an error.
func compatCancel(ctx context.Context, t *terminal.Terminal, l connect.JobStore, ids []string) (all error) {
	for _, id := range ids {
		_, err := jobscmd.StopJob(ctx, l, id, state.WantCancel)
		var c exit.Error
		if errors.Is(err, jobscmd.ErrEnded) || (errors.As(err, &c) && c.Code == exit.NotFound) {
			fmt.Fprintln(t.Err, "warning:", err)
			continue
		}
		all = errors.Join(all, err)
	}
	return all
}

func compatShade(t *terminal.Terminal, path, action string) int {
	out, file, err := checkcmd.Reshade(path, action)
	if err != nil {
		t.Show(err, submit.Excerpts(file))
		return exit.Failed
	}
	var b bytes.Buffer
	if err := json.Indent(&b, out, "", "    "); err != nil {
		t.Show(err, nil)
		return exit.Failed
	}
	// SeaTunnel prints the result as a log record.
	runcmd.Request{Compat: true}.Log(t).InfoContext(secret.Verbatim(context.Background()), strings.ToUpper(action[:1])+action[1:]+"ed config: \n"+b.String())
	return exit.OK
}

// scripts are SeaTunnel's names for the program. Called by one of them, it takes SeaTunnel's flags.
var scripts = []string{"seatunnel.sh", "seatunnel-cluster.sh", "stop-seatunnel-cluster.sh", "seatunnel-connector.sh"}

// CalledAs returns the name by which a command line calls the program, without .sh, and its arguments.
// The scripts in bin pass their name as the first argument; a link may have the name, too.
func CalledAs(argv []string) (name string, args []string) {
	if filepath.Base(argv[0]) == "seikan" && len(argv) > 1 && slices.Contains(scripts, argv[1]) {
		argv = argv[1:]
	}
	return strings.TrimSuffix(filepath.Base(argv[0]), ".sh"), argv[1:]
}
