package sftpfile

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"sync"

	"github.com/pkg/sftp"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/framework/file/session"
	"seikan/engine/plugin"
)

// readAhead is how much of a file is requested at once when it is read from the start.
const readAhead = 1 << 20

// Open reads from the start.
func (s *System) Open(ctx context.Context, path string) (io.ReadCloser, error) {
	r, err := s.open(ctx, path)
	if err != nil {
		return nil, err
	}
	return file.Stream(r, readAhead), nil
}

// OpenAt gives random access.
func (s *System) OpenAt(ctx context.Context, path string) (plugin.ReaderAtCloser, error) {
	r, err := s.open(ctx, path)
	if err != nil {
		return nil, err
	}
	return r, nil
}

// reader is an open file. If its connection is lost, it opens the file again, unless it has changed.
type reader struct {
	sys  *System
	ctx  context.Context
	path string

	mu     sync.Mutex
	opened opened
	closed bool
}

type opened struct {
	*sftp.File
	conn *conn
	info fs.FileInfo
}

func (o opened) close(err error) error {
	cerr := o.Close()
	o.conn.Release(errors.Join(err, cerr))
	return cerr
}

func (s *System) open(ctx context.Context, path string) (*reader, error) {
	f, err := s.openFile(ctx, path)
	if err != nil {
		return nil, err
	}
	return &reader{sys: s, ctx: context.WithoutCancel(ctx), path: path, opened: f}, nil
}

func (s *System) openFile(ctx context.Context, path string) (opened, error) {
	f, err := session.Do(ctx, s.pool, func(c *conn, _ int) (opened, error) {
		f, err := c.Client.Open(path)
		if err != nil {
			return opened{}, err
		}
		info, err := f.Stat()
		if err == nil && !info.Mode().IsRegular() {
			err = fs.ErrInvalid
		}
		if err != nil {
			f.Close()
			return opened{}, err
		}
		c.Hold()
		return opened{f, c, info}, nil
	}, func(f opened) { _ = f.close(nil) })
	return f, fail("open", path, err)
}

// ReadAt implements io.ReaderAt.
func (r *reader) ReadAt(p []byte, offset int64) (int, error) {
	for done := 0; ; {
		r.mu.Lock()
		f, closed := r.opened, r.closed
		r.mu.Unlock()
		if closed {
			return done, fs.ErrClosed
		}
		n, err := f.ReadAt(p[done:], offset+int64(done))
		done += n
		switch {
		case err == nil, done == len(p):
			return done, nil
		case errors.Is(err, io.EOF) && !lost(err):
			return done, io.EOF
		case !lost(err):
			return done, fail("read", r.path, err)
		}
		if err := r.reopen(f, err); err != nil {
			return done, err
		}
	}
}

// reopen replaces a file whose connection is lost.
func (r *reader) reopen(old opened, cause error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.opened.File != old.File || r.closed {
		return nil
	}
	now, err := r.sys.openFile(r.ctx, r.path)
	if err != nil {
		return err
	}
	if now.info.Size() < old.info.Size() || !now.info.ModTime().Equal(old.info.ModTime()) {
		return errors.Join(&fs.PathError{Op: "read", Path: r.path, Err: errors.New("the file changed while the connection was lost")}, now.close(nil))
	}
	_ = old.close(cause) // it is gone
	r.opened = now
	return nil
}

// Close implements io.Closer.
func (r *reader) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return fs.ErrClosed
	}
	r.closed = true
	_ = r.opened.close(nil) // nothing depends on the answer
	return nil
}
