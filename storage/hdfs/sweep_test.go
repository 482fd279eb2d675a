//go:build files

package hdfs

import (
	"path"
	"strings"
	"testing"
	"time"

	"seikan/storage/storagetest"
)

func TestOnlyStaleTemporaryFilesAreRemoved(t *testing.T) {
	t.Parallel()
	keys, folder := hadoop(t), storagetest.Folder()
	s := open(t, keys, folder)
	if _, err := s.Put(t.Context(), "object", strings.NewReader("x")); err != nil {
		t.Fatal(err)
	}
	stale, young := randomName(), randomName()
	old := time.Now().Add(-staleAfter - time.Hour)
	for _, name := range []string{stale, young, "seatunnel"} {
		if _, err := s.fill(t.Context(), path.Join(tempDir, name), strings.NewReader("x")); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{tempDir + "/" + stale, tempDir + "/seatunnel", "object"} {
		if err := s.client.Chtimes(s.at(name), old, old); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Sweep(t.Context()); err != nil {
		t.Fatal(err)
	}
	left, err := s.readDir(t.Context(), tempDir)
	if err != nil || len(left) != 2 || left[0].Name() != young || left[1].Name() != "seatunnel" { // the latter is a file sink's
		t.Errorf("temporary files are %v (%v)", left, err)
	}
	if _, err := s.Stat(t.Context(), "object"); err != nil {
		t.Error(err)
	}
	if err := s.removeAll(t.Context(), tempDir); err != nil {
		t.Fatal(err)
	}
	if err := s.Sweep(t.Context()); err != nil {
		t.Errorf("without the folder: %v", err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}
