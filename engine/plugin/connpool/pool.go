// Package connpool keeps what is slow to open, such as connections to a database, for the next job
// that opens the same: SeaTunnel's classloader-cache-mode.
//
// Start with Open. A pool must never close a resource that has a user, or keep credentials in a Key.
package connpool

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"
)

// Resource is what a Pool keeps. Several users may share it at once.
type Resource interface {
	// Wake is asked before the resource is given to a further user. With an error the pool forgets
	// the resource and opens another.
	Wake(ctx context.Context) error
	// Rest is called when the last user has closed its lease. It undoes what users changed. With an
	// error the resource is closed, not kept. An idle Resource must not get in anyone's way: it holds
	// no lock and no open transaction.
	Rest(ctx context.Context) error
	Close() error
}

const (
	// IdleTimeout is how long a node keeps a resource without a user.
	IdleTimeout = 5 * time.Minute
	// MaxIdle is how many resources without a user a node keeps; the one idle longest is closed first.
	MaxIdle = 32

	restTimeout = 5 * time.Second // for Rest
)

// Pool shares resources and keeps them open for a while after their last user. A nil Pool shares
// and keeps nothing. It is safe for concurrent use.
type Pool struct {
	idleTimeout time.Duration
	maxIdle     int
	log         *slog.Logger

	mu     sync.Mutex
	kept   map[Key]*entry
	closed bool
}

// New makes a pool that keeps at most maxIdle resources without a user, each for idleTimeout. Resources
// that fail to close are logged.
func New(idleTimeout time.Duration, maxIdle int, log *slog.Logger) *Pool {
	return &Pool{idleTimeout: idleTimeout, maxIdle: maxIdle, log: log, kept: map[Key]*entry{}}
}

// entry is a resource of the pool. turn is held while Open, Wake or Rest runs; mu of the pool guards
// the other fields.
type entry struct {
	key       Key
	turn      chan struct{}
	resource  Resource // nil until it is open; written with turn and mu held
	users     int      // including those waiting for turn
	dropped   bool     // no longer in kept: closed with its last lease
	idleSince time.Time
	timer     *time.Timer // running while it has no user
}

// Lease is a user's hold on a resource.
type Lease[R Resource] struct {
	Resource R
	release  func() error
	once     sync.Once
	err      error
}

// Close gives the resource back. Calling it again does nothing.
func (l *Lease[R]) Close() error {
	l.once.Do(func() { l.err = l.release() })
	return l.err
}

// Open returns the resource of a key: the one the pool keeps, if Wake accepts it, or a new one from open.
// One key must always name resources of one type. ctx bounds waiting and opening only.
func Open[R Resource](ctx context.Context, p *Pool, key Key, open func(ctx context.Context) (R, error)) (*Lease[R], error) {
	if p == nil {
		r, err := open(ctx)
		if err != nil {
			return nil, err
		}
		return &Lease[R]{Resource: r, release: r.Close}, nil
	}
	for {
		e := p.take(key)
		select {
		case e.turn <- struct{}{}:
		case <-ctx.Done():
			return nil, errors.Join(ctx.Err(), p.leave(e))
		}
		r, err := use(ctx, p, e, open)
		<-e.turn
		switch {
		case errors.Is(err, errStale):
			_ = p.leave(e) // an error of closing it does not concern the next user
		case err != nil:
			return nil, errors.Join(err, p.leave(e))
		default:
			return &Lease[R]{Resource: r, release: func() error { return p.leave(e) }}, nil
		}
	}
}

var errStale = errors.New("the resource is no longer usable")

// use opens or wakes the resource of e, whose turn is held.
func use[R Resource](ctx context.Context, p *Pool, e *entry, open func(ctx context.Context) (R, error)) (r R, err error) {
	p.mu.Lock()
	kept := e.resource
	dropped := e.dropped
	p.mu.Unlock()
	switch {
	case dropped:
		return r, errStale
	case kept != nil:
		if err := kept.Wake(ctx); err != nil {
			p.forget(e)
			return r, errStale
		}
		return kept.(R), nil
	}
	if r, err = open(ctx); err != nil {
		p.forget(e)
		return r, err
	}
	p.mu.Lock()
	e.resource = r
	p.mu.Unlock()
	return r, nil
}

// take counts a user of the key's entry, which it makes when there is none.
func (p *Pool) take(key Key) *entry {
	p.mu.Lock()
	defer p.mu.Unlock()
	e := p.kept[key]
	if e == nil {
		e = &entry{key: key, turn: make(chan struct{}, 1)}
		if !p.closed { // else it has this one user
			p.kept[key] = e
		}
	}
	e.users++
	if e.timer != nil {
		e.timer.Stop()
		e.timer = nil
	}
	return e
}

// forget takes e out of the pool. Its current users keep the resource.
func (p *Pool) forget(e *entry) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.drop(e)
}

// drop is forget with mu held.
func (p *Pool) drop(e *entry) {
	e.dropped = true
	if p.kept[e.key] == e {
		delete(p.kept, e.key)
	}
}

// leave ends one use of e. The last one calls Rest and keeps the resource, or closes it.
func (p *Pool) leave(e *entry) error {
	e.turn <- struct{}{}
	defer func() { <-e.turn }()
	p.mu.Lock()
	if e.users > 1 {
		e.users--
		p.mu.Unlock()
		return nil
	}
	resource := e.resource
	keep := !e.dropped && !p.closed
	p.mu.Unlock()
	if resource != nil && keep {
		ctx, cancel := context.WithTimeout(context.Background(), restTimeout)
		keep = resource.Rest(ctx) == nil
		cancel()
	}
	p.mu.Lock()
	e.users--
	if resource == nil || !keep || p.closed {
		p.drop(e)
	}
	last := e.users == 0 && e.dropped
	var surplus *entry
	if e.users == 0 && !e.dropped {
		e.idleSince = time.Now()
		e.timer = time.AfterFunc(p.idleTimeout, func() { p.expire(e) })
		surplus = p.surplus()
	}
	p.mu.Unlock()
	if surplus != nil {
		p.discard(surplus)
	}
	if last && resource != nil {
		return resource.Close()
	}
	return nil
}

// surplus takes out the resource that has been idle longest, if there are too many; mu is held.
func (p *Pool) surplus() *entry {
	var oldest *entry
	idle := 0
	for _, e := range p.kept {
		if e.users > 0 {
			continue
		}
		idle++
		if oldest == nil || e.idleSince.Before(oldest.idleSince) {
			oldest = e
		}
	}
	if idle <= p.maxIdle {
		return nil
	}
	oldest.timer.Stop()
	p.drop(oldest)
	return oldest
}

// expire closes a resource that had no user for the idle time.
func (p *Pool) expire(e *entry) {
	p.mu.Lock()
	unused := e.users == 0 && !e.dropped && e.timer != nil
	if unused {
		p.drop(e)
	}
	p.mu.Unlock()
	if unused {
		p.discard(e)
	}
}

// discard closes a resource without a user.
func (p *Pool) discard(e *entry) {
	if err := e.resource.Close(); err != nil {
		p.log.Warn("closing an idle connection failed", "connector", e.key.connector, "error", err)
	}
}

// Kept returns the open resources of a type, whether they have a user or not. The caller has no lease, so they may be closed at any
// time.
func Kept[R Resource](p *Pool) (all []R) {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, e := range p.kept {
		if r, ok := e.resource.(R); ok {
			all = append(all, r)
		}
	}
	return all
}

// Close closes resources without a user now, and the others with their last lease.
func (p *Pool) Close() {
	if p == nil {
		return
	}
	p.mu.Lock()
	p.closed = true
	var idle []*entry
	for _, e := range p.kept {
		if e.users == 0 {
			e.timer.Stop()
			idle = append(idle, e)
		}
		p.drop(e)
	}
	p.mu.Unlock()
	for _, e := range idle {
		p.discard(e)
	}
}
