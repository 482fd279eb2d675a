package jobview

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/connect"
	"seikan/appliance/local"
	"seikan/db/state"
)

// CompleteJobs completes the ids of jobs whose status fits. It does not create a state directory.
func CompleteJobs(fits func(state.Status) bool) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		const none = cobra.ShellCompDirectiveNoFileComp
		if len(args) > 0 && c.Name() != "run" { // the next argument may be a file
			return nil, cobra.ShellCompDirectiveDefault
		}
		dir, err := local.StateDir()
		if err != nil {
			return nil, none
		}
		if _, err := os.Stat(filepath.Join(dir, "local.db")); err != nil {
			return nil, none
		}
		l, err := local.Open(context.Background(), dir, slog.New(slog.DiscardHandler))
		if err != nil {
			return nil, none
		}
		defer l.Close() // nothing was written
		jobs, _, err := l.Jobs.Jobs(context.Background(), state.Filter{}, "", 100)
		if err != nil {
			return nil, none
		}
		var out []cobra.Completion
		for _, j := range jobs {
			if fits(j.Status) {
				status, _ := ShownStatus(context.Background(), connect.LocalJobs{Rows: l.Jobs, State: l}, j) // the stored one will do
				out = append(out, cobra.CompletionWithDesc(j.ID, j.Name+" "+status))
			}
		}
		return out, none | cobra.ShellCompDirectiveKeepOrder
	}
}

// IsRestorable reports whether a job with this status can be restored.
func IsRestorable(s state.Status) bool { return s.Ended() && s != state.Finished }
