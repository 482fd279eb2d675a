package ftpfile

import (
	"context"
	"errors"
	"io"
	"path"
	"sync"

	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/retry"
)

// chunkSize is how much of a file is collected before it is sent.
const chunkSize = 16 << 20

// upload is a file that is being written. It collects chunks on the local disk and appends each in a transfer of its own, so an
// open file needs no connection and its source may pause for any time.
type upload struct {
	ctx   context.Context
	sys   *System
	name  string
	spool *file.Spool
	sent  int64 // bytes of spool that the server has
	// appending is set once the server has accepted APPE. Until then, spool has the file from its start.
	appending bool
	whole     bool // the server refuses APPE
	finish    func() error
}

// Create makes or empties a file.
func (s *System) Create(ctx context.Context, name string) (file.Handle, error) {
	spool, err := file.NewSpool()
	if err != nil {
		return nil, err
	}
	u := &upload{ctx: context.WithoutCancel(ctx), sys: s, name: name, spool: spool}
	u.finish = sync.OnceValue(func() error {
		defer spool.Close()
		if err := u.sendChunk(); err != nil || !u.whole {
			return err
		}
		return s.Upload(u.ctx, name, spool)
	})
	return u, nil
}

func (u *upload) Write(p []byte) (int, error) {
	if u.spool.Size()-u.sent >= chunkSize {
		if err := u.sendChunk(); err != nil {
			return 0, err
		}
	}
	return u.spool.Write(p)
}

func (u *upload) Sync() error  { return u.finish() }
func (u *upload) Close() error { return u.finish() }

func (u *upload) sendChunk() error {
	switch {
	case u.whole:
		return nil
	case u.sent == 0 && !u.appending:
		u.sent = u.spool.Size()
		return u.sys.Upload(u.ctx, u.name, u.spool)
	}
	begun := false
	err := run(u.ctx, u.sys, "write", u.name, func(c *client, _ bool) error {
		if begun {
			return errors.New("the connection was lost while the file was written")
		}
		data, err := c.start("APPE", c.at(u.name), 0)
		if err != nil {
			return err
		}
		begun = true
		return data.send(u.spool.From(u.sent))
	})
	switch {
	case err == nil:
		u.appending, u.sent = true, 0
		return u.spool.Reset()
	case !begun && !u.appending && codeOf(err) != 0 && !lost(err):
		u.whole = true
		_ = u.sys.Remove(u.ctx, u.name) // for servers that do not overwrite either
		return nil
	}
	return err
}

// Upload implements file.Uploader.
func (s *System) Upload(ctx context.Context, name string, content *file.Spool) error {
	return run(ctx, s, "write", name, func(c *client, _ bool) error { return c.store(name, 0, content) })
}

// store creates a missing directory. Others may create or remove it at the same time, so the server is asked again even if it exists.
func (c *client) store(name string, offset int64, content *file.Spool) error {
	var data *dataConn
	err := retry.Policy{Attempts: 3}.While(context.Background(), func() (again bool, err error) {
		data, err = c.start("STOR", c.at(name), offset)
		if err == nil || !refuses(err) {
			return false, err
		}
		if dirErr := c.makeDir(path.Dir(c.at(name))); dirErr != nil {
			return true, dirErr
		}
		return true, err
	})
	if err != nil {
		return denial(err)
	}
	return data.send(content.From(0))
}

// AppendAt implements file.Appender. It takes one connection at a time.
func (s *System) AppendAt(ctx context.Context, from, to string, at int64) error {
	spool, err := file.NewSpool()
	if err != nil {
		return err
	}
	defer spool.Close()
	in, err := s.Open(ctx, from)
	if err != nil {
		return err
	}
	_, err = io.Copy(spool, in)
	if err = errors.Join(err, in.Close()); err != nil {
		return err
	}
	return run(ctx, s, "append to", to, func(c *client, _ bool) error { return c.store(to, at, spool) })
}
