package storagetest

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"seikan/storage"
)

func ranges(t *testing.T, s storage.Store) {
	put(t, s, "digits", "0123456789")
	put(t, s, "empty", "")
	for _, c := range []struct {
		name           string
		offset, length int64
		want           string
	}{
		{"digits", 0, -1, "0123456789"}, {"digits", 3, -1, "3456789"}, {"digits", 9, -1, "9"}, {"digits", 10, -1, ""},
		{"digits", 11, -1, ""}, {"digits", 1 << 40, -1, ""}, {"digits", 0, 0, ""}, {"digits", 4, 0, ""}, {"digits", 0, 1, "0"},
		{"digits", 2, 3, "234"}, {"digits", 8, 2, "89"}, {"digits", 8, 100, "89"}, {"digits", 10, 1, ""}, {"digits", 20, 5, ""},
		{"digits", 0, 1 << 40, "0123456789"}, {"empty", 0, -1, ""}, {"empty", 0, 5, ""}, {"empty", 5, 5, ""},
	} {
		if got := get(t, s, c.name, c.offset, c.length); got != c.want {
			t.Errorf("%s from %d, %d bytes: %q, want %q", c.name, c.offset, c.length, got, c.want)
		}
	}
	if _, err := s.Get(t.Context(), "digits", -1, 1); err == nil {
		t.Error("a negative offset is taken")
	}
}

func deleteRemoves(t *testing.T, s storage.Store) {
	all := []string{"a", "b/1", "b/2", "b/c/3", "keep", "b/c/keep"}
	for _, name := range all {
		put(t, s, name, name)
	}
	if err := s.Delete(t.Context()); err != nil {
		t.Errorf("delete of nothing: %v", err)
	}
	if err := s.Delete(t.Context(), "a", "b/1", "missing", "b/2", "b/c/3", "a"); err != nil {
		t.Errorf("delete: %v", err)
	}
	if got := names(t, s, "", 10); !slices.Equal(got, []string{"b/c/keep", "keep"}) {
		t.Errorf("objects are %q", got)
	}
	put(t, s, "b/1", "again")
	if got := get(t, s, "b/1", 0, -1); got != "again" {
		t.Errorf("got %q", got)
	}
}

func cancelled(t *testing.T, s storage.Store) {
	put(t, s, "old", strings.Repeat("o", 1<<20))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := s.Put(ctx, "new", strings.NewReader("x"))
	want(t, "put", err, context.Canceled)
	if _, err = s.Create(ctx, "new", strings.NewReader("x")); !errors.Is(err, storage.ErrNotSupported) {
		want(t, "create", err, context.Canceled)
	}
	_, err = s.Get(ctx, "old", 0, -1)
	want(t, "get", err, context.Canceled)
	_, err = s.Stat(ctx, "old")
	want(t, "stat", err, context.Canceled)
	_, err = s.List(ctx, "", "", 10)
	want(t, "list", err, context.Canceled)
	want(t, "delete", s.Delete(ctx, "old"), context.Canceled)

	for _, name := range []string{"old", "new"} { // in the middle of a write
		ctx, cancel := context.WithCancel(t.Context())
		_, err := s.Put(ctx, name, &cancelling{left: 64, cancel: cancel})
		want(t, "put that is cancelled in the middle", err, context.Canceled)
	}
	if got := get(t, s, "old", 0, -1); len(got) != 1<<20 {
		t.Errorf("a cancelled write left %d bytes", len(got))
	}
	if got := names(t, s, "", 10); !slices.Equal(got, []string{"old"}) {
		t.Errorf("objects are %q", got)
	}

	ctx, cancel = context.WithCancel(t.Context()) // in the middle of a read
	r, err := s.Get(ctx, "old", 0, -1)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadFull(r, make([]byte, 10)); err != nil {
		t.Fatal(err)
	}
	cancel()
	if n, err := io.Copy(io.Discard, r); err == nil && n != 1<<20-10 {
		t.Errorf("a cancelled read ends after %d bytes as if that were all", n)
	}
	_ = r.Close()
}

// cancelling returns blocks of 64 KiB and cancels the context half-way.
type cancelling struct {
	left   int
	cancel context.CancelFunc
}

func (c *cancelling) Read(p []byte) (int, error) {
	c.left--
	if c.left == 32 {
		c.cancel()
	}
	if c.left < 0 {
		return 0, io.EOF
	}
	return min(len(p), 64<<10), nil
}
