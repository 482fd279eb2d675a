package kafka

import (
	"context"
	"net"
	"time"

	"seikan/engine/foundation/tcp"
)

// Dial opens the connections to brokers. Tests without a network replace it.
var Dial = new(tcp.Dialer).DialContext

// dialTimeout is the default of socket.connection.setup.timeout.ms.
const dialTimeout = 10 * time.Second

func (c *connection) dial(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, c.dialTimeout)
	defer cancel()
	conn, err := Dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return tcp.Secure(ctx, conn, address, c.tlsConfig)
}

func setDialTimeout(c *connection, value string) error {
	ms, err := whole(value, 1, time.Hour.Milliseconds())
	c.dialTimeout = time.Duration(ms) * time.Millisecond
	return err
}
