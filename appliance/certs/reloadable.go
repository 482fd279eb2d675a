package certs

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"
)

// Reloadable is a certificate that follows its files: a handshake after they have changed uses the new one. While the new
// files are not valid, the old certificate stays in use.
type Reloadable struct {
	// Log gets a warning if changed files are not valid; nil: slog.Default().
	Log *slog.Logger

	mu        sync.Mutex
	cert, key string
	seen      [2]stamp // of the files when they were last read, valid or not
	pair      *tls.Certificate
}

// stamp reports whether a file has changed.
type stamp struct {
	at    time.Time
	bytes int64
}

func stampOf(path string) stamp {
	info, err := os.Stat(path)
	if err != nil {
		return stamp{}
	}
	return stamp{info.ModTime(), info.Size()}
}

// Read loads the certificate and its key from their files, and reports whether the certificate has changed. After an error,
// the old one stays in use. setting names the section of the configuration that has the files.
func (k *Reloadable) Read(setting, cert, key string) (changed bool, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	old := k.pair
	if err := k.read(cert, key); err != nil {
		return false, fmt.Errorf("read %s: %w", setting, err)
	}
	return old == nil || !slices.EqualFunc(old.Certificate, k.pair.Certificate, bytes.Equal), nil
}

func (k *Reloadable) read(cert, key string) error {
	seen := [2]stamp{stampOf(cert), stampOf(key)} // first: what is written while they are read is another change
	pair, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		return err
	}
	k.cert = cert
	k.key = key
	k.seen = seen
	k.pair = &pair
	return nil
}

// Current returns the certificate, after reading its files again if they have changed.
func (k *Reloadable) Current() *tls.Certificate {
	k.mu.Lock()
	defer k.mu.Unlock()
	seen := [2]stamp{stampOf(k.cert), stampOf(k.key)}
	if seen == k.seen {
		return k.pair
	}
	log := k.Log
	if log == nil {
		log = slog.Default()
	}
	if err := k.read(k.cert, k.key); err != nil {
		k.seen = seen // warn once
		log.Warn("the changed certificate is not valid, so the old one stays in use", "file", k.cert, "key", k.key, "error", err)
		return k.pair
	}
	log.Info("using the renewed certificate", "file", k.cert, "expires", k.pair.Leaf.NotAfter)
	return k.pair
}

func (k *Reloadable) toCaller(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	return k.Current(), nil
}

// ToServer implements tls.Config.GetClientCertificate.
func (k *Reloadable) ToServer(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
	return k.Current(), nil
}
