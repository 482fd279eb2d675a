package jobscmd

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/schedulecmd"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/manage/savedjob"
)

// filterFlagNames are the flags that choose saved jobs.
var filterFlagNames = []string{"label", "match", "show", "trigger", "connection", "reads", "writes", "cause", "undo"}

// addFilterFlags adds the filters of the console's list of jobs. lead begins the description of each.
func addFilterFlags(c *cobra.Command, filter *savedjob.Filter, lead string) {
	f := c.Flags()
	f.StringVar(&filter.Label, "label", "", lead+" with this `LABEL`")
	f.StringVar(&filter.Text, "match", "", lead+" with this `TEXT` in their name or in a table")
	f.StringVar(&filter.Show, "show", "", lead+" in this `STATE`: attention, running or paused")
	f.StringVar(&filter.Trigger, "trigger", "", lead+" with this `TRIGGER`: manual, schedule, continuous or after")
	f.StringVar(&filter.Connection, "connection", "", lead+" that read or write with this `CONNECTION`")
	f.StringVar(&filter.Reads, "reads", "", lead+" that read with this `CONNECTION`")
	f.StringVar(&filter.Writes, "writes", "", lead+" that write with this `CONNECTION`")
	f.StringVar(&filter.Cause, "cause", "", lead+" that are failing for the cause with this `CODE`")
}

// givenFilter returns the first of the filterFlagNames that the command line has, or "".
func givenFilter(c *cobra.Command) string {
	if i := slices.IndexFunc(filterFlagNames, c.Flags().Changed); i >= 0 {
		return filterFlagNames[i]
	}
	return ""
}

// checkFilterValues refuses an empty filter, as from a variable that is not set, because it would choose more jobs.
func checkFilterValues(c *cobra.Command) error {
	for _, name := range filterFlagNames {
		if c.Flags().Changed(name) && c.Flag(name).Value.String() == "" {
			return exit.Error{Code: exit.Config, Err: fmt.Errorf("--%s is empty", name)}
		}
	}
	return nil
}

// hasOnlyLabel reports whether a filter needs no more than the list of saved jobs.
func hasOnlyLabel(f savedjob.Filter) bool { return f == savedjob.Filter{Label: f.Label} }

// lacksMethod reports whether a node does not know a method. Release 0.5.0 tells the holder of a token that the method takes none.
func lacksMethod(err error) bool {
	takesNoToken := errors.Is(err, api.ErrToken) && strings.Contains(err.Error(), "only seikan jobs and seikan apply take one")
	return takesNoToken || errors.Is(err, api.ErrRequest)
}

// needsBulkRelease explains the error of a node that lacks the methods for filters.
func needsBulkRelease(err error) error {
	if lacksMethod(err) {
		return errors.New("the node runs a release before 0.6.0, which can only pause, unpause and run by --label; upgrade it first")
	}
	return exit.Classify(err)
}

// bulkRequest is a command for the saved jobs that filters choose.
type bulkRequest struct {
	savedjob.BulkAction
	yes bool
}

// acceptFilters lets a command for one saved job take filters instead of the name. removal has the flags of the action remove.
func acceptFilters(c *cobra.Command, t *terminal.Terminal, s *connect.Scope, action string, removal *removeRequest, output *string) *cobra.Command {
	r := bulkRequest{BulkAction: savedjob.BulkAction{Action: action}}
	addFilterFlags(c, &r.Filter, "instead of NAME, all jobs")
	c.Flags().BoolVarP(&r.yes, "yes", "y", false, "do not ask before acting on the jobs that filters choose")
	if removal == nil {
		c.Flags().BoolVar(&r.DryRun, "dry-run", false, "only list the jobs that filters choose, and what would happen to them")
	}
	if action == savedjob.Resume {
		c.Flags().StringVar(&r.Undo, "undo", "", "instead of NAME, the jobs that the bulk pause with this `ID` has paused, unless paused again since")
	}
	checkName, onName := c.Args, c.RunE
	c.Args = func(c *cobra.Command, args []string) error {
		switch given := c.Flags().Changed; {
		case givenFilter(c) == "" && r.DryRun:
			return exit.Error{Code: exit.Usage, Err: errors.New("--dry-run needs a filter, such as --label or --match")}
		case givenFilter(c) == "":
			return checkName(c, args)
		case len(args) > 0 || given("variable") || given("start-over") || given("file"):
			return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--%s cannot be combined with a name, -i, --file or --start-over", givenFilter(c))}
		}
		return nil
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		if givenFilter(c) == "" {
			return onName(c, args)
		}
		if !s.Cluster() {
			return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--%s needs a cluster: add -m cluster", givenFilter(c))}
		}
		if err := checkFilterValues(c); err != nil {
			return err
		}
		if removal != nil {
			r.KeepSlot, r.Purge = removal.KeepSlot, removal.Purge
			r.DryRun = removal.dryRun
		}
		client, _, err := connect.Dial(c.Context(), t, *s.Target, slog.New(terminal.NewLogHandler(t, slog.LevelWarn)))
		if err != nil {
			return exit.Classify(err)
		}
		return r.act(c.Context(), t, client, *output)
	}
	return c
}

// act shows the jobs and asks, where that is needed and possible, and then acts on exactly these.
func (r bulkRequest) act(ctx context.Context, t *terminal.Terminal, client *api.Client, output string) error {
	a := r.BulkAction
	removes := a.Action == savedjob.Remove
	if hasOnlyLabel(a.Filter) {
		a.Label, a.Filter = a.Filter.Label, savedjob.Filter{}
	}
	asked := &terminal.Questioner{Context: ctx, Terminal: t}
	asks := !r.yes && a.Label == "" && asked.Possible()
	var review savedjob.BulkResult
	if a.DryRun || removes || asks {
		a.DryRun = true
		var err error
		if review, err = sendBulk(ctx, client, a); err != nil {
			return err
		}
		if r.DryRun || len(review.Changed) == 0 {
			terminal.PrintNotes(t, "no job was changed")
			return printBulk(t, review, output)
		}
		if err := r.confirm(asked, review); err != nil {
			return err
		}
		a.DryRun = false
		a.Label, a.Filter = "", savedjob.Filter{}
		a.Names, a.Reviewed = review.Changed, review.Removals
	}
	a.ID = strings.ToLower(rand.Text()[:16])
	result, err := sendBulk(ctx, client, a)
	if err != nil && len(result.Changed) == 0 {
		return err
	}
	result.Skipped = slices.Concat(review.Skipped, result.Skipped)
	if result.PauseID != "" && output != "json" {
		terminal.PrintNotes(t, "to resume exactly these jobs: "+undoCommand(t, result.PauseID))
	}
	if err := errors.Join(err, printBulk(t, result, output)); err != nil || !removes || len(result.Changed) == len(a.Names) {
		return err
	}
	return fmt.Errorf("%d of %d reviewed jobs were not removed", len(a.Names)-len(result.Changed), len(a.Names))
}

func undoCommand(t *terminal.Terminal, pauseID string) string {
	return t.ClusterCommand("unpause", "--undo", pauseID)
}

// confirm shows a review on standard error, and returns an error unless the user agrees.
func (r bulkRequest) confirm(asked *terminal.Questioner, review savedjob.BulkResult) error {
	if r.yes {
		return nil
	}
	t := asked.Terminal
	printSkipped(t, review)
	for _, removal := range review.Removals {
		printHoldings(t, removal.Name, removal.Removal)
	}
	for _, name := range review.Changed {
		if effect, known := review.Effects[name]; known {
			fmt.Fprintln(t.Err, terminal.WithoutControls("job "+name+": "+bulkEffects[effect]))
		}
	}
	switch {
	case !asked.Possible():
		return errors.New("nothing was changed, because there is no terminal for confirmation: add --yes to remove these jobs")
	case !asked.Yes(fmt.Sprintf("%s %s?", bulkVerbs[r.Action], terminal.Counted(len(review.Changed), "job"))):
		return errors.New("nothing was changed")
	}
	return nil
}

var bulkVerbs = map[string]string{savedjob.Pause: "Pause", savedjob.Resume: "Unpause", savedjob.Run: "Run", savedjob.Remove: "Remove"}

// bulkEffects describe savedjob.BulkResult.Effects.
var bulkEffects = map[string]string{
	"stops":          "stops with a savepoint",
	"skips_starts":   "skips its starts",
	"awaits_trigger": "starts with its trigger again",
	"starts":         "starts a new run",
	"appends":        "starts a new run, which appends to the rows of earlier runs",
	"resumes":        "resumes its last run",
}

// sendBulk sends an action until no job remains. With an error, it returns the results so far.
func sendBulk(ctx context.Context, client *api.Client, a savedjob.BulkAction) (savedjob.BulkResult, error) {
	var all savedjob.BulkResult
	err := api.MethodSavedActMany.Call(ctx, client, a, &all)
	if isReleased := a.Label != "" && a.Undo == "" && !a.DryRun; isReleased && lacksMethod(err) {
		err = api.MethodSavedActLabel.Call(ctx, client, savedjob.BulkAction{Label: a.Label, Action: a.Action}, &all)
	}
	for err == nil && len(all.Remaining) > 0 {
		a.Label, a.Filter = "", savedjob.Filter{}
		a.Names = all.Remaining
		if a.DryRun {
			a.Reviewed = all.Removals
		}
		var more savedjob.BulkResult
		if err = api.MethodSavedActMany.Call(ctx, client, a, &more); err == nil {
			all.Add(more)
		}
	}
	return all, needsBulkRelease(err)
}

func printSkipped(t *terminal.Terminal, result savedjob.BulkResult) {
	for _, skipped := range result.Skipped {
		terminal.PrintNotes(t, fmt.Sprintf("skipped %s: %s", skipped.Name, skipped.Reason))
	}
}

func printBulk(t *terminal.Terminal, result savedjob.BulkResult, output string) error {
	if output == "json" {
		return terminal.PrintJSON(t, result)
	}
	printSkipped(t, result)
	var holdings [][]any
	for _, removal := range result.Removals {
		for _, h := range removal.Holdings {
			holdings = append(holdings, []any{removal.Name, holdingText(h), strings.TrimSuffix(outcomeText(h)+"; by hand: "+h.Statement, "; by hand: ")})
		}
	}
	switch {
	case len(result.Removals) > 0:
		return terminal.PrintTable(t, output, holdings, "JOB\tHOLDS\tON REMOVAL", func(row []any) []any { return row })
	case len(result.Effects) > 0:
		return terminal.PrintTable(t, output, result.Changed, "JOB\tEFFECT", func(name string) []any { return []any{name, bulkEffects[result.Effects[name]]} })
	}
	return jobview.PrintSaved(t, result.Jobs, output)
}

// savedCommand is seikan jobs saved.
func savedCommand(t *terminal.Terminal, s *connect.Scope, output *string) *cobra.Command {
	c := &cobra.Command{Use: "saved", Short: "List the saved jobs with their triggers", Args: cobra.NoArgs}
	var filter savedjob.Filter
	addFilterFlags(c, &filter, "list only the jobs")
	c.RunE = func(c *cobra.Command, _ []string) error {
		all, err := listSaved(c.Context(), t, s, filter)
		if err != nil {
			return err
		}
		for _, p := range savedjob.BulkPauses(all) {
			by := strings.TrimSuffix(" by "+p.PausedBy, " by ")
			terminal.PrintNotes(t, fmt.Sprintf("%s paused together%s at %s; to undo that: %s", terminal.Counted(p.Jobs, "job"), by,
				terminal.TimeText(p.PausedMS), undoCommand(t, p.ID)))
		}
		return jobview.PrintSaved(t, all, *output)
	}
	return c
}

// listSaved returns the saved jobs that match a filter.
func listSaved(ctx context.Context, t *terminal.Terminal, s *connect.Scope, filter savedjob.Filter) (all []savedjob.Job, err error) {
	switch {
	case s.Cluster():
		err = connect.Ask(ctx, t, *s.Target, api.MethodSavedList, api.Empty{}, &all)
	case !hasOnlyLabel(filter):
		err = exit.Error{Code: exit.Usage, Err: errors.New("filters other than --label need a cluster: add -m cluster")}
	default:
		err = schedulecmd.WithSchedules(ctx, t, func(jobs *state.Jobs) (err error) {
			all, err = savedjob.List(ctx, jobs, time.Now())
			return err
		})
	}
	if err != nil || hasOnlyLabel(filter) {
		return savedjob.WithLabel(all, filter.Label), err
	}
	var names []string
	err = connect.Ask(ctx, t, *s.Target, api.MethodSavedSelect, filter, &names)
	return slices.DeleteFunc(all, func(j savedjob.Job) bool { return !slices.Contains(names, j.Name) }), needsBulkRelease(err)
}
