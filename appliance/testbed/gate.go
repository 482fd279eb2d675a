package testbed

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"seikan/engine/foundation/failpoint"
)

// Gate holds a job at a known row, so that the job cannot end before the test has injected its fault. Checkpoints continue
// while the job is held, and the gate stays in force across restarts and nodes.
//
// It works in the program of Failpoints, on a job that sets read_limit. The number of a row is the integer in its first column.
type Gate struct {
	t    testing.TB
	path string
}

// NewGate returns the gate of the job with a job.name, for processes whose SEIKAN_GATES is dir. It has no effect until HoldAt.
func NewGate(t testing.TB, dir, job string) Gate { return Gate{t, filepath.Join(dir, job)} }

// HoldAt stops each reader before its first batch that has a row numbered row or higher. Other rows pass at the job's read_limit.
func (g Gate) HoldAt(row int) {
	g.t.Helper()
	g.write(row)
}

// Release lets all remaining rows pass, and lifts the job's read_limit.
func (g Gate) Release() {
	g.t.Helper()
	g.write(failpoint.Released)
}

func (g Gate) write(row int) {
	g.t.Helper()
	err := os.MkdirAll(filepath.Dir(g.path), 0o755)
	if err == nil {
		err = os.WriteFile(g.path+".new", []byte(strconv.Itoa(row)), 0o644)
	}
	if err == nil {
		err = os.Rename(g.path+".new", g.path)
	}
	if err != nil {
		g.t.Fatal(err)
	}
}
