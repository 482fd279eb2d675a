package endpoint

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/url"
	"strings"
	"time"

	"seikan/engine/foundation/tcp"
	"seikan/engine/jobfile/conf"
)

// The limits of a connection, unless a connector has options for them.
const (
	ConnectTimeout = 12 * time.Second
	RequestTimeout = 2 * time.Minute
)

// Dial opens a TCP connection, with TLS unless config is nil. When ctx ends, the connection is closed and its unsent bytes are
// discarded, which interrupts hung calls.
func Dial(ctx context.Context, addr string, config *tls.Config) (net.Conn, error) {
	connecting, cancel := context.WithTimeout(ctx, ConnectTimeout)
	defer cancel()
	socket, err := new(tcp.Dialer).DialContext(connecting, "tcp", addr)
	if err != nil {
		return nil, Classify(err)
	}
	conn, err := tcp.Secure(connecting, socket, addr, config)
	if err != nil {
		return nil, Classify(err)
	}
	return boundConn{conn, context.AfterFunc(ctx, func() { _ = socket.(*tcp.Conn).Abort() })}, nil
}

// DialOneWay is Dial for a protocol without acknowledgments. It never discards bytes, because a checkpoint may have counted them
// as delivered.
func DialOneWay(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: ConnectTimeout}).DialContext(ctx, "tcp", addr)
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
