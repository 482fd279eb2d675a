package ftpfile

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/jlaffaye/ftp"

	"seikan/engine/connector/file"
	"seikan/engine/connector/file/session"
	"seikan/engine/option"
	"seikan/engine/plugin"
)

// System is the file system of an FTP server.
type System struct {
	pool   *session.Pool[*client]
	server string // for identities
	exact  bool   // times must not depend on when a file is listed
}

var (
	_ file.Appender = (*System)(nil)
	_ file.Locator  = (*System)(nil)
	_ file.Volumes  = (*System)(nil)
)

func newSystem(opts *option.Values) *System {
	l := newLogin(opts)
	s := &System{pool: session.NewPool("ftp://"+l.address, 0, l.connect, lost), server: "ftp://" + l.address}
	for _, key := range []string{"discovery_mode", "file_filter_modified_start", "file_filter_modified_end"} {
		s.exact = s.exact || opts.Given(key)
	}
	return s
}

type conn = session.Conn[*client]

// do calls f, again if the connection is lost.
func do[T any](ctx context.Context, s *System, op, name string, f func(c *client, again bool) (T, error)) (T, error) {
	value, err := session.Do(ctx, s.pool, func(c *conn, calls int) (T, error) { return f(c.Client, calls > 0) }, nil)
	return value, fail(op, name, err)
}

func run(ctx context.Context, s *System, op, name string, f func(c *client, again bool) error) error {
	_, err := do(ctx, s, op, name, func(c *client, again bool) (struct{}, error) { return struct{}{}, f(c, again) })
	return err
}

func fail(op, name string, err error) error {
	if err == nil || plugin.IsPermanent(err) || errors.As(err, new(*fs.PathError)) {
		return err
	}
	return &fs.PathError{Op: op, Path: name, Err: err}
}

// Stat describes a file or directory.
func (s *System) Stat(ctx context.Context, name string) (file.Info, error) {
	return do(ctx, s, "stat", name, func(c *client, _ bool) (file.Info, error) {
		info, err := c.stat(name)
		if err == nil && !info.Dir && s.exact && !c.IsTimePreciseInList() {
			info.ModTime, err = c.GetTime(c.at(name))
			err = c.refusal(name, err)
		}
		return info, err
	})
}

// ReadDir lists a directory.
func (s *System) ReadDir(ctx context.Context, dir string) ([]file.Info, error) {
	return do(ctx, s, "list", dir, func(c *client, _ bool) ([]file.Info, error) {
		entries, err := c.list(dir)
		if err != nil {
			return nil, err
		}
		out := make([]file.Info, 0, len(entries))
		for _, e := range entries {
			info, err := s.describe(c, dir, e)
			if errors.Is(err, fs.ErrNotExist) {
				continue // a link to nothing, or a file that is gone since the server listed it
			}
			if err != nil {
				return nil, err
			}
			out = append(out, info)
		}
		return out, nil
	})
}

// describe completes an entry of a listing: it follows a link, and asks for the exact time if that is needed.
func (s *System) describe(c *client, dir string, e *ftp.Entry) (info file.Info, err error) {
	info = file.Info{Path: strings.TrimSuffix(dir, "/") + "/" + e.Name, Size: int64(e.Size), ModTime: e.Time, Dir: e.Type == ftp.EntryTypeFolder}
	if e.Type == ftp.EntryTypeLink {
		if info, err = c.stat(info.Path); err != nil {
			return info, err
		}
		info.Link = true
	}
	if s.exact && !info.Dir && !c.IsTimePreciseInList() && c.IsGetTimeSupported() {
		info.ModTime, err = c.GetTime(c.at(info.Path))
		err = c.refusal(info.Path, err)
	}
	return info, err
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
			err = &denied{asRefusal(err)}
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

// Create makes or empties a file.
func (s *System) Create(ctx context.Context, name string) (file.Handle, error) {
	return file.Upload(func(content *file.UploadBody) error {
		return run(context.WithoutCancel(ctx), s, "write", name, func(c *client, _ bool) error { return c.upload(name, content) })
	}), nil
}

// upload makes a missing directory. Others may make or remove it at the same time, so the server is asked again even if it is there.
func (c *client) upload(name string, content *file.UploadBody) error {
	var err error
	for range 3 {
		if err = content.Again(); err != nil {
			return err
		}
		if err = c.Stor(c.at(name), content); !refuses(err) || lost(err) || content.Again() != nil {
			break
		}
		if derr := c.makeDir(path.Dir(c.at(name))); derr != nil {
			err = derr
		}
	}
	return denial(err)
}

// AppendAt implements file.Appender.
func (s *System) AppendAt(ctx context.Context, from, to string, at int64) error {
	return run(ctx, s, "append to", to, func(c *client, _ bool) error {
		in, err := s.Open(ctx, from)
		if err != nil {
			return err
		}
		defer in.Close()
		return c.StorFrom(c.at(to), in, uint64(at))
	})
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
		r, err := session.Do(ctx, s.pool, func(c *conn, _ int) (*download, error) {
			r, err := c.Client.RetrFrom(c.Client.at(name), uint64(offset))
			if err != nil {
				return nil, c.Client.refusal(name, err)
			}
			c.Hold()
			return &download{r, c}, nil
		}, func(r *download) { r.Close() })
		return r, fail("read", name, err)
	}), nil
}

// download is a file that the server sends.
type download struct {
	*ftp.Response
	conn *conn
}

// Close ends the transfer. The server complains if it is not complete, which does not matter.
func (d *download) Close() error {
	err := d.Response.Close()
	if refuses(err) || aborted(err) {
		err = nil
	}
	d.conn.Release(err)
	return err
}
