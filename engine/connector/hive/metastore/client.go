// Package metastore is a client of the Hive metastore, version 2.3 or later. It encodes its few Thrift calls by hand, because
// the generated client would add several megabytes to the binary.
package metastore

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/user"
	"sync/atomic"
	"time"

	"github.com/apache/thrift/lib/go/thrift"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/tcp"
	"seikan/engine/plugin/endpoint"
)

// Errors to test for with errors.Is.
var (
	// ErrNotFound means that a database, table, partition or lock does not exist.
	ErrNotFound = errors.New("does not exist")
	// ErrExists means that a database or table already exists.
	ErrExists = errors.New("already exists")
	// ErrInvalid means that the server has rejected a definition or a change, which had no effect.
	ErrInvalid = errors.New("is invalid")
)

// Exception is an error that the server has reported. After any other error, a change may or may not have been made.
type Exception struct {
	Method, Message string

	kind error
}

// Error implements error.
func (e *Exception) Error() string { return "Hive metastore: " + e.Method + ": " + e.Message }

// Parts implements advice.Structured.
func (e *Exception) Parts() *advice.Message {
	return advice.New("Hive metastore: %s: %s", advice.Plain(e.Method), advice.Server(e.Message))
}

// Unwrap returns ErrNotFound, ErrExists, ErrInvalid or nil.
func (e *Exception) Unwrap() error { return e.kind }

const (
	idleTimeout    = 2 * time.Second
	maxConnections = 4
	maxResponse    = 64 << 20
)

// Client calls a metastore. It is safe for concurrent use. It connects on demand and closes idle connections, so it needs no Close.
// It repeats idempotent calls on the next server after a network error, and never sends another call twice.
type Client struct {
	config    Config
	addresses []string
	preferred atomic.Int32  // index of the address to try first
	calls     chan struct{} // limits the concurrent calls, and so the connections
	idle      chan *connection
}

// New checks a configuration. It does not connect.
func New(config Config) (*Client, error) {
	addresses, err := config.addresses()
	if err = cmp.Or(err, config.check()); err != nil {
		return nil, err
	}
	return &Client{config: config, addresses: addresses, calls: make(chan struct{}, maxConnections), idle: make(chan *connection, maxConnections)}, nil
}

// User returns the name that owns new tables and locks.
func (c *Client) User() string {
	name := cmp.Or(shortName(c.config.Principal), c.config.User, os.Getenv("HADOOP_USER_NAME"))
	if u, err := user.Current(); name == "" && err == nil {
		name = u.Username
	}
	return cmp.Or(name, "seikan")
}

// method describes a Thrift method.
type method struct {
	name       string
	idempotent bool
	throws     throws
}

// throws classifies the exceptions of a method by field ID.
type throws map[int16]error

// call returns the result struct, whose field 0 is the return value.
func (c *Client) call(ctx context.Context, m method, args fields) (fields, error) {
	select {
	case c.calls <- struct{}{}:
		defer func() { <-c.calls }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	var result fields
	policy := retry.Policy{Attempts: len(c.addresses) + 1}
	err := policy.While(ctx, func() (bool, error) {
		conn, err := c.acquire(ctx)
		if err != nil {
			return false, err
		}
		var response fields
		err = conn.within(ctx, endpoint.RequestTimeout, func() (err error) {
			response, err = conn.exchange(m, args)
			return err
		})
		if err == nil || errors.As(err, new(*Exception)) {
			c.release(conn)
			result = response
			return false, err
		}
		for stale := conn; stale != nil; stale = c.takeIdle() {
			_ = stale.socket.Close()
		}
		c.preferred.Store(int32(conn.server + 1))
		return m.idempotent, advice.Errorf("call %s on the Hive metastore %s: %w",
			advice.Plain(m.name), advice.Plain(c.addresses[conn.server]), err)
	})
	return result, err
}

func (c *Client) acquire(ctx context.Context) (*connection, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if conn := c.takeIdle(); conn != nil {
		return conn, nil
	}
	var errs []error
	first := int(c.preferred.Load())
	for i := range c.addresses {
		server := (first + i) % len(c.addresses)
		conn, err := c.connect(ctx, server)
		if err == nil {
			c.preferred.Store(int32(server))
			return conn, nil
		}
		errs = append(errs, advice.AboutSetup(fmt.Errorf("connect to the Hive metastore %s: %w", c.addresses[server], err)))
	}
	return nil, errors.Join(errs...)
}

func (c *Client) release(conn *connection) {
	conn.expiry = time.AfterFunc(idleTimeout, func() { _ = conn.socket.Close() })
	select {
	case c.idle <- conn:
	default:
	}
}

// takeIdle returns an open connection, or nil.
func (c *Client) takeIdle() *connection {
	for {
		select {
		case conn := <-c.idle:
			if conn.expiry.Stop() {
				return conn
			}
		default:
			return nil
		}
	}
}

func (c *Client) connect(ctx context.Context, server int) (*connection, error) {
	socket, err := (&tcp.Dialer{Timeout: endpoint.ConnectTimeout}).DialContext(ctx, "tcp", c.addresses[server])
	if err != nil {
		return nil, err
	}
	conn := &connection{server: server, socket: socket, stream: socket}
	err = conn.within(ctx, 3*endpoint.ConnectTimeout, func() (err error) {
		if c.config.usesKerberos() {
			conn.stream, err = authenticate(ctx, socket, c.config, c.addresses[server])
		} else if _, err = conn.exchange(method{name: "set_ugi"}, fields{1: c.User(), 2: encodeList(nil, identity[string])}); errors.As(err, new(*Exception)) {
			return nil // the server does not impersonate users
		} else if err != nil {
			err = advice.Errorf("%w; check that this is the metastore's port, and %s if it requires Kerberos",
				err, advice.Set("kerberos_principal", ""))
		}
		return err
	})
	if err != nil {
		_ = socket.Close()
		return nil, err
	}
	return conn, nil
}

type connection struct {
	server int
	socket net.Conn
	stream io.ReadWriter // the socket, or SASL frames on it
	expiry *time.Timer   // closes the idle connection
}

// within runs do, and interrupts its I/O after the timeout or when ctx ends.
func (c *connection) within(ctx context.Context, timeout time.Duration, do func() error) error {
	if err := c.socket.SetDeadline(time.Now().Add(timeout)); err != nil {
		return err
	}
	stop := context.AfterFunc(ctx, func() { _ = c.socket.Close() })
	if err := do(); stop() {
		return err
	}
	return ctx.Err()
}

func (c *connection) exchange(m method, args fields) (fields, error) {
	ctx := context.Background() // with a deadline, the library would retry reads that have timed out
	config := &thrift.TConfiguration{MaxMessageSize: maxResponse, TBinaryStrictRead: new(true)}
	request := thrift.NewTMemoryBuffer()
	out := thrift.NewTBinaryProtocolConf(request, config)
	if err := errors.Join(out.WriteMessageBegin(ctx, m.name, thrift.CALL, 1), write(ctx, out, args)); err != nil {
		return nil, err
	}
	if _, err := c.stream.Write(request.Bytes()); err != nil {
		return nil, err
	}
	in := thrift.NewTBinaryProtocolConf(thrift.NewStreamTransportR(bufio.NewReader(io.LimitReader(c.stream, maxResponse))), config)
	name, kind, _, err := in.ReadMessageBegin(ctx)
	if err != nil {
		return nil, err
	}
	result, err := readFields(ctx, in, 0)
	switch {
	case err != nil:
		return nil, err
	case kind == thrift.EXCEPTION:
		return nil, &Exception{Method: m.name, Message: get[string](result, 1)}
	case kind != thrift.REPLY || name != m.name:
		return nil, errors.New("the response does not match the request")
	}
	for id := range result {
		if id != 0 {
			return nil, &Exception{Method: m.name, Message: get[string](get[fields](result, id), 1), kind: m.throws[id]}
		}
	}
	return result, nil
}
