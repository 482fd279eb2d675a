// Package location identifies files and directories, whatever name or link leads to them.
//
// Start with Within. The package never changes a file. Identities are comparable only on the same machine.
package location

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// Within returns the identities of the directories that contain a local path, outermost first, and last that of the
// path itself. Two paths with the same last identity are the same file or directory. What does not exist is identified by
// its name in the directory above.
func Within(path string) []string {
	if abs, err := filepath.Abs(path); err == nil {
		path = abs
	}
	path, missing := existingAncestor(path)
	var out []string
	for p := path; ; p = filepath.Dir(p) {
		out = append(out, identity(p))
		if p == filepath.Dir(p) {
			break
		}
	}
	slices.Reverse(out)
	for _, name := range slices.Backward(missing) {
		out = append(out, out[len(out)-1]+"/"+name)
	}
	return out
}

// existingAncestor returns the longest part of a path that exists, with links resolved, and the names after that part,
// innermost first.
func existingAncestor(path string) (existing string, missing []string) {
	for {
		resolved, err := filepath.EvalSymlinks(path)
		if err == nil {
			return resolved, missing
		}
		parent := filepath.Dir(path)
		if !errors.Is(err, fs.ErrNotExist) || parent == path {
			return path, missing
		}
		missing = append(missing, filepath.Base(path))
		path = parent
	}
}

// identity also recognizes a directory that is mounted in several places.
func identity(path string) string {
	info, err := os.Stat(path)
	if err != nil {
		return path
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		return fmt.Sprintf("%d:%d", stat.Dev, stat.Ino)
	}
	return path
}

// ExplainRelative adds the directory and host in which a relative path was looked for to an error about a missing file.
// It returns other errors unchanged.
func ExplainRelative(err error) error {
	var missing *fs.PathError
	if !errors.Is(err, fs.ErrNotExist) || !errors.As(err, &missing) || filepath.IsAbs(missing.Path) {
		return err
	}
	dir, dirErr := os.Getwd()
	host, hostErr := os.Hostname()
	if dirErr != nil || hostErr != nil {
		return err
	}
	return fmt.Errorf("%w (relative to %s on %s)", err, dir, host)
}
