package member

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"

	"seikan/appliance/mux"
)

// transport runs memberlist over the node's port: streams over the mux, packets over UDP on the same port
// number.
type transport struct {
	port      *mux.Mux
	streams   net.Listener
	dialer    *mux.Dialer
	advertise netip.AddrPort
	keyed     func() bool // reports whether packets are encrypted, which proves that they come from a member
	leaving   atomic.Bool // see lingering

	accepted chan net.Conn
	packets  chan *memberlist.Packet
	ctx      context.Context // ends with the transport
	cancel   context.CancelFunc
	wg       sync.WaitGroup

	mu      sync.Mutex
	names   map[string]string            // host name by the address it resolved to
	refused map[string]*mux.RefusedError // by address, of the last connection to it
}

func newTransport(p *mux.Mux, advertise netip.AddrPort, keyed func() bool) *transport {
	t := &transport{
		port: p, streams: p.Listener(mux.Gossip), dialer: p.Dialer(mux.Gossip), advertise: advertise, keyed: keyed,
		accepted: make(chan net.Conn), packets: make(chan *memberlist.Packet), names: make(map[string]string), refused: make(map[string]*mux.RefusedError),
	}
	t.ctx, t.cancel = context.WithCancel(context.Background())
	_ = p.Packets().SetReadDeadline(time.Time{})
	t.wg.Go(t.acceptStreams)
	t.wg.Go(t.readPackets)
	return t
}

func (t *transport) acceptStreams() {
	for {
		c, err := t.streams.Accept()
		if err != nil {
			return // the listener is closed
		}
		select {
		case t.accepted <- c:
		case <-t.ctx.Done():
			_ = c.Close()
			return
		}
	}
}

func (t *transport) readPackets() {
	conn := t.port.Packets()
	buf := make([]byte, 64<<10)
	for {
		n, from, err := conn.ReadFrom(buf)
		at := time.Now()
		if errors.Is(err, net.ErrClosed) || errors.Is(err, os.ErrDeadlineExceeded) {
			return
		}
		// A closed port on the other side can show up as an error here, which is harmless.
		if err != nil || n == 0 || (!t.keyed() && !t.port.Guard().TrustsNow(from, conn.LocalAddr())) {
			continue
		}
		select {
		case t.packets <- &memberlist.Packet{Buf: append([]byte(nil), buf[:n]...), From: from, Timestamp: at}:
		case <-t.ctx.Done():
			return
		}
	}
}

// FinalAdvertiseAddr implements memberlist.Transport.
func (t *transport) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return t.advertise.Addr().AsSlice(), int(t.advertise.Port()), nil
}

// WriteTo implements memberlist.Transport.
func (t *transport) WriteTo(b []byte, addr string) (time.Time, error) {
	to, err := net.ResolveUDPAddr("udp", addr)
	if err != nil {
		return time.Time{}, err
	}
	_, err = t.port.Packets().WriteTo(b, to)
	return time.Now(), err
}

// PacketCh implements memberlist.Transport.
func (t *transport) PacketCh() <-chan *memberlist.Packet { return t.packets }

// StreamCh implements memberlist.Transport.
func (t *transport) StreamCh() <-chan net.Conn { return t.accepted }

// DialTimeout implements memberlist.Transport. memberlist knows only addresses, but certificates are issued for
// names.
func (t *transport) DialTimeout(addr string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(t.ctx, timeout)
	defer cancel()
	t.mu.Lock()
	name := t.names[addr]
	t.mu.Unlock()
	c, err := t.dialer.DialAs(ctx, addr, name)
	var refused *mux.RefusedError
	_ = errors.As(err, &refused) // else it stays nil
	t.mu.Lock()
	defer t.mu.Unlock()
	t.refused[addr] = refused
	if err == nil && t.leaving.Load() {
		c = lingerConn{c}
	}
	return c, err
}

// lingerConn is a connection of a node that leaves. memberlist does not answer a message, but closes the connection once it has handled it.
type lingerConn struct{ net.Conn }

// Close waits for the other node to close first.
func (c lingerConn) Close() error {
	if c.SetReadDeadline(time.Now().Add(goodbyeWithin)) == nil {
		_, _ = io.Copy(io.Discard, c.Conn) // the node leaves, whatever has ended the wait
	}
	return c.Conn.Close()
}

// refusal returns why the last connection to an address was rejected, or nil. memberlist returns errors as text.
func (t *transport) refusal(addr string) *mux.RefusedError {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.refused[addr]
}

// WriteToAddress implements memberlist.NodeAwareTransport.
func (t *transport) WriteToAddress(b []byte, a memberlist.Address) (time.Time, error) {
	return t.WriteTo(b, a.Addr)
}

// DialAddressTimeout implements memberlist.NodeAwareTransport.
func (t *transport) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	return t.DialTimeout(a.Addr, timeout)
}

// call records the host name of an address.
func (t *transport) call(addr, hostPort string) {
	host, _, err := net.SplitHostPort(hostPort)
	if err != nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.names[addr] = host
}

// forget removes the host name of an address.
func (t *transport) forget(addr string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.names, addr)
	delete(t.refused, addr)
}

// Shutdown implements memberlist.Transport. The port stays open.
func (t *transport) Shutdown() error {
	if t.ctx.Err() != nil {
		return nil // memberlist may call it twice when it fails to start
	}
	t.cancel()
	err := t.streams.Close()
	err = errors.Join(err, t.port.Packets().SetReadDeadline(time.Unix(1, 0)))
	t.wg.Wait()
	if errors.Is(err, net.ErrClosed) {
		return nil // the port was closed first
	}
	return err
}
