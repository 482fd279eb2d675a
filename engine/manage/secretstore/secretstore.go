// Package secretstore reads secrets from outside Seikan: from a directory, or from the output of a command.
//
// Start with [Store.Read]. Nothing is cached, and neither a value nor the output of a command may appear in an error.
package secretstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"time"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
)

// Store is where an administrator keeps secrets. It has a Directory or a Command; the zero Store has no secrets.
type Store struct {
	Directory string        // has a file for each secret
	Command   []string      // the program and its arguments, see NamePlaceholder
	Timeout   time.Duration // of the command
}

// maxValue is the size of the largest secret, in bytes.
const maxValue = 64 << 10

// validName excludes paths, and what a command would take for a flag.
var validName = lazyregexp.New(`^[A-Za-z][A-Za-z0-9_-]*$`)

// IsName reports whether a secret can have a name.
func IsName(name string) bool { return validName.MatchString(name) }

// Read returns the present value of a secret without the line end behind it, and makes secret.Conceal hide it. A secret that
// is missing, empty or unreadable is an outage, and not a permanent error: the agent or server that provides it may start after the node.
func (s Store) Read(ctx context.Context, name string) (string, error) {
	if !IsName(name) {
		return "", retry.Permanent(fmt.Errorf("%.70q is not the name of a secret", name))
	}
	content, err := s.content(ctx, name)
	value := strings.TrimRight(string(content), "\r\n")
	switch {
	case err != nil:
	case len(content) > maxValue:
		err = retry.Permanent(fmt.Errorf("it has more than %d KiB", maxValue>>10))
	case value == "":
		err = errors.New("it is empty")
	default:
		secret.Remember(name, value)
		return value, nil
	}
	return "", fmt.Errorf("secret %s cannot be read: %w", name, err)
}

// content returns a secret as it is stored, or more than maxValue bytes of it.
func (s Store) content(ctx context.Context, name string) ([]byte, error) {
	switch {
	case len(s.Command) > 0:
		return s.run(ctx, name)
	case s.Directory == "":
		return nil, retry.Permanent(errors.New("no source of secrets is configured; set directory or command in seatunnel.seikan.secrets"))
	}
	content, err := s.readFile(name)
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err
	}
	if err != nil {
		return nil, fmt.Errorf("%s/%s: %w; put the secret into this file on every node", s.Directory, name, err)
	}
	return content, nil
}

// readFile follows only links that stay in the directory, as those of Kubernetes do. Jobs could read the target of another.
func (s Store) readFile(name string) ([]byte, error) {
	root, err := os.OpenRoot(s.Directory)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	f, err := root.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0) // a pipe must not make it wait
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, errors.New("not a regular file")
	}
	return io.ReadAll(io.LimitReader(f, maxValue+1))
}

// Paths returns the local paths that jobs must neither read nor change.
func (s Store) Paths() []string {
	if len(s.Command) > 0 {
		return s.Command[:1]
	}
	return []string{s.Directory}
}
