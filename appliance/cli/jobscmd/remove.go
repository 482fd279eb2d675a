package jobscmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/manage/savedjob"
)

// removalFlags adds the flags that say what a removal keeps.
func removalFlags(c *cobra.Command) *savedjob.RemoveRequest {
	r := new(savedjob.RemoveRequest)
	c.Flags().BoolVar(&r.KeepSlot, "keep-slot", false,
		"keep the PostgreSQL replication slots of a removed job, so that its savepoints can still be restored")
	c.Flags().BoolVar(&r.Purge, "purge", false,
		"also delete the cursors, lists of delivered files, rejected rows and alert rules of a removed job")
	return r
}

// removeSaved removes a saved job from a cluster, or with dryRun finds out what that would do.
func removeSaved(
	ctx context.Context, t *terminal.Terminal, client *api.Client, r savedjob.RemoveRequest, dryRun bool,
) (removal savedjob.Removal, err error) {
	if dryRun { // a method of its own, so that no node can mistake it for a removal
		err = api.MethodSavedHoldings.Call(ctx, client, r, &removal)
		return removal, err
	}
	err = api.MethodSavedDelete.Call(ctx, client, r, &removal)
	if errors.Is(err, api.ErrRequest) && !r.Purge { // a node of release 0.2.0
		if err = api.MethodSavedRemove.Call(ctx, client, r.Name, nil); err == nil {
			fmt.Fprintf(t.Err, "warning: the node is not upgraded and drops no replication slot; "+
				"if job %s has one, drop it with pg_drop_replication_slot\n", r.Name)
		}
	}
	jobview.PrintSlots(t, removal)
	for _, follower := range removal.Followers {
		terminal.PrintNotes(t, fmt.Sprintf("job %s ran after %s and has become manual", follower, r.Name))
	}
	return removal, err
}

// printHoldings lists on standard error what a removal has done with everything that a job held, or would do.
func printHoldings(t *terminal.Terminal, name string, removal savedjob.Removal) {
	for _, h := range removal.Holdings {
		fmt.Fprintln(t.Err, terminal.WithoutControls(fmt.Sprintf("job %s: %s: %s", name, holdingText(h), outcomeText(h))))
	}
}

func holdingText(h savedjob.Holding) string {
	text := strings.TrimSpace(strings.ReplaceAll(h.Kind, "_", " ") + " " + h.Name)
	if h.Server != "" {
		text += " on " + h.Server
	}
	switch {
	case h.Count > 0:
		text += fmt.Sprintf(" (%d)", h.Count)
	case h.Bytes > 0:
		text += " (" + terminal.Size(h.Bytes) + ")"
	}
	return text
}

func outcomeText(h savedjob.Holding) string {
	if h.Reason == "" {
		return string(h.Outcome)
	}
	return string(h.Outcome) + ": " + h.Reason
}

// removeFromCluster is seikan jobs remove -m cluster.
func removeFromCluster(ctx context.Context, t *terminal.Terminal, p connect.Target, r savedjob.RemoveRequest, dryRun bool, output string) error {
	client, _, err := connect.Dial(ctx, t, p, slog.New(terminal.NewLogHandler(t, slog.LevelWarn)))
	if err != nil {
		return err
	}
	removal, err := removeSaved(ctx, t, client, r, dryRun)
	if err != nil {
		return err
	}
	return printRemoval(t, r.Name, removal, dryRun, output)
}

// printRemoval prints the result of seikan jobs remove.
func printRemoval(t *terminal.Terminal, name string, removal savedjob.Removal, dryRun bool, output string) error {
	result := fmt.Sprintf("job %s removed", name)
	if dryRun {
		result = fmt.Sprintf("this is a dry run; job %s was not removed", name)
	}
	switch {
	case output == "json":
		return terminal.PrintJSON(t, struct {
			Result string `json:"result"`
			savedjob.Removal
		}{result, removal})
	case dryRun:
		terminal.PrintNotes(t, result)
		return terminal.PrintTable(t, output, removal.Holdings, "THE JOB HOLDS\tON REMOVAL", func(h savedjob.Holding) []any {
			return []any{holdingText(h), outcomeText(h)}
		})
	}
	printHoldings(t, name, removal)
	return terminal.PrintResult(t, output, result)
}

// cleanupsCommand is seikan jobs cleanups.
func cleanupsCommand(t *terminal.Terminal, s *connect.Scope, output *string) *cobra.Command {
	c := &cobra.Command{Use: "cleanups", Args: cobra.NoArgs,
		Short: "List what a cluster has yet to delete for changed or removed jobs"}
	dismiss := c.Flags().String("dismiss", "", "end the cleanup with this `ID` without deleting anything")
	c.RunE = func(c *cobra.Command, _ []string) error {
		if *dismiss != "" {
			var ended state.Cleanup
			if err := connect.Ask(c.Context(), t, *s.Target, api.MethodCleanupDismiss, *dismiss, &ended); err != nil {
				return exit.Classify(err)
			}
			return terminal.PrintResult(t, *output, terminal.WithoutControls("cleanup dismissed; "+ended.Name+" is left as it is"))
		}
		var all []state.Cleanup
		if err := connect.Ask(c.Context(), t, *s.Target, api.MethodCleanupList, api.Empty{}, &all); err != nil {
			return exit.Classify(err)
		}
		return terminal.PrintTable(t, *output, all, "ID\tJOB\tDELETES\tSTATUS\tPROBLEM\tBY HAND", func(c state.Cleanup) []any {
			return []any{c.ID, c.Job, c.Name, c.Status, c.Problem, c.Statement}
		})
	}
	return c
}
