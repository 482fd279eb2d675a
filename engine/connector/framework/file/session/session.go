// Package session keeps connections to file servers open between operations, for connectors whose protocol has sessions.
package session

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"sync"
	"syscall"
	"time"

	"seikan/engine/foundation/retry"
	"seikan/storage/interrupt"
)

const (
	idle     = 20 * time.Second // how long a connection without a user stays open
	patience = 30 * time.Second // how long to try again after a connection is lost
	doubt    = 2 * time.Second  // the same for a server that has never answered: it may be busy, but more likely the address is wrong
	maxPause = time.Second      // between two attempts
)

// Pool has the connections to one server. It opens them when needed and closes them when idle.
type Pool[C io.Closer] struct {
	server string
	shared int
	dial   func(context.Context) (C, error)
	lost   func(error) bool

	turn  chan struct{} // held while a connection is opened
	mu    sync.Mutex
	conns []*Conn[C]
}

// NewPool returns a pool for a server. dial connects and logs in. lost reports whether an error means that the connection is
// unusable, so that another may help. If shared is not 0, users share that many connections.
func NewPool[C io.Closer](server string, shared int, dial func(context.Context) (C, error), lost func(error) bool) *Pool[C] {
	return &Pool[C]{server: server, shared: shared, dial: dial, lost: lost, turn: make(chan struct{}, 1)}
}

// Conn is a connection that somebody uses.
type Conn[C io.Closer] struct {
	Client C
	pool   *Pool[C]
	users  int
	broken bool
	idle   *time.Timer
}

// answered has the servers that this process has been connected to.
var answered sync.Map

// open has the connections of all pools as its keys.
var open sync.Map

// EvictOthers closes the idle connections that other pools have to the same server.
func (p *Pool[C]) EvictOthers() {
	for key := range open.Range {
		if c, ok := key.(*Conn[C]); ok && c.pool != p && c.pool.server == p.server {
			c.dropIfIdle()
		}
	}
}

// Take returns a connection, which its user must release.
func (p *Pool[C]) Take(ctx context.Context) (*Conn[C], error) {
	if c := p.free(); c != nil {
		return c, nil
	}
	select {
	case p.turn <- struct{}{}: // one at a time: another user may end meanwhile, and servers refuse many logins at once
		defer func() { <-p.turn }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if c := p.free(); c != nil {
		return c, nil
	}
	client, err := p.dial(ctx)
	if err != nil {
		return nil, err
	}
	answered.Store(p.server, true)
	c := &Conn[C]{Client: client, pool: p, users: 1}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.conns = append(p.conns, c)
	open.Store(c, true)
	return c, nil
}

// free returns the connection with the fewest users, or nil if a new one should be opened.
func (p *Pool[C]) free() *Conn[C] {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.conns) == 0 {
		return nil
	}
	c := slices.MinFunc(p.conns, func(a, b *Conn[C]) int { return a.users - b.users })
	if c.users > 0 && (p.shared == 0 || len(p.conns) < p.shared) {
		return nil
	}
	c.users++
	if c.idle != nil {
		c.idle.Stop()
		c.idle = nil
	}
	return c
}

// Hold adds a use, such as an open file, which must be released, too.
func (c *Conn[C]) Hold() {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	c.users++
}

// Release ends a use of the connection. err is the error of that use or nil.
func (c *Conn[C]) Release(err error) {
	p := c.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	c.users--
	if err != nil && p.lost(err) {
		c.drop()
		return
	}
	if c.users == 0 && !c.broken {
		c.idle = time.AfterFunc(idle, c.dropIfIdle)
	}
}

func (c *Conn[C]) dropIfIdle() {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	if c.users == 0 {
		c.drop()
	}
}

// drop closes a connection, whoever else uses it. mu is held.
func (c *Conn[C]) drop() {
	if c.broken {
		return
	}
	c.broken = true
	open.Delete(c)
	c.pool.conns = slices.DeleteFunc(c.pool.conns, func(other *Conn[C]) bool { return other == c })
	go func() { _ = c.Client.Close() }() // it may wait for the server
}

// Do calls f with a connection. If the connection is lost, it calls f again with another one: f must be safe to retry, and gets the number
// of earlier calls. If ctx ends, Do returns early and late is called with the result.
func Do[C io.Closer, T any](ctx context.Context, p *Pool[C], f func(c *Conn[C], calls int) (T, error), late func(T)) (T, error) {
	start := time.Now()
	policy := retry.Policy{First: maxPause / 32, Max: maxPause, Retryable: func(err error) bool { return p.lost(err) && time.Since(start) <= p.patience(err) }}
	var value T
	attempts := 0
	err := policy.Do(ctx, func() (err error) {
		calls := attempts
		attempts++
		value, err = interrupt.Call(ctx, func() (value T, err error) {
			c, err := p.Take(ctx)
			if err != nil {
				return value, err
			}
			defer func() { c.Release(err) }()
			return f(c, calls)
		}, late)
		return err
	})
	return value, err
}

// patience returns how long to try again after an error.
func (p *Pool[C]) patience(err error) time.Duration {
	_, known := answered.Load(p.server)
	switch {
	case known:
		return patience
	case errors.Is(err, syscall.ECONNREFUSED), errors.As(err, new(*net.DNSError)):
		return 0
	}
	return doubt
}

// Lost reports whether an error of the network means that a connection is gone.
func Lost(err error) bool {
	return errors.As(err, new(net.Error)) || slices.ContainsFunc([]error{io.ErrUnexpectedEOF, net.ErrClosed, syscall.ECONNRESET, syscall.EPIPE, syscall.ECONNREFUSED},
		func(cause error) bool { return errors.Is(err, cause) })
}
