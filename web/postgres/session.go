package postgres

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/pgtype"

	"seikan/db/query"
	"seikan/db/query/pgsql"
)

// client is the name of this way to ask, for the audit log.
const client = "postgres"

// maxMessage is the largest message of a client that is logged in, such as a query.
const maxMessage = 1 << 20

// The status of a transaction, as clients get it.
const (
	idle   = 'I'
	begun  = 'T'
	failed = 'E' // until ROLLBACK, queries are rejected
)

// session is a connection with a login.
type session struct {
	srv      *Server
	conn     net.Conn
	in       *source
	out      *pgproto3.Backend
	peer     string
	token    string
	user     string // who has the token
	seesRows bool   // the role and the groups of the token permit row data
	about    pgsql.Session
	id       uint32
	key      []byte // proves that another connection may cancel queries of this one

	ctx        context.Context // ends with the connection
	status     byte
	settings   *settings
	types      *pgtype.Map
	statements map[string]*prepared
	portals    map[string]*portal

	mu     sync.Mutex
	cancel context.CancelCauseFunc // of the running query; nil: none runs
}

// source is what a session reads.
type source struct{ io.Reader }

func newSession(s *Server, conn net.Conn, peer string) *session {
	c := &session{srv: s, conn: conn, peer: peer, in: &source{conn}, settings: newSettings(), types: pgtype.NewMap(), status: idle,
		statements: map[string]*prepared{}, portals: map[string]*portal{}}
	c.out = pgproto3.NewBackend(c.in, timedWriter{conn})
	return c
}

// errGone is why a query ends when its client has disconnected.
var errGone = errors.New("the client has disconnected")

// run answers a client until it disconnects or ctx ends.
func (c *session) run(ctx context.Context) error {
	own, cancel := context.WithCancelCause(ctx)
	defer cancel(errGone)
	c.ctx = own
	c.in.Reader = watch(own, c.conn, func() { cancel(errGone) })
	defer c.closePortals()
	c.out.SetMaxBodyLen(maxMessage)
	c.about.PID = c.id
	c.out.Send(&pgproto3.AuthenticationOk{})
	c.settings.report(c.out)
	c.out.Send(&pgproto3.BackendKeyData{ProcessID: c.id, SecretKey: c.key})
	if err := c.ready(); err != nil {
		return err
	}
	skip := false // after an error in the extended protocol, up to the next Sync
	for {
		m, err := c.receive()
		if err != nil {
			return err
		}
		switch m := m.(type) {
		case *pgproto3.Terminate:
			return nil
		case *pgproto3.Sync:
			skip = false
			err = c.synced()
		case *pgproto3.Query:
			if skip {
				continue
			}
			if err = c.report(c.simple(m.String)); err == nil {
				err = c.synced()
			}
		default:
			if skip {
				continue
			}
			err = c.extended(m)
			skip = err != nil
			err = c.report(err)
		}
		if err != nil {
			return err
		}
	}
}

// receive waits for the next message. If none comes, the client gets the reason.
func (c *session) receive() (pgproto3.FrontendMessage, error) {
	if err := c.conn.SetReadDeadline(time.Now().Add(maxIdle)); err != nil {
		return nil, fmt.Errorf("wait for a message: %w", err)
	}
	m, err := c.out.Receive()
	var large *pgproto3.ExceededMaxBodyLenErr
	switch {
	case err == nil:
		if err = c.conn.SetReadDeadline(time.Time{}); err != nil {
			return nil, fmt.Errorf("answer a message: %w", err)
		}
		return m, nil
	case errors.Is(err, errGone) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, net.ErrClosed):
		return nil, err
	case c.ctx.Err() != nil && !errors.Is(context.Cause(c.ctx), errGone):
		err = &failure{code: "57P01", message: "This node is stopping."}
	case errors.Is(err, os.ErrDeadlineExceeded):
		err = &failure{code: "57P05", message: fmt.Sprintf("The connection was idle for %s.", maxIdle)}
	case errors.As(err, &large):
		err = &failure{code: "54000", message: fmt.Sprintf("The message has %d bytes, and the limit is %d.", large.ActualBodyLen, maxMessage)}
	default:
		err = &failure{code: "08P01", message: "The message is not valid: " + err.Error()}
	}
	return nil, errors.Join(err, c.fatal(err))
}

// synced ends the answer to a message. Portals last until the end of their transaction.
func (c *session) synced() error {
	if c.status == idle {
		c.closePortals()
	}
	if err := c.ready(); err != nil {
		return err
	}
	for _, p := range c.portals {
		if p.result != nil {
			p.result.keep()
		}
	}
	return nil
}

// ready ends the answer to a message.
func (c *session) ready() error {
	c.out.Send(&pgproto3.ReadyForQuery{TxStatus: c.status})
	return c.flush()
}

func (c *session) flush() error {
	if err := c.out.Flush(); err != nil {
		return fmt.Errorf("%w: %w", errGone, err)
	}
	return nil
}

// running makes interrupt call cancel until done is called.
func (c *session) running(cancel context.CancelCauseFunc) (done func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cancel = cancel
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.cancel = nil
	}
}

// interrupt cancels the running query.
func (c *session) interrupt() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cancel != nil {
		c.cancel(errCanceled)
	}
}

// asker is who asks, for the gateway.
func (c *session) asker() query.Asker {
	return query.Asker{User: c.user, Client: client, IP: c.peer, WithoutRows: !c.seesRows}
}
