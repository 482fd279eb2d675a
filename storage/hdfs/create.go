package hdfs

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"os"
	"path"
	"time"

	"github.com/colinmarc/hdfs/v2"

	"seikan/storage"
)

// claimStale is the age after which the claim of another creator is considered abandoned.
const claimStale = 30 * time.Second

// Create implements storage.Store. The client's rename always replaces files, but never a directory
// that is not empty. So the finished object is in its own directory, and this directory is renamed
// to one that represents the name, the claim: only one of several creators succeeds. It then checks
// that the name is free and moves the object to its name. Breaking the claim of a dead creator
// deletes its object, so that it cannot succeed later. A concurrent Put to the same name may take
// effect before or after.
func (s *Store) Create(ctx context.Context, name string, r io.Reader) (storage.Info, error) {
	info, err := s.create(ctx, name, r)
	if err != nil {
		return storage.Info{}, s.fail(ctx, "create", name, err)
	}
	return info, nil
}

func (s *Store) create(ctx context.Context, name string, r io.Reader) (storage.Info, error) {
	if err := s.check(ctx, name); err != nil {
		return storage.Info{}, err
	}
	if err := s.free(ctx, name); err != nil { // avoids reading r if the name is taken
		return storage.Info{}, err
	}
	object := randomName()
	dir := path.Join(tempDir, object)
	sum := sha256.Sum256([]byte(name))
	claim := path.Join(tempDir, "claim-"+hex.EncodeToString(sum[:16]))
	defer s.discard(ctx, dir)
	if err := s.makeDir(ctx, dir); err != nil {
		return storage.Info{}, err
	}
	size, err := s.fill(ctx, path.Join(dir, object), r)
	if err != nil {
		return storage.Info{}, err
	}
	if err := s.claim(ctx, dir, claim, name); err != nil {
		return storage.Info{}, err
	}
	defer s.release(ctx, claim, object)
	if err := s.free(ctx, name); err != nil {
		return storage.Info{}, err
	}
	if err := s.publish(ctx, path.Join(claim, object), name); err != nil {
		return storage.Info{}, err
	}
	return storage.Info{Name: name, Size: size, ModTime: time.Now()}, nil
}

// free returns ErrExist if there is an object with this name.
func (s *Store) free(ctx context.Context, name string) error {
	info, err := s.lookup(ctx, name)
	switch {
	case err == nil && !info.IsDir():
		return os.ErrExist
	case err == nil || notExist(err):
		return nil
	}
	return err
}

// claim renames dir to claim. It waits while another creator has the claim.
func (s *Store) claim(ctx context.Context, dir, claim, name string) error {
	for wait := 10 * time.Millisecond; ; wait = min(2*wait, time.Second) {
		err := s.rename(ctx, dir, claim)
		var refused hdfs.Error
		if err == nil || (!errors.As(err, &refused) && !errors.Is(err, os.ErrExist)) {
			return err
		}
		held, lerr := s.readDir(ctx, claim)
		switch {
		case notExist(lerr) || (lerr == nil && len(held) == 0):
			continue // it was released meanwhile
		case lerr != nil:
			return errors.Join(err, lerr)
		}
		if err := s.free(ctx, name); err != nil {
			return err
		}
		if own, err := s.lookup(ctx, path.Join(dir, path.Base(dir))); err == nil && own.ModTime().Sub(held[0].ModTime())+wait > claimStale {
			if err := s.remove(ctx, path.Join(claim, held[0].Name())); err != nil && !notExist(err) {
				return err
			}
			continue
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(wait):
		}
	}
}

// release ends a claim. It removes the directory only if it is empty, since another creator may
// have the claim by now.
func (s *Store) release(ctx context.Context, claim, object string) {
	given := ctx.Err() != nil
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanup)
	end := func() {
		defer cancel()
		_ = s.remove(ctx, path.Join(claim, object)) // fails if it was published
		_ = s.remove(ctx, claim)
	}
	if given { // a canceled caller does not wait for the cleanup
		go end()
		return
	}
	end()
}
