package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/db/state"
)

// resyncRequest is what the user asks of resync.
type resyncRequest struct {
	job, table    string
	keepRows, yes bool
}

// resyncCommand copies a table of a job again.
func resyncCommand(t *terminal, output *string, with jobOpener) *cobra.Command {
	var r resyncRequest
	c := &cobra.Command{Use: "resync JOB TABLE", Short: "Copy a table of a change data capture job again while the job runs",
		Long: jobArgumentHelp + "\n\n" +
			"TABLE is the full name of a table of the job's source, or an unambiguous suffix of that name.\n\n" +
			"The rows are overwritten by their key, and the other tables keep following changes. Afterwards, the rows that the source no longer\n" +
			"has are deleted from target tables that get rows from this table only. The command names these tables and asks first.\n" +
			"It does not wait for the copy. A stopped job starts the resync when it is restored.",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) != 2 {
				return coded{exitUsage, fmt.Errorf("resync expects two arguments, a job and a table; see %s --help", c.CommandPath())}
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			r.job, r.table = args[0], args[1]
			return with(c.Context(), func(l jobStore) error { return r.run(c.Context(), t, l, *output) })
		}}
	c.Flags().BoolVar(&r.keepRows, "keep-rows", false, "keep the rows that the source no longer has")
	c.Flags().BoolVarP(&r.yes, "yes", "y", false, "do not ask for confirmation")
	return c
}

func (r resyncRequest) run(ctx context.Context, t *terminal, l jobStore, output string) error {
	j, err := findByIDOrName(ctx, l, r.job)
	if err != nil {
		return err
	}
	tables, err := l.Tables(ctx, j.ID)
	if err == nil {
		tables, err = state.ResyncTargets(j, tables, r.table)
	}
	if errors.Is(err, state.ErrNotFound) {
		return coded{exitNotFound, err}
	} else if err != nil {
		return err
	}
	var prunes []string
	for _, table := range tables {
		prunes = append(prunes, table.Prunes...)
	}
	prune := len(prunes) > 0 && !r.keepRows
	if !prune {
		fmt.Fprintf(t.err, "The resync copies %s again. It deletes nothing: rows that the source no longer has stay in the target.\n", printable(tables[0].Name))
	} else {
		fmt.Fprintf(t.err, "The resync copies %s again, and deletes the rows of %s that the source no longer has.\n", printable(tables[0].Name), printable(strings.Join(prunes, ", ")))
		if err := r.confirm(ctx, t); err != nil {
			return err
		}
	}
	resync, err := l.RequestResync(ctx, j.ID, tables[0].Name, prune)
	switch {
	case err != nil:
		return err
	case output == "json":
		return printJSON(t, resync)
	case j.Status.Ended():
		fmt.Fprintf(t.out, "job %s is %s: the resync of %s begins when it is restored\n", j.ID, j.Status, printable(resync.Table))
	default:
		fmt.Fprintf(t.out, "job %s: resync of %s requested; %s shows its state\n", j.ID, printable(resync.Table), commandOn(t, l, "show", j.ID))
	}
	return nil
}

func (r resyncRequest) confirm(ctx context.Context, t *terminal) error {
	switch asked := (&questioner{ctx: ctx, t: t}); {
	case r.yes:
	case !asked.possible():
		return errors.New("nothing was changed, because there is no terminal for confirmation: add --yes to delete these rows, or --keep-rows to keep them")
	case !asked.yes("Resync now?"):
		return errors.New("nothing was changed")
	}
	return nil
}
