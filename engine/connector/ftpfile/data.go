package ftpfile

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/storage/interrupt"
)

// dataConn is the data connection of a transfer that the server has started.
type dataConn struct {
	net.Conn
	client *client
}

// start begins a transfer at an offset of the file.
func (c *client) start(verb, argument string, offset int64) (*dataConn, error) {
	conn, listener, err := c.negotiate()
	if err != nil {
		return nil, err
	}
	if listener != nil {
		defer listener.Close()
	}
	if offset > 0 {
		if _, err = c.query(continued, "REST", strconv.FormatInt(offset, 10)); refuses(err) {
			err = fmt.Errorf("%w: %w", errNoREST, err)
		}
	}
	if err == nil {
		_, err = c.query(started, verb, argument)
	}
	if err == nil && listener != nil {
		conn, err = c.accept(listener)
	}
	if err == nil && c.tls != nil {
		secured := tls.Client(conn, c.tls)
		conn, err = secured, secured.Handshake()
		if err != nil {
			c.conn.Close() // the transfer's reply is still due
		}
	}
	if err != nil {
		if conn != nil {
			conn.Close()
		}
		return nil, err
	}
	return &dataConn{conn, c}, nil
}

// finish closes the connection and reads the outcome of the transfer.
func (d *dataConn) finish() (string, error) {
	d.Conn.Close()
	return d.client.reply(completed)
}

// send transfers content, and returns when the server has confirmed it.
func (d *dataConn) send(content io.Reader) error {
	_, err := io.Copy(d.Conn, content)
	if secured, ok := d.Conn.(*tls.Conn); ok && err == nil {
		// Closing a socket with unread session tickets resets it, and the server would lose the end of the file.
		if err = secured.CloseWrite(); err == nil {
			_, _ = io.Copy(io.Discard, secured) // the reply has the outcome
		}
	}
	_, outcome := d.finish()
	return cmp.Or(outcome, err)
}

// negotiate returns a connection in passive mode, or a listener in active mode.
func (c *client) negotiate() (net.Conn, *net.TCPListener, error) {
	if l := c.login; !l.active.Load() {
		address, err := c.passiveAddress()
		if err == nil {
			ctx, cancel := context.WithTimeout(context.Background(), loginTimeout)
			defer cancel()
			var conn net.Conn
			if conn, err = interrupt.Dial(ctx, address, ioTimeout); err == nil {
				l.passiveWorks.Store(true)
				return conn, nil, nil
			}
		}
		if l.chosen || l.passiveWorks.Load() || (address == "" && !refuses(err)) {
			return nil, nil, c.modeProblem(err)
		}
		l.active.Store(true)
	}
	listener, err := c.listen()
	return nil, listener, c.modeProblem(err)
}

// modeProblem keeps a refused data connection from being taken for a refused or missing file.
func (c *client) modeProblem(err error) error {
	if refuses(err) {
		return c.login.opts.Problem(mode, "", "the server refuses data connections in this mode: %v", err)
	}
	return err
}

var (
	extendedPort = lazyregexp.New(`\(\D{3}(\d+)\D\)`)
	hostAndPort  = lazyregexp.New(`(\d+,\d+,\d+,\d+),(\d{1,3}),(\d{1,3})`)
)

func (c *client) passiveAddress() (string, error) {
	server := ipOf(c.conn.RemoteAddr()).String()
	if !c.noEPSV {
		text, err := c.query(completed, "EPSV", "")
		if err != nil && lost(err) {
			return "", err
		}
		if m := extendedPort.FindStringSubmatch(text); err == nil && m != nil {
			return net.JoinHostPort(server, m[1]), nil
		}
		c.noEPSV = true
	}
	text, err := c.query(completed, "PASV", "")
	m := hostAndPort.FindStringSubmatch(text)
	if err != nil || m == nil {
		return "", cmp.Or(err, fmt.Errorf("the reply to PASV has no address: %q", text))
	}
	if !c.login.verifyPeer {
		server = strings.ReplaceAll(m[1], ",", ".")
	}
	high, _ := strconv.Atoi(m[2]) // the pattern has checked both
	low, _ := strconv.Atoi(m[3])
	return net.JoinHostPort(server, strconv.Itoa(high<<8|low)), nil
}

// listen tells the server where to connect.
func (c *client) listen() (*net.TCPListener, error) {
	own := ipOf(c.conn.LocalAddr())
	l, err := net.ListenTCP("tcp", net.TCPAddrFromAddrPort(netip.AddrPortFrom(own, 0)))
	if err != nil {
		return nil, err
	}
	if number := l.Addr().(*net.TCPAddr).Port; own.Is4() {
		err = c.command("PORT", fmt.Sprintf("%s,%d,%d", strings.ReplaceAll(own.String(), ".", ","), number>>8, number&255))
	} else {
		err = c.command("EPRT", fmt.Sprintf("|2|%s|%d|", own.WithZone(""), number))
	}
	if err != nil {
		l.Close()
		return nil, err
	}
	return l, nil
}

func (c *client) accept(l *net.TCPListener) (net.Conn, error) {
	_ = l.SetDeadline(time.Now().Add(loginTimeout)) // fails only if it is closed
	for {
		conn, err := l.Accept()
		if err != nil {
			return nil, advice.Errorf("the server did not open a data connection to this node; try %s = %s: %w", mode, passive, err)
		}
		if !c.login.verifyPeer || ipOf(conn.RemoteAddr()) == ipOf(c.conn.RemoteAddr()) {
			return &interrupt.Conn{Conn: conn, Timeout: ioTimeout}, nil
		}
		conn.Close()
	}
}

func ipOf(address net.Addr) netip.Addr {
	tcp, _ := address.(*net.TCPAddr)
	return tcp.AddrPort().Addr().Unmap()
}
