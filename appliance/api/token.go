package api

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"time"
)

// ErrToken means that the API token of a request is not accepted, or does not allow the request.
var ErrToken = errors.New("the API token is refused")

// tokenPatience is how long a client with a token tries to reach a node.
const tokenPatience = 5 * time.Second

// NewTokenClient returns a client that calls the HTTP ports at some URLs with an API token, and with no other login. roots may be nil.
func NewTokenClient(urls []string, token string, roots *x509.CertPool, log *slog.Logger) *Client {
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, DialContext: (&net.Dialer{Timeout: tokenPatience}).DialContext,
		TLSHandshakeTimeout: 10 * time.Second, ResponseHeaderTimeout: time.Minute, TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots}}
	noRedirect := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse } // the token is for these addresses only
	return &Client{name: strings.Join(urls, ","), addrs: urls, token: token, patience: tokenPatience, log: log,
		http: &http.Client{Transport: transport, CheckRedirect: noRedirect}}
}

// AnsweredHeader marks the responses to a client with a token, to tell them from those of a proxy or an older node.
const AnsweredHeader = "Seikan-Command"

// foreignResponse returns the error for a response without AnsweredHeader.
func foreignResponse(status int, text []byte) error {
	switch {
	case status >= http.StatusInternalServerError:
		return retryable{fmt.Errorf("a proxy answers with HTTP status %d", status)}
	case status == http.StatusBadRequest:
		return decodeError(status, text)
	}
	return fmt.Errorf("the address answers with HTTP status %d; --at expects the URL of the HTTP port (usually 8080) of a node of 0.5.0 or later", status)
}
