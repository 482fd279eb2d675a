package cli

import (
	"github.com/spf13/cobra"

	"seikan/appliance/cli/alertcmd"
	"seikan/appliance/cli/backupcmd"
	"seikan/appliance/cli/checkcmd"
	"seikan/appliance/cli/clustercmd"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connectioncmd"
	"seikan/appliance/cli/connectorscmd"
	"seikan/appliance/cli/copycmd"
	"seikan/appliance/cli/docscmd"
	"seikan/appliance/cli/doctorcmd"
	"seikan/appliance/cli/jobscmd"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/schedulecmd"
	"seikan/appliance/cli/servercmd"
	"seikan/appliance/cli/setupcmd"
	"seikan/appliance/cli/sqlcmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/cli/usercmd"
	"seikan/appliance/cli/verifycmd"
)

// addCommands adds the native commands, grouped by task; cobra adds completion.
func addCommands(root *cobra.Command, t *terminal.Terminal) {
	cmdline.AddGroup(root, "Move data",
		copycmd.Command(t), copycmd.LookCommand(t), runcmd.Command(t), verifycmd.Command(t), schedulecmd.Command(t), jobscmd.Command(t, "jobs"))
	cmdline.AddGroup(root, "Write job files",
		copycmd.InitCommand(t), checkcmd.Command(t), checkcmd.JobTestCommand(t), connectorscmd.Command(t), connectioncmd.Command(t),
		checkcmd.ShadeCommand(t, "encrypt"), checkcmd.ShadeCommand(t, "decrypt"))
	cmdline.AddGroup(root, "Run jobs on a cluster",
		servercmd.DevCommand(t), jobscmd.ApplyCommand(t), jobscmd.ExportCommand(t), alertcmd.Command(t), sqlcmd.Command(t))
	about := cmdline.AddGroup(root, "About this program", versionCommand(t))
	root.SetHelpCommandGroupID(about)
	root.SetCompletionCommandGroupID(about)
	cmdline.AddGroup(root, "Administration",
		setupcmd.Command(t), servercmd.Command(t), doctorcmd.Command(t), clustercmd.Command(t), clustercmd.NodeCommand(t), usercmd.Command(t),
		doctorcmd.ConfigCommand(t), backupcmd.Command(t), backupcmd.CheckpointCommand(t), doctorcmd.SupportBundleCommand(t))
	root.AddCommand(cmdline.AsOtherName(backupcmd.RestoreCommand(t), "restore", "backup restore"), docscmd.Command(t, Root), sqlcmd.WorkerCommand(),
		setupcmd.StepCommand(t))
	root.AddCommand(jobscmd.Command(t, "job"))
	addHelp(root, t)
}
