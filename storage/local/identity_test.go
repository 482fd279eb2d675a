package local

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/storage"
)

// A store that knows its directory writes nothing below a mount point, and does not take what is missing there for deleted.
func TestOnlyTheExpectedFolderIsUsed(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	root := filepath.Join(dir, "root")
	away := filepath.Join(dir, "away")
	s, notes := told(t, root)
	put(t, s, "a", "x")
	id, err := s.Identify(t.Context())
	again, err2 := s.Identify(t.Context())
	if id == "" || again != id || errors.Join(err, err2) != nil {
		t.Fatalf("the identity is %q, then %q (%v, %v)", id, again, err, err2)
	}
	if page, err := s.List(t.Context(), "", "", 10); err != nil || len(page.Objects) != 1 {
		t.Errorf("%+v (%v)", page, err)
	}
	s.Expect(id)
	if err := errors.Join(os.Rename(root, away), os.Mkdir(root, 0o700)); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if _, err := s.Stat(t.Context(), "a"); !errors.Is(err, errOtherFolder) || errors.Is(err, storage.ErrNotExist) {
			t.Errorf("another directory: %v", err)
		}
		if _, err := s.Put(t.Context(), "b", strings.NewReader("x")); !errors.Is(err, errOtherFolder) {
			t.Errorf("another directory is written to: %v", err)
		}
	}
	if found, err := s.Identity(t.Context()); found != "" || err != nil {
		t.Errorf("another directory has the identity %q (%v)", found, err)
	}
	if err := errors.Join(os.RemoveAll(root), os.Rename(away, root)); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Stat(t.Context(), "a"); err != nil {
		t.Error(err)
	}
	if len(*notes) != 0 {
		t.Errorf("notices are %q", *notes)
	}
}

func TestADeletedFolderKeepsItsIdentity(t *testing.T) {
	t.Parallel()
	root := filepath.Join(t.TempDir(), "root")
	s, notes := told(t, root)
	id, err := s.Identify(t.Context())
	s.Expect(id)
	if err = errors.Join(err, os.RemoveAll(root)); err != nil {
		t.Fatal(err)
	}
	put(t, s, "a", "x")
	if found, err := s.Identity(t.Context()); found != id || err != nil || len(*notes) != 1 {
		t.Errorf("it is %q, not %q (%v), and notices are %q", found, id, err, *notes)
	}
}

// What is at the path while the mount is missing may be deleted, too. A new directory would then pass for the expected one.
func TestAnotherFolderIsNotCreatedAgain(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	root := filepath.Join(dir, "root")
	away := filepath.Join(dir, "away")
	s, _ := told(t, root)
	put(t, s, "a", "x")
	id, err := s.Identify(t.Context())
	if err = errors.Join(err, os.Rename(root, away), os.Mkdir(root, 0o700)); err != nil {
		t.Fatal(err)
	}
	s, _ = told(t, root)
	s.Expect(id)
	if err := os.RemoveAll(root); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Put(t.Context(), "b", strings.NewReader("x")); !errors.Is(err, errNoFolder) {
		t.Errorf("it is written to: %v", err)
	}
	if err := os.Rename(away, root); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Stat(t.Context(), "a"); err != nil {
		t.Error(err)
	}
}
