package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/plugin/feed"
	"seikan/engine/runtime/master"
)

// fileRun is the runKind of a job file: for run, jobs restore, a schedule and seatunnel.sh.
type fileRun struct {
	restart bool                   // --restore last starts over in any case
	begun   func(*master.LocalRun) // may be nil
}

func (*fileRun) load(r *localRun) (*job.File, error) {
	if r.restore == restoreLast {
		return r.loadToFind()
	}
	return loadFile(r.t, r.file, r.variables, r.restore != "")
}

func (f *fileRun) describe(_ context.Context, r *localRun, _ state.Job, facts *feed.Facts) error {
	isDated := slices.ContainsFunc(r.variables, func(v string) bool { // a new run may then read other data
		name, _, _ := strings.Cut(v, "=")
		return strings.Contains(string(r.jobFile.Text), "${"+name)
	})
	facts.Resumes = !f.restart
	facts.Insists = !r.scheduled || isDated
	return nil
}

func (*fileRun) refused(ctx context.Context, r *localRun, err error) int { return r.refused(ctx, err) }

func (f *fileRun) begin(ctx context.Context, r *localRun) error {
	if f.begun != nil {
		f.begun(r.run)
	}
	r.announce(ctx)
	return nil
}

func (*fileRun) wait(ctx context.Context, r *localRun) (master.Outcome, error) {
	return waitForRun(ctx, r.t, r.run, r.plan.Env.Streaming, r.plan.Env.CopyDefaults)
}

func (*fileRun) end(ctx context.Context, r *localRun, out master.Outcome) int {
	code := r.end(ctx, out)
	r.digest.flush(true)
	r.people.end(r.t, code)
	return code
}

// runWithConsole runs a job file, and serves the web console until Ctrl-C.
func runWithConsole(ctx context.Context, t *terminal, request runRequest) int {
	kind := &fileRun{}
	r := &localRun{runRequest: request, kind: kind, t: t}
	return r.opened(ctx, func(ctx context.Context) int {
		c, err := r.state.OpenConsole(ctx, r.logs, t.build.version, t.build.sqlWorker)
		if err != nil {
			return r.fail(err)
		}
		defer func() { _ = c.Close() }() // the process ends
		fmt.Fprintf(t.out, "console: %s\n", c.Link())
		kind.begun = c.Show
		code := r.execute(ctx)
		if r.startsAgain(code) {
			code = runJob(ctx, t, request, kind)
		}
		if ctx.Err() == nil && c.Shows() { // else the job has not started
			fmt.Fprintf(t.out, "\nOpen the web console to see the job: %s\nPress Ctrl-C to quit.\n", c.Link())
			<-ctx.Done()
		}
		return code
	})
}
