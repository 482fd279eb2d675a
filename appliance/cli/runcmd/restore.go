package runcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
)

// reviewRestore says what restoring a job comes to, line by line, or why it cannot be restored. file is
// nil for the file that the job had.
func reviewRestore(ctx context.Context, b connect.JobStore, req Request, file *job.File) (lines []string, err error) {
	id := req.Restore
	if _, err := connect.FindJob(ctx, b, id); err != nil {
		return nil, err
	}
	h, err := submit.ReadHistory(ctx, b, id)
	if err != nil {
		return nil, err
	}
	var changes []string
	if file != nil {
		if changes, err = changesSince(h.Job, file); err != nil {
			return nil, err
		}
	}
	r, err := submit.CanRestore(h, req.From, file)
	if err == nil && req.NoRepeat {
		if err := r.CheckNoRepeat(id); err != nil {
			return nil, fmt.Errorf("%w. Omit --no-repeat to accept duplicates", err)
		}
	}
	if err == nil {
		lines = append(lines, r.Outlook(id)...)
	}
	if err != nil && len(changes) == 0 {
		return nil, err
	}
	isCopy := req.File == "" // its user has seen no file
	if len(changes) == 0 || (isCopy && err == nil && !req.verbose) {
		return lines, err
	}
	lines = append(append(lines, fmt.Sprintf("job %s resumes with a changed file:", id)), changes...)
	if err != nil || r.From == "" {
		return lines, err
	}
	notes := append([]string{"every source and sink is the same plugin in the same position"}, r.Notes...)
	return append(lines, fmt.Sprintf("its %s fits: %s", r.From, strings.Join(notes, "; "))), nil
}

// changesSince returns the lines in which a file differs from that of a run, apart from its secrets.
func changesSince(run state.Job, file *job.File) ([]string, error) {
	return jobview.DiffJobs(savedjob.WithoutTemplates(run.Text), string(conf.JSON(submit.Redact(file.Plain()))))
}

// ChooseRestored sets the run to restore. A job that is given by name keeps that name, even if its file has another one.
func (r *Request) ChooseRestored(ctx context.Context, t *terminal.Terminal, s *connect.Scope, job string) (err error) {
	if !connect.IsJobID(job) {
		r.Name = cmp.Or(r.Name, job)
	}
	r.Restore, err = connect.ResolveToWrite(ctx, t, s, job)
	return err
}

// RestoreFlags adds the flags for how to restore a job.
func RestoreFlags(c *cobra.Command, r *Request) {
	c.Flags().Int64Var(&r.From, "from", 0, "restore from checkpoint `N` instead of the newest; rows since then are written a second time")
	c.Flags().BoolVar(&r.NoRepeat, "no-repeat", false, "do not restore if rows would be written a second time")
}

// CheckFrom refuses a value of --from that is not the number of a checkpoint.
func CheckFrom(c *cobra.Command, from int64) error {
	if c.Flags().Changed("from") && from < 1 {
		return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--from %d: expected the number of a checkpoint, 1 or higher", from)}
	}
	return nil
}
