// Package netns creates hosts for tests: network and mount namespaces, connected by a bridge that can drop packets.
package netns

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"seikan/appliance/testbed/lacking"
)

// Host is a network and a mount namespace. A process that waits for the end of its input keeps them alive, so
// that the kernel removes everything when the test ends, even after a crash.
type Host struct {
	keeper *exec.Cmd
	input  io.Closer
}

// NewHost creates the namespaces and runs a shell script inside before it returns.
func NewHost(script string, args ...string) (*Host, error) {
	c := exec.Command("/bin/sh", append([]string{"-euc", "mount --make-rprivate /\n" + script + "\necho ready\nexec cat >/dev/null", "sh"}, args...)...)
	c.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL, Setpgid: true}
	input, err := c.StdinPipe()
	if err != nil {
		return nil, err
	}
	output, err := c.StdoutPipe()
	if err != nil {
		return nil, err
	}
	var complaints bytes.Buffer
	c.Stderr = &complaints
	if err := c.Start(); err != nil {
		return nil, fmt.Errorf("make namespaces: %w", err)
	}
	h := &Host{c, input}
	if line, err := bufio.NewReader(output).ReadString('\n'); line != "ready\n" {
		h.Close()
		return nil, fmt.Errorf("prepare namespaces: %w: %s", err, complaints.String())
	}
	return h, nil
}

// Close removes the namespaces once no other process uses them.
func (h *Host) Close() {
	_ = h.input.Close()
	_ = h.keeper.Process.Kill() // it may have just ended
	_ = h.keeper.Wait()         // it was killed
}

func (h *Host) pid() string { return strconv.Itoa(h.keeper.Process.Pid) }

// Command returns a command that runs inside. nsenter replaces itself by the command, so the process ID is the
// command's.
func (h *Host) Command(name string, args ...string) *exec.Cmd {
	c := exec.Command("nsenter", append([]string{"--target", h.pid(), "--net", "--mount", "--", name}, args...)...)
	c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
	return c
}

// Run runs a command inside.
func (h *Host) Run(name string, args ...string) error {
	out, err := h.Command(name, args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, out)
	}
	return nil
}

// Dial connects from inside.
func (h *Host) Dial(ctx context.Context, network, addr string) (net.Conn, error) {
	return openInside(h, func() (net.Conn, error) { return new(net.Dialer).DialContext(ctx, network, addr) })
}

// Listen listens inside.
func (h *Host) Listen(network, addr string) (net.Listener, error) {
	return openInside(h, func() (net.Listener, error) { return net.Listen(network, addr) })
}

// openInside calls open in the host's network namespace. A socket stays in the namespace in which it was created.
func openInside[S any](h *Host, open func() (S, error)) (socket S, err error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		var home *os.File
		if home, err = enter("/proc/thread-self/ns/net", filepath.Join("/proc", h.pid(), "ns/net")); err != nil {
			return
		}
		socket, err = open()
		// The thread must return to its namespace and not exit: the processes that it has started would exit
		// with it.
		if err := errors.Join(unix.Setns(int(home.Fd()), unix.CLONE_NEWNET), home.Close()); err != nil {
			panic("the test's thread is lost in another network: " + err.Error())
		}
	}()
	<-done
	return socket, err
}

// enter moves the thread to another network namespace and returns the previous one.
func enter(here, there string) (home *os.File, err error) {
	if home, err = os.Open(here); err != nil {
		return nil, err
	}
	ns, err := os.Open(there)
	if err == nil {
		err = errors.Join(unix.Setns(int(ns.Fd()), unix.CLONE_NEWNET), ns.Close())
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("enter another network: %w", err), home.Close())
	}
	return home, nil
}

// Require skips the test, or fails it in CI, if this machine cannot create hosts.
func Require(t testing.TB) {
	t.Helper()
	if os.Geteuid() != 0 {
		lacking.Skip(t, "namespaces need root")
	}
	for _, name := range []string{"ip", "nsenter", "mount", "strace"} {
		if _, err := exec.LookPath(name); err != nil {
			lacking.Skip(t, "namespaces need the command %s", name)
		}
	}
	h, err := NewHost("")
	if err != nil {
		lacking.Skip(t, "cannot create namespaces: %v", err)
	}
	h.Close()
}
