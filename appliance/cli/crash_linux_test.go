package cli_test

import (
	"fmt"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"seikan/appliance/testbed/wait"
)

func TestAJobThatCrashesItsNodeFailsAndItsNeighborDoesNot(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	limitMemory := func() {
		limit := unix.Rlimit{Cur: 700 << 20, Max: unix.RLIM_INFINITY}
		if err := unix.Prlimit(node.cmd.Process.Pid, unix.RLIMIT_DATA, &limit, nil); err != nil {
			t.Fatal(err)
		}
	}
	submit := func(id, env, source string) {
		text := fmt.Sprintf("env { %s, job.retry.interval.seconds = 0 }\nsource { FakeSource { %s } }\nsink { Console { log.print.data = false } }", env, source)
		h.request("POST", "/submit-job?format=hocon&jobId="+id, text) // the node may crash before it answers
	}
	info := func(id string) string {
		_, text := h.request("GET", "/job-info/"+id, "")
		return text
	}
	limitMemory()
	submit("1", "job.mode = STREAMING", "schema { fields { id = int } }")
	node.waitFor("the neighbor", func() bool { return strings.Contains(info("1"), `"jobStatus":"RUNNING"`) })
	submit("2", "parallelism = 16", "bytes.length = 100000000, schema { fields { a = bytes, b = bytes } }")
	crashes := 0
	wait.For(t, "the job has failed", func() bool {
		select {
		case <-node.ended:
			crashes++
			node = h.begin(h.command("server"))
			limitMemory()
		default:
		}
		return strings.Contains(info("2"), `"jobStatus":"FAILED"`)
	})
	t.Logf("%d crashes", crashes)
	if got := info("2"); crashes < 3 || !strings.Contains(got, "3 times within an hour") || !strings.Contains(got, "ran out of memory") {
		t.Errorf("after %d crashes: %s", crashes, got)
	}
	node.waitFor("the neighbor", func() bool { return strings.Contains(info("1"), `"jobStatus":"RUNNING"`) })
}
