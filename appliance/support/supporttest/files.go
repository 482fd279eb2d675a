// Package supporttest reads the bundles that package support writes.
package supporttest

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
)

// Files are those of the bundle at path, without the folder that they appear in.
func Files(t testing.TB, path string) map[string]string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	_, files := Unpacked(t, content)
	return files
}

// Unpacked are the files of a bundle with this content, and the one folder that all of them must be in.
func Unpacked(t testing.TB, content []byte) (folder string, files map[string]string) {
	t.Helper()
	z, err := gzip.NewReader(bytes.NewReader(content))
	if err != nil {
		t.Fatal(err)
	}
	files = map[string]string{}
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return folder, files
		}
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(r)
		if err != nil {
			t.Fatal(err)
		}
		in, name, _ := strings.Cut(h.Name, "/")
		if len(files) > 0 && in != folder {
			t.Errorf("%s is not in the folder %s", h.Name, folder)
		}
		folder, files[name] = in, string(text)
	}
}
