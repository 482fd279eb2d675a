package endtoend

import (
	"fmt"
	"os/exec"
	"testing"

	"seikan/appliance/testbed/testlog"
	"seikan/appliance/testbed/wait"
)

// underway is a job that runs beside the test.
type underway struct {
	t     *testing.T
	out   *testlog.Log
	ended chan error
	cmd   *exec.Cmd
}

// start starts a job. It is killed at the end of the test, which shows its output if it fails.
func start(t *testing.T, job *exec.Cmd) underway {
	t.Helper()
	u := underway{t, testlog.New(), make(chan error, 1), job}
	job.Stdout, job.Stderr = u.out, u.out
	if err := job.Start(); err != nil {
		t.Fatal(err)
	}
	go func() { u.ended <- job.Wait() }()
	t.Cleanup(func() {
		_ = job.Process.Kill() // it may have ended
		if t.Failed() {
			t.Log(tail(u.out.String()))
		}
	})
	return u
}

// kill ends the process with SIGKILL, and waits until it is gone.
func (u underway) kill() {
	_ = u.cmd.Process.Kill() // it may have just ended
	<-u.ended
}

// arrived waits until the target of a copy has that many rows.
func (u underway) arrived(to *shelf, rows int) {
	u.t.Helper()
	wait.For(u.t, fmt.Sprintf("%d rows arrive", rows), func() bool { return len(to.rows()) >= rows })
}

// finish waits until the job has ended without an error.
func (u underway) finish() {
	u.t.Helper()
	wait.For(u.t, "the job ends", func() bool { return len(u.ended) > 0 })
	if err := <-u.ended; err != nil {
		u.t.Fatal(err)
	}
}
