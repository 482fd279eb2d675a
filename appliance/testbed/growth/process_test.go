//go:build processes

package growth

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// These figures come from Linux, because a node's metrics cost it CPU time for each job.

// cpuShares waits for a time, and returns the percentage of a core that each process has used in it.
func cpuShares(t testing.TB, within time.Duration, pids ...int) []float64 {
	began := time.Now()
	shares := make([]float64, len(pids))
	for i, pid := range pids {
		shares[i] = cpuSeconds(t, pid)
	}
	time.Sleep(within)
	for i, pid := range pids {
		shares[i] = 100 * (cpuSeconds(t, pid) - shares[i]) / time.Since(began).Seconds()
	}
	return shares
}

func cpuSeconds(t testing.TB, pid int) float64 {
	var used unix.Timespec
	check(t, unix.ClockGettime(int32(^pid<<3|2), &used)) // the clock of clock_getcpuclockid(3); /proc rounds to 10 ms
	return time.Duration(used.Nano()).Seconds()
}

func residentMiB(t testing.TB, pid int) float64 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	check(t, err)
	return float64(numberAfter(t, string(status), "VmRSS:")) / 1024
}

// traffic has the bytes that each open TCP connection of a process has sent and received.
type traffic map[string]int64

func trafficOf(t testing.TB, pid int) traffic {
	out, err := exec.Command("ss", "--tcp", "--info", "--numeric", "--processes", "--oneline").Output()
	check(t, err)
	all := traffic{}
	for line := range strings.Lines(string(out)) {
		if strings.Contains(line, fmt.Sprintf("pid=%d,", pid)) {
			addresses := strings.Join(strings.Fields(line)[3:5], " ")
			all[addresses] = numberAfter(t, line, "bytes_acked:") + numberAfter(t, line, "bytes_received:")
		}
	}
	if len(all) == 0 {
		t.Fatalf("ss shows no connection of process %d", pid)
	}
	return all
}

// since returns the bytes that were added, without those of connections that have been closed.
func (now traffic) since(before traffic) (bytes int64) {
	for connection, total := range now {
		bytes += total - before[connection]
	}
	return bytes
}

// numberAfter returns the number that follows a label, or 0 without that label.
func numberAfter(t testing.TB, text, label string) (n int64) {
	if _, rest, found := strings.Cut(text, label); found {
		_, err := fmt.Sscan(rest, &n)
		check(t, err)
	}
	return n
}
