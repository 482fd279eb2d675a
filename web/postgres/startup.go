package postgres

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"seikan/db/query/pgsql"
	"seikan/db/state"
	"seikan/web/auth"
)

// What the first packet of a connection asks for, instead of a version of the protocol.
const (
	cancelCode = 80877102
	tlsCode    = 80877103
	gssCode    = 80877104
)

// Limits before the login, of a packet and of a password.
const maxStartup = 10_000

// greet negotiates TLS and logs a client in. It returns nil if the connection is done, or was rejected.
func (s *Server) greet(ctx context.Context, conn net.Conn, full bool) (*session, error) {
	peer, here := addresses(conn)
	secure := false
	for {
		packet, direct, err := readStartup(conn)
		if err != nil {
			return nil, err
		}
		var code uint32
		if !direct {
			code = binary.BigEndian.Uint32(packet)
		}
		switch {
		case (direct || code == tlsCode) && !secure:
			if conn, secure, err = s.encrypt(ctx, conn, packet, direct); err != nil {
				return nil, err
			}
		case code == gssCode:
			if _, err = conn.Write([]byte{'N'}); err != nil {
				return nil, fmt.Errorf("reject GSS encryption: %w", err)
			}
		case code == cancelCode && len(packet) > 8:
			s.cancel(binary.BigEndian.Uint32(packet[4:]), packet[8:])
			return nil, nil
		case code>>16 == 3:
			c := newSession(s, conn, peer)
			end := s.admit(secure || here, full)
			if end == nil {
				end = c.login(ctx, packet)
			}
			if errors.Is(end, errGone) {
				return nil, end
			}
			if end != nil {
				return nil, errors.Join(end, c.fatal(end))
			}
			return c, nil
		default:
			return nil, fmt.Errorf("unknown startup packet %d", code)
		}
	}
}

// encrypt begins TLS if the node has a certificate. direct: the client has begun it, and begun is what was read of that.
func (s *Server) encrypt(ctx context.Context, conn net.Conn, begun []byte, direct bool) (net.Conn, bool, error) {
	cfg := s.tls()
	if direct {
		if cfg == nil {
			return conn, false, errors.New("the client uses TLS, which is off")
		}
		conn = begunConn{conn, io.MultiReader(bytes.NewReader(begun), conn)}
	} else {
		answer := []byte{'S'}
		if cfg == nil {
			answer = []byte{'N'}
		}
		if _, err := conn.Write(answer); err != nil || cfg == nil {
			return conn, false, err
		}
	}
	own := cfg.Clone()
	own.NextProtos = []string{"postgresql"} // not those of browsers
	encrypted := tls.Server(conn, own)
	if err := encrypted.HandshakeContext(ctx); err != nil {
		return conn, false, fmt.Errorf("begin TLS: %w", err)
	}
	return encrypted, true, nil
}

// begunConn is a connection of which something has been read.
type begunConn struct {
	net.Conn
	all io.Reader
}

// Read implements net.Conn.
func (c begunConn) Read(p []byte) (int, error) { return c.all.Read(p) }

// admit returns why a client cannot log in, nil if it can. private: nobody else can read what it sends.
func (s *Server) admit(private, full bool) error {
	switch {
	case full:
		return &failure{code: "53300", message: "This node has too many connections of PostgreSQL clients. Close some, or use another node."}
	case !private && s.tls() == nil:
		return &failure{code: "28000", message: "Other hosts can connect only over TLS, for which this node has no certificate.",
			hint: "Set seatunnel.seikan.http.cert, or connect from the node's host."}
	case !private:
		return &failure{code: "28000", message: "Other hosts can connect only over TLS.", hint: "Connect with sslmode=require."}
	}
	return nil
}

// tls returns the configuration of TLS, nil if it is off.
func (s *Server) tls() *tls.Config {
	if s.cfg.TLS == nil {
		return nil
	}
	return s.cfg.TLS()
}

// readStartup reads a packet without a type, which only begins a connection. It reads no further, since TLS may follow.
// direct: TLS has begun already, as with sslnegotiation=direct.
func readStartup(conn net.Conn) (packet []byte, direct bool, err error) {
	const handshake = 0x16
	size := make([]byte, 4)
	if _, err := io.ReadFull(conn, size); err != nil {
		return nil, false, fmt.Errorf("read the startup packet: %w", err)
	}
	if size[0] == handshake {
		return size, true, nil
	}
	n := binary.BigEndian.Uint32(size)
	if n < 8 || n > maxStartup {
		return nil, false, fmt.Errorf("the startup packet has %d bytes", n)
	}
	packet = make([]byte, n-4)
	if _, err := io.ReadFull(conn, packet); err != nil {
		return nil, false, fmt.Errorf("read the startup packet: %w", err)
	}
	return packet, false, nil
}

// addresses returns the address of the client, and whether it is on this host.
func addresses(conn net.Conn) (peer string, here bool) {
	from, err := netip.ParseAddrPort(conn.RemoteAddr().String())
	if err != nil {
		return conn.RemoteAddr().String(), false
	}
	ip := from.Addr().Unmap().WithZone("")
	to, err := netip.ParseAddrPort(conn.LocalAddr().String())
	return ip.String(), ip.IsLoopback() || (err == nil && ip == to.Addr().Unmap().WithZone(""))
}

// login asks for the token and greets the client.
func (c *session) login(ctx context.Context, packet []byte) error {
	var start pgproto3.StartupMessage
	wanted := binary.BigEndian.Uint32(packet)
	binary.BigEndian.PutUint32(packet, pgproto3.ProtocolVersion30) // the packet has the same form in all versions
	if err := start.Decode(packet); err != nil {
		return &failure{code: "08P01", message: "The startup packet is not valid: " + err.Error()}
	}
	var unknown []string
	for name := range start.Parameters {
		if strings.HasPrefix(name, "_pq_.") {
			unknown = append(unknown, name)
		}
	}
	newest := min(wanted, pgproto3.ProtocolVersion32)
	if newest != wanted || len(unknown) > 0 {
		c.out.Send(&pgproto3.NegotiateProtocolVersion{NewestMinorProtocol: newest, UnrecognizedOptions: unknown})
	}
	c.out.SetMaxBodyLen(maxStartup)
	c.out.Send(&pgproto3.AuthenticationCleartextPassword{})
	if err := c.out.Flush(); err != nil {
		return fmt.Errorf("%w: %w", errGone, err)
	}
	answer, err := c.out.Receive()
	if err != nil { // such as psql, which asks for the password and connects again
		return fmt.Errorf("%w: %w", errGone, err)
	}
	password, ok := answer.(*pgproto3.PasswordMessage)
	if !ok {
		return &failure{code: "08P01", message: "Expected a password."}
	}
	c.token = password.Password
	user := start.Parameters["user"]
	who, err := c.srv.cfg.Accounts.SignInByToken(ctx, user, c.token, state.Actor{Client: client, Address: c.peer})
	if err == nil {
		err = mayQuery(who)
	}
	if err != nil {
		return err
	}
	c.user = who.Name
	c.about = pgsql.Session{User: user, Database: start.Parameters["database"]}
	if c.about.Database == "" {
		c.about.Database = user
	}
	c.key = make([]byte, 4)
	if newest >= pgproto3.ProtocolVersion32 { // in which keys may be longer
		c.key = make([]byte, 32)
	}
	_, _ = rand.Read(c.key) // never fails
	return c.settings.start(start.Parameters)
}

// mayQuery returns an error if a login may not query the history.
func mayQuery(who *auth.Login) error {
	if who == nil {
		return &failure{code: "28000", message: "The API token has expired or was revoked.", end: true}
	}
	if !who.Role.Includes(auth.Analyst) {
		return &failure{code: "42501", message: fmt.Sprintf("To query the history, the API token needs the role analyst or higher. Its role is %s.", who.Role), end: true}
	}
	return nil
}
