package testbed

import (
	"os"
	"os/exec"
	"testing"
)

// Background is the program while it runs beside a test. A nil Background is not running.
type Background struct {
	*exec.Cmd
	// Ended is closed when the process has ended. ProcessState is set then.
	Ended chan struct{}
}

// StartBackground starts a Command, and appends its output to the file log. The process is killed at the end of the test.
func StartBackground(t testing.TB, state, log string, args ...string) *Background {
	t.Helper()
	output, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer output.Close()
	b := &Background{Command(t, state, args...), make(chan struct{})}
	b.Stdout, b.Stderr = output, output
	if err := b.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		defer close(b.Ended)
		_ = b.Wait() // the log says why
	}()
	t.Cleanup(b.Kill)
	return b
}

// Running reports whether the process has not ended.
func (b *Background) Running() bool {
	if b == nil {
		return false
	}
	select {
	case <-b.Ended:
		return false
	default:
		return true
	}
}

// Kill ends the process with SIGKILL, and waits for that.
func (b *Background) Kill() {
	if b.Running() {
		_ = b.Process.Kill() // it may have just ended
		<-b.Ended
	}
}
