//go:build faults

package faults

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"sync"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
)

// logCounts has a *logCount for each *testbed.Node, so that polling does not read a log repeatedly.
var logCounts sync.Map

// logCount is the number of rows in a node's log up to an offset.
type logCount struct {
	sync.Mutex
	rows   int
	offset int64
}

// printed returns the number of rows that the Console sinks of the nodes have printed.
func printed(nodes ...*testbed.Node) (rows int) {
	for _, n := range nodes {
		count, _ := logCounts.LoadOrStore(n, new(logCount))
		rows += count.(*logCount).update(n.LogFile())
	}
	return rows
}

func (c *logCount) update(path string) int {
	c.Lock()
	defer c.Unlock()
	f, err := os.Open(path)
	if err != nil {
		return 0 // the node has not started yet
	}
	defer f.Close()
	if text, err := io.ReadAll(io.NewSectionReader(f, c.offset, 1<<40)); err == nil {
		text = text[:bytes.LastIndexByte(text, '\n')+1] // whole lines
		c.rows += bytes.Count(text, []byte(testbed.ConsoleRow))
		c.offset += int64(len(text))
	}
	return c.rows
}

// waitPrinted waits until a node has printed the given number of rows.
func waitPrinted(t testing.TB, n *testbed.Node, rows int) {
	t.Helper()
	wait.For(t, fmt.Sprintf("node %d prints row %d", n.Index, rows), func() bool { return printed(n) >= rows })
}
