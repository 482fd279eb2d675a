package connection

import (
	"context"
	"database/sql"
	"errors"
	"net"
	"sync"
	"syscall"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/connpool"
)

// Await is Open for a running job: within the same timeout, it waits for a server that is being restarted or has no free
// connection. Otherwise, a restart would take several of the job's retries.
func Await(ctx context.Context, d dialect.Dialect, c Config) (*Lease, *sql.Conn, error) {
	c.Patient = true
	return Open(ctx, d, c)
}

// maxPause is the maximum time between two attempts to connect.
const maxPause = time.Second

// answered has the servers that this process has been connected to.
var answered sync.Map

// absent reports whether nothing listens at an address that has never answered: it is more likely wrong than restarting.
func (b *database) absent(err error) bool {
	_, known := answered.Load(b.c.Shown())
	return !known && (errors.Is(err, syscall.ECONNREFUSED) || errors.As(err, new(*net.DNSError)))
}

// Session makes a connection. If patient, it tries again until ctx ends, unless that cannot help.
func (b *database) Session(ctx context.Context, patient bool) (conn *sql.Conn, failed error) {
	policy := retry.Policy{First: maxPause / 16, Max: maxPause, Retryable: func(err error) bool {
		return patient && b.d.Classify(err) == dialect.Transient && !b.absent(err)
	}}
	err := policy.Do(ctx, func() (err error) {
		conn, err = b.Conn(ctx)
		if b.d.Full(err) && b.closeIdleSessions() {
			conn, err = b.Conn(ctx)
		}
		if failed == nil || ctx.Err() == nil { // at the timeout, the previous error says more
			failed = err
		}
		return err
	})
	if err != nil {
		return nil, failed
	}
	answered.Store(b.c.Shown(), true)
	return conn, nil
}

// closeIdleSessions closes the connections that this node keeps to the server for later jobs, and reports whether there were any.
// They could otherwise be all that the server allows.
func (b *database) closeIdleSessions() (closed bool) {
	for _, other := range connpool.Kept[*database](b.c.Pool) {
		sameServer := other.c.Target != nil && b.c.Target != nil && other.c.Server() == b.c.Server()
		if sameServer && other.Stats().Idle > 0 {
			other.SetMaxIdleConns(0)
			other.SetMaxIdleConns(idleSessions)
			closed = true
		}
	}
	return closed
}
