package jobscmd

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
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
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
func waitCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	r := submission{wait: true}
	c := &cobra.Command{Use: "wait JOB", Short: "Wait for a run to end", Args: cmdline.ExactlyOne("the ID or name of a job"),
		Long: "Wait waits for the run with an ID, or for the current run of a name.\n\nExit codes: " + scriptExitCodes}
	r.addOutageFlag(c)
	c.RunE = func(c *cobra.Command, args []string) error {
		ctx := c.Context()
		client, err := r.connect(ctx, t, *p, *output)
		if err != nil {
			return scriptError(ctx, err)
		}
		id, err := connect.ResolveID(ctx, connect.ClusterJobs{Client: client}, args[0], connect.CurrentRun)
		if err != nil {
			return scriptError(ctx, err)
		}
		return scriptError(ctx, r.finish(ctx, t, client, start.Result{JobID: id, Start: start.Attached}))
	}
	return c
}

// connect returns a client that outlasts an election, once a node has answered.
func (r *submission) connect(ctx context.Context, t *terminal.Terminal, p connect.Target, output string) (*api.Client, error) {
	r.Cluster = true
	r.Place = p
	r.SetOutput(output)
	client, _, err := connect.Dial(ctx, t, p, r.Log(t))
	if err != nil {
		return nil, err
	}
	client.SetPatience(max(r.outage, 0))
	return client, nil
}

// start starts a saved job, or else r.file, with a key. Without the caller's, it draws one, because a request may be sent twice.
func (r *submission) start(ctx context.Context, t *terminal.Terminal, client *api.Client, name string) (err error) {
	q := api.StartRequest{Job: name, Key: cmp.Or(r.key, state.RandomID())}
	if name != "" {
		q.Variables, err = parseParameters(r.Variables)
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
		fmt.Fprintf(t.Err, "job %s first completes its interrupted run %s\n", terminal.Printable(name), result.JobID)
		if !r.wait {
			return exit.Error{Code: exit.Running}
		}
		if result.Outcome, err = r.await(ctx, t, client, result); err != nil {
			return err
		}
		if result.Outcome != start.Succeeded {
			return r.conclude(t, result)
		}
	}
}

func (r *submission) addFile(ctx context.Context, t *terminal.Terminal, q *api.StartRequest) error {
	file, err := r.CheckedFile(ctx, t, r.Log(t))
	if err != nil {
		return err
	}
	given, _ := job.ParseVariables(r.Variables) // they were read with the file
	q.Variables = start.VariablesOf(file, given, os.LookupEnv)
	q.File = new(r.RequestWith(file))
	return nil
}

// finish waits for a run if that was asked for, and ends the command.
func (r *submission) finish(ctx context.Context, t *terminal.Terminal, client *api.Client, result start.Result) (err error) {
	if !r.JSON {
		fmt.Fprintf(t.Out, "job %s: %s\n", result.JobID, result.Start)
	}
	wasOver := result.Start == start.Attached && result.Outcome != start.Active && result.Outcome != ""
	if wasOver && result.Outcome == start.Stopped {
		fmt.Fprintln(t.Err, "the run of this key was canceled; check its targets, and use another key to start the job anew")
	}
	if r.wait && !wasOver {
		if result.Outcome, err = r.await(ctx, t, client, result); err != nil {
			return err
		}
	}
	return r.conclude(t, result)
}

// await follows a run to its end, and prints its report.
func (r *submission) await(ctx context.Context, t *terminal.Terminal, client *api.Client, run start.Result) (start.Outcome, error) {
	log := r.Log(t)
	t.Job.Store(&terminal.ShownJob{ID: run.JobID, OnCluster: true})
	w := &runcmd.JobWaiter{Client: client, ID: run.JobID, Log: log, Outage: max(r.outage, time.Nanosecond)}
	w.Planned = sync.OnceFunc(func() { runcmd.PrintWarnings(ctx, t, client, w.Last.Job) })
	stop := r.ShowProgress(t, w, 0, log)
	out, err := w.Follow(ctx)
	stop(err == nil && out.Job.Status == state.Finished)
	if err != nil {
		return "", fmt.Errorf("stopped waiting for job %s, which is not canceled: %w", run.JobID, err)
	}
	r.Ended(ctx, t, connect.ClusterJobs{Client: client}, log, out)
	return start.OutcomeOf(out.Job.Status), nil
}

// conclude prints an outcome, and returns its exit code.
func (r *submission) conclude(t *terminal.Terminal, result start.Result) error {
	if !r.JSON {
		fmt.Fprintf(t.Out, "job %s: %s\n", result.JobID, result.Outcome)
	} else if err := terminal.PrintJSON(t, result); err != nil {
		return err
	}
	switch result.Outcome {
	case start.Failed:
		return exit.Error{Code: exit.Failed}
	case start.Stopped:
		return exit.Error{Code: exit.Canceled}
	}
	return nil
}

// scriptError gives every error an exit code, so that exit.Failed always means a failed run.
func scriptError(ctx context.Context, err error) error {
	switch {
	case err == nil, errors.As(err, new(exit.Error)):
		return err
	case ctx.Err() != nil:
		return exit.Error{Code: exit.Signal, Err: err}
	case errors.Is(err, api.ErrUnreachable):
		return exit.Error{Code: exit.Unreachable, Err: err}
	case errors.Is(err, state.ErrRunning):
		return exit.Error{Code: exit.Running, Err: err}
	case errors.Is(err, state.ErrNotFound), errors.Is(err, submit.ErrInvalid):
		return exit.Classify(err)
	}
	return exit.Error{Code: exit.Refused, Err: err}
}
