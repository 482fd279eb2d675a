package ftpfile

import (
	"context"
	"errors"
	"math"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"seikan/engine/connector/framework/file/session"
)

// connections is the most that a System uses, apart from one per download.
const connections = 4

var (
	// errBusy reports a login that was refused while other operations of the System run.
	errBusy = errors.New("the server allows no further connection")
	// errFull reports a login that was refused while downloads or other Systems may have the connections.
	errFull = errors.New("the server has no free connection")
)

// sharedServer lets the sources and sinks of this process take turns on a server that allows few connections.
type sharedServer struct {
	// gate is a read-write lock that can be downgraded. An operation holds one unit. After errFull, it holds wholeGate until it has
	// a connection, so that nobody else takes the one that it frees.
	gate      *semaphore.Weighted
	exclusive atomic.Bool // an operation holds wholeGate
	downloads sync.Map    // its keys are the downloads that may be interrupted
}

const (
	wholeGate = math.MaxInt32
	maxTurns  = 4 // with wholeGate; an operation needs another one if it loses its connection
)

// sharedServers has a sharedServer for each address.
var sharedServers sync.Map

func sharedServerAt(address string) *sharedServer {
	s, _ := sharedServers.LoadOrStore(address, &sharedServer{gate: semaphore.NewWeighted(wholeGate)})
	return s.(*sharedServer)
}

// dial opens a connection for the pool. If the server is full, it makes room for the pool's next attempt.
func (s *System) dial(ctx context.Context, l *login) (*client, error) {
	others := s.running.Load()
	c, err := l.connect(ctx)
	switch full := codeOf(err) == codeUnavailable; {
	case err != nil && others > 0 && (full || !lost(err)) && s.forfeited.Add(1) < connections:
		return nil, errBusy
	case full && !s.shared.exclusive.Load():
		return nil, errFull
	case full:
		for d := range s.shared.downloads.Range {
			_ = d.(*download).Close() // its reader resumes with another one
		}
		s.pool.EvictOthers()
	}
	return c, err
}

type conn = session.Conn[*client]

// withConn is session.Do within the limit of connections.
func withConn[T any](ctx context.Context, s *System, f func(c *conn, calls int) (T, error), late func(T)) (value T, err error) {
	calls := 0
	counted := func(c *conn) (T, error) {
		s.running.Add(1)
		defer s.running.Add(-1)
		calls++
		return f(c, calls-1)
	}
	for {
		select {
		case s.slots <- struct{}{}:
		case <-ctx.Done():
			return value, ctx.Err()
		}
		value, err = withGate(ctx, s, 1, counted, late)
		for turn := 0; turn < maxTurns && errors.Is(err, errFull); turn++ {
			value, err = withGate(ctx, s, wholeGate, counted, late)
		}
		if !errors.Is(err, errBusy) { // else the slot stays taken
			<-s.slots
			return value, err
		}
	}
}

// withGate holds some units of the gate until it has a connection, and one while f runs.
func withGate[T any](ctx context.Context, s *System, units int64, f func(*conn) (T, error), late func(T)) (value T, err error) {
	if err := s.shared.gate.Acquire(ctx, units); err != nil {
		return value, err
	}
	defer s.shared.gate.Release(1)
	s.shared.exclusive.Store(units == wholeGate)
	downgrade := sync.OnceFunc(func() {
		s.shared.exclusive.Store(false)
		s.shared.gate.Release(units - 1)
	})
	defer downgrade()
	return session.Do(ctx, s.pool, func(c *conn, _ int) (T, error) {
		downgrade()
		return f(c)
	}, late)
}
