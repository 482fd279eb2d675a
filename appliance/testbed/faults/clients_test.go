//go:build faults

package faults

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"seikan/appliance/testbed"
)

// TestCommandLinesOfBothVersionsWorkDuringAnUpgrade submits, lists, savepoints, restores, and cancels jobs with
// the released and the current program, each on nodes of both versions.
func TestCommandLinesOfBothVersionsWorkDuringAnUpgrade(t *testing.T) {
	t.Parallel()
	o := upgradeFrom(t, testbed.Previous, oldProgram)
	o.Name = "seatunnel" // the default of clients
	c := testbed.StartCluster(t, 3, o)
	upgraded := c.Nodes[0]
	upgraded.Stop()
	upgraded.Program = newProgram
	upgraded.Start()
	c.WaitHealthy()
	const text = `env { job.mode = STREAMING, job.name = client, checkpoint.interval = 200 }
source { FakeSource { row.num = 5, split.num = 1, split.read-interval = 100, schema { fields { n = int } } } }
sink { Console { log.print.data = false } }
`
	for i, at := range c.Nodes[:2] {
		if err := os.WriteFile(at.Path("tmp/client.conf"), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		for program := range o.Programs {
			id := fmt.Sprint(70 + 2*i + program)
			run := func(args ...string) string {
				t.Helper()
				out, err := at.Inside(program, args...).CombinedOutput()
				if err != nil {
					t.Fatalf("program %d on node %d: %s: %v\n%s", program, i, strings.Join(args, " "), err, out)
				}
				return string(out)
			}
			run("job", "submit", "/tmp/client.conf", "--job-id", id)
			c.WaitStatus(id, "RUNNING")
			if list := run("job", "list"); !strings.Contains(list, id) {
				t.Errorf("program %d on node %d lists no job %s:\n%s", program, i, id, list)
			}
			run("job", "savepoint", id)
			c.WaitStatus(id, "SAVEPOINT_DONE")
			run("job", "restore", id)
			c.WaitStatus(id, "RUNNING")
			run("job", "stop", id)
			c.WaitStatus(id, "CANCELED")
		}
	}
}
