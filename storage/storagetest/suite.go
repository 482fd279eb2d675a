// Package storagetest is the conformance suite of blob storages, with an implementation in memory.
package storagetest

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"

	"seikan/storage"
)

// Run tests every promise of storage.Store. open returns a store without objects; the suite closes
// it.
func Run(t *testing.T, open func(t *testing.T) storage.Store) { run(t, testing.Short(), open) }

// RunSmall is Run with fewer and smaller objects, like go test -short, for another configuration of
// the same server.
func RunSmall(t *testing.T, open func(t *testing.T) storage.Store) { run(t, true, open) }

// RunOnSlowServer is RunSmall, and Run in a release check.
func RunOnSlowServer(t *testing.T, open func(t *testing.T) storage.Store) {
	run(t, testing.Short() || !seeds.ReleaseCheck(), open)
}

func run(t *testing.T, small bool, open func(t *testing.T) storage.Store) {
	objects, size := 1200, int64(64<<20+12345) // servers list 1,000 at a time
	switch {
	case small:
		objects, size = 100, 6<<20+12345
	case seeds.Soak():
		objects = 10_000
	}
	for _, c := range []struct {
		name string
		test func(*testing.T, storage.Store)
	}{
		{"WhatIsPutComesBack", whatIsPut},
		{"PutReplaces", putReplaces},
		{"ReadersSeeOldOrNewWhole", oldOrNew},
		{"FailedWriteLeavesWhatWas", failedWrite},
		{"CreateRefusesATakenName", createTaken},
		{"OneOfRacingCreatorsWins", racingCreators},
		{"OneOfRacingPutsStaysWhole", racingPuts},
		{"RangesYieldWhatThereIs", ranges},
		{"FreeNamesDoNotExist", freeNames},
		{"DeleteRemovesAll", deleteRemoves},
		{"ListIsInByteOrderAndPaged", func(t *testing.T, s storage.Store) { listPaged(t, s, objects) }},
		{"PrefixIsAStringNotAFolder", prefixes},
		{"OddNamesAreNames", oddNames},
		{"WrongNamesAreRefused", wrongNames},
		{"CancelledContextStopsEverything", cancelled},
		{"BigObjectIsStreamed", func(t *testing.T, s storage.Store) { bigObject(t, s, size) }},
		{"ManyWritersLoseNothing", manyWriters},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := open(t)
			t.Cleanup(func() {
				if err := s.Close(); err != nil {
					t.Errorf("close: %v", err)
				}
			})
			c.test(t, s)
		})
	}
}

func put(t *testing.T, s storage.Store, name, content string) storage.Info {
	t.Helper()
	info, err := s.Put(t.Context(), name, strings.NewReader(content))
	if err != nil {
		t.Fatal(err)
	}
	return info
}

func get(t *testing.T, s storage.Store, name string, offset, length int64) string {
	t.Helper()
	content, err := read(t.Context(), s, name, offset, length)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func read(ctx context.Context, s storage.Store, name string, offset, length int64) (string, error) {
	r, err := s.Get(ctx, name, offset, length)
	if err != nil {
		return "", err
	}
	b, err := io.ReadAll(r)
	return string(b), errors.Join(err, r.Close())
}

// names lists all names with a prefix, in pages.
func names(t *testing.T, s storage.Store, prefix string, limit int) []string {
	t.Helper()
	out := []string{}
	for after := ""; ; {
		page, err := s.List(t.Context(), prefix, after, limit)
		if err != nil {
			t.Fatal(err)
		}
		if len(page.Objects) > limit {
			t.Fatalf("a page of %d for a limit of %d", len(page.Objects), limit)
		}
		for _, o := range page.Objects {
			out = append(out, o.Name)
		}
		if page.Next == "" {
			return out
		}
		if page.Next <= after {
			t.Fatalf("a page after %q continues after %q", after, page.Next)
		}
		after = page.Next
	}
}

func want(t *testing.T, what string, err, target error) {
	t.Helper()
	if !errors.Is(err, target) {
		t.Errorf("%s: error is %v, want %v", what, err, target)
	}
	var e *storage.Error
	if !errors.As(err, &e) || e.Op == "" || e.Path == "" {
		t.Errorf("%s: %v is not a storage.Error with operation and path", what, err)
	}
}

// create skips the test if the store does not support Create.
func create(t *testing.T, s storage.Store, name, content string) (storage.Info, error) {
	t.Helper()
	info, err := s.Create(Impatient(t.Context()), name, strings.NewReader(content))
	if errors.Is(err, storage.ErrNotSupported) {
		t.Skipf("%v has no Create: %v", s, err)
	}
	return info, err
}
