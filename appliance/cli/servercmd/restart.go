package servercmd

import (
	"os"
	"syscall"

	"seikan/appliance/cli/terminal"
)

// daemonRestarted is the value of terminal.DaemonMark in a process for which no launcher waits.
const daemonRestarted = "restarted"

// restart runs this command again under the same process ID, so that it needs no supervisor. It returns only if that fails.
func restart() error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	if os.Getenv(terminal.DaemonMark) != "" {
		if err := os.Setenv(terminal.DaemonMark, daemonRestarted); err != nil {
			return err
		}
	}
	return syscall.Exec(program, os.Args, os.Environ())
}
