// Package upload keeps the files that people upload for a job in the checkpoint storage, where all nodes can read them.
package upload

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"strings"
	"time"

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
	unsafeInName = regexp.MustCompile(`[^\pL\pN.-]+`)
	validPath    = regexp.MustCompile(`^` + plugin.UploadPrefix + `(\w+)/[^/]+$`)
)

// Put stores a file of at most MaxBytes, and returns the path by which a LocalFile source reads it.
func (s *Store) Put(ctx context.Context, name string, content io.Reader) (string, error) {
	all, err := storage.All(ctx, s.Blobs, root)
	var total int64
	for _, o := range all {
		total += o.Size
	}
	if err != nil || total > maxTotal {
		return "", cmp.Or(err, ErrFull)
	}
	id := rand.Text()
	_, err = s.Blobs.Put(ctx, root+id, content)
	return plugin.UploadPrefix + id + "/" + cmp.Or(strings.TrimLeft(unsafeInName.ReplaceAllString(name, "_"), "._"), "file"), err
}

// Read is plugin.Job.ReadUpload.
func (s *Store) Read(ctx context.Context, path string) (data []byte, err error) {
	err = storage.ErrNotExist
	if validPath.MatchString(path) {
		data, err = storage.ReadAll(ctx, s.Blobs, root+validPath.FindStringSubmatch(path)[1])
	}
	if errors.Is(err, storage.ErrNotExist) {
		err = fmt.Errorf("%w; upload it again", fs.ErrNotExist)
	}
	return data, err
}

// Expire deletes the files that no job mentions.
func (s *Store) Expire(ctx context.Context, now time.Time, mentioned func(context.Context, string) (bool, error)) error {
	all, err := storage.All(ctx, s.Blobs, root)
	for _, o := range all {
		used := now.Sub(o.ModTime) < unusedFor
		if err == nil && !used {
			used, err = mentioned(ctx, strings.TrimPrefix(o.Name, root))
		}
		if err == nil && !used {
			err = s.Blobs.Delete(ctx, o.Name)
		}
	}
	return err
}
