package oss

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"seikan/storage"
	"seikan/storage/storagetest"
)

// openAt opens a store with only these keys.
func openAt(t testing.TB, keys map[string]string, folder string) *Store {
	t.Helper()
	c, v := Parse(keys, folder)
	for _, err := range v.Errors() {
		t.Fatal(err)
	}
	s, err := Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestWrongResponsesAreRejected(t *testing.T) {
	t.Parallel()
	storagetest.WrongResponses(t, func(t *testing.T, server string) storage.Store {
		return openAt(t, map[string]string{keyBucket: "bucket", keyEndpoint: server, keyAccess: "a", keySecret: "s", keyRegion: "r"}, "")
	})
}

func TestAPageOfAnyTypeIsNoListing(t *testing.T) {
	t.Parallel()
	for kind, page := range map[string]string{"application/xml": "<status>ok</status>", "text/plain": "<p>Please log in</p>", "image/gif": ""} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", kind)
			fmt.Fprint(w, page)
		}))
		defer server.Close()
		s := openAt(t, map[string]string{keyBucket: "bucket", keyEndpoint: server.URL, keyAccess: "a", keySecret: "s", keyRegion: "r"}, "")
		if listed, err := s.List(storagetest.Impatient(t.Context()), "", "", 1); err == nil {
			t.Errorf("a page of type %s is read as the listing %v", kind, listed)
		}
	}
}

func TestAListingWithoutXMLIsNotRepeated(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") }))
	defer server.Close()
	s := openAt(t, map[string]string{keyBucket: "bucket", keyEndpoint: server.URL, keyAccess: "a", keySecret: "s", keyRegion: "r"}, "")
	if _, err := s.List(storagetest.Impatient(t.Context()), "", "", 1); !errors.Is(err, errForeign) {
		t.Errorf("the error is %v, want %v", err, errForeign)
	}
}
