package storagetest

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/storage"
)

// LostResponses writes objects through a proxy that forwards every request, but drops the first
// response, or all responses, to the last request of a write, which last identifies. open returns a
// store without objects that uses the proxy. A store that gets no response may report an error, but
// must not leave a partial object.
func LostResponses(t *testing.T, server string, last func(*http.Request) bool, open func(t *testing.T, proxy string) storage.Store) {
	target, err := url.Parse(server)
	if err != nil {
		t.Fatal(err)
	}
	for name, write := range map[string]func(*testing.T, storage.Store, string) (storage.Info, error){
		"put": func(t *testing.T, s storage.Store, content string) (storage.Info, error) {
			return s.Put(Impatient(t.Context()), "a", strings.NewReader(content))
		},
		"create": func(t *testing.T, s storage.Store, content string) (storage.Info, error) {
			return create(t, s, "a", content)
		},
	} {
		for size, c := range map[string]struct {
			bytes int
			all   bool
		}{"small": {1000, false}, "large": {20 << 20, false}, "small, each": {1000, true}, "large, each": {20 << 20, true}} {
			t.Run(name+" "+size, func(t *testing.T) {
				t.Parallel()
				var lost atomic.Bool
				proxy := httptest.NewServer(&httputil.ReverseProxy{
					Rewrite: func(r *httputil.ProxyRequest) {
						r.SetURL(target)
						r.Out.Host = r.In.Host
					}, // the host is signed
					ModifyResponse: func(resp *http.Response) error {
						if last(resp.Request) && (lost.CompareAndSwap(false, true) || c.all) {
							panic(http.ErrAbortHandler)
						}
						return nil
					},
				})
				t.Cleanup(proxy.Close)
				s := open(t, proxy.URL)
				content := strings.Repeat("x", c.bytes)
				info, err := write(t, s, content)
				if (err == nil && info.Size != int64(c.bytes)) || (err != nil && !c.all) {
					t.Errorf("%+v, error %v", info, err)
				}
				if !lost.Load() {
					t.Error("no answer was lost")
				}
				if got, rerr := read(t.Context(), s, "a", 0, -1); got != content && (err == nil || !errors.Is(rerr, storage.ErrNotExist)) {
					t.Errorf("%d bytes are there, error %v", len(got), rerr)
				}
				if err := s.Close(); err != nil {
					t.Error(err)
				}
			})
		}
	}
}

// EndsUpload reports whether a request is the last one of a write, for storages with the protocol
// of S3.
func EndsUpload(r *http.Request) bool {
	inParts := r.URL.Query().Has("uploadId")
	return (r.Method == http.MethodPut && !inParts) || (r.Method == http.MethodPost && inParts)
}

// WrongResponses reads from servers that always return the whole object, or no Content-Length. The
// store must return an error, not wrong or truncated data. open returns a store that uses the
// server at this address.
func WrongResponses(t *testing.T, open func(t *testing.T, server string) storage.Store) {
	page, _ := OtherServers(t)
	if listed, err := open(t, page).List(t.Context(), "", "", 10); err == nil {
		t.Errorf("a web page is read as the listing %v", listed)
	}
	for name, c := range map[string]struct {
		offset, length int64
		answer         func(w http.ResponseWriter)
		words          string
	}{
		"the whole object for a range": {5, 3, func(w http.ResponseWriter) { _, _ = w.Write([]byte("0123456789")) }, "bytes=5-7"},
		"no length": {0, -1, func(w http.ResponseWriter) {
			w.(http.Flusher).Flush()
			_, _ = w.Write([]byte("0123456789"))
		}, "Content-Length"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("ETag", `"1"`)
				w.Header().Set("X-Storage-Url", "http://"+r.Host+"/storage") // of Swift's authentication
				w.Header().Set("X-Auth-Token", "token")
				w.Header().Set("Content-Type", "application/octet-stream")
				if strings.HasPrefix(r.URL.Path, "/auth") {
					return
				}
				c.answer(w)
			}))
			t.Cleanup(server.Close)
			s := open(t, server.URL)
			got, err := read(t.Context(), s, "a", c.offset, c.length)
			if err == nil || got != "" || !strings.Contains(err.Error(), c.words) {
				t.Errorf("%q is read, error %v", got, err)
			}
			_ = s.Close()
		})
	}
}
