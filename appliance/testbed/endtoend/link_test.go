package endtoend

import (
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// link is a proxy for TCP connections to a server. It can be slow, or be cut: then it accepts data but forwards
// nothing, like a network that drops packets.
type link struct {
	listener net.Listener
	target   string

	mu   sync.Mutex
	pass chan struct{} // closed while the link works
	pace pace          // nil: no delay
}

// pace returns the delay for n bytes; begins marks the start of a response.
type pace func(n int, begins bool) time.Duration

// late delays responses by a fixed time.
func late(by time.Duration) pace {
	return func(_ int, begins bool) time.Duration {
		if !begins {
			return 0
		}
		return by
	}
}

// thin limits the rate in bytes per second.
func thin(rate int) pace {
	return func(n int, _ bool) time.Duration { return time.Duration(n) * time.Second / time.Duration(rate) }
}

func newLink(t *testing.T, target string) *link {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	n := &link{listener: l, target: target, pass: make(chan struct{})}
	close(n.pass)
	t.Cleanup(func() {
		_ = l.Close()
		n.heal()
	})
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return // the test has ended
			}
			go n.carry(c)
		}
	}()
	return n
}

func (n *link) addr() string { return n.listener.Addr().String() }

func (n *link) cut() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.pass = make(chan struct{})
}

func (n *link) slow(p pace) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.pace = p
}

// heal restores the link and forwards what was held back.
func (n *link) heal() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.pace = nil
	select {
	case <-n.pass:
	default:
		close(n.pass)
	}
}

// wait sleeps for the delay of the given number of bytes.
func (n *link) wait(bytes int, begins bool) {
	n.mu.Lock()
	pass, pace := n.pass, n.pace
	n.mu.Unlock()
	<-pass
	if pace != nil {
		<-time.After(pace(bytes, begins))
	}
}

func (n *link) carry(client net.Conn) {
	defer client.Close()
	n.wait(0, false)
	server, err := net.Dial("tcp", n.target)
	if err != nil {
		return // the client notices that the connection is closed
	}
	defer server.Close()
	done := make(chan struct{}, 2)
	var asked atomic.Bool // a request without a response so far
	copying := func(to, from net.Conn, answer bool) {
		defer func() { done <- struct{}{} }()
		buf := make([]byte, 32<<10)
		for {
			read, err := from.Read(buf)
			n.wait(read, answer && asked.Swap(false))
			if !answer {
				asked.Store(true)
			}
			if read > 0 {
				if _, err := to.Write(buf[:read]); err != nil {
					return
				}
			}
			if err != nil {
				return
			}
		}
	}
	go copying(server, client, false)
	go copying(client, server, true)
	<-done
}
