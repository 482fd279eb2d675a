//go:build files

package s3

import (
	"bytes"
	"crypto/md5"
	"encoding/base64"
	"io"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
)

// The real server gets the requests through a proxy that checks what stricter stores want.
func TestRequestsSuitStricterStores(t *testing.T) {
	t.Parallel()
	target, err := url.Parse(minio(t)[keyEndpoint])
	if err != nil {
		t.Fatal(err)
	}
	var deletes atomic.Int64
	proxy := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(target)
		r.Out.Host = r.In.Host // the host is signed
		if _, signed, _ := strings.Cut(r.In.Header.Get("Authorization"), "SignedHeaders="); signed == "" || strings.Contains(signed, "accept-encoding") {
			t.Errorf("%s %s: Google Cloud Storage rejects a signature over Accept-Encoding: %s", r.In.Method, r.In.URL, signed)
		}
		if r.In.URL.Query().Has("delete") {
			deletes.Add(1)
			body, err := io.ReadAll(r.In.Body)
			if sum := md5.Sum(body); err != nil || r.In.Header.Get("Content-MD5") != base64.StdEncoding.EncodeToString(sum[:]) {
				t.Errorf("Content-MD5 is %q, error %v", r.In.Header.Get("Content-MD5"), err)
			}
			r.Out.Body = io.NopCloser(bytes.NewReader(body))
		}
	}})
	t.Cleanup(proxy.Close)
	s := connect(t, map[string]string{keyEndpoint: proxy.URL})
	for _, name := range []string{"a", "b"} {
		if _, err := s.Put(t.Context(), name, strings.NewReader(name)); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Delete(t.Context(), "a", "b"); err != nil {
		t.Fatal(err)
	}
	page, err := s.List(t.Context(), "", "", 10)
	if err != nil || len(page.Objects) != 0 || deletes.Load() != 1 {
		t.Errorf("%v is left, %d requests, error %v", page.Objects, deletes.Load(), err)
	}
}
