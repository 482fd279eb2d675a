//go:build files

package azure

import (
	"errors"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/blobs"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/storage"
	"seikan/storage/storagetest"
	"seikan/storage/transfer"
)

func TestConformance(t *testing.T) {
	t.Parallel()
	storagetest.RunOnSlowServer(t, func(t *testing.T) storage.Store { return connect(t, blobs.SharedAzure(t).Keys()) })
}

func TestRetries(t *testing.T) {
	t.Parallel()
	a := blobs.SharedAzure(t)
	storagetest.Retries(t, "http://"+a.Addr, func(t *testing.T, proxy string) storage.Store {
		return connect(t, a.Keys(), KeyEndpoint, proxy+"/"+a.Account)
	})
}

func TestWriteSurvivesLostResponse(t *testing.T) {
	t.Parallel()
	a := blobs.SharedAzure(t)
	last := func(r *http.Request) bool { return r.Method == http.MethodPut && !r.URL.Query().Has("blockid") }
	storagetest.LostResponses(t, "http://"+a.Addr, last, func(t *testing.T, proxy string) storage.Store {
		return connect(t, a.Keys(), KeyEndpoint, proxy+"/"+a.Account)
	})
}

func TestWrongResponsesAreRejected(t *testing.T) {
	t.Parallel()
	storagetest.WrongResponses(t, func(t *testing.T, server string) storage.Store {
		return connect(t, blobs.SharedAzure(t).Keys(), KeyEndpoint, server)
	})
}

func TestServerKilledDuringPut(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	server := parts.Own(t, "azurite", blobs.Durable)
	s := connect(t, blobs.AzureOf(server.Env).Keys())
	storagetest.KilledServer(t, server, func(*testing.T) storage.Store { return s })
}

func put(t *testing.T, s *Store, names ...string) {
	t.Helper()
	for _, name := range names {
		_, err := s.Put(t.Context(), name, strings.NewReader(name))
		must(t, err)
	}
}

func TestOnlyOneOfTwoUploadsCreatesABlob(t *testing.T) {
	t.Parallel()
	s := connect(t, blobs.SharedAzure(t).Keys())
	var uploads []transfer.Object
	for _, writer := range []string{"first", "second"} {
		o := s.bucket.Object(s.bucket.Root+"a", writer, true)
		must(t, errors.Join(o.Begin(t.Context()), o.Part(t.Context(), 1, []byte(writer))))
		uploads = append(uploads, o)
	}
	must(t, uploads[0].Complete(t.Context(), 1))
	err := uploads[1].Complete(t.Context(), 1)
	if got, _ := storage.ReadAll(t.Context(), s, "a"); string(got) != "first" || !errors.Is(err, storage.ErrExist) {
		t.Errorf("%q, %v", got, err)
	}
}

func TestSweepDeletesOnlyEmptyDirectoriesOfCheckpoints(t *testing.T) {
	t.Parallel()
	a := blobs.SharedAzure(t).WithHierarchy(t)
	paged := connect(t, a.Behind(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("prefix") {
			r.URL.RawQuery += "&maxresults=2"
		}
		a.Forward(w, r)
	}).Keys())
	unpaged := paged.c
	unpaged.Endpoint = a.Endpoint
	s, err := Open(t.Context(), unpaged)
	must(t, err)
	put(t, s, "seikan/1/a/x", "seikan/2/y", "other/z")
	must(t, errors.Join(s.Delete(t.Context(), "seikan/1/a/x", "other/z"), s.Sweep(t.Context())))
	var left []string
	must(t, paged.Scan(t.Context(), transfer.Scan{}, func(page []transfer.Entry) (bool, error) {
		for _, e := range page {
			left = append(left, e.Name)
		}
		return true, nil
	}))
	if !slices.Equal(left, []string{"seikan/2/y", "other/", "seikan/", "seikan/2/"}) {
		t.Errorf("%q are left", left)
	}
}

// Azurite copies at once, so a proxy reports the states of a copy in the background.
func TestBackgroundCopyIsAwaitedAndNeverRepeated(t *testing.T) {
	t.Parallel()
	const (
		copyStatusHeader = "X-Ms-Copy-Status"
		copyPending      = "pending"
		copySucceeded    = "success"
	)
	for _, outcome := range []string{copySucceeded, "failed"} {
		a := blobs.SharedAzure(t)
		var copies, looks atomic.Int64
		s := connect(t, a.Behind(t, func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("X-Ms-Copy-Source") != "" {
				copies.Add(1)
			}
			answer := httptest.NewRecorder()
			a.Forward(answer, r)
			maps.Copy(w.Header(), answer.Header())
			if w.Header().Get(copyStatusHeader) != "" {
				w.Header().Set(copyStatusHeader, []string{copyPending, copyPending, outcome}[min(looks.Add(1)-1, 2)])
			}
			w.WriteHeader(answer.Code)
		}).Keys())
		put(t, s, "from")
		move := func() error { return uploader{s}.CopyObject(t.Context(), s.bucket.Root+"from", s.bucket.Root+"to") }
		err := move()
		if err == nil {
			err = move()
		}
		target, statErr := s.properties(t.Context(), s.bucket.Root+"to")
		must(t, statErr)
		if succeeds := outcome == copySucceeded; (err == nil) != succeeds || (target.ETag != nil) != succeeds || copies.Load() != 1 {
			t.Errorf("%s: %d copies, target %v, error %v", outcome, copies.Load(), target, err)
		}
	}
}

func TestCopyNewTellsItsOwnCopyFromAnotherBlob(t *testing.T) {
	t.Parallel()
	s := connect(t, blobs.SharedAzure(t).Keys())
	const odd = "a+b %2F?#ü"
	put(t, s, odd, "other")
	copyNew := func(from string) error {
		return uploader{s}.CopyNew(t.Context(), s.bucket.Root+from, s.bucket.Root+"to")
	}
	must(t, errors.Join(copyNew(odd), copyNew(odd)))
	err := copyNew("other")
	if got, _ := storage.ReadAll(t.Context(), s, "to"); string(got) != odd || !errors.Is(err, storage.ErrExist) {
		t.Errorf("the target has %q, and the error is %v", got, err)
	}
}

func TestOnlyOneLakeHasWorkspacesAsContainers(t *testing.T) {
	for authority, valid := range map[string]bool{"My_Workspace@onelake.dfs.fabric.microsoft.com": true,
		"a?b@onelake.dfs.fabric.microsoft.com": false, "My_Workspace@account.dfs.core.windows.net": false} {
		if _, v := Parse(Locate(authority), ""); (v.Errors() == nil) != valid {
			t.Errorf("%s has the errors %v", authority, v.Errors())
		}
	}
}

// tryOpen opens a store in a new folder; change has pairs of a key and a value.
func tryOpen(t *testing.T, keys map[string]string, change ...string) (*Store, error) {
	for pair := range slices.Chunk(change, 2) {
		keys[pair[0]] = pair[1]
	}
	c, v := Parse(keys, storagetest.Folder())
	if err := errors.Join(v.Errors()...); err != nil {
		return nil, err
	}
	return Open(t.Context(), c)
}

func connect(t *testing.T, keys map[string]string, change ...string) *Store {
	t.Helper()
	s, err := tryOpen(t, keys, change...)
	must(t, err)
	return s
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
