package hdfs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"

	"github.com/colinmarc/hdfs/v2"

	"seikan/engine/foundation/retry"
	"seikan/storage"
	"seikan/storage/interrupt"
	"seikan/storage/tree"
)

// Get implements storage.Store.
func (s *Store) Get(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	o, err := s.get(ctx, name, offset, length)
	if err != nil {
		return nil, s.fail(ctx, "get", name, err)
	}
	return o, nil
}

func (s *Store) get(ctx context.Context, name string, offset, length int64) (*object, error) {
	if err := s.check(ctx, name); err != nil {
		return nil, err
	}
	if offset < 0 {
		return nil, fmt.Errorf("offset %d is negative", offset)
	}
	var o *object
	policy := retry.Policy{Attempts: raceAttempts, Interrupted: retry.ContextError}
	err := policy.While(ctx, func() (again bool, err error) {
		o, err = s.open(ctx, name, offset, length)
		return err == errReplaced, err
	})
	return o, err
}

var errReplaced = errors.New("the object was replaced while opening it")

// open reads the first bytes and verifies that they belong to the file whose size it got: the
// client requests the size and the blocks separately, by name.
func (s *Store) open(ctx context.Context, name string, offset, length int64) (*object, error) {
	f, err := withFailover(ctx, func() (*hdfs.FileReader, error) { return s.client.Open(s.at(name)) }, func(f *hdfs.FileReader) { _ = f.Close() })
	if err != nil {
		return nil, s.notAFolder(ctx, path.Dir(name), err)
	}
	o := &object{s: s, ctx: ctx, name: name, file: f}
	if f.Stat().IsDir() {
		return nil, errors.Join(os.ErrNotExist, f.Close())
	}
	size := f.Stat().Size()
	o.left = max(0, size-offset)
	if length >= 0 {
		o.left = min(o.left, length)
	}
	if o.left == 0 {
		return o, nil
	}
	if _, err := f.Seek(offset, io.SeekStart); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	rerr := o.more()
	now, err := s.file(ctx, name)
	switch {
	case err == nil && fileID(now) != fileID(f.Stat()):
		err = errReplaced
	case err == nil:
		err = rerr
	}
	if err != nil {
		_ = f.Close()
		return nil, err
	}
	return o, nil
}

func fileID(info os.FileInfo) uint64 {
	if status, ok := info.Sys().(*hdfs.FileStatus); ok {
		return status.GetFileId()
	}
	return 0
}

// object is an open object.
type object struct {
	s    *Store
	ctx  context.Context
	name string
	file *hdfs.FileReader
	buf  []byte // read, not yet returned
	left int64  // bytes to return, including buf
	err  error
}

// more reads the next bytes into a buffer. After a canceled read it uses a new one, as the old one
// may still be written to.
func (o *object) more() error {
	buf := o.buf[:cap(o.buf)]
	if len(buf) == 0 {
		buf = make([]byte, chunk)
	}
	n, err := interrupt.Call(o.ctx, func() (int, error) { return io.ReadFull(o.file, buf[:min(int64(len(buf)), o.left)]) }, nil)
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		err = fmt.Errorf("connection lost %d bytes before the end: %w", o.left, io.ErrUnexpectedEOF)
	}
	if err != nil {
		o.buf = nil
		return err
	}
	o.buf = buf[:n]
	return nil
}

func (o *object) Read(p []byte) (int, error) {
	if o.err != nil || len(p) == 0 {
		return 0, o.err
	}
	if o.left == 0 {
		o.err = io.EOF
		return 0, io.EOF
	}
	err := o.ctx.Err()
	if err == nil && len(o.buf) == 0 {
		err = o.more()
	}
	if err != nil {
		o.err = o.s.fail(o.ctx, "get", o.name, err)
		return 0, o.err
	}
	n := copy(p, o.buf)
	o.left -= int64(n)
	o.buf = o.buf[n:]
	if len(o.buf) == 0 {
		o.buf = nil
	}
	return n, nil
}

func (o *object) Close() error {
	if o.err == nil {
		o.err = errors.New("the reader is closed")
	}
	return o.file.Close()
}

// List implements storage.Store. It reads only the directories that can contain names of the page.
func (s *Store) List(ctx context.Context, prefix, after string, limit int) (storage.Page, error) {
	folders := tree.Folders{Read: s.entries, Hidden: func(name string) bool { return s.check(context.Background(), name) != nil }}
	page, err := folders.List(ctx, prefix, after, limit)
	return page, s.fail(ctx, "list", prefix, err)
}

func (s *Store) entries(ctx context.Context, dir string) ([]fs.DirEntry, error) {
	infos, err := s.readDir(ctx, dir)
	if notExist(err) {
		return nil, nil
	}
	entries := make([]fs.DirEntry, len(infos))
	for i, info := range infos {
		entries[i] = fs.FileInfoToDirEntry(info)
	}
	return entries, err
}
