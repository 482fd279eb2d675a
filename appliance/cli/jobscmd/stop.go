package jobscmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
)

func stopCommand(t *terminal.Terminal, s *connect.Scope, output *string) *cobra.Command {
	var savepoint bool
	c := endCommand(t, s, output, &savepoint)
	c.Short = "Cancel a job, or stop it with a savepoint to restore it later"
	c.Long = "Stop cancels a job: committed data stays, uncommitted data is discarded, and its checkpoints are deleted.\n" +
		"With --savepoint, the job first writes the rows that it has read, and seikan jobs restore continues from there.\n\n" + cmdline.JobArgumentHelp
	c.Example = "  seikan jobs stop orders\n  seikan jobs stop orders --savepoint -m cluster"
	c.Flags().BoolVar(&savepoint, "savepoint", false, "take a savepoint, from which the job can be restored")
	return c
}

// endCommand cancels a job or, if *savepoint is set when it runs, stops it with a savepoint.
func endCommand(t *terminal.Terminal, s *connect.Scope, output *string, savepoint *bool) *cobra.Command {
	c := &cobra.Command{Use: "stop JOB", Short: "Stop a job with a savepoint", Args: cmdline.ExactlyOne("the ID or name of a job")}
	c.RunE = func(c *cobra.Command, args []string) error {
		want, advice := state.WantCancel, ""
		if *savepoint {
			want, advice = state.WantSavepoint, "; restore it with: seikan run FILE --restore ID"
		}
		return s.WithJobs(c.Context(), t, func(l connect.JobStore) error {
			id, err := connect.ResolveID(c.Context(), l, args[0], connect.CurrentRun)
			if err != nil {
				return err
			}
			j, err := StopJob(c.Context(), l, id, want)
			if err != nil {
				return err
			}
			if s.Cluster() || *output == "json" {
				return printJob(t, j, *output)
			}
			fmt.Fprintf(t.Out, "job %s: %s%s\n", id, j.Status, advice)
			return nil
		})
	}
	return c
}

// ErrEnded is in the error of StopJob if there was nothing to stop.
var ErrEnded = errors.New("has already ended")

// alreadyEnded returns ErrEnded for a job. A streaming job of this machine may still hold something in its source.
func alreadyEnded(ctx context.Context, l connect.JobStore, j state.Job) error {
	status, err := jobview.ShownStatus(ctx, l, j)
	if err != nil {
		return err
	}
	ended := fmt.Errorf("job %s %w: %s", j.ID, ErrEnded, status)
	_, isLocal := l.(connect.LocalJobs)
	canResume := j.Status == state.Failed || j.Status == state.SavepointDone
	if isLocal && canResume && isStream(j) {
		return fmt.Errorf("%w. %s", ended, jobview.HowToRemove(j.ID))
	}
	return ended
}

// StopJob cancels a job or stops it with a savepoint, and waits until it has ended.
func StopJob(ctx context.Context, l connect.JobStore, id string, want state.Desired) (state.Job, error) {
	j, err := connect.FindJob(ctx, l, id)
	if err != nil {
		return j, err
	}
	if !j.Status.Ended() {
		if _, err = l.SetDesired(ctx, id, want); errors.Is(err, state.ErrConflict) {
			j, err = connect.FindJob(ctx, l, id) // it has just ended, or is being stopped in another way
			if err == nil && !j.Status.Ended() {
				err = fmt.Errorf("job %s is already being stopped (%s)", id, j.Desired)
			}
		}
		if err != nil {
			return j, err
		}
	}
	if j.Status.Ended() {
		return j, alreadyEnded(ctx, l, j)
	}
	for tries := 0; !j.Status.Ended(); tries++ {
		select {
		case <-ctx.Done():
			return j, exit.Error{Code: exit.Canceled, Err: fmt.Errorf("job %s has not ended yet; the request (%s) stays in effect", id, want)}
		case <-time.After(100 * time.Millisecond):
		}
		if tries%10 == 9 { // the process of a local job may have died
			if err := l.Reap(ctx); err != nil {
				return j, err
			}
		}
		now, err := l.Job(ctx, id)
		if errors.Is(err, api.ErrUnreachable) {
			continue // the request is recorded; the cluster answers again when it has a master
		} else if err != nil {
			return j, err
		}
		j = now
	}
	switch {
	case j.Status == state.Failed:
		return j, fmt.Errorf("job %s FAILED: %s", id, j.Error)
	case want == state.WantSavepoint && j.Status != state.SavepointDone:
		return j, fmt.Errorf("job %s ended %s before the savepoint was taken", id, j.Status)
	}
	return j, nil
}
