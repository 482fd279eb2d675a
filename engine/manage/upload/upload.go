// Package upload keeps the files that people upload for a job in the checkpoint storage, where all nodes can read them.
//
// Start with Store.Put. The name that a user gives to a file never becomes part of a name in the storage.
package upload

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin"
	"seikan/storage"
)

const (
	// MaxBytes limits a file, which its readers hold in memory.
	MaxBytes = 64 << 20
	// maxTotal limits all files, because checkpoints need the space.
	maxTotal = 4 << 30
	// unusedFor is how long a file waits for its job.
	unusedFor = 2 * time.Hour
	root      = "seikan-uploads/"
)

// ErrFull indicates that there is no space for another upload.
var ErrFull = fmt.Errorf("uploaded files take %d GiB; they are removed when their jobs expire", maxTotal>>30)

// Store has the uploads of a cluster.
type Store struct{ Blobs storage.Store }

var (
	unsafeInName = lazyregexp.New(`[^\pL\pN.-]+`)
	objectName   = lazyregexp.New(`^` + root + `[A-Z2-7]{26,}$`) // see rand.Text
	validPath    = lazyregexp.New(`^` + plugin.UploadPrefix + `(\w+)/[^/]+$`)
)

// Put stores a file of at most MaxBytes, and returns the path by which a LocalFile source reads it.
func (s *Store) Put(ctx context.Context, name string, content io.Reader) (string, error) {
	all, err := storage.All(ctx, s.Blobs, root)
	if err != nil {
		return "", err
	}
	var total int64
	for _, o := range all {
		total += o.Size
	}
	if total > maxTotal {
		return "", ErrFull
	}
	id := rand.Text()
	_, err = s.Blobs.Put(ctx, root+id, content)
	return plugin.UploadPrefix + id + "/" + safeName(name), err
}

// safeName returns the name of a file without characters that have a meaning in paths and job files.
func safeName(name string) string {
	name = unsafeInName.ReplaceAllString(name, "_")
	return cmp.Or(strings.TrimLeft(name, "._"), "file")
}

var errMissing = fmt.Errorf("%w; upload it again", fs.ErrNotExist)

// Read is plugin.Services.ReadUpload.
func (s *Store) Read(ctx context.Context, path string) ([]byte, error) {
	match := validPath.FindStringSubmatch(path)
	if match == nil {
		return nil, errMissing
	}
	data, err := storage.ReadAll(ctx, s.Blobs, root+match[1])
	if errors.Is(err, storage.ErrNotExist) {
		return nil, errMissing
	}
	return data, err
}

// Expire deletes the files that no job mentions.
func (s *Store) Expire(ctx context.Context, now time.Time, mentioned func(context.Context, string) (bool, error)) error {
	all, err := storage.All(ctx, s.Blobs, root)
	if err != nil {
		return err
	}
	for _, o := range all {
		if now.Sub(o.ModTime) < unusedFor || !objectName.MatchString(o.Name) {
			continue
		}
		used, err := mentioned(ctx, strings.TrimPrefix(o.Name, root))
		if err != nil {
			return err
		}
		if used {
			continue
		}
		if err := s.Blobs.Delete(ctx, o.Name); err != nil {
			return err
		}
	}
	return nil
}
