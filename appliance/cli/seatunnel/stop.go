package seatunnel

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/servercmd"
	"seikan/appliance/cli/terminal"
	"seikan/engine/foundation/clock"
)

// StopCluster is stop-seatunnel-cluster.sh. It sends SIGTERM to the nodes on this host that run the same program file in the
// same home, and so leaves other installations alone, and waits until they have ended: a restart script starts the next one
// at once, which needs their ports.
func StopCluster(ctx context.Context, t *terminal.Terminal, argv []string) int {
	name := ""
	for i := 0; i < len(argv); i++ {
		word, value, inline := strings.Cut(argv[i], "=")
		switch {
		case word == "-h" || word == "--help":
			fmt.Fprintln(t.Out, "Usage: stop-seatunnel-cluster.sh [-cn|--cluster NAME]")
			return exit.OK
		case word == "-cn" || word == "--cluster":
			if !inline && i+1 < len(argv) {
				i++
				value = argv[i]
			}
			name = value
		}
	}
	exe, err := os.Executable()
	if err != nil {
		t.Show(fmt.Errorf("find the program: %w", err), nil)
		return exit.Failed
	}
	var stopped []int
	entries, err := os.ReadDir("/proc")
	if err != nil {
		t.Show(fmt.Errorf("this command requires Linux; stop the node with kill instead: %w", err), nil)
		return exit.Failed
	}
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil || pid == os.Getpid() {
			continue
		}
		// After an upgrade has replaced the program file, the kernel shows it as deleted.
		if path, err := os.Readlink(filepath.Join("/proc", e.Name(), "exe")); err != nil || strings.TrimSuffix(path, " (deleted)") != exe {
			continue
		}
		line, err := os.ReadFile(filepath.Join("/proc", e.Name(), "cmdline"))
		if err == nil && isServer(strings.Split(string(bytes.TrimRight(line, "\x00")), "\x00"), name) && sameHome(pid) && syscall.Kill(pid, syscall.SIGTERM) == nil {
			stopped = append(stopped, pid)
		}
	}
	if len(stopped) == 0 {
		if name == "" {
			name = "seatunnel_default_cluster"
		}
		fmt.Fprintf(t.Out, "%s is not running. Please check the correct name of the running cluster.\n", name)
	}
	if left := awaitEnd(ctx, t, stopped); len(left) > 0 {
		t.Show(fmt.Errorf("still stopping after %v: process %s; wait for it, or end it with kill -9", stopWithin, strings.Trim(fmt.Sprint(left), "[]")), nil)
		return exit.Failed
	}
	return exit.OK
}

// stopWithin is how long nodes may take to stop: by default, their tasks have 30 seconds.
const stopWithin = servercmd.DrainDefault + servercmd.ClosingWithin

// awaitEnd waits until processes have ended and returns those that have not.
func awaitEnd(ctx context.Context, t *terminal.Terminal, pids []int) []int {
	ctx, cancel := context.WithTimeout(ctx, stopWithin)
	defer cancel()
	for began := time.Now(); len(pids) > 0; {
		pids = slices.DeleteFunc(pids, func(pid int) bool { return hasEnded(pid) })
		if len(pids) == 0 || clock.Sleep(ctx, 100*time.Millisecond) != nil {
			break
		}
		if !began.IsZero() && time.Since(began) > time.Second {
			fmt.Fprintln(t.Out, "stopping: tasks are moving to other nodes")
			began = time.Time{}
		}
	}
	return pids
}

// hasEnded reports whether a process is gone, or only waits for its parent.
func hasEnded(pid int) bool {
	stat, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "stat"))
	_, state, _ := strings.Cut(string(stat), ") ") // proc(5): the name in brackets comes before the state
	return err != nil || strings.HasPrefix(state, "Z")
}

// sameHome reports whether a process has this command's SEATUNNEL_HOME. One that has none, or cannot be looked at, belongs
// to the program file.
func sameHome(pid int) bool {
	own := os.Getenv("SEATUNNEL_HOME")
	environment, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "environ"))
	if own == "" || err != nil {
		return true
	}
	for entry := range strings.SplitSeq(string(environment), "\x00") {
		if home, ok := strings.CutPrefix(entry, "SEATUNNEL_HOME="); ok && home != "" {
			return sameFile(home, own)
		}
	}
	return true
}

func sameFile(a, b string) bool {
	x, err := os.Stat(a)
	y, err2 := os.Stat(b)
	return err == nil && err2 == nil && os.SameFile(x, y)
}

// isServer reports whether a command line is that of a node started with -cn cluster, or without -cn
// if cluster is empty.
func isServer(argv []string, cluster string) bool {
	if len(argv) == 0 {
		return false
	}
	program, args := CalledAs(argv)
	switch program {
	case "seatunnel-cluster":
	case "seikan":
		if len(args) == 0 || args[0] != "server" {
			return false
		}
	default:
		return false
	}
	named := ""
	for i, word := range args {
		flag, value, inline := strings.Cut(word, "=")
		if flag == "-cn" || flag == "--cluster" {
			named = value
			if !inline && i+1 < len(args) {
				named = args[i+1]
			}
		}
	}
	return named == cluster
}
