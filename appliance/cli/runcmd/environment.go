package runcmd

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"seikan/appliance/unit"
)

// EnvFileFlag adds --env-file to run and schedule.
func EnvFileFlag(c *cobra.Command, path *string) {
	c.Flags().StringVar(path, "env-file", "", "`FILE` with environment variables for the job, one NAME=VALUE per line")
}

// LoadEnvironment sets the variables of a file in this process. It does nothing if path is empty.
func LoadEnvironment(path string) error {
	if path == "" {
		return nil
	}
	environment, err := unit.Environment(path)
	if err != nil {
		return fmt.Errorf("read the environment of the job: %w", err)
	}
	for name, value := range environment {
		if err := os.Setenv(name, value); err != nil {
			return fmt.Errorf("set %s from %s: %w", name, path, err)
		}
	}
	return nil
}
