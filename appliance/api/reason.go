package api

import (
	"errors"
	"io"
	"net"
	"net/url"
	"strings"
	"syscall"
)

// unreached says why a node did not answer, without the URL and the steps that Go's HTTP client adds.
func (c *Client) unreached(err error) error {
	var dns *net.DNSError
	var wrapped *url.Error
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return reworded{err, "connection refused"}
	case errors.As(err, &dns) && dns.IsNotFound:
		return reworded{err, "the name " + dns.Name + " has no address"}
	case c.scheme == "https" && (errors.Is(err, syscall.ECONNRESET) || errors.Is(err, io.EOF)):
		return reworded{ErrTLS, "the node ended the connection: it may not use TLS, which this host does"}
	case strings.HasSuffix(err.Error(), "tls: certificate required"):
		return reworded{ErrTLS, "the node requires a client certificate, and this host has none for commands"}
	case errors.As(err, &wrapped):
		return wrapped.Err
	}
	return err
}

// Reason returns why the node at an address did not answer, out of the error of a request that named only this node.
func Reason(err error, addr string) string {
	if _, why, found := strings.Cut(err.Error(), addr+": "); found {
		return why
	}
	return err.Error()
}
