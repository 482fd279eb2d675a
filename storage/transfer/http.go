package transfer

import (
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"seikan/engine/foundation/tcp"
)

// HTTPTransport returns a transport that connects within ten seconds and expects response headers
// within a minute.
func HTTPTransport() *http.Transport {
	t := &http.Transport{
		Proxy:                 http.ProxyFromEnvironment,
		DialContext:           (&tcp.Dialer{Timeout: 10 * time.Second, KeepAlive: 30 * time.Second}).DialContext,
		TLSHandshakeTimeout:   10 * time.Second,
		ResponseHeaderTimeout: time.Minute,
		ExpectContinueTimeout: time.Second,
		IdleConnTimeout:       90 * time.Second,
		MaxIdleConnsPerHost:   64,
		DisableCompression:    true, // Content-Length must be that of the object
		WriteBufferSize:       64 << 10,
		ReadBufferSize:        64 << 10,
	}
	if Server != nil {
		t.RegisterProtocol("http", Server)
		t.RegisterProtocol("https", Server)
	}
	return t
}

// Server answers all requests of stores that are opened later, instead of the network. Tests without a network set it.
var Server http.RoundTripper

// IsAddress reports whether a URL's host is an IP address or localhost, which cannot have a
// bucket's name in front of it.
func IsAddress(endpoint string) bool {
	u, err := url.Parse(endpoint)
	if err != nil {
		return false
	}
	host := strings.ToLower(u.Hostname())
	return host == "localhost" || net.ParseIP(host) != nil
}
