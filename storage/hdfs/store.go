package hdfs

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"strings"
	"syscall"
	"time"

	"github.com/colinmarc/hdfs/v2"

	"seikan/storage"
	"seikan/storage/interrupt"
)

const (
	// tempDir contains objects until they are complete. It is never listed.
	tempDir = ".seikan-tmp"
	// staleAfter is the age at which an unfinished object is considered abandoned.
	staleAfter = 24 * time.Hour
	chunk      = 256 << 10
	dirMode    = 0o750
	fileMode   = 0o640
	cleanup    = 30 * time.Second
)

// Store implements storage.Store. An object becomes visible by a rename, which is atomic in HDFS.
// An object and a directory cannot have the same name, and names must not contain a colon.
type Store struct {
	c           Config
	client      *hdfs.Client
	replication int
	blockSize   int64
	dirMode     os.FileMode
	fileMode    os.FileMode
}

// Open connects, creates the directory, and deletes unfinished objects older than a day.
func Open(ctx context.Context, c Config) (*Store, error) {
	s := &Store{c: c, dirMode: dirMode, fileMode: fileMode}
	client, err := interrupt.Call(ctx, func() (*hdfs.Client, error) { return connect(c) }, func(c *hdfs.Client) { _ = c.Close() })
	if err != nil {
		return nil, s.fail(ctx, "open", "", err)
	}
	s.client = client
	if err := s.prepare(ctx); err != nil {
		err = s.fail(ctx, "open", "", err)
		_ = client.Close()
		return nil, err
	}
	return s, nil
}

func (s *Store) prepare(ctx context.Context) error {
	if err := s.defaults(); err != nil {
		return err
	}
	if err := s.makeDir(ctx, tempDir); err != nil {
		return err
	}
	return s.sweep(ctx)
}

// defaults sets what the configuration leaves to the server.
func (s *Store) defaults() error {
	d, err := s.client.ServerDefaults()
	if err != nil {
		return err
	}
	s.replication, s.blockSize = d.Replication, d.BlockSize
	if s.c.Replication != 0 {
		s.replication = s.c.Replication
	}
	if s.c.BlockSize != 0 {
		s.blockSize = s.c.BlockSize
	}
	return nil
}

// Sweep deletes unfinished objects older than a day, left by writers that were killed.
func (s *Store) Sweep(ctx context.Context) error {
	return s.fail(ctx, "delete", tempDir, s.sweep(ctx))
}

func (s *Store) sweep(ctx context.Context) error {
	entries, err := s.readDir(ctx, tempDir)
	if notExist(err) {
		return nil // the directory was deleted
	}
	if err != nil {
		return err
	}
	for _, e := range entries {
		if time.Since(e.ModTime()) < staleAfter || !storage.IsUnfinished(e.Name()) {
			continue
		}
		if err := s.removeAll(ctx, path.Join(tempDir, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

// at is the path in HDFS of a name.
func (s *Store) at(name string) string { return path.Join(s.c.Root, name) }

func (s *Store) makeDir(ctx context.Context, name string) error {
	_, err := withFailover(ctx, func() (any, error) { return nil, s.client.MkdirAll(s.at(name), s.dirMode) }, nil)
	return err
}

func (s *Store) readDir(ctx context.Context, name string) ([]os.FileInfo, error) {
	entries, err := withFailover(ctx, func() ([]os.FileInfo, error) { return s.client.ReadDir(s.at(name)) }, nil)
	return entries, s.notAFolder(ctx, name, err)
}

func (s *Store) removeAll(ctx context.Context, name string) error {
	_, err := withFailover(ctx, func() (any, error) { return nil, s.client.RemoveAll(s.at(name)) }, nil)
	return err
}

// remove deletes a file or an empty directory.
func (s *Store) remove(ctx context.Context, name string) error {
	_, err := withFailover(ctx, func() (any, error) { return nil, s.client.Remove(s.at(name)) }, nil)
	return err
}

// rename is not retried after a lost response: the second one would not find its source.
func (s *Store) rename(ctx context.Context, from, to string) error {
	_, err := interrupt.Call(ctx, func() (any, error) { return nil, s.client.Rename(s.at(from), s.at(to)) }, nil)
	return err
}

func (s *Store) lookup(ctx context.Context, name string) (os.FileInfo, error) {
	info, err := s.stat(ctx, name)
	return info, s.notAFolder(ctx, path.Dir(name), err)
}

func (s *Store) stat(ctx context.Context, name string) (os.FileInfo, error) {
	return withFailover(ctx, func() (os.FileInfo, error) { return s.client.Stat(s.at(name)) }, nil)
}

// notAFolder returns ENOTDIR if dir, or a directory above it, is a file. HDFS may report that as a
// missing permission, and the client as an untyped error.
func (s *Store) notAFolder(ctx context.Context, dir string, err error) error {
	if err == nil || notExist(err) || (!errors.Is(err, os.ErrPermission) && !strings.Contains(err.Error(), "not a directory")) {
		return err
	}
	for ; dir != "."; dir = path.Dir(dir) {
		if info, serr := s.stat(ctx, dir); serr == nil {
			if !info.IsDir() {
				return syscall.ENOTDIR
			}
			break
		}
	}
	return err
}

// file returns an error for directories, as they are not objects.
func (s *Store) file(ctx context.Context, name string) (os.FileInfo, error) {
	info, err := s.lookup(ctx, name)
	if err == nil && info.IsDir() {
		err = os.ErrNotExist
	}
	return info, err
}

// Delete implements storage.Store. It also removes directories that become empty.
func (s *Store) Delete(ctx context.Context, names ...string) error {
	dirs := map[string]bool{}
	for _, name := range names {
		err := s.check(ctx, name)
		if err == nil {
			if _, err = s.file(ctx, name); err == nil {
				err = s.remove(ctx, name)
			}
			if notExist(err) {
				continue
			}
		}
		if err != nil {
			return s.fail(ctx, "delete", name, err)
		}
		dirs[path.Dir(name)] = true
	}
	for dir := range dirs {
		for dir != "." && s.remove(ctx, dir) == nil { // fails if it is not empty
			dir = path.Dir(dir)
		}
	}
	return s.fail(ctx, "delete", "", ctx.Err())
}

// Stat implements storage.Store.
func (s *Store) Stat(ctx context.Context, name string) (storage.Info, error) {
	err := s.check(ctx, name)
	if err == nil {
		var info os.FileInfo
		if info, err = s.file(ctx, name); err == nil {
			return storage.Info{Name: name, Size: info.Size(), ModTime: info.ModTime()}, nil
		}
	}
	return storage.Info{}, s.fail(ctx, "stat", name, err)
}

// String is the directory as a URL.
func (s *Store) String() string { return "hdfs://" + s.c.Name + s.c.Root }

// Close closes the connection.
func (s *Store) Close() error { return s.client.Close() }

// check validates a name before any operation on it.
func (s *Store) check(ctx context.Context, name string) error {
	if err := storage.CheckName(name); err != nil {
		return err
	}
	if reserved(name) {
		return fmt.Errorf("%w: %s is reserved", storage.ErrName, tempDir)
	}
	if strings.Contains(name, ":") {
		return fmt.Errorf("%w: HDFS does not allow colons", storage.ErrName)
	}
	return ctx.Err()
}

func reserved(name string) bool { return name == tempDir || strings.HasPrefix(name, tempDir+"/") }
