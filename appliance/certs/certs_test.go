package certs

import (
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/appliance/config"
)

// files is a certificate in a directory of the test.
type files struct {
	t         *testing.T
	cert, key string
	writes    int
}

func newFiles(t *testing.T) *files {
	dir := t.TempDir()
	return &files{t: t, cert: filepath.Join(dir, "http.crt"), key: filepath.Join(dir, "http.key")}
}

// write replaces the files. Every write has another time, however fast the test is.
func (f *files) write(cert, key []byte) {
	f.t.Helper()
	f.writes++
	at := time.Unix(1_700_000_000+int64(f.writes), 0)
	for path, text := range map[string][]byte{f.cert: cert, f.key: key} {
		if err := os.WriteFile(path, text, 0o600); err != nil {
			f.t.Fatal(err)
		}
		if err := os.Chtimes(path, at, at); err != nil {
			f.t.Fatal(err)
		}
	}
}

func (f *files) renew(name string) (key []byte) {
	f.t.Helper()
	cert, key, err := SelfSigned([]string{name}, time.Now())
	if err != nil {
		f.t.Fatal(err)
	}
	f.write(cert, key)
	return key
}

func TestCertificateFollowsItsFiles(t *testing.T) {
	t.Parallel()
	f := newFiles(t)
	f.renew("one")
	var log strings.Builder
	own := &Reloadable{Log: slog.New(slog.NewTextHandler(&log, nil))}
	if changed, err := own.Read("x", f.cert, f.key); err != nil || !changed {
		t.Fatal(changed, err)
	}
	name := func() string { return own.Current().Leaf.DNSNames[0] }
	f.renew("two")
	if name() != "two" {
		t.Errorf("%s is in use after the files have changed", name())
	}
	if changed, err := own.Read("x", f.cert, f.key); err != nil || changed {
		t.Errorf("the same certificate has changed: %v, %v", changed, err)
	}
	other, _, err := SelfSigned([]string{"three"}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	f.write(other, f.renew("four")) // a certificate with the key of another one
	for range 3 {
		if name() != "two" {
			t.Errorf("%s is in use although the new files do not fit together", name())
		}
	}
	if n := strings.Count(log.String(), "level=WARN"); n != 1 || !strings.Contains(log.String(), f.cert) {
		t.Errorf("%d warnings: %s", n, &log)
	}
	if _, err := own.Read("seatunnel.seikan.http", f.cert, f.key); err == nil || !strings.Contains(err.Error(), "seatunnel.seikan.http") || name() != "two" {
		t.Errorf("%v, and %s is in use", err, name())
	}
	for _, path := range []string{f.cert, f.key} {
		if err := os.Remove(path); err != nil {
			t.Fatal(err)
		}
	}
	if name() != "two" {
		t.Errorf("%s is in use without files", name())
	}
	f.renew("five")
	if name() != "five" {
		t.Errorf("%s is in use after the files were repaired", name())
	}
}

func TestSelfSignedCertificateIsValidForItsNames(t *testing.T) {
	t.Parallel()
	cert, key, err := SelfSigned([]string{"node-1.example.com", "localhost", "192.0.2.1", "::1"}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		t.Fatal(err)
	}
	trusted := x509.NewCertPool()
	trusted.AddCert(pair.Leaf)
	for name, want := range map[string]bool{"node-1.example.com": true, "localhost": true, "192.0.2.1": true, "::1": true, "node-2.example.com": false} {
		if _, err := pair.Leaf.Verify(x509.VerifyOptions{DNSName: name, Roots: trusted}); (err == nil) != want {
			t.Errorf("%s: %v", name, err)
		}
	}
	if !IsSelfSigned(pair.Leaf) || IsSelfSigned(&x509.Certificate{}) || IsSelfSigned(nil) {
		t.Error("IsSelfSigned does not know its own certificate")
	}
}

func TestCommandsNeedNoCertificate(t *testing.T) {
	t.Parallel()
	f := newFiles(t)
	f.renew("authority")
	loaded, err := Load(config.TLS{CA: f.cert}, slog.New(slog.DiscardHandler))
	if call := loaded.Call; err != nil || call == nil || call.RootCAs == nil || call.GetClientCertificate != nil {
		t.Errorf("%+v, %v", call, err)
	}
}

func TestFaultsOfACertificateAreFound(t *testing.T) {
	t.Parallel()
	f := newFiles(t)
	f.renew("node")
	own := &Reloadable{}
	if _, err := own.Read("seatunnel.seikan.tls", f.cert, f.key); err != nil {
		t.Fatal(err)
	}
	trusted := x509.NewCertPool()
	trusted.AddCert(own.Current().Leaf)
	for i, c := range []struct {
		roots *x509.CertPool
		after time.Duration
		want  string
	}{
		{x509.NewCertPool(), 0, "not issued by"}, {trusted, 100 * 365 * 24 * time.Hour, "expired at "}, {trusted, -100 * 365 * 24 * time.Hour, "not valid before "},
		{trusted, 0, "not for servers and clients"}, // it is for browsers
	} {
		if got := own.Fault(c.roots, time.Now().Add(c.after)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%d: %q, want %q", i, got, c.want)
		}
	}
}
