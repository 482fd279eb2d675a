package mysql

import (
	"bytes"
	"context"
	"crypto/rand"
	"database/sql/driver"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"syscall"

	"github.com/go-sql-driver/mysql"

	"seikan/engine/foundation/cleanup"
)

// When a context ends, the driver closes its connection. The server notices that only when it has something to send, which may be hours
// later. This file ends the session from another connection.

// process is a row in the process list of a server.
type process struct {
	server    string // its name and port; "" if it does not say
	id        string
	client    string // the address and port that the server sees; unlike id, they do not repeat after a restart
	statement string
}

// greetingKey is the key of a context's *greetedConn.
type greetingKey struct{}

// greetedConn keeps the beginning of the server's first packet, which the driver does not pass on.
type greetedConn struct {
	socket
	greeting []byte
}

// socket is a connection whose state the driver can check without a round trip.
type socket interface {
	net.Conn
	syscall.Conn
}

// keepGreeting wraps a new connection in the greetedConn of ctx, if there is one.
func keepGreeting(ctx context.Context, conn net.Conn) net.Conn {
	greeted, wanted := ctx.Value(greetingKey{}).(*greetedConn)
	inner, isSocket := conn.(socket)
	if !wanted || !isSocket {
		return conn
	}
	*greeted = greetedConn{socket: inner}
	return greeted
}

func (c *greetedConn) Read(p []byte) (int, error) {
	const enough = 300
	n, err := c.socket.Read(p)
	c.greeting = append(c.greeting, p[:min(n, enough-len(c.greeting))]...)
	return n, err
}

// announces reports whether the greeting has this ID, or its lower 32 bits.
func (c *greetedConn) announces(id string) bool {
	const header = 5 // with the number of the protocol; the version and the ID follow
	var number uint64
	_, err := fmt.Sscan(id, &number)
	_, rest, _ := bytes.Cut(c.greeting[min(header, len(c.greeting)):], []byte{0})
	return err == nil && len(rest) >= 4 && binary.LittleEndian.Uint32(rest) == uint32(number)
}

// listProcesses returns the row of the session itself, and rows among which is that of the ID if it exists. own is zero if the server
// does not list the session.
func listProcesses(ctx context.Context, s driver.QueryerContext, id string) (own process, all []process, err error) {
	mark := " /* " + rand.Text() + " */ "
	const columns = "id, host, LEFT(info, 100) AS info, CONCAT(@@hostname, ':', @@port) AS server_name"
	all, err = queryProcesses(ctx, s, "SELECT"+mark+columns+" FROM information_schema.processlist WHERE id IN (CONNECTION_ID(), "+id+")")
	if errors.As(err, new(*mysql.MySQLError)) { // an imitation of MySQL
		all, err = queryProcesses(ctx, s, "SHOW"+mark+"PROCESSLIST")
	}
	if i := slices.IndexFunc(all, func(p process) bool { return strings.Contains(p.statement, mark) }); i >= 0 {
		own = all[i]
	}
	return own, all, err
}

func queryProcesses(ctx context.Context, s driver.QueryerContext, statement string) (all []process, err error) {
	rows, err := s.QueryContext(ctx, statement, nil)
	if err != nil {
		return nil, err
	}
	names := rows.Columns()
	row := make([]driver.Value, len(names))
	for err = rows.Next(row); err == nil; err = rows.Next(row) {
		texts := map[string]string{}
		for i, v := range row {
			if text, ok := v.([]byte); ok {
				v = string(text)
			}
			texts[strings.ToLower(names[i])] = fmt.Sprint(v)
		}
		all = append(all, process{server: texts["server_name"], id: texts["id"], client: texts["host"], statement: texts["info"]})
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return all, errors.Join(err, rows.Close())
}

// killableSession is a session that is ended on the server if one of its statements is canceled. By then the driver has closed the
// connection, so nothing else can use the session.
type killableSession struct {
	mysqlSession
	host      driver.Connector
	log       *slog.Logger
	process   process // zero if the session must not be killed
	abandoned bool
}

// identify finds the session in the process list. A proxy that speaks the protocol announces an ID of its own. Behind it, KILL could
// end the session of another client, so canceling is left to the proxy.
func (s *killableSession) identify(ctx context.Context, conn *greetedConn) error {
	own, _, err := listProcesses(ctx, s.mysqlSession, "0")
	if conn.announces(own.id) {
		s.process = own
	}
	if errors.As(err, new(*mysql.MySQLError)) {
		return nil
	}
	return err
}

// settle must follow each call that waits for the server.
func (s *killableSession) settle(ctx context.Context, err error) {
	if err == nil || ctx.Err() == nil || s.IsValid() || s.abandoned {
		return
	}
	s.abandoned = true
	cleanup.Go(func(ctx context.Context) {
		if err := kill(ctx, s.host, s.process); err != nil && s.log != nil {
			s.log.Warn("a canceled statement may still be running; find it with SHOW PROCESSLIST and end it with KILL", "error", err)
		}
	})
}

// killAttempts is how many connections may be needed to reach one of the servers behind a load balancer.
const killAttempts = 16

var errOtherServer = errors.New("new connections lead to other servers")

// kill ends a session unless it has ended. KILL QUERY would miss a statement that the server has received but not begun.
func kill(ctx context.Context, host driver.Connector, target process) (err error) {
	if target.id == "" {
		return errors.New("its session is not in the process list, or is behind a proxy")
	}
	for range killAttempts {
		if err = killThrough(ctx, host, target); !errors.Is(err, errOtherServer) {
			break
		}
	}
	if err == nil || errors.Is(err, &mysql.MySQLError{Number: noSuchThread}) {
		return nil
	}
	return fmt.Errorf("end session %s: %w", target.id, err)
}

// noSuchThread is the error of KILL for a session that has just ended.
const noSuchThread = 1094

func killThrough(ctx context.Context, host driver.Connector, target process) error {
	conn, err := host.Connect(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	session := conn.(mysqlSession)
	own, all, err := listProcesses(ctx, session, target.id)
	isTarget := func(p process) bool { return p.id == target.id && p.client == target.client && p.id != own.id }
	switch {
	case err != nil:
		return err
	case own.server != target.server:
		return errOtherServer
	case slices.ContainsFunc(all, isTarget):
		_, err = session.ExecContext(ctx, "KILL CONNECTION "+target.id, nil)
	}
	return err
}

func (s *killableSession) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	result, err := s.mysqlSession.ExecContext(ctx, query, args)
	s.settle(ctx, err)
	return result, err
}

func (s *killableSession) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	rows, err := s.mysqlSession.QueryContext(ctx, query, args)
	return s.settleRows(ctx, rows, err)
}

func (s *killableSession) PrepareContext(ctx context.Context, query string) (driver.Stmt, error) {
	stmt, err := s.mysqlSession.PrepareContext(ctx, query) // it may wait for a lock on a table
	s.settle(ctx, err)
	if err != nil {
		return nil, err
	}
	return killableStatement{stmt.(serverStatement), s}, nil
}

func (s *killableSession) settleRows(ctx context.Context, rows driver.Rows, err error) (driver.Rows, error) {
	s.settle(ctx, err)
	if err != nil {
		return nil, err
	}
	return &killableRows{mysqlResult: rows.(mysqlResult), settle: func(err error) { s.settle(ctx, err) }}, nil
}

type killableStatement struct {
	serverStatement
	session *killableSession
}

func (s killableStatement) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	result, err := s.serverStatement.ExecContext(ctx, args)
	s.session.settle(ctx, err)
	return result, err
}

func (s killableStatement) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	rows, err := s.serverStatement.QueryContext(ctx, args)
	return s.session.settleRows(ctx, rows, err)
}

type killableRows struct {
	mysqlResult
	settle func(error)
	ended  bool
}

func (r *killableRows) Next(dest []driver.Value) error {
	err := r.mysqlResult.Next(dest)
	if err != nil {
		r.end(err)
	}
	return err
}

// end must follow the error that ends the rows, also io.EOF.
func (r *killableRows) end(err error) {
	r.ended = true
	r.settle(err)
}

// Close reads the remaining rows itself, because the driver would ignore the context while it skips them.
func (r *killableRows) Close() error {
	var err error
	if !r.ended {
		row := make([]driver.Value, len(r.Columns()))
		for err == nil {
			err = r.Next(row)
		}
	}
	closeErr := r.mysqlResult.Close()
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	return closeErr
}
