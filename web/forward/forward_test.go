package forward

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

// named are holders whose names say how they behave.
type named struct {
	names  string
	server *httptest.Server
}

func (named) Here() bool        { return false }
func (h named) Addrs() []string { return strings.Fields(h.names) }

func (h named) Dial(ctx context.Context, addr string) (net.Conn, error) {
	if addr == "down:80" {
		return nil, net.ErrClosed
	}
	return new(net.Dialer).DialContext(ctx, "tcp", h.server.Listener.Addr().String())
}

func TestOnlyRepeatableCallsAreRepeated(t *testing.T) {
	t.Parallel()
	var executed atomic.Int64
	execute := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		executed.Add(1)
		if body, err := io.ReadAll(r.Body); err != nil || string(body) != "body" {
			t.Errorf("%s has received %q (%v)", r.Host, body, err)
		}
		w.Header().Set("Holder", r.Host)
		switch r.Host {
		case "dying":
			panic(http.ErrAbortHandler)
		case "failing":
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		Accept(execute, func() bool { return r.Host != "former" }, func() bool { return r.Host != "new" }).ServeHTTP(w, r)
	}))
	defer server.Close()
	for _, c := range []struct {
		holders    string
		repeatable bool
		answers    string
		executed   int64
		err        error
	}{
		{"down former new good", false, "good", 1, nil},
		{"new down", false, "new", 1, nil},
		{"dying good", false, "", 1, ErrUnknown},
		{"failing good", false, "failing", 1, nil},
		{"dying failing good", true, "good", 3, nil},
		{"down former", true, "", 0, ErrUnavailable},
	} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "/", http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		answers := ""
		response, err := NewClient(named{c.holders, server}).Do(r, []byte("body"), c.repeatable)
		if err == nil {
			answers = response.Header.Get("Holder")
			err = response.Body.Close()
		}
		if n := executed.Swap(0); answers != c.answers || n != c.executed || !errors.Is(err, c.err) {
			t.Errorf("%+v: %q answers after %d executions (%v)", c, answers, n, err)
		}
	}
}
