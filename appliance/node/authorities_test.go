package node

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"slices"
	"testing"

	"seikan/appliance/config"
)

func TestANodeFollowsAChangeOfAuthority(t *testing.T) {
	t.Parallel()
	old, next := t.TempDir(), t.TempDir() // each certificate is its own authority
	writeCertificate(t, old)
	writeCertificate(t, next)
	trust := func(path string, dirs ...string) {
		var bundle []byte
		for _, dir := range dirs {
			pem, err := os.ReadFile(dir + "/cert.pem")
			if err != nil {
				t.Fatal(err)
			}
			bundle = append(bundle, pem...)
		}
		if err := os.WriteFile(path, bundle, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	settings := func(own, ca string) files {
		return files{members: "127.0.0.1", clientAuth: "require", tls: fmt.Sprintf(", cert: %[1]s/cert.pem, key: %[1]s/key.pem, ca: %s", own, ca)}
	}
	trust(old+"/ca.pem", old)
	s := startReloaded(t, settings(old, old+"/ca.pem"))
	nodeAddr := s.network.Advertised()
	accepts := func(when string, want ...string) {
		t.Helper()
		for _, dir := range []string{old, next} {
			for _, addr := range []string{nodeAddr, s.HTTPAddr} {
				if err := callWithCertificate(addr, dir); (err == nil) != slices.Contains(want, dir) {
					t.Errorf("%s: %s at %s: %v", when, dir, addr, err)
				}
			}
		}
	}
	reload := func(cfg *config.Config) []string {
		t.Helper()
		done, err := s.Reload(t.Context(), cfg)
		if err != nil || len(done.Restart) > 0 {
			t.Fatalf("%+v, %v", done, err)
		}
		return done.Applied
	}
	accepts("at first", old)
	trust(old+"/ca.pem", old, next)
	accepts("with both in the file", old, next)

	reload(s.load(settings(next, old+"/ca.pem")))
	if _, err := s.network.Port.Ask(t.Context(), nodeAddr, ""); err != nil || s.network.Rejected() != "" {
		t.Errorf("a call to a node with a new certificate: %v %s", err, s.network.Rejected())
	}

	trust(old + "/ca.pem")
	if _, err := s.Reload(t.Context(), s.load(settings(next, old+"/ca.pem"))); err == nil {
		t.Error("an empty file is reloaded")
	}
	accepts("with an empty file", old, next)

	trust(next+"/ca.pem", next)
	if applied := reload(s.load(settings(next, next+"/ca.pem"))); !slices.Contains(applied, "the authorities of seatunnel.seikan.tls.ca") {
		t.Errorf("applied %q", applied)
	}
	accepts("with another file", next)
}

// callWithCertificate makes a request on a new connection, with the certificate in dir.
func callWithCertificate(addr, dir string) error {
	own := func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		pair, err := tls.LoadX509KeyPair(dir+"/cert.pem", dir+"/key.pem")
		return &pair, err
	}
	secure := &tls.Config{InsecureSkipVerify: true, GetClientCertificate: own} //nolint:gosec // only the server's verdict matters
	client := http.Client{Transport: &http.Transport{TLSClientConfig: secure, DisableKeepAlives: true}}
	response, err := client.Get("https://" + addr + "/")
	if err != nil {
		return err
	}
	return response.Body.Close()
}
