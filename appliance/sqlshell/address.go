package sqlshell

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"strings"
)

// httpPort is the HTTP port of a node.
const httpPort = "8080"

// Address returns the URL of a node's HTTP port from what a user gives: a URL, HOST:PORT or HOST. Without a scheme it is HTTPS,
// and HTTP on this host, which needs no certificate.
func Address(text string) (*url.URL, error) {
	given := text
	if !strings.Contains(text, "://") {
		host := text
		if h, _, err := net.SplitHostPort(text); err == nil {
			host = h
		} else {
			text = net.JoinHostPort(strings.Trim(text, "[]"), httpPort)
		}
		scheme := "https://"
		if ip, err := netip.ParseAddr(strings.Trim(host, "[]")); host == "localhost" || (err == nil && ip.IsLoopback()) {
			scheme = "http://"
		}
		text = scheme + text
	}
	u, err := url.Parse(text)
	switch {
	case err == nil && u.User != nil:
		return nil, errors.New("an address must not contain a login, which other users of this machine can see: set SEIKAN_TOKEN, or use --token-file")
	case err != nil || !isNodeURL(u):
		return nil, fmt.Errorf("%q: expected the HTTP address of a node, such as n1:%s or https://n1:%s", given, httpPort, httpPort)
	}
	u.Path = strings.TrimSuffix(u.Path, "/")
	return u, nil
}

func isNodeURL(u *url.URL) bool {
	isHTTP := u.Scheme == "http" || u.Scheme == "https"
	return isHTTP && u.Hostname() != "" && u.RawQuery == "" && u.Fragment == ""
}
