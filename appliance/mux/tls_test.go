package mux

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"io"
	"math/big"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"
)

// authority issues certificates of one CA, and returns the configuration of a server and a client.
func authority(t testing.TB) (server, client *tls.Config) {
	t.Helper()
	caKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	ca := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "test CA"}, NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	caDER, err := x509.CreateCertificate(rand.Reader, ca, ca, &caKey.PublicKey, caKey)
	if err != nil {
		t.Fatal(err)
	}
	ca, _ = x509.ParseCertificate(caDER)
	pool := x509.NewCertPool()
	pool.AddCert(ca)
	nodeKey, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	leaf := &x509.Certificate{SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: "node"}, NotAfter: time.Now().Add(time.Hour),
		DNSNames: []string{"localhost"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}}
	der, err := x509.CreateCertificate(rand.Reader, leaf, ca, &nodeKey.PublicKey, caKey)
	if err != nil {
		t.Fatal(err)
	}
	cert := tls.Certificate{Certificate: [][]byte{der}, PrivateKey: nodeKey}
	return &tls.Config{Certificates: []tls.Certificate{cert}, ClientCAs: pool}, &tls.Config{RootCAs: pool, Certificates: []tls.Certificate{cert}}
}

func secured(server, client *tls.Config) func(*setup) {
	return func(s *setup) { s.cfg.TLS, s.cfg.ClientTLS = server, client }
}

func TestTLSCarriesEveryKind(t *testing.T) {
	t.Parallel()
	server, client := authority(t)
	server.ClientAuth = tls.RequireAndVerifyClientCert
	a := open(t, key("k"), secured(server, client))
	b := open(t, key("k"), secured(server, client))
	for _, kind := range []Kind{Raft, Store, Gossip, RPC} {
		echo(t, a.Mux, kind)
		if err := tryEcho(b.Mux, a.Addr().String(), kind, strings.Repeat("x", 100_000)); err != nil {
			t.Errorf("%s: %v", kind, err)
		}
	}
	if _, err := b.Ask(context.Background(), a.Addr().String(), ""); err != nil {
		t.Error(err)
	}
}

func TestMutualTLSRefusesAPeerWithoutCertificate(t *testing.T) {
	t.Parallel()
	server, client := authority(t)
	server.ClientAuth = tls.RequireAndVerifyClientCert
	a := open(t, secured(server, client))
	echo(t, a.Mux, Raft)
	bare := client.Clone()
	bare.Certificates = nil
	b := open(t, secured(server, bare))
	if err := tryEcho(b.Mux, a.Addr().String(), Raft, "x"); err == nil {
		t.Error("accepted")
	}
	a.log.Wait(t, "TLS handshake failed")
}

func TestPlainPeerOfTLSNodeGetsAnExplanation(t *testing.T) {
	t.Parallel()
	server, client := authority(t)
	a, b := open(t, secured(server, client)), open(t)
	echo(t, a.Mux, Raft)
	if err := tryEcho(b.Mux, a.Addr().String(), Raft, "x"); err == nil || !strings.Contains(err.Error(), "requires TLS") {
		t.Error(err)
	}
	a.log.Wait(t, "without TLS")
	resp, err := http.Post("http://"+a.Addr().String()+"/", "text/plain", strings.NewReader(strings.Repeat("x", 100_000))) // is still sent when the answer comes
	if err != nil {
		t.Fatal(err)
	}
	body, _ := io.ReadAll(resp.Body)
	_ = resp.Body.Close()
	if resp.StatusCode != http.StatusBadRequest || !strings.Contains(string(body), "https://") {
		t.Errorf("%d %s", resp.StatusCode, body)
	}
}

func TestTLSPeerOfPlainNodeGetsAnExplanation(t *testing.T) {
	t.Parallel()
	server, client := authority(t)
	a, b := open(t), open(t, secured(server, client))
	if err := tryEcho(b.Mux, a.Addr().String(), Raft, "x"); err == nil || !strings.Contains(err.Error(), "seatunnel.seikan.tls") {
		t.Error(err)
	}
	a.log.Wait(t, "uses TLS", "seatunnel.seikan.tls")
}

func TestPlainPeersAreAcceptedWithAllowPlain(t *testing.T) {
	t.Parallel()
	server, client := authority(t)
	a := open(t, secured(server, client), func(s *setup) { s.cfg.AllowPlain = true })
	echo(t, a.Mux, Raft)
	for _, b := range []*node{open(t), open(t, secured(server, client))} {
		if err := tryEcho(b.Mux, a.Addr().String(), Raft, "x"); err != nil {
			t.Error(err)
		}
	}
}
