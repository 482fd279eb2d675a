package endtoend

import (
	"os/exec"
	"strings"
	"testing"
)

// refused starts a node, which must exit, and returns its output.
func refused(t *testing.T, keys map[string]string) string {
	t.Helper()
	return refusedBy(t, keys, (*exec.Cmd).Start)
}

func refusedBy(t *testing.T, keys map[string]string, start func(*exec.Cmd) error) string {
	t.Helper()
	c := newCluster(t, 1, checkpointsAt(keys))
	c.Nodes[0].StartWith(start)
	code, out := c.Nodes[0].WaitExit().ExitCode(), c.Nodes[0].Log()
	if code <= 0 || strings.Contains(out, "panic") {
		t.Errorf("it ends with %d:\n%s", code, out)
	}
	_, said, _ := strings.Cut(out, "cannot be used")
	t.Log(strings.TrimSpace(said))
	return out
}
