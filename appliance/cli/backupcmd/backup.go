// Package backupcmd has seikan backup and seikan checkpoint, which work on stored backups of the state and on the checkpoints of jobs.
package backupcmd

import (
	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/terminal"
)

// Command returns seikan backup.
func Command(t *terminal.Terminal) *cobra.Command {
	c := &cobra.Command{
		Use:   "backup",
		Short: "Create, list, check and restore backups of a cluster's state",
		Example: "  seikan backup now                                # the running cluster backs up its state\n" +
			"  seikan backup list                               # in the map-store of hazelcast.yaml\n" +
			"  seikan backup check --storage file:///mnt/imap   # reads each backup completely",
		Args: cmdline.KnownCommand,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	output := cmdline.OutputFlag(c)
	stored := &backupPlace{}
	list := &cobra.Command{Use: "list", Short: "List the backups, newest first", Args: cobra.NoArgs, RunE: func(c *cobra.Command, _ []string) error {
		return stored.with(c.Context(), t, func(o openedBackups) error { return listBackups(c.Context(), t, o, *output) })
	}}
	check := func() *cobra.Command {
		c := &cobra.Command{Use: "check [NUMBER]", Short: "Read one backup or all of them completely and check them"}
		c.Args = cmdline.AtMostOne("the number of a backup")
		c.RunE = func(c *cobra.Command, args []string) error {
			return stored.with(c.Context(), t, func(o openedBackups) error { return verifyBackups(c.Context(), t, o, args, *output) })
		}
		return c
	}
	reading := []*cobra.Command{list, check(), cmdline.AsOtherName(check(), "verify", "backup check")}
	for _, c := range reading {
		stored.flags(c, "storage")
		stored.folderFlag(c)
	}
	c.AddCommand(backupNowCommand(t, output))
	c.AddCommand(reading...)
	c.AddCommand(RestoreCommand(t))
	return c
}
