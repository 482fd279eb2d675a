package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/start"
	"seikan/engine/manage/submit"
)

// This file has the forms of seikan jobs for scripts. They give each outcome its own exit code, and never cancel a run.

const outageFlag = "outage-timeout"

const scriptExitCodes = "0 succeeded, 1 failed, 3 invalid, 5 not found, 6 stopped before the end, 7 already running,\n" +
	"8 the cluster is unreachable, 9 refused, 130 interrupted. After 8 and 130, the run may continue."

func (r *submission) addOutageFlag(c *cobra.Command) {
	c.Flags().DurationVar(&r.outage, outageFlag, 5*time.Minute, "give up if the cluster stops answering for this `DURATION`")
}

// waitCommand is seikan jobs wait.
func waitCommand(t *terminal, p *clusterTarget, output *string) *cobra.Command {
	r := submission{wait: true}
	c := &cobra.Command{Use: "wait JOB", Short: "Wait for a run to end", Args: exactlyOne("the ID or name of a job"),
		Long: "Wait waits for the run with an ID, or for the current run of a name.\n\nExit codes: " + scriptExitCodes}
	r.addOutageFlag(c)
	c.RunE = func(c *cobra.Command, args []string) error {
		ctx := c.Context()
		client, err := r.connect(ctx, t, *p, *output)
		if err != nil {
			return scriptError(ctx, err)
		}
		id, err := resolveID(ctx, clusterJobs{client}, args[0], currentRun)
		if err != nil {
			return scriptError(ctx, err)
		}
		return scriptError(ctx, r.finish(ctx, t, client, start.Result{JobID: id, Start: start.Attached}))
	}
	return c
}

// connect returns a client that outlasts an election, once a node has answered.
func (r *submission) connect(ctx context.Context, t *terminal, p clusterTarget, output string) (*api.Client, error) {
	r.cluster = true
	r.place = p
	r.setOutput(output)
	client, _, err := dial(ctx, t, p, r.log(t))
	if err != nil {
		return nil, err
	}
	client.SetPatience(max(r.outage, 0))
	return client, nil
}

// start starts a saved job, or else r.file, with a key. Without the caller's, it draws one, because a request may be sent twice.
func (r *submission) start(ctx context.Context, t *terminal, client *api.Client, name string) (err error) {
	q := api.StartRequest{Job: name, Key: cmp.Or(r.key, state.RandomID())}
	if name != "" {
		q.Variables, err = parseParameters(r.variables)
	} else {
		err = r.addFile(ctx, t, &q)
	}
	if err != nil {
		return err
	}
	for {
		var result start.Result
		if err := api.MethodJobStart.Call(ctx, client, q, &result); err != nil {
			return err
		}
		if result.Start != start.Deferred {
			return r.finish(ctx, t, client, result)
		}
		fmt.Fprintf(t.err, "job %s first completes its interrupted run %s\n", printable(name), result.JobID)
		if !r.wait {
			return coded{code: exitRunning}
		}
		if result.Outcome, err = r.await(ctx, t, client, result); err != nil {
			return err
		}
		if result.Outcome != start.Succeeded {
			return r.conclude(t, result)
		}
	}
}

func (r *submission) addFile(ctx context.Context, t *terminal, q *api.StartRequest) error {
	file, err := r.checkedFile(ctx, t, r.log(t))
	if err != nil {
		return err
	}
	given, _ := job.ParseVariables(r.variables) // they were read with the file
	q.Variables = start.VariablesOf(file, given, os.LookupEnv)
	q.File = new(r.requestWith(file))
	return nil
}

// finish waits for a run if that was asked for, and ends the command.
func (r *submission) finish(ctx context.Context, t *terminal, client *api.Client, result start.Result) (err error) {
	if !r.json {
		fmt.Fprintf(t.out, "job %s: %s\n", result.JobID, result.Start)
	}
	wasOver := result.Start == start.Attached && result.Outcome != start.Active && result.Outcome != ""
	if wasOver && result.Outcome == start.Stopped {
		fmt.Fprintln(t.err, "the run of this key was canceled; check its targets, and use another key to start the job anew")
	}
	if r.wait && !wasOver {
		if result.Outcome, err = r.await(ctx, t, client, result); err != nil {
			return err
		}
	}
	return r.conclude(t, result)
}

// await follows a run to its end, and prints its report.
func (r *submission) await(ctx context.Context, t *terminal, client *api.Client, run start.Result) (start.Outcome, error) {
	log := r.log(t)
	t.job.Store(&shownJob{id: run.JobID, onCluster: true})
	w := &jobWaiter{c: client, id: run.JobID, log: log, outage: max(r.outage, time.Nanosecond)}
	w.planned = sync.OnceFunc(func() { printWarnings(ctx, t, client, w.last.Job) })
	stop := r.showProgress(t, w, 0, log)
	out, err := w.follow(ctx)
	stop(err == nil && out.Job.Status == state.Finished)
	if err != nil {
		return "", fmt.Errorf("stopped waiting for job %s, which is not canceled: %w", run.JobID, err)
	}
	r.ended(ctx, t, clusterJobs{client}, log, out)
	return start.OutcomeOf(out.Job.Status), nil
}

// conclude prints an outcome, and returns its exit code.
func (r *submission) conclude(t *terminal, result start.Result) error {
	if !r.json {
		fmt.Fprintf(t.out, "job %s: %s\n", result.JobID, result.Outcome)
	} else if err := printJSON(t, result); err != nil {
		return err
	}
	switch result.Outcome {
	case start.Failed:
		return coded{code: exitFailed}
	case start.Stopped:
		return coded{code: exitCanceled}
	}
	return nil
}

// scriptError gives every error an exit code, so that exitFailed always means a failed run.
func scriptError(ctx context.Context, err error) error {
	switch {
	case err == nil, errors.As(err, new(coded)):
		return err
	case ctx.Err() != nil:
		return coded{exitSignal, err}
	case errors.Is(err, api.ErrUnreachable):
		return coded{exitUnreachable, err}
	case errors.Is(err, state.ErrRunning):
		return coded{exitRunning, err}
	case errors.Is(err, state.ErrNotFound), errors.Is(err, submit.ErrInvalid):
		return withCode(err)
	}
	return coded{exitRefused, err}
}
