//go:build files

package hdfs

import (
	"context"
	"net"
	"sync"
	"testing"

	"seikan/storage/interrupt"
)

// TestACutConnectionIsReplacedAtOnce cuts the connection repeatedly. At most the call that notices it fails.
func TestACutConnectionIsReplacedAtOnce(t *testing.T) { // not parallel, because it replaces the network
	keys := hadoop(t)
	c, _ := Parse(keys, "/")
	var mu sync.Mutex
	var open []net.Conn
	before := interrupt.Network
	defer func() { interrupt.Network = before }()
	interrupt.Network = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := before(ctx, network, address)
		mu.Lock()
		defer mu.Unlock()
		if err == nil {
			open = append(open, conn)
		}
		return conn, err
	}
	client, err := connect(c)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for range spares - 1 {
		mu.Lock()
		for _, conn := range open {
			conn.Close()
		}
		open = nil
		mu.Unlock()
		if _, err := client.Stat("/"); err != nil {
			if _, err = client.Stat("/"); err != nil {
				t.Fatal(err)
			}
		}
	}
}
