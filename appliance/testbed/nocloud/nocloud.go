// Package nocloud keeps tests away from the metadata services of the clouds, and from the credentials of the person who runs them.
// Every stage, testbed.Main and the browser tests apply variables.txt. Its addresses have port 0, on which nothing can listen.
package nocloud

import (
	_ "embed"
	"os"
	"strings"
)

//go:embed variables.txt
var variables string

// Apply changes the environment of this process. A variable without a value is removed.
func Apply() error {
	for variable := range strings.FieldsSeq(variables) {
		name, value, _ := strings.Cut(variable, "=")
		err := os.Unsetenv(name)
		if value != "" {
			err = os.Setenv(name, value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Variables returns NAME=value for a process that does not inherit the environment.
func Variables() []string { return strings.Fields(variables) }
