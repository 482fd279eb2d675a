package certs

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"os"
	"sync"
)

// Authorities are the certificates in seatunnel.seikan.tls.ca. They follow their file as a Reloadable does.
type Authorities struct {
	log *slog.Logger

	mu     sync.Mutex
	bundle Bundle
}

// Bundle is a file of authorities as it was read.
type Bundle struct {
	path string
	seen stamp
	pool *x509.CertPool
}

// ReadBundle reads a file of authorities, which must have at least one.
func ReadBundle(path string) (Bundle, error) {
	b := Bundle{path: path, seen: stampOf(path), pool: x509.NewCertPool()}
	pem, err := os.ReadFile(path)
	if err != nil {
		return Bundle{}, fmt.Errorf("read seatunnel.seikan.tls.ca: %w", err)
	}
	if !b.pool.AppendCertsFromPEM(pem) {
		return Bundle{}, fmt.Errorf("read seatunnel.seikan.tls.ca: %s has no certificate in PEM format", path)
	}
	return b, nil
}

// Use replaces the authorities and the file that they follow, and reports whether they have changed.
func (a *Authorities) Use(b Bundle) (changed bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	changed = !a.bundle.pool.Equal(b.pool)
	a.bundle = b
	return changed
}

// Current returns the authorities, after reading their file again if it has changed.
func (a *Authorities) Current() *x509.CertPool {
	a.mu.Lock()
	defer a.mu.Unlock()
	seen := stampOf(a.bundle.path)
	if seen == a.bundle.seen {
		return a.bundle.pool
	}
	b, err := ReadBundle(a.bundle.path)
	if err != nil {
		a.bundle.seen = seen // warn once
		a.log.Warn("the changed certificate authorities are not valid, so the old ones stay in use", "error", err)
		return a.bundle.pool
	}
	a.log.Info("using the changed certificate authorities", "file", b.path)
	a.bundle = b
	return b.pool
}

// Refresh returns the configuration for one handshake: c with the current authorities. It returns c itself if that has no
// authorities, or if a or c is nil. Copies share no session tickets, so a peer cannot outlast its authority by resuming a session.
func (a *Authorities) Refresh(c *tls.Config) *tls.Config {
	if a == nil || c == nil || (c.ClientCAs == nil && c.RootCAs == nil) {
		return c
	}
	c = c.Clone()
	c.ClientCAs = a.Current()
	c.RootCAs = c.ClientCAs
	return c
}
