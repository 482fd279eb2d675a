// Package tcp opens the connections over which jobs write. The kernel normally keeps sending after a socket is closed, so a write of
// an ended attempt could arrive after a partition, and replace what a later attempt has written. These connections discard their
// unsent bytes if the process dies, or if they are closed to interrupt a call. (Invariant 16 of engine/DESIGN.md)
package tcp

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"sync/atomic"
	"syscall"
)

// Dialer is a net.Dialer whose TCP connections are of the type *Conn.
type Dialer net.Dialer

// DialContext is net.Dialer.DialContext.
func (d *Dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := (*net.Dialer)(d).DialContext(ctx, network, address)
	socket, isTCP := conn.(*net.TCPConn)
	if !isTCP {
		return conn, err
	}
	if err := socket.SetLinger(discardUnsent); err != nil {
		return nil, errors.Join(err, socket.Close())
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return nil, errors.Join(err, socket.Close())
	}
	return &Conn{Conn: socket, socket: socket, raw: raw, network: network}, nil
}

// The arguments of net.TCPConn.SetLinger.
const (
	discardUnsent = 0
	sendUnsent    = -1
)

// Conn is a TCP connection that only a normal Close flushes. It is safe for concurrent use.
type Conn struct {
	net.Conn // not the socket itself, whose ReadFrom and WriteTo would bypass Read and Write
	socket   *net.TCPConn
	raw      syscall.RawConn
	network  string
	calls    atomic.Int32 // in progress
	failed   atomic.Bool  // a call has failed, and nothing was read since
}

// Read implements net.Conn.
func (c *Conn) Read(p []byte) (int, error) {
	c.calls.Add(1)
	defer c.calls.Add(-1)
	n, err := c.read(p)
	c.failed.Store(err != nil)
	return n, err
}

// Write implements net.Conn.
func (c *Conn) Write(p []byte) (int, error) {
	c.calls.Add(1)
	defer c.calls.Add(-1)
	n, err := c.write(p)
	if err != nil {
		c.failed.Store(true)
	}
	return n, err
}

// Close lets the kernel send what was written, unless a call is in progress or has failed. Client libraries interrupt a request by
// closing its connection or by a deadline, so none of them needs to know of Abort.
func (c *Conn) Close() error {
	if c.calls.Load() == 0 && !c.failed.Load() {
		_ = c.socket.SetLinger(sendUnsent) // it fails only if the connection has ended
	}
	return c.socket.Close()
}

// Abort closes the connection, and discards what the kernel has not sent.
func (c *Conn) Abort() error { return c.socket.Close() }

// SyscallConn implements syscall.Conn, by which drivers check an idle connection.
func (c *Conn) SyscallConn() (syscall.RawConn, error) { return c.raw, nil }

// SetLowWaterMark sets how many bytes must have arrived at a socket before the kernel reports them.
func SetLowWaterMark(socket syscall.Conn, bytes int32) error {
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	var refused error
	err = raw.Control(func(fd uintptr) { refused = setOption(fd, syscall.SO_RCVLOWAT, bytes) })
	return errors.Join(err, refused)
}

// Secure makes the TLS handshake on a connection to address, and closes the connection if that fails. A nil config means no TLS.
func Secure(ctx context.Context, conn net.Conn, address string, config *tls.Config) (net.Conn, error) {
	if config == nil {
		return conn, nil
	}
	if config.ServerName == "" {
		config = config.Clone()
		config.ServerName, _, _ = net.SplitHostPort(address) // it has been dialed
	}
	secured := tls.Client(conn, config)
	if err := secured.HandshakeContext(ctx); err != nil {
		_ = conn.Close() // the handshake's error matters more
		return nil, err
	}
	return secured, nil
}
