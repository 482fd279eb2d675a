//go:build failpoints

package failpoint

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
)

// armed is SEIKAN_FAILPOINT: the name of a point, with an optional colon and the number of times it is passed
// before the process is killed. A value with a slash is the path of a file that holds the name; it can be
// written while the process runs, and is deleted when used.
var (
	armed, skip = arm(os.Getenv("SEIKAN_FAILPOINT"))
	passed      atomic.Int64
)

func arm(text string) (string, int64) {
	name, n, _ := strings.Cut(text, ":")
	k, _ := strconv.ParseInt(n, 10, 64) // 0 if absent
	return name, k
}

// Point kills the process, as kill -9 does, when it is the armed one.
func Point(name string) {
	if !fires(name) {
		return
	}
	_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
	select {} // the signal is on its way
}

// fires counts a pass of a point, and reports whether the process must be killed there.
func fires(name string) bool {
	if !strings.HasPrefix(armed, "/") {
		return name == armed && passed.Add(1) > skip
	}
	text, err := os.ReadFile(armed)
	if err != nil || string(text) != name {
		return false
	}
	return os.Remove(armed) == nil
}

// gates is SEIKAN_GATES: a directory with a file for each job that has a gate, named after the job.
var gates = os.Getenv("SEIKAN_GATES")

// Gate returns the number of the row before which a test holds the job with a name, or Released. ok is false if the job has no gate.
func Gate(job string) (row int64, ok bool) {
	if gates == "" {
		return 0, false
	}
	text, err := os.ReadFile(filepath.Join(gates, job))
	if err != nil {
		return 0, false
	}
	row, err = strconv.ParseInt(string(text), 10, 64)
	return row, err == nil
}
