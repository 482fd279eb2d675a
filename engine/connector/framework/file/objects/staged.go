package objects

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"golang.org/x/sync/errgroup"

	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/storage/transfer"
)

// An object store cannot rename. A staged file is a multipart upload to its final key, of which all parts are written but
// which is not complete. A small object at the path of the staged file remembers it. Rename completes the upload, which
// takes the same time for any size, and RemoveAll aborts it, so that a late Rename of an old attempt has no effect.
//
// A file smaller than one part is an ordinary object at its staged path, if the store can copy it. An interrupted copy can be
// repeated, while MinIO destroys an upload whose client dies at the moment of completing it. In a store that cannot abort
// an upload, files of all sizes are staged in this way: a late copy fails because its source is gone.

// stagedSuffix ends the names of the objects that remember uploads.
const stagedSuffix = ".seikan-upload"

// pending is the content of such an object.
type pending struct {
	Key    string   `json:"key"`
	Writer string   `json:"writer"`
	Upload string   `json:"upload"`
	Parts  []string `json:"parts,omitempty"`  // their ETags. None as long as the file is being written
	Copied bool     `json:"copied,omitempty"` // it is moved by CopyNew, so the target does not get Writer
}

// Stage implements file.Stager.
func (s *System) Stage(ctx context.Context, path, final string) (file.Handle, error) {
	if _, copies := s.bucket.Client().(transfer.StagingCopier); copies {
		u := s.upload(ctx, key(path))
		u.needsSync = true
		return u, nil
	}
	u := s.upload(ctx, key(final))
	u.needsSync = true
	u.staged = key(path) + stagedSuffix
	return u, nil
}

// remember writes the object for a staged file.
func (s *System) remember(ctx context.Context, name string, p pending) error {
	text, err := json.Marshal(p)
	if err == nil {
		_, err = s.bucket.Put(ctx, name, bytes.NewReader(text))
	}
	return s.wrap(err)
}

// recall reads it. ok is false if there is none.
func (s *System) recall(ctx context.Context, name string) (p pending, ok bool, err error) {
	r, err := s.bucket.Get(ctx, name, 0, -1)
	if s.absent(ctx, name, err) {
		return p, false, nil
	}
	if err != nil {
		return p, false, s.wrap(err)
	}
	text, err := io.ReadAll(r)
	if err = errors.Join(err, r.Close()); err != nil {
		return p, false, s.wrap(err)
	}
	if err := json.Unmarshal(text, &p); err != nil {
		return p, false, fmt.Errorf("read %s, which describes a file that is not published yet: %w", name, err)
	}
	return p, true, nil
}

// publish makes a staged file visible. found is false if there is none at that path.
func (s *System) publish(ctx context.Context, from, to string) (found bool, err error) {
	p, found, err := s.recall(ctx, key(from)+stagedSuffix)
	if err != nil || !found {
		return false, err
	}
	if p.Key != key(to) || p.Parts == nil {
		return true, fmt.Errorf("%s is to be published as %s, not as %s, or is not complete", from, p.Key, to)
	}
	client := s.bucket.Client()
	err = transfer.Publish(ctx, client, transfer.Target{Key: p.Key, Writer: p.Writer}, p.Upload, p.Parts)
	if client.IsNoUpload(err) {
		return true, retry.Permanent(advice.Errorf("publish %s: the store no longer has its upload, "+
			"so its rows are missing from the target; run the job again from the start, "+
			"and check whether a lifecycle rule of the bucket aborts uploads too early: %w", to, err))
	}
	if err != nil {
		return true, s.wrap(s.bucket.Fail(ctx, "put", p.Key, err))
	}
	return true, s.release(ctx, key(from)+stagedSuffix)
}

func (s *System) abort(ctx context.Context, p pending) error {
	client := s.bucket.Client()
	ctx, cancel := context.WithTimeout(ctx, transfer.RequestTimeout)
	defer cancel()
	if err := client.AbortUpload(ctx, p.Key, p.Upload); err != nil && !client.IsNoUpload(err) {
		return s.wrap(s.bucket.Fail(ctx, "delete", p.Key, err))
	}
	return nil
}

// RemoveAll implements file.System. It aborts the uploads of staged files.
func (s *System) RemoveAll(ctx context.Context, path string) error {
	name := key(path)
	if name == "" {
		return &fs.PathError{Op: "remove", Path: path, Err: fs.ErrInvalid}
	}
	if err := s.removeKeys(ctx, []string{name, name + stagedSuffix}); err != nil {
		return err
	}
	err := s.bucket.Scan(ctx, transfer.Scan{Prefix: name + "/"}, func(page []transfer.Entry) (bool, error) {
		names := make([]string, len(page))
		for i, e := range page {
			names[i] = e.Name
		}
		return true, s.removeKeys(ctx, names)
	})
	return s.wrap(err)
}

// RemoveEach implements file.Remover, with a thousand files per request.
func (s *System) RemoveEach(ctx context.Context, entries []file.Info) error {
	var names []string
	for _, e := range entries {
		if !e.Dir {
			names = append(names, key(e.Path))
		} else if err := s.RemoveAll(ctx, e.Path); err != nil {
			return err
		}
	}
	return s.removeKeys(ctx, names)
}

func (s *System) removeKeys(ctx context.Context, names []string) error {
	if len(names) == 0 {
		return nil
	}
	group, gctx := errgroup.WithContext(ctx)
	group.SetLimit(sendingAtOnce)
	for _, name := range names {
		if strings.HasSuffix(name, stagedSuffix) {
			group.Go(func() error {
				p, found, err := s.recall(gctx, name)
				if found && err == nil {
					err = s.abort(gctx, p)
				}
				return err
			})
		}
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return s.wrap(s.bucket.DeleteKeys(ctx, names))
}
