// Package tripcount has a proxy that counts round trips: how often a client sends something after it has heard from the server.
package tripcount

import (
	"io"
	"net"
	"sync/atomic"
)

// Listen relays the connections to a local port to a server, until the caller closes the listener.
func Listen(server string) (_ net.Listener, trips *atomic.Int64, _ error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, nil, err
	}
	trips = new(atomic.Int64)
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go relay(client, server, trips)
		}
	}()
	return listener, trips, nil
}

func relay(client net.Conn, address string, trips *atomic.Int64) {
	defer client.Close()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return // the client reports the closed connection
	}
	var answered atomic.Bool
	go forward(client, server, func() { answered.Store(true) })
	forward(server, client, func() {
		if answered.Swap(false) {
			trips.Add(1)
		}
	})
}

// forward copies until either side ends, and calls before ahead of each write.
func forward(to io.WriteCloser, from io.Reader, before func()) {
	defer to.Close()
	buffer := make([]byte, 1<<20)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		before()
		if _, err := to.Write(buffer[:n]); err != nil {
			return
		}
	}
}
