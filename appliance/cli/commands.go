package cli

import (
	"github.com/spf13/cobra"
)

// addCommands adds the native commands, grouped by task; cobra adds completion.
func addCommands(root *cobra.Command, t *terminal) {
	addGroup(root, "Move data",
		copyCommand(t), lookCommand(t), runCommand(t), verifyCommand(t), scheduleCommand(t), jobCommand(t, "jobs"))
	addGroup(root, "Write job files",
		initCommand(t), checkCommand(t), testCommand(t), connectorsCommand(t), connectionCommand(t),
		shadeCommand(t, "encrypt"), shadeCommand(t, "decrypt"))
	addGroup(root, "Run jobs on a cluster",
		devCommand(t), applyCommand(t), exportCommand(t), alertCommand(t), sqlCommand(t))
	about := addGroup(root, "About this program", versionCommand(t))
	root.SetHelpCommandGroupID(about)
	root.SetCompletionCommandGroupID(about)
	addGroup(root, "Administration",
		setupCommand(t), serverCommand(t), doctorCommand(t), clusterCommand(t), nodeCommand(t), userCommand(t), configCommand(t),
		backupCommand(t), checkpointCommand(t), supportBundleCommand(t))
	root.AddCommand(asOtherName(restoreStateCommand(t), "restore", "backup restore"), docsCommand(t, Root), sqlWorkerCommand(), setupStepCommand(t))
	root.AddCommand(jobCommand(t, "job"))
	addHelp(root, t)
}
