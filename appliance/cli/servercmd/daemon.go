package servercmd

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
)

// outFile is the file for stdout and stderr of a node in the background.
func outFile(cfg *config.Config) string {
	name := map[config.Role]string{config.Hybrid: "seatunnel-server.out", config.Master: "seatunnel-engine-master.out", config.Worker: "seatunnel-engine-worker.out"}
	return filepath.Join(cfg.Logs.Dir, name[cfg.Role])
}

// readyWithin is how long -d waits until the node is ready. A node that needs others to form a cluster
// may take longer.
const readyWithin = 5 * time.Second

// What the node writes to the process that started it. Every other line says what it is waiting for.
const (
	nodeStarted = "started"
	nodeReady   = "ready"
)

// detach starts the same command in the background and waits for up to readyWithin until the node is ready.
func detach(t *terminal.Terminal, cfg *config.Config) int {
	ready, doing, err := startDetached(cfg)
	if err != nil {
		t.Show(err, nil)
		return exit.Failed
	}
	fmt.Fprintf(t.Out, "start %s node\n", cfg.Role)
	if !ready {
		fmt.Fprintf(t.Err, "the node is running but not ready yet: %s\nsee %s\n", doing, filepath.Join(cfg.Logs.Dir, cfg.Logs.FileName+".log"))
	}
	return exit.OK
}

// startDetached returns whether the node is ready, and otherwise what it is doing.
func startDetached(cfg *config.Config) (ready bool, doing string, err error) {
	if err := os.MkdirAll(cfg.Logs.Dir, 0o755); err != nil {
		return false, "", fmt.Errorf("create the log directory: %w", err)
	}
	exe, err := os.Executable()
	if err != nil {
		return false, "", fmt.Errorf("find the program: %w", err)
	}
	path := outFile(cfg)
	out, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return false, "", fmt.Errorf("open the output file: %w", err)
	}
	defer out.Close() // the child has its own descriptor
	before, err := out.Seek(0, io.SeekEnd)
	if err != nil {
		return false, "", fmt.Errorf("find the end of the output file: %w", err)
	}
	progress, child, err := os.Pipe()
	if err != nil {
		return false, "", err
	}
	defer progress.Close()
	c := exec.Command(exe, os.Args[1:]...)
	c.Args[0] = os.Args[0]
	c.Env = append(os.Environ(), terminal.DaemonMark+"=1")
	c.Stdout = out
	c.Stderr = out
	c.ExtraFiles = []*os.File{child}
	c.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	err = c.Start()
	if err = errors.Join(err, child.Close()); err != nil {
		return false, "", fmt.Errorf("start the node in the background: %w", err)
	}
	lines := bufio.NewScanner(progress)
	for !ready && lines.Scan() {
		doing = lines.Text()
		switch doing {
		case nodeStarted:
			if err := progress.SetReadDeadline(time.Now().Add(readyWithin)); err != nil {
				return false, "", fmt.Errorf("wait for the node: %w", err)
			}
		case nodeReady:
			ready = true
		}
	}
	if !ready && lines.Err() == nil { // the child has closed the pipe, so it has ended
		return false, "", fmt.Errorf("the node failed to start%s; see %s", lastError(path, before), path)
	}
	return ready, doing, nil
}

// lastError returns the last error in the output of a node, which begins at an offset in a file, after a
// colon. It returns "" if there is none.
func lastError(path string, from int64) string {
	const limit = 64 << 10 // the stacks of a crash are longer and stay in the file
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	text, err := io.ReadAll(io.NewSectionReader(f, from, limit))
	at := bytes.LastIndex(append([]byte("\n"), text...), []byte("\nerror: "))
	if err != nil || at < 0 {
		return ""
	}
	return ": " + string(bytes.TrimSpace(bytes.TrimPrefix(text[at:], []byte("error: "))))
}

// launcher returns the pipe to the process that waits in detach, or nil. The node writes a line when it has
// started, when it waits for something else, and when it is ready. Errors are ignored: the process may have ended.
func launcher() *os.File {
	if mark := os.Getenv(terminal.DaemonMark); mark == "" || mark == daemonRestarted {
		return nil
	}
	syscall.CloseOnExec(3)
	return os.NewFile(3, "launcher")
}
