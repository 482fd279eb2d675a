package jobscmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/foundation/schemachange"
)

// schemaRequest is what the user asks of schema.
type schemaRequest struct {
	job, table                 string
	ids                        []string
	approve, ignore, drop, yes bool
}

// schemaCommand shows and decides the schema changes of a job.
func schemaCommand(t *terminal.Terminal, output *string, with connect.JobOpener) *cobra.Command {
	var r schemaRequest
	c := &cobra.Command{Use: "schema JOB [TABLE]", Short: "Show, approve or ignore the schema changes that wait in a job",
		Long: cmdline.JobArgumentHelp + "\n\n" +
			"The job must have env.schema-changes. TABLE is the full name of a table of its source, or an\n" +
			"unambiguous suffix of that name; without it, the command applies to all tables.\n\n" +
			"An approval alters the targets and copies what they have missed: at once for change data capture, and in the next run for\n" +
			"a batch job. It is refused if a table has changed again since the change was shown.",
		Args: func(c *cobra.Command, args []string) error {
			switch {
			case len(args) < 1 || len(args) > 2:
				return exit.Error{Code: exit.Usage, Err: fmt.Errorf("schema expects a job, and optionally a table; see %s --help", c.CommandPath())}
			case r.approve && r.ignore:
				return exit.Error{Code: exit.Usage, Err: errors.New("choose either --approve or --ignore")}
			case r.drop && !r.approve:
				return exit.Error{Code: exit.Usage, Err: errors.New("--drop-columns needs --approve")}
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			r.job = args[0]
			if len(args) > 1 {
				r.table = args[1]
			}
			return with(c.Context(), func(l connect.JobStore) error { return r.run(c.Context(), t, l, *output) })
		}}
	c.Flags().BoolVar(&r.approve, "approve", false, "alter the targets, and copy what they have missed")
	c.Flags().BoolVar(&r.ignore, "ignore", false, "keep the columns of the targets; the report lists the difference")
	c.Flags().BoolVar(&r.drop, "drop-columns", false, "with --approve, also drop the columns that the source has dropped")
	c.Flags().StringSliceVar(&r.ids, "change", nil, "only the change with this `ID`; fails if its table has changed again")
	c.Flags().BoolVarP(&r.yes, "yes", "y", false, "do not ask for confirmation")
	return c
}

func (r schemaRequest) run(ctx context.Context, t *terminal.Terminal, l connect.JobStore, output string) error {
	j, err := connect.FindByIDOrName(ctx, l, r.job)
	if err != nil {
		return err
	}
	changes, err := l.SchemaChanges(ctx, j.ID)
	if err == nil {
		changes, err = r.choose(changes)
	}
	if err != nil {
		return err
	}
	deciding := r.approve || r.ignore
	if deciding && len(changes) > 0 {
		printSchemaChanges(t.Err, changes)
		if changes, err = r.decide(ctx, t, l, j.ID, changes); err != nil {
			return err
		}
	}
	switch tables := terminal.Counted(len(changes), "table"); {
	case output == "json":
		return terminal.PrintJSON(t, append([]state.SchemaChange{}, changes...))
	case len(changes) == 0:
		fmt.Fprintf(t.Out, "job %s has no schema changes that wait\n", terminal.Printable(r.job))
	case !deciding:
		printSchemaChanges(t.Out, changes)
		fmt.Fprintln(t.Out, "Add --approve to alter the targets, or --ignore to keep their columns.")
	case r.ignore:
		fmt.Fprintf(t.Out, "ignored the changes of %s; the targets keep their columns\n", tables)
	case j.Status.Ended() || j.Mode == "BATCH":
		fmt.Fprintf(t.Out, "approved the changes of %s; the next run applies them\n", tables)
	default:
		fmt.Fprintf(t.Out, "approved the changes of %s; %s shows their state\n", tables, connect.CommandOn(t, l, "show", j.ID))
	}
	return nil
}

// choose returns the changes that the request means.
func (r schemaRequest) choose(all []state.SchemaChange) ([]state.SchemaChange, error) {
	keep := func(wanted func(state.SchemaChange) bool) []state.SchemaChange {
		return slices.DeleteFunc(slices.Clone(all), func(c state.SchemaChange) bool { return !wanted(c) })
	}
	if r.table != "" {
		found := keep(func(c state.SchemaChange) bool { return c.Table == r.table })
		if len(found) == 0 {
			found = keep(func(c state.SchemaChange) bool { return strings.HasSuffix(c.Table, "."+r.table) })
		}
		if len(found) == 0 {
			return nil, exit.Error{Code: exit.NotFound, Err: fmt.Errorf("job %s has no schema change of table %s", r.job, r.table)}
		}
		if first, last := found[0].Table, found[len(found)-1].Table; first != last {
			return nil, exit.Error{Code: exit.Usage, Err: fmt.Errorf("%s is ambiguous; give the full name, such as %s", r.table, first)}
		}
		all = found
	}
	for _, id := range r.ids {
		if !slices.ContainsFunc(all, func(c state.SchemaChange) bool { return c.ID == id }) {
			return nil, fmt.Errorf("job %s has no schema change %s: it was applied, or the table has changed again", r.job, id)
		}
	}
	waiting := keep(func(c state.SchemaChange) bool { return c.Decision == "" })
	switch {
	case len(r.ids) > 0:
		return keep(func(c state.SchemaChange) bool { return slices.Contains(r.ids, c.ID) }), nil
	case r.table == "" && (r.approve || r.ignore) && len(waiting) > 0: // earlier decisions stand
		return waiting, nil
	}
	return all, nil
}

// decide records the decision about changes that have been shown.
func (r schemaRequest) decide(
	ctx context.Context, t *terminal.Terminal, l connect.JobStore, jobID string, changes []state.SchemaChange,
) ([]state.SchemaChange, error) {
	decision, question := schemachange.Approved, "Alter the targets?"
	switch {
	case r.ignore:
		decision, question = schemachange.Ignored, "Ignore these changes?"
	case r.drop:
		decision, question = schemachange.ApprovedAll, "Alter the targets, and drop the dropped columns with their values?"
	}
	var ids []string
	for _, c := range changes {
		ids = append(ids, c.ID)
	}
	switch asked := (&terminal.Questioner{Context: ctx, Terminal: t}); {
	case r.yes:
	case !asked.Possible() && r.drop:
		return nil, errors.New("nothing was changed, because there is no terminal for confirmation: add --yes to drop columns")
	case asked.Possible() && !asked.Yes(question):
		return nil, errors.New("nothing was changed")
	}
	return l.DecideSchemaChanges(ctx, jobID, ids, decision)
}

func printSchemaChanges(w io.Writer, changes []state.SchemaChange) {
	states := map[schemachange.Decision]string{
		"":                       "waits for approval",
		schemachange.Ignored:     "is ignored",
		schemachange.Approved:    "is approved",
		schemachange.ApprovedAll: "is approved, with dropping columns",
	}
	for _, c := range changes {
		fmt.Fprintf(w, "%s: change %s %s\n", terminal.Printable(c.Table), c.ID, states[c.Decision])
		for _, step := range c.Steps {
			fmt.Fprintf(w, "  %-8s %s\n", strings.ReplaceAll(step.Kind, "_", " "), terminal.Printable(describeStep(step)))
		}
		for _, note := range schemaNotes(c.Change) {
			fmt.Fprintf(w, "  %s\n", terminal.Printable(note))
		}
	}
}

func describeStep(s schemachange.Step) string {
	switch s.Kind {
	case schemachange.Added:
		return s.Column + " " + s.Type
	case schemachange.Renamed:
		return fmt.Sprintf("%s %s to %s %s", s.OldName, s.OldType, s.Column, s.Type)
	case schemachange.Retyped:
		return fmt.Sprintf("%s from %s to %s", s.Column, s.OldType, s.Type)
	}
	return s.Column
}

// schemaNotes returns what a user should know before approving a change.
func schemaNotes(c schemachange.Change) (notes []string) {
	add := func(applies bool, note string) {
		if applies {
			notes = append(notes, note)
		}
	}
	isNew := func(s schemachange.Step) bool { return s.Kind == schemachange.Added || s.Kind == schemachange.Renamed }
	add(c.Blocked != "", "No rows are copied until the change is approved: "+c.Blocked+".")
	add(c.Masked && slices.ContainsFunc(c.Steps, isNew), "The table has masks. New columns are copied unmasked unless the job masks them.")
	add(c.CopiesAgain, "An approval copies the table again.")
	add(c.LeavesGaps, "Old rows get no values in new columns, because copying them again would duplicate them.")
	add(c.NeedsDrop, "An approval needs --drop-columns: a dropped column is in the key, or another one has its name.")
	add(c.Drops() && !c.NeedsDrop, "Dropped columns stay in the target unless you add --drop-columns.")
	add(c.ErasesDropped, "The target replaces whole rows, so each row that is written again loses its values in dropped columns, "+
		"even without --drop-columns. Save these values first if you need them.")
	add(c.MissesDeletes, "The table is stopped. Rows that the source has deleted since stay in the target after an approval; "+
		"the report then says how to remove them, usually with seikan jobs resync.")
	return notes
}
