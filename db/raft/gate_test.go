package raft

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"math/big"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"
)

// tlsPair is a self-signed identity of 127.0.0.1.
func tlsPair(t *testing.T) (server, client *tls.Config) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: true, BasicConstraintsValid: true}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AddCert(leaf)
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}},
		&tls.Config{RootCAs: roots}
}

// plain and secure are layers of one listener each.
type plain struct{ net.Listener }

func (plain) Dial(address string, timeout time.Duration) (net.Conn, error) {
	return net.DialTimeout("tcp", address, timeout)
}

type secure struct {
	net.Listener
	client *tls.Config
}

func (s secure) Dial(address string, timeout time.Duration) (net.Conn, error) {
	return tls.DialWithDialer(&net.Dialer{Timeout: timeout}, "tcp", address, s.client)
}

func TestNothingIsSentOnDeadConnection(t *testing.T) {
	t.Parallel()
	server, client := tlsPair(t)
	for name, layer := range map[string]Layer{
		"plain": plain{listen(t, "127.0.0.1:0")},
		"TLS":   secure{tls.NewListener(listen(t, "127.0.0.1:0"), server), client},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			there := make(chan net.Conn)
			go func() {
				conn, err := layer.Accept()
				if err == nil {
					_, err = conn.Read(make([]byte, 1)) // also shakes hands
				}
				if err == nil {
					_, err = conn.Write([]byte("a"))
				}
				if err != nil {
					t.Error(err)
				}
				there <- conn
			}()
			g := newGate(layer, "here:1", false, true)
			conn, err := g.Dial(layer.Addr().String(), 5*time.Second)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := conn.Write([]byte("q")); err != nil {
				t.Fatal(err)
			}
			if _, err := conn.Read(make([]byte, 1)); err != nil {
				t.Fatal(err)
			}
			other := <-there
			if _, err := conn.Write([]byte("q")); err != nil {
				t.Errorf("a living connection: %v", err)
			}
			if _, err := other.Read(make([]byte, 1)); err != nil {
				t.Fatal(err)
			}
			if _, err := other.Write([]byte("a")); err != nil {
				t.Fatal(err)
			}
			if _, err := conn.Read(make([]byte, 1)); err != nil {
				t.Fatal(err)
			}
			if err := checkIdle(conn.(*tracked).Conn); err != nil {
				t.Errorf("a living connection: %v", err)
			}
			_ = other.Close() // TLS leaves a notice unread
			wait.For(t, "the end has come through", func() bool { return checkIdle(conn.(*tracked).Conn) != nil })
			if n, err := conn.Write([]byte("q")); err == nil || n != 0 {
				t.Errorf("%d bytes are sent on a dead connection (%v)", n, err)
			}
			if err := g.Close(); err != nil {
				t.Fatal(err)
			}
			_ = layer.Close()
		})
	}
}

// Raft handles heartbeats outside its main loop and panics if its store is closed meanwhile.
func TestClosingNodeHandlesPendingRequests(t *testing.T) {
	t.Parallel()
	g := newGate(nil, "here", false, false)
	here, there := net.Pipe()
	go g.take(here)
	conn, err := g.Accept()
	if err != nil {
		t.Fatal(err)
	}
	go func() { _, _ = there.Write([]byte("a heartbeat")) }()
	var dealtWith atomic.Bool
	taken, goOn := make(chan struct{}), make(chan struct{})
	go func() {
		_, _ = conn.Read(make([]byte, 100))
		close(taken)
		<-goOn
		dealtWith.Store(true)
		_ = conn.Close()
	}()
	<-taken
	time.AfterFunc(10*time.Millisecond, func() { close(goOn) })
	g.closeIncoming()
	if !dealtWith.Load() {
		t.Error("the store would be closed under it")
	}
	late, _ := net.Pipe()
	g.take(late)
	if _, err := late.Write(nil); err == nil {
		t.Error("a connection is let in behind the last")
	}
}
