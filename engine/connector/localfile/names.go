package localfile

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"seikan/engine/connector/framework/file"
	"seikan/engine/plugin/location"
)

var (
	_ file.Absolute    = System{}
	_ file.Exclusive   = System{}
	_ file.Locator     = System{}
	_ file.Permissions = System{}
)

// RenameNew moves a file and replaces none: a link fails if its name is taken. On file systems without links, another
// process can create the file between the check and the move.
func (s System) RenameNew(ctx context.Context, from, to string) error {
	for _, path := range []string{from, to} {
		if err := s.Private.Path("rename", native(path)); err != nil {
			return err
		}
	}
	info, err := os.Lstat(native(from))
	if err != nil {
		return err
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); ok && stat.Nlink > 1 { // an earlier call linked it and was interrupted
		return os.Remove(native(from))
	}
	err = os.Link(native(from), native(to))
	if errors.Is(err, fs.ErrNotExist) {
		if err := s.MkdirAll(ctx, filepath.ToSlash(filepath.Dir(native(to)))); err != nil {
			return err
		}
		err = os.Link(native(from), native(to))
	}
	switch {
	case err == nil:
		return os.Remove(native(from))
	case errors.Is(err, fs.ErrExist), errors.Is(err, fs.ErrNotExist):
		return err
	}
	if _, err := os.Lstat(native(to)); err == nil {
		return &fs.PathError{Op: "rename", Path: to, Err: fs.ErrExist}
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.Rename(native(from), native(to))
}

// Absolute implements file.Absolute.
func (System) Absolute(path string) string {
	if full, err := filepath.Abs(native(path)); err == nil {
		return filepath.ToSlash(full)
	}
	return path
}

// Within implements file.Locator.
func (System) Within(_ context.Context, path string) []string { return location.Within(native(path)) }

// Writable implements file.Permissions.
func (s System) Writable(_ context.Context, dir string) error {
	if err := s.Private.Path("write", native(dir)); err != nil {
		return err
	}
	const create = 2 | 1 // W_OK and X_OK of access(2)
	if err := syscall.Access(native(dir), create); err != nil {
		return &fs.PathError{Op: "write to", Path: dir, Err: err}
	}
	return nil
}
