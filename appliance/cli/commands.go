package cli

import (
	"github.com/spf13/cobra"
)

// commands returns the native commands; cobra adds help and completion.
func commands(t *terminal) []*cobra.Command {
	return []*cobra.Command{
		lookCommand(t),
		copyCommand(t),
		runCommand(t),
		scheduleCommand(t),
		checkCommand(t),
		testCommand(t),
		verifyCommand(t),
		initCommand(t),
		jobCommand(t, "jobs"),
		jobCommand(t, "job"),
		applyCommand(t),
		exportCommand(t),
		connectionCommand(t),
		alertCommand(t),
		sqlCommand(t),
		serverCommand(t),
		devCommand(t),
		clusterCommand(t),
		nodeCommand(t),
		userCommand(t),
		configCommand(t),
		setupCommand(t),
		doctorCommand(t),
		supportBundleCommand(t),
		checkpointCommand(t),
		backupCommand(t),
		restoreStateCommand(t),
		connectorsCommand(t),
		shadeCommand(t, "encrypt"),
		shadeCommand(t, "decrypt"),
		versionCommand(t),
		docsCommand(t),
		sqlWorkerCommand(),
	}
}
