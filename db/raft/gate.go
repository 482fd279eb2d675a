package raft

import (
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/rqlite/rqlite/v8/tcp"
)

// gate is the part of a Layer that one store uses. It can be blocked and closed while the layer
// stays open. rqlite never closes the connections that it accepted, nor does its client close
// pooled ones; the gate does.
type gate struct {
	layer Layer
	addr  net.Addr
	peek  bool // check whether a pooled connection is dead before sending a request

	resolve     func(address string) endpoint // which node raft means by an address, and where it is; nil: the address as given
	unreachable func(endpoint)                // called with an endpoint at which that node no longer is
	admits      func(net.Conn) bool           // whether an incoming connection is accepted; nil: all are

	mu             sync.Mutex
	blocked        bool // no connections in or out
	closed         bool
	incomingClosed bool
	conns          map[net.Conn]bool // true: incoming
	serving        sync.WaitGroup    // incoming connections that are still in use
	calls          map[string]*calls // connections being dialed, by address
	accepted       chan net.Conn
	done           chan struct{}
	abandoned      bool
}

func newGate(layer Layer, advertise string, shut, peek bool) *gate {
	g := &gate{layer: layer, addr: tcp.NameAddress{Address: advertise}, blocked: shut, peek: peek,
		conns: make(map[net.Conn]bool), calls: make(map[string]*calls), accepted: make(chan net.Conn), done: make(chan struct{})}
	return g
}

// pump passes the connections of a layer to the current gate until the layer is closed, which may
// be after its Close returns.
func pump(layer Layer, present func() *gate) {
	for {
		conn, err := layer.Accept()
		if err != nil {
			if errors.Is(err, net.ErrClosed) {
				return
			}
			var temporary net.Error
			if errors.As(err, &temporary) && temporary.Timeout() {
				continue
			}
			return
		}
		present().take(conn)
	}
}

func (g *gate) take(conn net.Conn) {
	rejected := g.admits != nil && !g.admits(conn)
	g.mu.Lock()
	if rejected || g.blocked || g.closed || g.incomingClosed {
		g.mu.Unlock()
		_ = conn.Close()
		return
	}
	g.serving.Add(1)
	t := &tracked{Conn: conn, gate: g, served: sync.OnceFunc(g.serving.Done)}
	g.conns[conn] = true
	g.mu.Unlock()
	select {
	case g.accepted <- t:
	case <-g.done:
		_ = t.Close()
	}
}

// closeIncoming closes all incoming connections for good and waits until their requests are
// handled: raft handles heartbeats outside its main loop, even after that has ended, and panics if
// its store is closed.
func (g *gate) closeIncoming() {
	g.mu.Lock()
	g.incomingClosed = true
	for conn, in := range g.conns {
		if in {
			_ = conn.Close()
		}
	}
	g.mu.Unlock()
	g.serving.Wait()
}

// unblock allows connections, and reports whether they were blocked.
func (g *gate) unblock() (was bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	was, g.blocked = g.blocked, false
	return was
}

// block rejects new connections. Existing ones stay open.
func (g *gate) block() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.blocked = true
}

// Accept implements net.Listener. On an abandoned gate it never returns, since raft's transport
// would call it in a loop.
func (g *gate) Accept() (net.Conn, error) {
	select {
	case conn := <-g.accepted:
		return conn, nil
	case <-g.done:
		g.mu.Lock()
		abandoned := g.abandoned
		g.mu.Unlock()
		if abandoned {
			select {}
		}
		return nil, net.ErrClosed
	}
}

// Dial implements store.Layer and cluster.Dialer. A blocked gate dials nobody.
func (g *gate) Dial(address string, timeout time.Duration) (net.Conn, error) {
	g.mu.Lock()
	shut := g.blocked
	g.mu.Unlock()
	if shut {
		return nil, errNotJoined
	}
	to := endpoint{addr: address}
	if g.resolve != nil {
		to = g.resolve(address)
	}
	conn, err := g.dial(to.addr, timeout)
	if err == nil {
		if err = checkPeer(conn, to.id); err != nil {
			_ = conn.Close()
		}
	}
	if err != nil {
		if to.addr != address {
			g.unreachable(to)
		}
		return nil, err
	}
	t := g.track(conn)
	t.peek = g.peek
	if to.addr != address {
		t.valid = func() bool { return g.resolve(address).id == to.id }
	}
	return t, nil
}

// checkPeer returns an error if a connection leads to a different node than the one with this ID,
// provided that the layer knows it.
func checkPeer(conn net.Conn, id string) error {
	if c, ok := conn.(interface{ NodeID() string }); ok && id != "" && c.NodeID() != "" && c.NodeID() != id {
		return fmt.Errorf("the node at %s has the ID %s, not %s", conn.RemoteAddr(), c.NodeID(), id)
	}
	return nil
}

// calls are the connections to one address that are being dialed.
type calls struct {
	pending int
	giveUp  chan struct{} // closed when they are abandoned
}

// dial connects to an address, unless giveUp is called meanwhile.
func (g *gate) dial(address string, timeout time.Duration) (net.Conn, error) {
	g.mu.Lock()
	c := g.calls[address]
	if c == nil {
		c = &calls{giveUp: make(chan struct{})}
		g.calls[address] = c
	}
	c.pending++
	g.mu.Unlock()
	defer func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		c.pending--
		if c.pending == 0 && g.calls[address] == c {
			delete(g.calls, address)
		}
	}()
	type made struct {
		conn net.Conn
		err  error
	}
	got := make(chan made)
	go func() {
		conn, err := g.layer.Dial(address, timeout)
		select {
		case got <- made{conn, err}:
		case <-c.giveUp:
			if err == nil {
				_ = conn.Close()
			}
		}
	}()
	select {
	case m := <-got:
		return m.conn, m.err
	case <-c.giveUp:
		return nil, errNotReached
	}
}

// giveUp abandons the dials to an address and reports whether there were any. What was to be sent
// there is not sent.
func (g *gate) giveUp(address string) (were bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	c := g.calls[address]
	if c == nil {
		return false
	}
	close(c.giveUp)
	delete(g.calls, address)
	return true
}

// Addr implements net.Listener. It is the advertised address, which raft reports as its own.
func (g *gate) Addr() net.Addr { return g.addr }

// Close closes all connections and ends Accept. The layer stays open.
func (g *gate) Close() error { return g.end(false) }

// abandon is Close for a store that failed to open.
func (g *gate) abandon() { _ = g.end(true) }

func (g *gate) end(abandoned bool) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed {
		return nil
	}
	g.closed, g.abandoned = true, abandoned
	close(g.done)
	for conn := range g.conns {
		_ = conn.Close()
	}
	g.conns = nil
	return nil
}

var errNotJoined = errors.New("this node has not joined its cluster yet")
