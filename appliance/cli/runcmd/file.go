package runcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/plugin/feed"
	"seikan/engine/runtime/master"
)

// FileRun is the Kind of a job file: for run, jobs restore, a schedule and seatunnel.sh.
type FileRun struct {
	Restart bool                   // --restore last starts over in any case
	Begun   func(*master.LocalRun) // may be nil
}

// Load implements Kind.
func (*FileRun) Load(r *LocalRun) (*job.File, error) {
	if r.Restore == RestoreLast {
		return r.loadToFind()
	}
	return LoadFile(r.Terminal, r.File, r.Variables, r.Restore != "")
}

// Describe implements Kind.
func (f *FileRun) Describe(_ context.Context, r *LocalRun, _ state.Job, facts *feed.Facts) error {
	isDated := slices.ContainsFunc(r.Variables, func(v string) bool { // a new run may then read other data
		name, _, _ := strings.Cut(v, "=")
		return strings.Contains(string(r.JobFile.Text), "${"+name)
	})
	facts.Resumes = !f.Restart
	facts.Insists = !r.Scheduled || isDated
	return nil
}

// Refused implements Kind.
func (*FileRun) Refused(ctx context.Context, r *LocalRun, err error) int { return r.Refused(ctx, err) }

// Begin implements Kind.
func (f *FileRun) Begin(ctx context.Context, r *LocalRun) error {
	if f.Begun != nil {
		f.Begun(r.Run)
	}
	r.Announce(ctx)
	return nil
}

// Wait implements Kind.
func (*FileRun) Wait(ctx context.Context, r *LocalRun) (master.Outcome, error) {
	return WaitForRun(ctx, r.Terminal, r.Run, r.Plan.Env.Streaming, r.Plan.Env.CopyDefaults)
}

// End implements Kind.
func (*FileRun) End(ctx context.Context, r *LocalRun, out master.Outcome) int {
	code := r.End(ctx, out)
	r.Digest.Flush(true)
	r.People.End(r.Terminal, code)
	return code
}

// runWithConsole runs a job file, and serves the web console until Ctrl-C.
func runWithConsole(ctx context.Context, t *terminal.Terminal, request Request) int {
	kind := &FileRun{}
	r := &LocalRun{Request: request, kind: kind, Terminal: t}
	return r.opened(ctx, func(ctx context.Context) int {
		c, err := r.State.OpenConsole(ctx, r.logs, t.Build.Version, t.Build.SQLWorker)
		if err != nil {
			return r.fail(err)
		}
		defer func() { _ = c.Close() }() // the process ends
		fmt.Fprintf(t.Out, "console: %s\n", c.Link())
		kind.Begun = c.Show
		code := r.execute(ctx)
		if r.startsAgain(code) {
			code = Run(ctx, t, request, kind)
		}
		if ctx.Err() == nil && c.Shows() { // else the job has not started
			fmt.Fprintf(t.Out, "\nOpen the web console to see the job: %s\nPress Ctrl-C to quit.\n", c.Link())
			<-ctx.Done()
		}
		return code
	})
}
