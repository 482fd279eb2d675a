package hdfs

import (
	"context"
	"errors"
	"io"
	"os"
	"path"
	"strings"
	"syscall"
	"time"

	"github.com/colinmarc/hdfs/v2"

	"seikan/engine/foundation/retry"
	"seikan/storage/interrupt"
)

// Files is a Hadoop file system as jobs see it, with absolute paths. Its errors have no hints: see Config.Explain.
type Files struct{ store *Store }

// Modes of files and directories that Hadoop's own client makes.
const (
	dataDirMode  = 0o755
	dataFileMode = 0o644
)

// OpenFiles connects.
func OpenFiles(ctx context.Context, c Config) (*Files, error) {
	c.Root = "/"
	client, err := interrupt.Call(ctx, func() (*hdfs.Client, error) { return connect(c) }, func(c *hdfs.Client) { _ = c.Close() })
	if err != nil {
		return nil, err
	}
	s := &Store{c: c, client: client, dirMode: dataDirMode, fileMode: dataFileMode}
	if err := s.defaults(); err != nil {
		return nil, errors.Join(err, client.Close())
	}
	return &Files{s}, nil
}

// Explain adds to an error what to do about it. op is put, create, get, stat, list, delete or open.
func (c Config) Explain(ctx context.Context, op, name string, err error) error {
	c.Root = ""
	return (&Store{c: c}).fail(ctx, op, name, err)
}

// Lost reports whether no NameNode has responded.
func Lost(err error) bool { return connectionLost(err) }

// Forbidden reports whether the NameNode does not allow a name.
func Forbidden(err error) bool {
	var e hdfs.Error
	return errors.As(err, &e) && strings.HasSuffix(e.Exception(), ".InvalidPathException")
}

// Close closes the connection.
func (f *Files) Close() error { return f.store.Close() }

// Stat describes a file or directory.
func (f *Files) Stat(ctx context.Context, name string) (os.FileInfo, error) {
	return f.store.lookup(ctx, name)
}

// ReadDir lists a directory.
func (f *Files) ReadDir(ctx context.Context, dir string) ([]os.FileInfo, error) {
	return f.store.readDir(ctx, dir)
}

// MkdirAll makes a directory and those above it.
func (f *Files) MkdirAll(ctx context.Context, dir string) error { return f.store.makeDir(ctx, dir) }

// Remove deletes a file or an empty directory.
func (f *Files) Remove(ctx context.Context, name string) error { return f.store.remove(ctx, name) }

// RemoveAll deletes a tree. A missing one is not an error.
func (f *Files) RemoveAll(ctx context.Context, name string) error {
	return f.store.removeAll(ctx, name)
}

// Rename moves a file, makes missing directories and replaces another file. again says that an earlier call had no answer.
func (f *Files) Rename(ctx context.Context, from, to string, again bool) error {
	if _, err := f.Stat(ctx, from); err != nil {
		if again && errors.Is(err, os.ErrNotExist) {
			_, err = f.Stat(ctx, to)
		}
		return err
	}
	return f.store.publish(ctx, from, to)
}

// Write creates or replaces a file with what r has.
func (f *Files) Write(ctx context.Context, name string, r io.Reader) error {
	info, err := f.Stat(ctx, name)
	switch {
	case err == nil && info.IsDir():
		return &os.PathError{Op: "create", Path: name, Err: syscall.EISDIR}
	case err == nil:
		err = f.Remove(ctx, name)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	_, err = f.store.fill(ctx, name, r)
	return err
}

// AppendAt writes what r has to a file, from an offset on, and replaces what is there.
func (f *Files) AppendAt(ctx context.Context, name string, at int64, r io.Reader) error {
	info, err := f.Stat(ctx, name)
	if err != nil {
		return err
	}
	if info.Size() > at {
		if _, err := interrupt.Call(ctx, func() (bool, error) { return f.store.client.Truncate(f.store.at(name), at) }, nil); err != nil {
			return err
		}
	}
	start := time.Now()
	policy := retry.Policy{ // truncating takes a moment
		First:     20 * time.Millisecond,
		Max:       time.Second,
		Retryable: func(error) bool { return time.Since(start) <= failover },
	}
	var w *hdfs.FileWriter
	err = policy.Do(ctx, func() (err error) {
		w, err = interrupt.Call(ctx, func() (*hdfs.FileWriter, error) { return f.store.client.Append(f.store.at(name)) }, nil)
		return err
	})
	if err != nil {
		return err
	}
	_, err = f.store.pour(ctx, name, w, at, r, func(w *hdfs.FileWriter) { _ = w.Close() })
	return err
}

// File is an open file.
type File struct{ *hdfs.FileReader }

// Open opens a file to read it.
func (f *Files) Open(ctx context.Context, name string) (*File, error) {
	r, err := withFailover(ctx, func() (*hdfs.FileReader, error) { return f.store.client.Open(f.store.at(name)) }, func(r *hdfs.FileReader) { _ = r.Close() })
	if err != nil {
		return nil, f.store.notAFolder(ctx, path.Dir(name), err)
	}
	if r.Stat().IsDir() {
		return nil, errors.Join(&os.PathError{Op: "open", Path: name, Err: syscall.EISDIR}, r.Close())
	}
	return &File{r}, nil
}

// Same reports whether two open files are the same one, with the same content.
func (r *File) Same(other *File) bool {
	a, b := r.Stat(), other.Stat()
	return fileID(a) == fileID(b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}
