package storagetest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"seikan/storage"
	"seikan/storage/transfer"
)

// Impatient returns a context whose requests are repeated for only a second, for tests of a server that stays offline.
func Impatient(ctx context.Context) context.Context { return transfer.WithBudget(ctx, time.Second) }

// faultyProxy answers requests by fault while failures are left, and forwards the others.
type faultyProxy struct {
	url      string
	failures atomic.Int64
}

func newFaultyProxy(t *testing.T, server string, applies func(*http.Request) bool, fault http.HandlerFunc) *faultyProxy {
	target, err := url.Parse(server)
	if err != nil {
		t.Fatal(err)
	}
	forward := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(target)
		r.Out.Host = r.In.Host // the host is signed
	}}
	p := &faultyProxy{}
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if applies(r) && p.failures.Add(-1) >= 0 {
			fault(w, r)
			return
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	p.url = proxy.URL
	return p
}

func anyRequest(*http.Request) bool { return true }

func answering(status int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		fmt.Fprint(w, "<Error><Code>UnheardOf</Code><Message>refused</Message></Error>")
	}
}

func disconnecting(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

// Retries tests the retry rule of object stores through a proxy. open returns a store without objects that uses the proxy.
func Retries(t *testing.T, server string, open func(t *testing.T, proxy string) storage.Store) {
	for name, fault := range map[string]http.HandlerFunc{
		"Throttling": answering(http.StatusTooManyRequests), "BusyServer": answering(http.StatusServiceUnavailable), "Outage": disconnecting,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			proxy := newFaultyProxy(t, server, anyRequest, fault)
			outlastsFailures(t, open(t, proxy.url), proxy)
		})
	}
	t.Run("PermanentError", func(t *testing.T) {
		proxy := newFaultyProxy(t, server, anyRequest, answering(http.StatusBadRequest))
		s := open(t, proxy.url)
		put(t, s, "logged-in", "")
		proxy.failures.Store(1)
		if err := WriteOnce(t.Context(), s); !transfer.IsPermanent(err) {
			t.Errorf("the error of a refused write is %v, want a permanent one without a second attempt", err)
		}
	})
	t.Run("RepeatedCreateFindsAnotherObject", func(t *testing.T) { repeatedCreate(t, server, open) })
}

func outlastsFailures(t *testing.T, s storage.Store, proxy *faultyProxy) {
	proxy.failures.Store(5) // more than the attempts of any vendor's library
	put(t, s, "a", "content")
	proxy.failures.Store(1)
	if info, err := s.Stat(t.Context(), "a"); err != nil || info.Size != int64(len("content")) {
		t.Errorf("stat returned %+v, error %v", info, err)
	}
	proxy.failures.Store(1)
	if got := get(t, s, "a", 1, 3); got != "ont" {
		t.Errorf("the range has %q", got)
	}
	proxy.failures.Store(1)
	if got := names(t, s, "", 10); len(got) != 1 && !storage.ListingsLag(s) {
		t.Errorf("the listing has %q", got)
	}
	proxy.failures.Store(1)
	if err := s.Delete(t.Context(), "a"); err != nil {
		t.Error(err)
	}
	proxy.failures.Store(1000)
	if _, err := s.Put(transfer.WithBudget(t.Context(), 0), "b", strings.NewReader("")); !transfer.IsTransient(err) {
		t.Errorf("the error after the budget is %v, want a transient one", err)
	}
}

// repeatedCreate lets another writer take the name between two attempts. LostResponses has the case of the store's own object.
func repeatedCreate(t *testing.T, server string, open func(t *testing.T, proxy string) storage.Store) {
	var s storage.Store
	isWrite := func(r *http.Request) bool { return r.Method == http.MethodPut && strings.HasSuffix(r.URL.Path, "/a") }
	proxy := newFaultyProxy(t, server, isWrite, func(w http.ResponseWriter, r *http.Request) {
		if _, err := s.Create(t.Context(), "a", strings.NewReader("theirs")); err != nil {
			t.Error(err)
		}
		disconnecting(w, r)
	})
	s = open(t, proxy.url)
	proxy.failures.Store(1)
	_, err := create(t, s, "a", "ours")
	if got := get(t, s, "a", 0, -1); got != "theirs" || !errors.Is(err, storage.ErrExist) {
		t.Errorf("the object has %q, and the error is %v", got, err)
	}
}
