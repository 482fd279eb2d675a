// Package parts finds and starts the real servers that tests use. Each has a start script in this folder. Tests get a
// shared server from Env, and a private one from Own.
package parts

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
)

// Env returns the variables that the start script of a part exports: of the server that the stage has started, or else of the
// one that `make parts` has. Without a server, the test fails. Its file must have the build tag of a stage with that server.
func Env(t testing.TB, part string, variables ...string) map[string]string {
	t.Helper()
	values := map[string]string{}
	for _, name := range variables {
		values[name] = os.Getenv(name)
		if values[name] == "" && os.Getenv(StageVariable) == "" {
			values[name] = running(part)[name]
		}
		if values[name] == "" {
			t.Fatalf("the server %s is not running (%s is not set): run the test in a stage that has it (appliance/testbed/stage), or make parts", part, name)
		}
	}
	return values
}

// StageVariable is set to the name of the stage that runs the tests. Tests then use only the servers of that stage.
const StageVariable = "SEIKAN_STAGE"

// RunVariable is set to a text that all test packages of one run of a stage share, and no other run has.
const RunVariable = "SEIKAN_STAGE_RUN"

// Start starts the shared server of a part, if it does not run yet, and returns the variables that its script exports.
func Start(part string) (map[string]string, error) {
	c := exec.Command(script(part), "start")
	c.Stderr = os.Stderr
	out, err := c.Output()
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", part, err)
	}
	return exports(string(out)), nil
}

var found sync.Map // part -> func() map[string]string

// running runs the start script once to get the variables of the running server.
func running(part string) map[string]string {
	ask, _ := found.LoadOrStore(part, sync.OnceValue(func() map[string]string {
		out, err := exec.Command(script(part), "env").Output()
		if err != nil {
			return nil // the server is not running
		}
		return exports(string(out))
	}))
	return ask.(func() map[string]string)()
}

// script returns the path of a part's start script. Tests run in the folder of their package, somewhere below
// go.mod.
func script(part string) string {
	dir, err := os.Getwd()
	if err != nil {
		panic(fmt.Sprintf("where am I: %v", err))
	}
	for ; dir != "/"; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			break
		}
	}
	return filepath.Join(dir, "appliance", "testbed", "parts", part+".sh")
}

// escaped matches a character that bash's printf %q has escaped, such as the ? of a URL.
var escaped = regexp.MustCompile(`\\(.)`)

// exports parses the output of a start script.
func exports(out string) map[string]string {
	env := map[string]string{}
	for line := range strings.Lines(out) {
		name, value, _ := strings.Cut(strings.TrimPrefix(strings.TrimSpace(line), "export "), "=")
		env[name] = escaped.ReplaceAllString(value, "$1")
	}
	return env
}

// Command returns a call of a part that is a tool and not a server.
func Command(part string, args ...string) *exec.Cmd { return exec.Command(script(part), args...) }
