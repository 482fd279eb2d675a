package interrupt

import (
	"context"
	"net"
	"time"

	"seikan/engine/foundation/tcp"
)

// Network opens the connections for Dial. Tests without a network replace it.
var Network = (&tcp.Dialer{KeepAlive: 30 * time.Second}).DialContext

// Dial connects by TCP.
func Dial(ctx context.Context, address string, timeout time.Duration) (*Conn, error) {
	c, err := Network(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return &Conn{Conn: c, Timeout: timeout}, nil
}

// Conn is a connection whose reads and writes end with an error if they make no progress for the timeout.
type Conn struct {
	net.Conn
	Timeout time.Duration
	// Fragile says to close the connection after any error, for clients that would take a late response for the next one.
	Fragile bool
}

// Read implements net.Conn.
func (c *Conn) Read(p []byte) (int, error) {
	n, err := 0, c.SetReadDeadline(time.Now().Add(c.Timeout))
	if err == nil {
		n, err = c.Conn.Read(p)
	}
	return n, c.broken(err)
}

// Write implements net.Conn.
func (c *Conn) Write(p []byte) (int, error) {
	n, err := 0, c.SetWriteDeadline(time.Now().Add(c.Timeout))
	if err == nil {
		n, err = c.Conn.Write(p)
	}
	return n, c.broken(err)
}

func (c *Conn) broken(err error) error {
	if err != nil && c.Fragile {
		_ = c.Close()
	}
	return err
}
