package testbed

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"

	"seikan/appliance/testbed/clock"
	"seikan/appliance/testbed/wait"
)

// Injected counts the faults that this process has injected, for the summary of a soak test.
var Injected struct{ Kills, Pauses, Partitions atomic.Int64 }

// Kill ends the process with SIGKILL, like a power failure. It does nothing if there is none.
func (n *Node) Kill() {
	if n.Running() {
		Injected.Kills.Add(1)
	}
	n.reap()
}

// Arm makes the process kill itself when it reaches a failpoint.
func (n *Node) Arm(point string) {
	n.cluster.t.Helper()
	Injected.Kills.Add(1)
	n.cluster.check(os.WriteFile(n.Path("tmp/failpoint"), []byte(point), 0o600))
}

// Pause suspends the process until Continue.
func (n *Node) Pause() {
	Injected.Pauses.Add(1)
	n.Signal(syscall.SIGSTOP)
}

// Continue resumes a paused process.
func (n *Node) Continue() { n.Signal(syscall.SIGCONT) }

// Wipe kills the node and deletes its state, as if it had a new disk. The configuration stays.
func (n *Node) Wipe() {
	n.cluster.t.Helper()
	n.Kill()
	if n.host == nil {
		n.cluster.check(os.RemoveAll(n.Path("state")))
	} else {
		n.cluster.check(n.host.Run("find", insideState, "-mindepth", "1", "-delete"))
	}
}

// The faults below need an isolated cluster.

// delayedSyncs returns the start of a command that delays disk syncs.
func delayedSyncs(delay time.Duration) []string {
	return []string{"strace", "-f", "-o", "/dev/null", "-e", "trace=fsync,fdatasync",
		"-e", fmt.Sprintf("inject=fsync,fdatasync:delay_enter=%d", delay.Microseconds())}
}

// SlowDown delays each disk sync of the running process until it exits.
func (n *Node) SlowDown(delay time.Duration) {
	c := n.cluster
	c.t.Helper()
	call := append(delayedSyncs(delay), "-p", strconv.Itoa(n.PID()))
	cmd := n.host.Command(call[0], call[1:]...)
	stderr, err := cmd.StderrPipe()
	c.check(err)
	c.check(cmd.Start())
	if _, err := stderr.Read(make([]byte, 1)); err != nil { // strace prints when it is attached
		c.t.Fatalf("attach strace to node %d: %v", n.Index, err)
	}
	go func() {
		_, _ = io.Copy(io.Discard, stderr)
		_ = cmd.Wait() // it ends with the process
	}()
}

// FillDisk fills the file system of the state (Options.StateMiB).
func (n *Node) FillDisk() {
	n.cluster.t.Helper()
	n.cluster.check(n.host.Run("sh", "-c", "cd "+insideState+"; dd if=/dev/zero of=ballast bs=64k 2>/dev/null; dd if=/dev/zero of=ballast2 bs=512 2>/dev/null; true"))
}

// FreeDisk undoes FillDisk.
func (n *Node) FreeDisk() {
	n.cluster.t.Helper()
	n.cluster.check(n.host.Run("sh", "-c", "rm -f "+insideState+"/ballast*"))
}

// ShiftClock sets a node's wall clock ahead of the machine's until its process exits. The monotonic clock is not affected.
func (n *Node) ShiftClock(ahead time.Duration) {
	t := n.cluster.t
	t.Helper()
	var c *clock.Clock
	wait.NoError(t, "the program has replaced its launcher", func() error {
		path, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", n.PID()))
		if want := fmt.Sprint(insideProgram, n.Program); err == nil && filepath.Base(path) != filepath.Base(want) {
			err = fmt.Errorf("process %d is %s, not %s", n.PID(), path, want)
		}
		if err == nil {
			c, err = clock.Of(n.PID()) // the kernel names the program before it maps the clock
		}
		return err
	})
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
	defer cancel()
	if err := errors.Join(c.Shift(ctx, ahead), c.Close()); err != nil {
		t.Fatalf("shift the clock of node %d: %v", n.Index, err)
	}
}

// Partition disconnects a node from all others in both directions.
func (c *Cluster) Partition(n *Node) {
	c.t.Helper()
	Injected.Partitions.Add(1)
	for _, other := range c.Others(n) {
		c.check(errors.Join(c.network.Drop(n.Index, other.Index), c.network.Drop(other.Index, n.Index)))
	}
}

// OneWay drops everything that from sends to to.
func (c *Cluster) OneWay(from, to *Node) {
	c.t.Helper()
	Injected.Partitions.Add(1)
	c.check(c.network.Drop(from.Index, to.Index))
}

// Heal removes all network faults.
func (c *Cluster) Heal() {
	c.t.Helper()
	for _, n := range c.Nodes {
		c.check(c.network.Heal(n.Index))
	}
}
