// Package ports finds free loopback ports for nodes and servers in tests.
package ports

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"syscall"
)

// The range is below the ports for outgoing connections, which could otherwise take the port of a stopped node, and below those of
// the servers in appliance/testbed/parts.
const (
	lowest    = 10_000
	blocks    = 120
	blockSize = 100
)

// given has the ports of this process. Several test programs run at a time, so each claims whole blocks for as long as it runs.
var given struct {
	sync.Mutex
	next, end int
	claims    []net.Listener
}

// Free returns n consecutive free loopback ports. It never returns a port twice, or one that another test program has got, since
// the node that uses it may be stopped or not started yet.
func Free(n int) ([]int, error) {
	given.Lock()
	defer given.Unlock()
	var errs []error
	for range 100 {
		if given.next+n > given.end {
			if err := claim(); err != nil {
				return nil, err
			}
		}
		ports, err := probeRange(given.next, n)
		given.next += n
		if err == nil {
			return ports, nil
		}
		errs = append(errs, err)
	}
	return nil, fmt.Errorf("no %d ports in a row are free: %w", n, errors.Join(errs...))
}

// claim takes a block by an abstract socket, which the kernel frees when the process ends.
func claim() (err error) {
	for _, block := range rand.Perm(blocks) {
		var l net.Listener
		if l, err = net.Listen("unix", fmt.Sprintf("@seikan-test-ports-%d", block)); err == nil {
			given.next = lowest + block*blockSize
			given.claims = append(given.claims, l)
			given.end = given.next + blockSize
			return nil
		}
	}
	return fmt.Errorf("all ports for tests are taken: %w", err)
}

func probeRange(first, n int) (ports []int, err error) {
	for port := first; port < first+n; port++ {
		if err := probe(port); err != nil {
			return nil, fmt.Errorf("port %d: %w", port, err)
		}
		ports = append(ports, port)
	}
	return ports, nil
}

// probe fails if a server could not listen on port. The socket is bound but never listens: a process that another test is starting
// keeps a copy of the socket until its exec, and a listening copy would block the port after probe returns.
func probe(port int) error {
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		return err
	}
	defer syscall.Close(socket)
	syscall.CloseOnExec(socket)
	if err := syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1); err != nil {
		return err
	}
	return syscall.Bind(socket, &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}})
}
