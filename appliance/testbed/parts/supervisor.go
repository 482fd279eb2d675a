package parts

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/wait"
)

// portsPerServer is how many consecutive ports a start script may use.
const portsPerServer = 8

// Supervisor runs servers with private ports and directories. The scripts only install and configure them.
type Supervisor struct {
	// Env has the variables that the start scripts export, after Start.
	Env map[string]string

	parts []string
	root  string   // has a data directory for each part
	env   []string // of the scripts
}

// NewSupervisor reserves ports and directories for a server of each part. settings, "NAME=value", are for the scripts.
// The caller must call Close.
func NewSupervisor(parts []string, settings ...string) (*Supervisor, error) {
	root, err := os.MkdirTemp("", "parts-")
	if err != nil {
		return nil, err
	}
	s := &Supervisor{parts: parts, root: root}
	s.env = slices.DeleteFunc(os.Environ(), func(variable string) bool { // those of another instance
		return slices.ContainsFunc(parts, func(part string) bool { return strings.HasPrefix(variable, strings.ToUpper(part)+"_") })
	})
	err = os.Chmod(root, 0o755) // servers run as other users
	for _, part := range parts {
		free, portErr := ports.Free(portsPerServer)
		if err = errors.Join(err, portErr); err != nil {
			return nil, errors.Join(err, os.Remove(root))
		}
		upper := strings.ToUpper(part)
		s.env = append(s.env, upper+"_PORT="+strconv.Itoa(free[0]), upper+"_DATA="+filepath.Join(root, part))
	}
	s.env = slices.Concat(s.env, []string{"PARTS_DISPOSABLE=1"}, settings)
	return s, nil
}

// Start installs and starts the servers that are not running, with the data they have, and returns when all are usable.
func (s *Supervisor) Start() (err error) {
	s.Env, err = s.Run("start")
	return err
}

// Run runs a command of all start scripts at the same time, and returns the variables that they export.
func (s *Supervisor) Run(command ...string) (map[string]string, error) {
	outputs := make([][]byte, len(s.parts))
	errs := make([]error, len(s.parts))
	var scripts sync.WaitGroup
	for i, part := range s.parts {
		scripts.Go(func() {
			var stderr bytes.Buffer
			c := exec.Command(script(part), command...)
			c.Env, c.Stderr = s.env, &stderr
			if outputs[i], errs[i] = c.Output(); errs[i] != nil {
				errs[i] = fmt.Errorf("%s.sh %s: %w\n%s", part, strings.Join(command, " "), errs[i], &stderr)
			}
		})
	}
	scripts.Wait()
	env := map[string]string{}
	for _, out := range outputs {
		maps.Copy(env, exports(string(out)))
	}
	return env, errors.Join(errs...)
}

// Kill ends the processes of all servers with SIGKILL, and waits until they are gone.
func (s *Supervisor) Kill() error {
	files, err := filepath.Glob(filepath.Join(s.root, "*", "run", "*.pid"))
	if err == nil && len(files) == 0 {
		err = errors.New("no process to kill")
	}
	for _, file := range files {
		err = errors.Join(err, killSession(file))
	}
	return err
}

// killSession kills the session that a script has created for the process in a PID file.
func killSession(pidFile string) error {
	text, err := os.ReadFile(pidFile)
	if err != nil {
		return err
	}
	first, _, _ := strings.Cut(string(text), " ")
	pid, err := strconv.Atoi(first)
	if err != nil || pid <= 1 {
		return fmt.Errorf("%s has no process ID: %q", pidFile, text)
	}
	if err := syscall.Kill(-pid, syscall.SIGKILL); err != nil {
		return err
	}
	return wait.Poll(func() error {
		if alive(pid) {
			return fmt.Errorf("process %d is still running", pid)
		}
		return nil
	})
}

// alive reports whether a thread of a process runs. The first one can be a zombie while others still hold the ports.
func alive(pid int) bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid)) // the pattern is valid
	return slices.ContainsFunc(threads, func(path string) bool {
		stat, err := os.ReadFile(path)
		_, state, _ := strings.Cut(string(stat), ") ")
		return err == nil && !strings.HasPrefix(state, "Z")
	})
}

// Close stops the servers and deletes their data.
func (s *Supervisor) Close() error {
	_, err := s.Run("wipe")
	return errors.Join(err, os.RemoveAll(s.root))
}
