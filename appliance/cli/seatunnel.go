package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/submit"
)

// compatUsageCode is SeaTunnel's exit code for help and wrong options. Later errors exit with 1.
const compatUsageCode = 234

// compat is seatunnel.sh. Like SeaTunnel's, it looks first at check, encrypt and decrypt, then at
// queries about jobs, then at a job to submit.
func compat(ctx context.Context, t *terminal, argv []string) int {
	a, err := parseCompat(argv)
	if err != nil || len(argv) == 0 || a.has("help") {
		return compatUsageExit(t, err)
	}
	hostAsUser(t, a.jvm)
	for _, w := range a.unknown {
		if err := a.checkIgnorable(w); err != nil {
			return compatUsageExit(t, err)
		}
		fmt.Fprintf(t.err, "warning: unknown option %s ignored%s\n", w, hint(w))
	}
	if a.old != "" {
		fmt.Fprintf(t.err, "warning: %s is deprecated; use -m or --master\n", a.old)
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
		if err := checkFile(ctx, t, a.last("config"), options); err != nil {
			return exitFailed
		}
		return exitOK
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
			if err := checkID(id); err != nil {
				return compatUsageExit(t, fmt.Errorf("--%s: %w", flag, err))
			}
		}
	}
	with := func(query func(jobStore) error) error { return withCluster(ctx, t, a.place(), query) }
	if mode == "local" {
		with = func(query func(jobStore) error) error { return withLocal(ctx, t, query) }
	}
	if query := compatQuery(ctx, t, a); query != nil {
		if err := with(query); err != nil {
			fmt.Fprintln(t.err, "error:", err)
			return exitFailed
		}
		return exitOK
	}
	return compatSubmit(ctx, t, a, mode == "local")
}

//lint:ignore ST1005 SeaTunnel's words
var errNoConfig = errors.New("The following option is required: [-c, --config]")

func compatUsageExit(t *terminal, err error) int {
	if err != nil {
		fmt.Fprintln(t.err, err)
	}
	fmt.Fprint(t.out, compatUsage())
	return compatUsageCode
}

// place returns the cluster that the flags choose.
func (a compatArgs) place() clusterTarget {
	return clusterTarget{cluster: a.last("cluster"), jvm: a.jvm, compat: true}
}

// compatQuery returns the query or change of jobs that the flags ask for, or nil.
func compatQuery(ctx context.Context, t *terminal, a compatArgs) func(jobStore) error {
	switch {
	case a.has("list"):
		return func(l jobStore) error { return compatList(ctx, t, l) }
	case a.has("get_running_job_metrics"):
		return func(l jobStore) error { return compatRunning(ctx, t, l) }
	case a.has("job-id"):
		return func(l jobStore) error { return compatStatus(ctx, t, l, a.last("job-id")) }
	case a.has("cancel-job"):
		return func(l jobStore) error { return compatCancel(ctx, t, l, a.values["cancel-job"]) }
	case a.has("metrics"):
		return func(l jobStore) error { return compatMetrics(ctx, t, l, a.last("metrics")) }
	case a.has("savepoint"):
		return func(l jobStore) error {
			_, err := stopJob(ctx, l, a.last("savepoint"), state.WantSavepoint)
			return err
		}
	}
	return nil
}

func compatSubmit(ctx context.Context, t *terminal, a compatArgs, local bool) int {
	if !a.has("config") {
		return compatUsageExit(t, errNoConfig)
	}
	r := runRequest{file: a.last("config"), variables: a.values["variable"], name: a.last("name"),
		id: a.last("set-job-id"), restore: a.last("restore"), noRepeat: a.has("no-repeat"), compat: true}
	if a.has("restore-job") {
		r.restore = a.last("restore-job")
	}
	if !local {
		run := clusterRun{runRequest: r, place: a.place(), async: a.has("async"), keep: a.has("close-job")}
		run.startsUnknown = !a.has("restore-job")
		_, _, code := runOnCluster(ctx, t, run)
		return compatCode(t, code)
	}
	if a.has("async") {
		r.log(t).Warn("--async is ignored in local mode: the job runs in this process")
	}
	if a.has("close-job") { // the job should keep running when the client stops
		r.log(t).Warn("-cj is ignored in local mode: the job runs in this process and ends with it")
	}
	return compatCode(t, runJob(ctx, t, r, &fileRun{}))
}

// compatCode turns an exit code of the native commands into SeaTunnel's. A job that was canceled on purpose is not a failure;
// one whose client was ended by a signal is: schedulers would run the next step without its data.
func compatCode(t *terminal, code int) int {
	switch code {
	case exitCanceled:
		if s := t.signal.Load(); s != 0 {
			return 128 + int(s)
		}
		return exitOK
	case exitConfig:
		return exitFailed
	}
	return code
}

// compatCancel cancels jobs. As in SeaTunnel, a job that has ended or is unknown is not an error.
func compatCancel(ctx context.Context, t *terminal, l jobStore, ids []string) (all error) {
	for _, id := range ids {
		_, err := stopJob(ctx, l, id, state.WantCancel)
		var c coded
		if errors.Is(err, errEnded) || (errors.As(err, &c) && c.code == exitNotFound) {
			fmt.Fprintln(t.err, "warning:", err)
			continue
		}
		all = errors.Join(all, err)
	}
	return all
}

func compatShade(t *terminal, path, action string) int {
	out, file, err := reshade(path, action)
	if err != nil {
		t.show(err, submit.Excerpts(file))
		return exitFailed
	}
	var b bytes.Buffer
	if err := json.Indent(&b, out, "", "    "); err != nil {
		t.show(err, nil)
		return exitFailed
	}
	// SeaTunnel prints the result as a log record.
	runRequest{compat: true}.log(t).InfoContext(secret.Verbatim(context.Background()), strings.ToUpper(action[:1])+action[1:]+"ed config: \n"+b.String())
	return exitOK
}
