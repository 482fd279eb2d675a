// Package certs loads the TLS certificates that the configuration names, follows changes of their files, and makes
// self-signed ones.
package certs

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"os"

	"seikan/appliance/config"
)

// Load reads seatunnel.seikan.tls and returns the TLS configuration of a node as a server, and as a client of
// other nodes. All results are nil if TLS is not configured.
func Load(c config.TLS, log *slog.Logger) (own *Reloadable, serve, call *tls.Config, err error) {
	if !c.On() {
		return nil, nil, nil, nil
	}
	own = &Reloadable{Log: log}
	serve = &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: own.toCaller}
	call = &tls.Config{MinVersion: tls.VersionTLS12}
	if c.Cert != "" { // only commands may have none
		if _, err := own.Read("seatunnel.seikan.tls", c.Cert, c.Key); err != nil {
			return nil, nil, nil, err
		}
		call.GetClientCertificate = own.ToServer
	}
	if c.CA != "" {
		pem, err := os.ReadFile(c.CA)
		if err != nil {
			return nil, nil, nil, fmt.Errorf("read seatunnel.seikan.tls.ca: %w", err)
		}
		pool := x509.NewCertPool()
		if !pool.AppendCertsFromPEM(pem) {
			return nil, nil, nil, fmt.Errorf("read seatunnel.seikan.tls.ca: %s has no certificate in PEM format", c.CA)
		}
		serve.ClientCAs, call.RootCAs = pool, pool
	}
	switch c.ClientAuth {
	case "require":
		serve.ClientAuth = tls.RequireAndVerifyClientCert
	case "optional":
		serve.ClientAuth = tls.VerifyClientCertIfGiven
	}
	return own, serve, call, nil
}

// ForBrowsers returns the TLS configuration of the HTTP port with its own certificate. It never asks for certificates
// of clients.
func ForBrowsers(own *Reloadable) *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: own.toCaller, NextProtos: protocols}
}

// ForBrowsersAndNodes returns the TLS configuration of the HTTP port that shares the node port's certificate. A certificate
// of the client is verified if there is one, never required, since browsers have none.
func ForBrowsersAndNodes(node *tls.Config) *tls.Config {
	c := node.Clone()
	c.NextProtos = protocols
	if c.ClientAuth == tls.RequireAndVerifyClientCert {
		c.ClientAuth = tls.VerifyClientCertIfGiven
	}
	return c
}

var protocols = []string{"h2", "http/1.1"}
