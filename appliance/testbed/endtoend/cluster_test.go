//go:build processes

package endtoend

import (
	"os"
	"strings"
	"testing"

	"seikan/appliance/testbed/testlog"
)

// TestAClusterServesItsClients submits jobs through every node, and cancels, savepoints, and restores them, as
// users of SeaTunnel do.
func TestAClusterServesItsClients(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 3, quick())
	one := c.file("one.conf", oneRow)
	forever := c.file("endless.conf", endless)
	for i := range c.Nodes {
		out := c.Nodes[i].Run("seatunnel.sh", "-c", one)
		for _, want := range []string{"Submit job finished, job id: ", "end with state FINISHED", "Total Write Count         :                   1"} {
			if !strings.Contains(out, want) {
				t.Errorf("through node %d: %q is missing in\n%s", i, want, out)
			}
		}
	}
	out := c.Nodes[1].Run("seatunnel.sh", "-c", forever, "--async", "--set-job-id", "4711")
	if !strings.Contains(out, "job id: 4711") {
		t.Errorf("async submit: %s", out)
	}
	c.WaitStatus("4711", "RUNNING")
	killed := c.WaitNode("a node that runs tasks", hasTasks)
	killed.Kill()
	c.WaitNode("another node that runs them", hasTasks)
	killed.Start()
	c.WaitHealthy()
	c.Nodes[2].Run("seatunnel.sh", "-can", "4711")
	if got := c.status("4711"); got != "CANCELED" {
		t.Errorf("after -can: %s", got)
	}
	if out := c.Nodes[0].Run("seatunnel.sh", "-l"); !strings.Contains(out, "4711") || !strings.Contains(out, "CANCELED") {
		t.Errorf("-l: %s", out)
	}
	if out, err := c.Nodes[0].Try("seatunnel.sh", "-cn", "elsewhere", "-l"); err == nil || !strings.Contains(out, `is called "testbed", not "elsewhere"`) {
		t.Errorf("a wrong cluster name: %v, %s", err, out)
	}

	to := fileTarget()
	conf, gate := c.ledger(c.Dir, to)
	c.Nodes[0].Run("seatunnel.sh", "-c", conf, "--async", "--set-job-id", "4712")
	c.WaitStatus("4712", "RUNNING")
	c.Nodes[1].Run("seatunnel.sh", "-s", "4712")
	if got := c.status("4712"); got != "SAVEPOINT_DONE" {
		t.Fatalf("after -s: %s", got)
	}
	gate.Release()
	c.Nodes[2].Run("seatunnel.sh", "-c", conf, "-r", "4712")
	count(t, to, c.Dir, "savepoint and restore")
}

// TestInterruptedClientCancelsItsJob unless -cj says that the job keeps running without it.
func TestInterruptedClientCancelsItsJob(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 1, quick())
	forever := c.file("endless.conf", endless)
	for id, flags := range map[string][]string{"4716": nil, "4717": {"-cj"}} {
		client := c.Nodes[0].Home.Command("seatunnel.sh", append([]string{"-c", forever, "--set-job-id", id}, flags...)...)
		said := testlog.New()
		client.Stdout, client.Stderr = said, said
		if err := client.Start(); err != nil {
			t.Fatal(err)
		}
		c.WaitStatus(id, "RUNNING")
		if err := client.Process.Signal(os.Interrupt); err != nil {
			t.Fatal(err)
		}
		_ = client.Wait() // the exit code is tested with the command
		if flags == nil {
			c.WaitStatus(id, "CANCELED")
		} else if got := c.status(id); got != "RUNNING" {
			t.Errorf("with %v the job is %s\n%s", flags, got, said)
		}
	}
}

// TestKillsInAClusterLoseAndDoubleNothing kills the master, then a node with tasks, then all nodes with SIGKILL
// while a job runs, and counts its rows. (P1, P2, P4)
func TestKillsInAClusterLoseAndDoubleNothing(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 3, quick())
	to := fileTarget()
	conf, gate := c.ledger(c.Dir, to)
	client := start(t, c.Nodes[0].Home.Command("seatunnel.sh", "-c", conf, "--set-job-id", "4713"))

	c.WaitNode("a node that runs tasks", hasTasks)
	killed := c.WaitNode("a master", isMaster)
	killed.Kill()
	c.WaitNode("another master", isMaster)
	killed.Start()
	c.WaitHealthy()

	killed = c.WaitNode("a node that runs tasks", hasTasks)
	killed.Kill()
	killed.Start()
	c.WaitHealthy()
	c.WaitNode("the tasks again", hasTasks)

	c.KillAll()
	c.StartAll()
	gate.Release()
	client.finish()
	if !strings.Contains(client.out.String(), "end with state FINISHED") {
		t.Fatal("the client that waited does not report the end")
	}
	count(t, to, c.Dir, "kills")
}
