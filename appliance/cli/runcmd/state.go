package runcmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"

	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
)

// runState returns the state directory of a local run. Containers often run as a user without a home that can be written to:
// such a run gets a temporary directory, which the caller must remove.
func runState(t *terminal.Terminal, r Request) (dir string, temporary *temporaryState, err error) {
	dir, err = local.StateDir()
	if err == nil {
		err = os.MkdirAll(dir, 0o700)
	}
	chosen := os.Getenv("SEIKAN_STATE_DIR") != "" || os.Getenv("XDG_STATE_HOME") != ""
	switch {
	case err == nil:
		return dir, nil, nil
	case chosen || r.Restore != "" || (dir != "" && !isUnwritable(err)):
		return "", nil, fmt.Errorf("create the state directory: %w; set SEIKAN_STATE_DIR to a writable one", err)
	}
	if dir, err = os.MkdirTemp("", "seikan-state-"); err != nil {
		return "", nil, fmt.Errorf("create a temporary state directory: %w; set SEIKAN_STATE_DIR to a writable one", err)
	}
	if !r.Quiet {
		fmt.Fprintln(t.Err, "warning: this user has no home directory to write to, so the job's history and checkpoints are deleted when it ends; set SEIKAN_STATE_DIR to keep them")
	}
	return dir, &temporaryState{dir: dir}, nil
}

// temporaryState is a state directory that is made for one run.
type temporaryState struct {
	dir  string
	keep bool // its job waits to be restored
}

// remove deletes the directory unless it is kept. s may be nil.
func (s *temporaryState) remove() {
	if s != nil && !s.keep {
		_ = os.RemoveAll(s.dir) // below the temporary directory, which the system empties
	}
}

func isUnwritable(err error) bool {
	return errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS) ||
		errors.Is(err, syscall.ENOTDIR) || errors.Is(err, fs.ErrNotExist)
}
