//go:build files

package oss

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/storage"
	"seikan/storage/storagetest"
	"seikan/storage/transfer"
)

func uploads(t *testing.T, s *Store) (n int) {
	t.Helper()
	err := uploader{s}.Uploads(t.Context(), s.bucket.Root, func(string, string, time.Time) error {
		n++
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// begin starts an upload and leaves it unfinished.
func begin(ctx context.Context, s *Store, name string) error {
	_, err := uploader{s}.CreateUpload(ctx, transfer.Target{Key: s.bucket.Root + name, Writer: "test"})
	return err
}

func TestSweepRemovesOldUploadsOfThisFolder(t *testing.T) {
	t.Parallel()
	const many = 1100 // more than a page
	s, other := connect(t, nil), connect(t, nil)
	g, ctx := errgroup.WithContext(t.Context())
	g.SetLimit(16)
	for range many {
		g.Go(func() error { return begin(ctx, s, "a b%/ü") })
	}
	g.Go(func() error { return begin(ctx, other, "a") })
	if err := g.Wait(); err != nil {
		t.Fatal(err)
	}
	if err := s.Sweep(t.Context()); err != nil || uploads(t, s) != many {
		t.Errorf("%d of %d young uploads are left (%v)", uploads(t, s), many, err)
	}
	if err := s.bucket.SweepOlder(t.Context(), uploader{s}, -time.Hour); err != nil || uploads(t, s) != 0 || uploads(t, other) != 1 {
		t.Errorf("%d uploads are left, and %d in the other folder (%v)", uploads(t, s), uploads(t, other), err)
	}
	if err := errors.Join(other.bucket.SweepOlder(t.Context(), uploader{other}, -time.Hour), other.Close(), s.Close()); err != nil {
		t.Error(err)
	}
}

func TestMissingUploadIsNotReportedAsMissingObject(t *testing.T) {
	t.Parallel()
	s := connect(t, nil)
	part := strings.Repeat("x", 9<<20)
	_, err := s.Put(t.Context(), "a", io.MultiReader(strings.NewReader(part), reading(func() error { return s.bucket.SweepOlder(context.WithoutCancel(t.Context()), uploader{s}, -time.Hour) }), strings.NewReader(part)))
	storagetest.CheckRefusal(t, err, []string{"try again"})
	if errors.Is(err, storage.ErrNotExist) {
		t.Errorf("%v is ErrNotExist", err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}

type reading func() error

func (r reading) Read([]byte) (int, error) {
	if err := r(); err != nil {
		return 0, err
	}
	return 0, io.EOF
}
