package cli

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"syscall"

	"seikan/engine/runtime/master"
)

// wait runs a job to its end. The end of ctx cancels it, except that SIGTERM suspends a streaming job: service managers send it at
// every reboot, and a cancel would delete the checkpoints and drop the replication slot. With keep, Ctrl-C suspends it as well.
func (t *terminal) wait(ctx context.Context, run *master.LocalRun, streaming, keep bool) (master.Outcome, error) {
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

// reportSuspended says how to resume a job that SIGTERM has stopped, and what the servers keep for it.
func reportSuspended(log *slog.Logger, r runRequest, out master.Outcome, suspended *master.SuspendedError) {
	if out.Dirty > 0 && r.digest == nil {
		log.Warn(fmt.Sprintf("%d rejected rows", out.Dirty))
	}
	if r.follow != nil {
		r.follow.suspended = true
		return
	}
	resume := r.restoreCommand(out.Job.ID)
	if r.temporary != nil {
		r.temporary.keep = true
		resume = "SEIKAN_STATE_DIR=" + shellWord(r.temporary.dir) + " " + resume
	}
	lines := append([]string{fmt.Sprintf("job %s was stopped by SIGTERM. To resume it: %s", out.Job.ID, resume)}, suspended.Retained...)
	log.Warn(strings.Join(lines, "\n  "))
}
