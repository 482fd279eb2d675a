package jobscmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/schedulecmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
)

// removeRequest is the command line of seikan jobs remove.
type removeRequest struct {
	*savedjob.RemoveRequest
	dryRun    bool
	file      string
	variables []string
}

func removeCommand(t *terminal.Terminal, s *connect.Scope, output *string) *cobra.Command {
	var r removeRequest
	c := cmdline.NamedCommand("remove", "Remove a saved or stopped streaming job, and release what it holds, such as its replication slot",
		func(ctx context.Context, name string) error {
			r.Name = name
			switch {
			case !s.Cluster():
				return r.removeHere(ctx, t, *output)
			case r.file != "" || len(r.variables) > 0:
				return exit.Error{Code: exit.Usage, Err: errors.New("--file and -i are for a job of this machine; a cluster stores the logins of its jobs")}
			}
			return removeFromCluster(ctx, t, *s.Target, *r.RemoveRequest, r.dryRun, *output)
		})
	c.Long = "Remove deletes a saved job and releases what it holds, such as its replication slot. Its runs stay in the history.\n\n" +
		"On this machine, it removes a schedule. If there is none, it ends a stopped streaming job for good, such as one of\n" +
		"seikan copy --follow: the job is canceled, and its next start begins anew. NAME may then be the ID of any of its runs.\n" +
		"This machine stores no logins. They come from --file, from a named connection with the same URL, or as for psql from\n" +
		"the URL, PGUSER, PGPASSWORD and ~/.pgpass. The rows in the target stay."
	c.Example = "  seikan jobs remove orders -m cluster --dry-run\n  seikan jobs remove --label trial -m cluster\n" +
		"  seikan jobs remove 871234567890123456\n  seikan jobs remove shop --file shop.conf"
	r.RemoveRequest = removalFlags(c)
	f := c.Flags()
	f.BoolVar(&r.dryRun, "dry-run", false, "only list what the job holds, and what removing it would release")
	f.StringVar(&r.file, "file", "", "job `FILE` with the logins of a job of this machine")
	f.StringArrayVarP(&r.variables, "variable", "i", nil, "set `key=value` for ${key} in that file (repeatable)")
	return acceptFilters(c, t, s, savedjob.Remove, &r, output)
}

// removeHere removes a schedule of this machine or, if there is none, a streaming job.
func (r removeRequest) removeHere(ctx context.Context, t *terminal.Terminal, output string) error {
	var scheduled string
	var stream state.Job
	err := connect.WithState(ctx, t, func(l *local.State) (err error) {
		scheduled, err = schedulecmd.ScheduledAs(ctx, l.Jobs, r.Name)
		if isNotFound(err) {
			stream, err = findStream(ctx, connect.LocalJobs{Rows: l.Jobs, State: l}, r.Name)
		}
		return err
	})
	switch {
	case err != nil:
		return err
	case r.Purge:
		return exit.Error{Code: exit.Usage, Err: errors.New("--purge needs a cluster; add -m cluster")}
	case scheduled == "":
		return r.removeStream(ctx, t, stream, output)
	case r.dryRun:
		return exit.Error{Code: exit.Usage, Err: errors.New("--dry-run does not apply to a schedule of this machine, which holds nothing")}
	}
	return schedulecmd.Remove(ctx, t, scheduled, output)
}

func isNotFound(err error) bool {
	failure, _ := errors.AsType[exit.Error](err)
	return failure.Code == exit.NotFound
}

// findStream returns a run of the streaming job that an ID or a name means.
func findStream(ctx context.Context, l connect.LocalJobs, job string) (run state.Job, err error) {
	rule := connect.CurrentRun
	if submit.Unnamed(job) { // unrelated jobs share that name
		rule = connect.OnlyRun
	}
	id, err := connect.ResolveID(ctx, l, job, rule)
	if err == nil {
		run, err = connect.FindJob(ctx, l, id)
	}
	if isNotFound(err) || (err == nil && !isStream(run)) {
		const neither = "job %s is not scheduled, and no streaming job of this name or ID has started here; " +
			"seikan schedule list and seikan jobs show the jobs of this machine"
		return run, exit.Error{Code: exit.NotFound, Err: fmt.Errorf(neither+connect.OrOnCluster, terminal.Printable(secret.Mask(job)))}
	}
	return run, err
}

// isStream reports whether a run, with its text, is one of a streaming job.
func isStream(run state.Job) bool { return run.Mode == "STREAMING" && !local.IsUnstarted(run) }

// slotRemedy follows savedjob.ErrSlotRemains.
const slotRemedy = "  if the login has failed: this machine stores none, so set PGUSER and PGPASSWORD, or add --file with the job's file\n" +
	"  otherwise, repeat the command when the source is reachable and nothing reads the slot\n" +
	"  if the source is gone, --keep-slot removes the job and leaves the slot"

func (r removeRequest) removeStream(ctx context.Context, t *terminal.Terminal, run state.Job, output string) (err error) {
	request := local.RemoveRequest{Run: run, KeepSlot: r.KeepSlot, DryRun: r.dryRun}
	if r.file != "" {
		if request.File, err = runcmd.LoadFile(t, r.file, r.variables, false); err != nil {
			t.Show(err, submit.Excerpts(request.File))
			return exit.Error{Code: exit.Config}
		}
	}
	var removal savedjob.Removal
	err = connect.WithState(ctx, t, func(l *local.State) (err error) {
		removal, err = l.Remove(ctx, request)
		return err
	})
	if !r.dryRun {
		jobview.PrintSlots(t, removal)
	}
	switch {
	case errors.Is(err, savedjob.ErrSlotRemains):
		return fmt.Errorf("%w\n%s", err, slotRemedy)
	case err != nil:
		return err
	}
	return printRemoval(t, run.ID, removal, r.dryRun, output)
}
