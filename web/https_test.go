package web_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"seikan/web"
	"seikan/web/auth"
	"seikan/web/rest"
	"seikan/web/rest/resttest"
)

// TestOnePortServesHTTPAndHTTPS with real connections: HTTPS can be turned on while the port is open, and connections that
// send nothing do not keep it from closing.
func TestOnePortServesHTTPAndHTTPS(t *testing.T) {
	t.Parallel()
	sample := httptest.NewTLSServer(nil) // for its certificate
	defer sample.Close()
	var secure atomic.Pointer[tls.Config]
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := newSite(t)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- web.Serve(ctx, web.NewServer(s.v2, slog.New(slog.DiscardHandler)), web.BothHTTP(l, secure.Load), time.Second)
	}()
	silent, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	trusted := x509.NewCertPool()
	trusted.AddCert(sample.Certificate())
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: trusted}, ForceAttemptHTTP2: true}}
	defer client.CloseIdleConnections()
	get := func(scheme string) (string, error) {
		got, err := client.Get(scheme + "://" + l.Addr().String() + "/overview")
		if err != nil {
			return "", err
		}
		defer got.Body.Close()
		text, err := io.ReadAll(got.Body)
		return got.Proto + " " + string(text), err
	}
	if got, err := get("http"); err != nil || !strings.Contains(got, "projectVersion") {
		t.Errorf("HTTP: %s, %v", got, err)
	}
	if _, err := get("https"); err == nil {
		t.Error("HTTPS works without a certificate")
	}
	secure.Store(&tls.Config{Certificates: sample.TLS.Certificates, NextProtos: []string{"h2", "http/1.1"}})
	for scheme, proto := range map[string]string{"http": "HTTP/1.1 ", "https": "HTTP/2.0 "} {
		if got, err := get(scheme); err != nil || !strings.HasPrefix(got, proto) || !strings.Contains(got, "projectVersion") {
			t.Errorf("%s: %s, %v", scheme, got, err)
		}
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if _, err := silent.Read(make([]byte, 1)); err == nil {
		t.Error("the silent connection stays open")
	}
}

func TestOtherHostsMustUseHTTPS(t *testing.T) {
	t.Parallel()
	member := netip.MustParseAddr("192.0.2.7")
	s := newSite(t, func(_ *resttest.Backend, _ *rest.Config, c *web.Config) {
		c.HTTPS = true
		c.Guard = &auth.Guard{AllowRemote: true, Member: func(a netip.Addr) bool { return a == member }}
	})
	const page, any = "text/html,*/*;q=0.8", "*/*"
	for _, c := range []struct {
		name, from, path, accept string
		secure                   bool
		status                   int
		say                      string
	}{
		{name: "this host", from: "127.0.0.1:5", path: "/overview", accept: any, status: 200},
		{name: "a browser on this host", from: "127.0.0.1:5", path: "/console/jobs", accept: page, status: 200},
		{name: "a member", from: "192.0.2.7:5", path: "/overview", accept: any, status: 200},
		{name: "a browser on a member", from: "192.0.2.7:5", path: "/console/jobs?q=a", accept: page, status: 307, say: "https://node-1:8080/console/jobs?q=a"},
		{name: "a browser elsewhere", from: "192.0.2.8:5", path: "/", accept: page, status: 307, say: "https://node-1:8080/"},
		{name: "a program elsewhere", from: "192.0.2.8:5", path: "/overview", accept: any, status: 400, say: "https://node-1:8080/overview"},
		{name: "a health check elsewhere", from: "192.0.2.8:5", path: "/-/live", accept: any, status: 200},
		{name: "a program with HTTPS", from: "192.0.2.8:5", path: "/overview", accept: any, secure: true, status: 200},
	} {
		r := httptest.NewRequest(http.MethodGet, c.path, nil)
		r.RemoteAddr, r.Host = c.from, "node-1:8080"
		r.Header.Set("Accept", c.accept)
		if c.secure {
			r.TLS = &tls.ConnectionState{}
		}
		w := httptest.NewRecorder()
		s.v2.ServeHTTP(w, r)
		if w.Code != c.status || !strings.Contains(w.Header().Get("Location")+w.Body.String(), c.say) {
			t.Errorf("%s: %d %s %s", c.name, w.Code, w.Header().Get("Location"), w.Body)
		}
	}
}
