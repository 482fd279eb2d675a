package wait

import (
	"errors"
	"os/exec"
	"strings"
	"testing"
)

const hungOutput = `job submitted
SIGQUIT: quit

goroutine 7 [select]:
net/http.(*persistConn).roundTrip(0xc000, 0xc001)
	net/http/transport.go:2911 +0x83f
seikan/engine/connector/clickhouse.(*client).post(0xc000, {0x1, 0x2})
	seikan/engine/connector/clickhouse/client.go:170 +0x3a5
seikan/engine/runtime/task.run()
	seikan/engine/runtime/task/run.go:12 +0x1

goroutine 8 [GC worker (idle)]:
runtime.gopark(0x0)
	runtime/proc.go:460 +0xce
`

// A check that expects a command to fail must not take a hang for that failure.
func TestAHungCommandIsATimeout(t *testing.T) {
	c := exec.Command("sh", "-c", `trap 'exit 2' QUIT; while sleep 0.1; do :; done`)
	c.Dir = t.TempDir() // for a core dump, if the signal comes before the trap
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	err := command(c, func() string { return hungOutput }, 0)
	if _, exited := errors.AsType[*exec.ExitError](err); exited || err == nil {
		t.Fatalf("error = %v, want a timeout", err)
	}
	const place = "it was in\nengine/connector/clickhouse.(*client).post\njob submitted\n"
	if text := err.Error(); !strings.HasPrefix(text, TimedOut) || !strings.HasSuffix(text, place) {
		t.Errorf("error = %q", text)
	}
}
