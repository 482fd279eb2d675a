package objects

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"sync"

	"seikan/storage"
	"seikan/storage/transfer"
)

// CanRename implements file.Volumes. Files can be moved from any prefix that the account may list and write. The check starts and
// aborts an upload, so it creates no object. Errors other than a missing permission are left to the first write.
func (s *System) CanRename(ctx context.Context, from, _ string) (bool, error) {
	check, _ := s.writable.LoadOrStore(key(from), sync.OnceValue(func() error {
		ctx, cancel := context.WithTimeout(ctx, transfer.RequestTimeout)
		defer cancel()
		if _, err := s.hasFolder(ctx, key(from+"/seatunnel")); err != nil {
			return err
		}
		probe := key(from + "/seatunnel/" + rand.Text())
		id, err := s.bucket.Client().CreateUpload(ctx, transfer.Target{Key: probe})
		if err == nil {
			_ = s.abort(ctx, pending{Key: probe, Upload: id}) // an upload without parts takes no space
		}
		return s.wrap(s.bucket.Fail(ctx, "put", probe, err))
	}))
	err := check.(func() error)()
	if err != nil && !errors.Is(err, fs.ErrPermission) {
		s.writable.Delete(key(from))
		err = nil
	}
	return err == nil, err
}

// absent reports whether a request has failed because the object does not exist. An account that may list only some prefixes
// can be denied access instead.
func (s *System) absent(ctx context.Context, name string, err error) bool {
	if !errors.Is(s.wrap(err), fs.ErrPermission) {
		return errors.Is(err, storage.ErrNotExist)
	}
	listed := false
	err = s.bucket.Scan(ctx, transfer.Scan{Prefix: name, Probe: true}, func(page []transfer.Entry) (bool, error) {
		listed = len(page) > 0 && page[0].Name == name
		return len(page) == 0, nil
	})
	if errors.Is(s.wrap(err), fs.ErrPermission) { // the name may be the prefix to which the account is limited
		_, err = s.hasFolder(ctx, name)
	}
	return err == nil && !listed
}

// release deletes an object that a completed move no longer needs. Moves can be repeated, so it may stay if the account cannot delete.
func (s *System) release(ctx context.Context, name string) error {
	if err := s.wrap(s.bucket.Delete(ctx, name)); !errors.Is(err, fs.ErrPermission) {
		return err
	}
	return nil
}
