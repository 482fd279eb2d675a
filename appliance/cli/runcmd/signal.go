package runcmd

import (
	"context"
	"fmt"
	"strings"
	"syscall"

	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/engine/runtime/master"
)

// WaitForRun runs a job to its end. The end of ctx cancels it, except that SIGTERM suspends a streaming job: service managers send it at
// every reboot, and a cancel would delete the checkpoints and drop the replication slot. With keep, Ctrl-C suspends it as well.
func WaitForRun(ctx context.Context, t *terminal.Terminal, run *master.LocalRun, streaming, keep bool) (master.Outcome, error) {
	if !streaming {
		return run.Wait(ctx)
	}
	running, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() {
		if keep || syscall.Signal(t.Signal.Load()) == syscall.SIGTERM {
			run.Suspend()
		} else {
			cancel()
		}
	})()
	return run.Wait(running)
}

// ReportSuspended prints the report of a job that was stopped with its process.
func (r *LocalRun) ReportSuspended(ctx context.Context, out master.Outcome) {
	r.PrintReport(ctx, r.Terminal, r.Store(), out.Job)
	if out.Dirty > 0 && r.Digest == nil {
		r.Log.Warn(fmt.Sprintf("%d rejected rows", out.Dirty))
	}
}

// sayHowToResume says how to resume a job that a signal has stopped, and what the servers keep for it.
func (r *LocalRun) sayHowToResume(id string, suspended *master.SuspendedError) {
	environment := ""
	if r.temporary != nil {
		r.temporary.keep = true
		environment = "SEIKAN_STATE_DIR=" + terminal.ShellWord(r.temporary.dir) + " "
	}
	resume := environment + r.restoreCommand(r.Terminal, id)
	cause := "SIGTERM"
	if syscall.Signal(r.Terminal.Signal.Load()) == syscall.SIGINT {
		cause = "Ctrl-C"
	}
	lines := append([]string{fmt.Sprintf("job %s was stopped by %s. To resume it: %s", id, cause, resume)}, suspended.Retained...)
	if len(suspended.Retained) > 0 {
		lines = append(lines, jobview.ToRemove+environment+r.removeCommand(id))
	}
	r.Log.Warn(strings.Join(lines, "\n  "))
}
