// Package fileio reads and writes the files of Iceberg tables by their locations.
package fileio

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// MaxRead is the size limit of a file that is read whole, such as a manifest.
const MaxRead = 512 << 20

// do calls an operation with the system and the path of a location.
func (f *Files) do(ctx context.Context, location string, operation func(sys system, path string) error) error {
	sys, path, err := f.resolve(ctx, location)
	if err == nil {
		err = operation(sys, path)
	}
	if errors.Is(err, fs.ErrPermission) {
		return retry.Permanent(err)
	}
	return err
}

// Open gives random access to a file. ctx must last until Close.
func (f *Files) Open(ctx context.Context, location string) (r plugin.ReaderAtCloser, err error) {
	err = f.do(ctx, location, func(sys system, path string) error {
		r, err = sys.OpenAt(ctx, path)
		return err
	})
	return r, err
}

// Read returns the content of a file.
func (f *Files) Read(ctx context.Context, location string) (data []byte, err error) {
	err = f.do(ctx, location, func(sys system, path string) error {
		r, err := sys.Open(ctx, path)
		if err != nil {
			return err
		}
		defer r.Close()
		data, err = io.ReadAll(io.LimitReader(r, MaxRead))
		if len(data) == MaxRead {
			return retry.Permanent(fmt.Errorf("%s exceeds %d MiB; expire snapshots or rewrite the manifests", location, MaxRead>>20))
		}
		return err
	})
	return data, err
}

// ReadRange returns a part of a file, or less at its end.
func (f *Files) ReadRange(ctx context.Context, location string, offset, size int64) ([]byte, error) {
	r, err := f.Open(ctx, location)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(io.NewSectionReader(r, offset, min(size, MaxRead)))
}

func unlessMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// Exists reports whether there is a file.
func (f *Files) Exists(ctx context.Context, location string) (bool, error) {
	err := f.do(ctx, location, func(sys system, path string) error {
		_, err := sys.Stat(ctx, path)
		return err
	})
	return err == nil, unlessMissing(err)
}

// List returns the names in a directory, and none if it does not exist.
func (f *Files) List(ctx context.Context, location string) (files, dirs []string, err error) {
	err = f.do(ctx, location, func(sys system, dir string) error {
		entries, err := sys.ReadDir(ctx, dir)
		for _, e := range entries {
			if e.Dir {
				dirs = append(dirs, path.Base(e.Path))
			} else {
				files = append(files, path.Base(e.Path))
			}
		}
		return err
	})
	return files, dirs, unlessMissing(err)
}

// Remove deletes files in order and durably. Missing ones are not an error.
func (f *Files) Remove(ctx context.Context, locations ...string) (err error) {
	for i := 0; i < len(locations) && err == nil; i++ {
		err = unlessMissing(f.do(ctx, locations[i], func(sys system, name string) error {
			if err := sys.Remove(ctx, name); err != nil || (i+1 < len(locations) && path.Dir(locations[i+1]) == path.Dir(locations[i])) {
				return err
			}
			return sys.Sync(ctx, path.Dir(name))
		}))
	}
	return err
}

// Discard is Remove for files that do no harm if they stay.
func (f *Files) Discard(ctx context.Context, locations ...string) { _ = f.Remove(ctx, locations...) }

// RemoveAll deletes a directory with its content.
func (f *Files) RemoveAll(ctx context.Context, location string) error {
	return f.do(ctx, location, func(sys system, dir string) error { return sys.RemoveAll(ctx, dir) })
}
