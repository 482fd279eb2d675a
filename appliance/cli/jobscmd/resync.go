package jobscmd

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
)

// resyncRequest is what the user asks of resync.
type resyncRequest struct {
	job, table    string
	keepRows, yes bool
}

// resyncCommand copies a table of a job again.
func resyncCommand(t *terminal.Terminal, output *string, with connect.JobOpener) *cobra.Command {
	var r resyncRequest
	c := &cobra.Command{Use: "resync JOB TABLE", Short: "Copy a table of a change data capture job again while the job runs",
		Long: cmdline.JobArgumentHelp + "\n\n" +
			"TABLE is the full name of a table of the job's source, or an unambiguous suffix of that name.\n\n" +
			"The rows are overwritten by their key, and the other tables keep following changes. Afterwards, the rows that the source no longer\n" +
			"has are deleted from target tables that get rows from this table only. The command names these tables and asks first.\n" +
			"It does not wait for the copy. A stopped job starts the resync when it is restored.",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) != 2 {
				return exit.Error{Code: exit.Usage, Err: fmt.Errorf("resync expects two arguments, a job and a table; see %s --help", c.CommandPath())}
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			r.job, r.table = args[0], args[1]
			return with(c.Context(), func(l connect.JobStore) error { return r.run(c.Context(), t, l, *output) })
		}}
	c.Flags().BoolVar(&r.keepRows, "keep-rows", false, "keep the rows that the source no longer has")
	c.Flags().BoolVarP(&r.yes, "yes", "y", false, "do not ask for confirmation")
	return c
}

func (r resyncRequest) run(ctx context.Context, t *terminal.Terminal, l connect.JobStore, output string) error {
	j, err := connect.FindByIDOrName(ctx, l, r.job)
	if err != nil {
		return err
	}
	tables, err := l.Tables(ctx, j.ID)
	if err == nil {
		tables, err = state.ResyncTargets(j, tables, r.table)
	}
	if errors.Is(err, state.ErrNotFound) {
		return exit.Error{Code: exit.NotFound, Err: err}
	} else if err != nil {
		return err
	}
	var prunes []string
	for _, table := range tables {
		prunes = append(prunes, table.Prunes...)
	}
	prune := len(prunes) > 0 && !r.keepRows
	if !prune {
		fmt.Fprintf(t.Err, "The resync copies %s again. It deletes nothing: rows that the source no longer has stay in the target.\n",
			terminal.Printable(tables[0].Name))
	} else {
		fmt.Fprintf(t.Err, "The resync copies %s again, and deletes the rows of %s that the source no longer has.\n", terminal.Printable(tables[0].Name),
			terminal.Printable(strings.Join(prunes, ", ")))
		if err := r.confirm(ctx, t); err != nil {
			return err
		}
	}
	resync, err := l.RequestResync(ctx, j.ID, tables[0].Name, prune)
	switch {
	case err != nil:
		return err
	case output == "json":
		return terminal.PrintJSON(t, resync)
	case j.Status.Ended():
		fmt.Fprintf(t.Out, "job %s is %s: the resync of %s begins when it is restored\n", j.ID, j.Status, terminal.Printable(resync.Table))
	default:
		fmt.Fprintf(t.Out, "job %s: resync of %s requested; %s shows its state\n", j.ID, terminal.Printable(resync.Table),
			connect.CommandOn(t, l, "show", j.ID))
	}
	return nil
}

func (r resyncRequest) confirm(ctx context.Context, t *terminal.Terminal) error {
	switch asked := (&terminal.Questioner{Context: ctx, Terminal: t}); {
	case r.yes:
	case !asked.Possible():
		return errors.New("nothing was changed, because there is no terminal for confirmation: add --yes to delete these rows, or --keep-rows to keep them")
	case !asked.Yes("Resync now?"):
		return errors.New("nothing was changed")
	}
	return nil
}
