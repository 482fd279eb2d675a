package endpoint

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/url"
	"strings"
	"time"

	"seikan/engine/jobfile/conf"
)

// The limits of a connection, unless a connector has options for them.
const (
	ConnectTimeout = 12 * time.Second
	RequestTimeout = 2 * time.Minute
)

// Dial opens a TCP connection, with TLS unless config is nil. The connection is closed when ctx ends, which interrupts hung calls.
func Dial(ctx context.Context, addr string, config *tls.Config) (net.Conn, error) {
	dialer := &net.Dialer{Timeout: ConnectTimeout}
	dial := dialer.DialContext
	if config != nil {
		dial = (&tls.Dialer{NetDialer: dialer, Config: config}).DialContext
	}
	conn, err := dial(ctx, "tcp", addr)
	if err != nil {
		return nil, Classify(err)
	}
	return boundConn{conn, context.AfterFunc(ctx, func() { _ = conn.Close() })}, nil
}

type boundConn struct {
	net.Conn
	unbind func() bool
}

func (c boundConn) Close() error {
	if !c.unbind() {
		return nil
	}
	return c.Conn.Close()
}

// ParseServerURL parses a URL for a plugin.Scheme. login has its user and password under the given keys.
func ParseServerURL(text, userKey, passwordKey string) (u *url.URL, login *conf.Node, err error) {
	if u, err = url.Parse(text); err != nil || u.Host == "" || strings.ContainsAny(text, "?#") {
		return nil, nil, errors.New("the URL must have a host and no parameters, and special characters must be percent-encoded")
	}
	login = conf.ObjectOf()
	if name := u.User.Username(); name != "" {
		login.Put(userKey, name)
	}
	if password, given := u.User.Password(); given {
		login.Put(passwordKey, password)
	}
	return u, login, nil
}
