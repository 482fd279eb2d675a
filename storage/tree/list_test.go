package tree

import (
	"context"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// A directory counts as its name with a slash, so that a-b comes before a/b, as in a store with
// flat names.
func TestListIsInByteOrder(t *testing.T) {
	t.Parallel()
	files := fstest.MapFS{}
	want := []string{"a-b", "a/b", "a/c/d", "a/c0", "a0", "b"}
	for _, name := range append(want, "hidden/x") {
		files[name] = &fstest.MapFile{}
	}
	read := 0
	folders := Folders{
		Read: func(_ context.Context, dir string) ([]fs.DirEntry, error) {
			read++
			return fs.ReadDir(files, dir)
		},
		Hidden: func(name string) bool { return strings.HasPrefix(name, "hidden") },
	}
	for limit := 1; limit <= len(want); limit++ {
		var got []string
		for after := ""; ; {
			page, err := folders.List(t.Context(), "", after, limit)
			if err != nil {
				t.Fatal(err)
			}
			for _, o := range page.Objects {
				got = append(got, o.Name)
			}
			after = page.Next
			if after == "" {
				break
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("in pages of %d: %v, want %v", limit, got, want)
		}
	}
	read = 0
	if page, err := folders.List(t.Context(), "a/c/", "", 0); err != nil || len(page.Objects) != 1 || read != 1 {
		t.Errorf("below a/c: %v, %v, %d folders read; want one object and one folder", page, err, read)
	}
}
