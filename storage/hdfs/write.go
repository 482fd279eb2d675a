package hdfs

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"io"
	"os"
	"path"
	"syscall"
	"time"

	"github.com/colinmarc/hdfs/v2"

	"seikan/engine/foundation/retry"
	"seikan/storage"
	"seikan/storage/interrupt"
)

// Put implements storage.Store.
func (s *Store) Put(ctx context.Context, name string, r io.Reader) (storage.Info, error) {
	err := s.check(ctx, name)
	var size int64
	if err == nil {
		temp := path.Join(tempDir, randomName())
		if size, err = s.fill(ctx, temp, r); err == nil {
			err = s.publish(ctx, temp, name)
		}
		if err != nil {
			s.discard(ctx, temp)
		}
	}
	if err != nil {
		return storage.Info{}, s.fail(ctx, "put", name, err)
	}
	return storage.Info{Name: name, Size: size, ModTime: time.Now()}, nil
}

// discard deletes what a failed write left, even if its context has ended. Then it runs in the
// background.
func (s *Store) discard(ctx context.Context, temp string) {
	remove := func() (any, error) { return nil, s.client.RemoveAll(s.at(temp)) } // if it fails, the next Open retries it
	if ctx.Err() != nil {
		go func() { _, _ = remove() }()
		return
	}
	ctx, cancel := context.WithTimeout(ctx, cleanup)
	defer cancel()
	_, _ = interrupt.Call(ctx, remove, nil)
}

// fill writes a temporary file. Its parent must exist.
func (s *Store) fill(ctx context.Context, temp string, r io.Reader) (size int64, err error) {
	create := func() (*hdfs.FileWriter, error) {
		return s.client.CreateFile(s.at(temp), s.replication, s.blockSize, s.fileMode)
	}
	abandon := func(f *hdfs.FileWriter) {
		_ = f.Close()
		_ = s.client.RemoveAll(s.at(temp))
	}
	f, err := withFailover(ctx, create, abandon)
	if errors.Is(err, os.ErrNotExist) { // the directory was deleted
		if err = s.makeDir(ctx, path.Dir(temp)); err == nil {
			f, err = withFailover(ctx, create, abandon)
		}
	}
	if err != nil {
		return 0, err
	}
	return s.pour(ctx, temp, f, 0, r, abandon)
}

// pour writes to an open file that already has size bytes, and returns the new size. After an error, abandon ends the file.
func (s *Store) pour(ctx context.Context, temp string, f *hdfs.FileWriter, size int64, r io.Reader, abandon func(*hdfs.FileWriter)) (int64, error) {
	before := size
	// The client cannot start a block until the NameNode knows the replicas of the one before
	// the last. So the file is closed after each block, which waits for that, and then appended to.
	next := func() (*hdfs.FileWriter, error) { return s.client.Append(s.at(temp)) }
	end := func() (any, error) { return nil, closeFile(f) }
	buf := make([]byte, chunk)
	for {
		if err := ctx.Err(); err != nil {
			go abandon(f)
			return 0, err
		}
		n, rerr := io.ReadFull(r, buf[:min(chunk, s.blockSize-size%s.blockSize)])
		if n > 0 {
			if size > before && size%s.blockSize == 0 {
				_, err := interrupt.Call(ctx, end, nil)
				if err != nil {
					go abandon(f)
					return 0, err
				}
				if f, err = withFailover(ctx, next, abandon); err != nil {
					return 0, err
				}
			}
			if _, err := interrupt.Call(ctx, func() (int, error) { return f.Write(buf[:n]) }, nil); err != nil {
				go abandon(f)
				return 0, err
			}
			size += int64(n)
		}
		if rerr == io.EOF || rerr == io.ErrUnexpectedEOF {
			break
		}
		if rerr != nil {
			_, _ = interrupt.Call(ctx, func() (any, error) { return nil, f.Close() }, nil)
			return 0, rerr
		}
	}
	_, err := interrupt.Call(ctx, end, nil)
	return size, err
}

// closeFile closes a file and waits until the NameNode knows enough replicas of the last block.
func closeFile(f *hdfs.FileWriter) error {
	policy := retry.Policy{First: 5 * time.Millisecond, Max: time.Minute, Attempts: 13, Retryable: hdfs.IsErrReplicating} // 20 seconds in all
	return policy.Do(context.Background(), f.Close)
}

// raceAttempts limits the attempts of an operation that concurrent writers keep undoing.
const raceAttempts = 21

// publish renames the finished file. A concurrent Delete may remove its directory because it is
// empty; then publish creates it again.
func (s *Store) publish(ctx context.Context, temp, name string) error {
	dir := path.Dir(name)
	var dirMissing bool
	var dirErr error
	policy := retry.Policy{Attempts: raceAttempts, Interrupted: retry.ContextError}
	err := policy.While(ctx, func() (bool, error) {
		if dirMissing {
			if dirErr = s.notAFolder(ctx, dir, s.makeDir(ctx, dir)); dirErr != nil {
				return false, dirErr
			}
		}
		err := s.notAFolder(ctx, dir, s.rename(ctx, temp, name))
		dirMissing = errors.Is(err, os.ErrNotExist)
		return dirMissing, err
	})
	if err == nil || dirErr != nil {
		return err
	}
	if info, statErr := s.lookup(ctx, name); statErr == nil && info.IsDir() {
		return syscall.EISDIR
	}
	return err
}

func randomName() string {
	var b [12]byte
	_, _ = rand.Read(b[:])
	return hex.EncodeToString(b[:])
}
