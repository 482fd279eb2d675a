// Package postgres serves the history to PostgreSQL clients, such as psql, pgx, psycopg and Grafana. They can only read.
// An API token is the password; any user name will do.
//
// This package has the protocol and the types, seikan/db/query/pgsql the SQL, and seikan/db/query runs the queries.
package postgres

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"seikan/db/query"
	"seikan/db/state"
	"seikan/web/auth"
)

// Limits of connections.
const (
	maxConnections = 200
	loginWithin    = 20 * time.Second
	writeWithin    = time.Minute // for a client that reads slowly
	maxIdle        = time.Hour
)

// Accounts checks API tokens. See auth.Accounts.
type Accounts interface {
	SignInByToken(ctx context.Context, user, token string, by state.Actor) (*auth.Login, error)
	CheckToken(ctx context.Context, token string) (*auth.Login, error)
}

// Config configures a Server.
type Config struct {
	Queries  *query.Gateway // nil: this node has no history
	Accounts Accounts
	TLS      func() *tls.Config // returns nil while TLS is off; nil: always
	Log      *slog.Logger

	// SeesAllRows is state.Jobs.SeesAllRows; nil: nobody does.
	SeesAllRows func(context.Context, state.Caller) bool
}

// Server accepts connections of clients.
type Server struct {
	cfg      Config
	mu       sync.Mutex
	sessions map[uint32]*session // by the number that cancel requests name
	open     int                 // connections, also those without a session yet
	serving  sync.WaitGroup
	kept     atomic.Int64 // bytes of rows that wait for their clients
}

// New returns a server.
func New(cfg Config) *Server { return &Server{cfg: cfg, sessions: map[uint32]*session{}} }

// Serve serves l until ctx ends, which also ends all connections.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
	ctx, cancel := context.WithCancel(ctx)
	defer s.serving.Wait()
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = l.Close() })()
	for {
		conn, err := l.Accept()
		switch {
		case ctx.Err() != nil:
			if conn != nil {
				_ = conn.Close()
			}
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("serve PostgreSQL clients on %s: %w", l.Addr(), err)
		case err != nil: // such as too many open files
			s.cfg.Log.Debug("couldn't accept a connection", "error", err)
			select {
			case <-ctx.Done():
			case <-time.After(100 * time.Millisecond):
			}
			continue
		}
		s.serving.Go(func() { s.serve(ctx, conn) })
	}
}

func (s *Server) serve(ctx context.Context, conn net.Conn) {
	defer func() { _ = conn.Close() }()
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(time.Second, func() { _ = conn.Close() }) }) // after a last message
	defer stop()
	s.mu.Lock()
	s.open++
	full := s.open > maxConnections
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		s.open--
		s.mu.Unlock()
	}()
	_ = conn.SetDeadline(time.Now().Add(loginWithin)) // a closed connection fails below
	c, err := s.greet(ctx, conn, full)
	if err != nil {
		s.cfg.Log.Debug("PostgreSQL client rejected", "peer", conn.RemoteAddr(), "error", err)
	}
	if c == nil {
		return
	}
	_ = conn.SetDeadline(time.Time{})
	s.add(c)
	defer s.remove(c)
	if err := c.run(ctx); err != nil {
		s.cfg.Log.Debug("connection of a PostgreSQL client ended", "peer", conn.RemoteAddr(), "error", err)
	}
}

// add gives a session the key with which another connection can cancel its queries.
func (s *Server) add(c *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c.id == 0 || s.sessions[c.id] != nil {
		c.id = randomID()
	}
	s.sessions[c.id] = c
}

func randomID() uint32 {
	var b [4]byte
	_, _ = rand.Read(b[:]) // never fails
	return uint32(b[0]&0x7f)<<24 | uint32(b[1])<<16 | uint32(b[2])<<8 | uint32(b[3])
}

func (s *Server) remove(c *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.sessions, c.id)
}

// cancel ends the query of a session.
func (s *Server) cancel(id uint32, key []byte) {
	s.mu.Lock()
	c := s.sessions[id]
	s.mu.Unlock()
	if c != nil && subtle.ConstantTimeCompare(key, c.key) == 1 {
		c.interrupt()
	}
}
