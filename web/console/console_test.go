package console

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/fstest"
)

func compressed(text string) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = io.WriteString(w, text)
	_ = w.Close()
	return b.Bytes()
}

func TestFiles(t *testing.T) {
	h := handler(fstest.MapFS{
		"index.html":         {Data: []byte("page")},
		"logo.svg":           {Data: []byte("<svg/>")},
		"assets/app-1.js.gz": {Data: compressed("script")},
		"assets/style-1.css": {Data: []byte("style")},
	})
	for _, c := range []struct{ path, accept, status, body, encoding, kind, cache string }{
		{"/console/", "", "200", "page", "", "text/html", "no-cache"},
		{"/console/jobs/118", "br", "200", "page", "", "text/html", "no-cache"},
		{"/console/logo.svg", "", "200", "<svg/>", "", "image/svg+xml", "no-cache"},
		{"/console/assets/style-1.css", "gzip", "200", "style", "", "text/css", "immutable"},
		{"/console/assets/app-1.js", "gzip, deflate, br", "200", string(compressed("script")), "gzip", "text/javascript", "immutable"},
		{"/console/assets/app-1.js", "gzip, br;q=0", "200", string(compressed("script")), "gzip", "text/javascript", "immutable"},
		{"/console/assets/app-1.js", "br, gzip;q=0", "200", "script", "", "text/javascript", "immutable"},
		{"/console/assets/app-1.js", "", "200", "script", "", "text/javascript", "immutable"},
		{"/console/assets/app-0.js", "br", "404", "404 page not found\n", "", "text/plain", "no-cache"},
	} {
		r := httptest.NewRequest("GET", c.path, nil)
		r.Header.Set("Accept-Encoding", c.accept)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		got := w.Header()
		if fmt.Sprint(w.Code) != c.status || w.Body.String() != c.body || got.Get("Content-Encoding") != c.encoding ||
			!strings.HasPrefix(got.Get("Content-Type"), c.kind) || !strings.Contains(got.Get("Cache-Control"), c.cache) {
			t.Errorf("GET %s, accepting %q: %d %q, %v", c.path, c.accept, w.Code, w.Body, got)
		}
	}
}

// What is embedded must be what the build's checksums say, however it was compressed.
func TestEmbeddedFilesAreThoseOfTheBuild(t *testing.T) {
	sums, err := dist.ReadFile("dist/files.sha256")
	if err != nil {
		t.Fatalf("%v: run make console and commit web/console/dist", err)
	}
	h := Handler()
	listed := map[string]bool{"files.sha256": true, "sources.sha256": true}
	for line := range strings.Lines(string(sums)) {
		want, name, _ := strings.Cut(strings.TrimSpace(line), "  ")
		listed[name] = true
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("GET", Path+"/"+strings.TrimSuffix(name, "index.html"), nil))
		if got := fmt.Sprintf("%x", sha256.Sum256(w.Body.Bytes())); got != want {
			t.Errorf("%s is not the file that was built", name)
		}
	}
	_ = fs.WalkDir(dist, "dist", func(name string, d fs.DirEntry, err error) error {
		plain := strings.TrimSuffix(strings.TrimPrefix(name, "dist/"), ".gz")
		if err == nil && !d.IsDir() && !listed[plain] {
			t.Errorf("%s is not part of the build", name)
		}
		return err
	})
}
