//go:build files

package swift

import (
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/storage"
	"seikan/storage/storagetest"
)

// openStack returns the keys of the real server, with a new container.
func openStack(t testing.TB) map[string]string {
	e := parts.Env(t, "swift", "SWIFT_AUTH_URL", "SWIFT_USER", "SWIFT_KEY")
	return map[string]string{keyContainer: storagetest.Folder(), keyAuthURL: e["SWIFT_AUTH_URL"], keyUser: e["SWIFT_USER"], keyKey: e["SWIFT_KEY"], keySegmentSize: "2M"}
}

// offline returns a store without sending a request; change replaces keys.
func offline(t testing.TB, change map[string]string) *Store {
	t.Helper()
	keys := openStack(t)
	maps.Copy(keys, change)
	return openAt(t, keys, "folder/inside")
}

// connect returns a store and creates its container.
func connect(t testing.TB, change map[string]string) *Store {
	t.Helper()
	s := offline(t, change)
	if err := s.conn.ContainerCreate(t.Context(), s.c.Container, nil); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestConformanceByKindOfLargeObject(t *testing.T) {
	t.Parallel()
	openStack(t)
	// Dynamic objects differ from static ones by their manifests alone.
	for kind, run := range map[string]func(*testing.T, func(*testing.T) storage.Store){"static": storagetest.RunOnSlowServer, "dynamic": storagetest.RunSmall} {
		t.Run(kind, func(t *testing.T) {
			if kind == "dynamic" {
				seeds.Variation(t) // TestDeleteRemovesSegments writes both kinds
			}
			t.Parallel()
			run(t, func(t *testing.T) storage.Store { return connect(t, map[string]string{keyLarge: kind}) })
		})
	}
}

func TestRetries(t *testing.T) {
	t.Parallel()
	storagetest.Retries(t, strings.TrimSuffix(openStack(t)[keyAuthURL], "/auth/v1.0"), func(t *testing.T, proxy string) storage.Store {
		return connect(t, map[string]string{keyAuthURL: proxy + "/auth/v1.0"})
	})
}

func TestWriteSurvivesLostResponse(t *testing.T) {
	t.Parallel()
	auth := openStack(t)[keyAuthURL]
	server := strings.TrimSuffix(auth, "/auth/v1.0")
	// Swift's own authentication gives the address it was asked at: the proxy's. The segments go to
	// another container.
	last := func(r *http.Request) bool {
		return r.Method == http.MethodPut && strings.HasSuffix(r.URL.Path, "/folder/inside/a")
	}
	storagetest.LostResponses(t, server, last, func(t *testing.T, proxy string) storage.Store {
		return connect(t, map[string]string{keyAuthURL: proxy + "/auth/v1.0"})
	})
}

// The server stores the manifest, but then does not respond for a while.
func TestSegmentsInDoubtAreKept(t *testing.T) {
	t.Parallel()
	target, err := url.Parse(strings.TrimSuffix(openStack(t)[keyAuthURL], "/auth/v1.0"))
	if err != nil {
		t.Fatal(err)
	}
	var silent atomic.Bool
	proxy := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(target)
			r.Out.Host = r.In.Host
		},
		ModifyResponse: func(resp *http.Response) error {
			if silent.Load() && strings.HasSuffix(resp.Request.URL.Path, "/folder/inside/a") {
				panic(http.ErrAbortHandler)
			}
			return nil
		},
	})
	t.Cleanup(proxy.Close)
	s := connect(t, map[string]string{keyAuthURL: proxy.URL + "/auth/v1.0"})
	silent.Store(true)
	content := strings.Repeat("x", 5<<20)
	if _, err := s.Put(storagetest.Impatient(t.Context()), "a", strings.NewReader(content)); err == nil {
		t.Error("an object is written of which nobody can say whether it is there")
	}
	silent.Store(false)
	r, err := s.Get(t.Context(), "a", 0, -1)
	if err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(r)
	if err != nil || string(got) != content {
		t.Errorf("%d bytes are there (%v)", len(got), err)
	}
	_ = r.Close()
}
