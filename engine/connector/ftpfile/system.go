package ftpfile

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"path"
	"sync/atomic"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/framework/file/session"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// System is the file system of an FTP server.
type System struct {
	pool   *session.Pool[*client]
	server string // for identities
	exact  bool   // times must not depend on when a file is listed

	shared    *sharedServer
	slots     chan struct{} // limits the operations, and so the connections, at a time
	forfeited atomic.Int32  // slots that were given up because the server allows fewer connections
	running   atomic.Int32  // operations that have a connection
}

var (
	_ file.Appender = (*System)(nil)
	_ file.Uploader = (*System)(nil)
	_ file.Locator  = (*System)(nil)
	_ file.Volumes  = (*System)(nil)
)

func newSystem(job plugin.Job, opts *option.Values) (file.System, error) {
	l, err := newLogin(job, opts)
	if err != nil {
		return nil, err
	}
	s := &System{server: "ftp://" + l.address, slots: make(chan struct{}, connections)}
	s.shared = sharedServerAt(l.address)
	s.pool = session.NewPool(s.server, 0, func(ctx context.Context) (*client, error) { return s.dial(ctx, l) }, lost)
	for _, key := range []string{"discovery_mode", "file_filter_modified_start", "file_filter_modified_end", "min_file_age_seconds"} {
		s.exact = s.exact || opts.Given(key)
	}
	return s, nil
}

// do calls f, again if the connection is lost.
func do[T any](ctx context.Context, s *System, op, name string, f func(c *client, again bool) (T, error)) (T, error) {
	value, err := withConn(ctx, s, func(c *conn, calls int) (T, error) { return f(c.Client, calls > 0) }, nil)
	return value, fail(op, name, err)
}

func run(ctx context.Context, s *System, op, name string, f func(c *client, again bool) error) error {
	_, err := do(ctx, s, op, name, func(c *client, again bool) (struct{}, error) { return struct{}{}, f(c, again) })
	return err
}

func fail(op, name string, err error) error {
	if err == nil || retry.IsPermanent(err) || errors.As(err, new(*fs.PathError)) {
		return err
	}
	return &fs.PathError{Op: op, Path: name, Err: err}
}

// Stat describes a file or directory.
func (s *System) Stat(ctx context.Context, name string) (file.Info, error) {
	return do(ctx, s, "stat", name, func(c *client, _ bool) (file.Info, error) {
		return c.describe(name, s.exact)
	})
}

// ReadDir lists a directory.
func (s *System) ReadDir(ctx context.Context, dir string) ([]file.Info, error) {
	return do(ctx, s, "list", dir, func(c *client, _ bool) ([]file.Info, error) {
		return c.readDir(dir, s.exact)
	})
}

// Rename moves a file and replaces another.
func (s *System) Rename(ctx context.Context, from, to string) error {
	return run(ctx, s, "rename", from+" to "+to, func(c *client, again bool) error { return c.rename(from, to, again) })
}

// MkdirAll makes a directory and those above it.
func (s *System) MkdirAll(ctx context.Context, dir string) error {
	return run(ctx, s, "create the directory", dir, func(c *client, _ bool) error {
		err := c.makeDir(dir)
		if refuses(err) {
			err = denied{err}
		}
		return err
	})
}

// Remove deletes a file or an empty directory.
func (s *System) Remove(ctx context.Context, name string) error {
	return run(ctx, s, "remove", name, func(c *client, again bool) error {
		err := c.remove(name)
		if again && errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
}

// RemoveAll deletes a tree.
func (s *System) RemoveAll(ctx context.Context, name string) error {
	return run(ctx, s, "remove", name, func(c *client, _ bool) error { return c.removeAll(name) })
}

// Sync does nothing: the protocol cannot sync files or directories.
func (s *System) Sync(context.Context, string) error { return nil }

// CanRename implements file.Volumes.
func (s *System) CanRename(ctx context.Context, from, to string) (bool, error) {
	return file.ProbeRename(ctx, s, from, to)
}

// Within implements file.Locator.
func (s *System) Within(_ context.Context, name string) []string {
	return file.Chain(s.server, path.Clean("/"+name))
}

// Open reads from the start.
func (s *System) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	r, err := s.OpenAt(ctx, name)
	if err != nil {
		return nil, err
	}
	return file.Stream(r, 1<<20), nil
}

// OpenAt gives random access.
func (s *System) OpenAt(ctx context.Context, name string) (plugin.ReaderAtCloser, error) {
	info, err := s.Stat(ctx, name)
	if err == nil && info.Dir {
		err = fail("open", name, fs.ErrInvalid)
	}
	if err != nil {
		return nil, err
	}
	ctx = context.WithoutCancel(ctx) // the file may be read longer
	return file.RandomAccess(name, info.Size, func(offset int64) (io.ReadCloser, error) {
		r, err := withConn(ctx, s, func(c *conn, _ int) (*download, error) {
			r, err := c.Client.retrieve(name, offset)
			if err != nil {
				return nil, c.Client.refusal(name, err)
			}
			c.Hold()
			return &download{data: r, conn: c, shared: s.shared}, nil
		}, func(r *download) { r.Close() })
		return r, fail("read", name, err)
	}), nil
}
