package sqlcmd

import (
	"github.com/spf13/cobra"

	"seikan/appliance/ballast"
	"seikan/db/query"
)

// WorkerCommand returns the hidden command that runs users' queries in a process of their own.
func WorkerCommand() *cobra.Command {
	work := func(*cobra.Command, []string) error {
		ballast.Release()
		return query.Work()
	}
	return &cobra.Command{Use: "sql-worker", Hidden: true, Args: cobra.NoArgs, RunE: work}
}
