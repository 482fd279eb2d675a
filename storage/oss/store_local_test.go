package oss

import (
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
