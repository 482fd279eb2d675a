package cli

import (
	"context"
	"fmt"
	"strings"
	"syscall"

	"seikan/engine/runtime/master"
)

// waitForRun runs a job to its end. The end of ctx cancels it, except that SIGTERM suspends a streaming job: service managers send it at
// every reboot, and a cancel would delete the checkpoints and drop the replication slot. With keep, Ctrl-C suspends it as well.
func waitForRun(ctx context.Context, t *terminal, run *master.LocalRun, streaming, keep bool) (master.Outcome, error) {
	if !streaming {
		return run.Wait(ctx)
	}
	running, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() {
		if keep || syscall.Signal(t.signal.Load()) == syscall.SIGTERM {
			run.Suspend()
		} else {
			cancel()
		}
	})()
	return run.Wait(running)
}

// reportSuspended prints the report of a job that was stopped with its process.
func (r *localRun) reportSuspended(ctx context.Context, out master.Outcome) {
	r.printReport(ctx, r.t, r.store(), out.Job)
	if out.Dirty > 0 && r.digest == nil {
		r.log.Warn(fmt.Sprintf("%d rejected rows", out.Dirty))
	}
}

// sayHowToResume says how to resume a job that a signal has stopped, and what the servers keep for it.
func (r *localRun) sayHowToResume(id string, suspended *master.SuspendedError) {
	environment := ""
	if r.temporary != nil {
		r.temporary.keep = true
		environment = "SEIKAN_STATE_DIR=" + shellWord(r.temporary.dir) + " "
	}
	resume := environment + r.restoreCommand(r.t, id)
	cause := "SIGTERM"
	if syscall.Signal(r.t.signal.Load()) == syscall.SIGINT {
		cause = "Ctrl-C"
	}
	lines := append([]string{fmt.Sprintf("job %s was stopped by %s. To resume it: %s", id, cause, resume)}, suspended.Retained...)
	if len(suspended.Retained) > 0 {
		lines = append(lines, toRemove+environment+r.removeCommand(id))
	}
	r.log.Warn(strings.Join(lines, "\n  "))
}
