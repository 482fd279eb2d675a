package query

import (
	"cmp"
	"context"
	"database/sql"
	"io"
	"sync/atomic"
	"time"
)

// Config configures a Gateway.
type Config struct {
	File   string // the history database
	Limits Limits // the highest limits, which hold unless a query has lower ones; 0: those of DefaultLimits
	// PerUser and AtOnce are how many queries run at the same time, of one user and in all. 0: as many as in a node.
	PerUser, AtOnce int
	// Wait is how long a query waits for its turn; 0: 10 seconds.
	Wait time.Duration
	// Worker is the command that runs Work, for a process that runs queries. Without it, this process runs them.
	Worker []string
	// Room returns an error if the disk has too little space for a copy of the history with this size; nil: there is always enough.
	Room func(size int64) error
	// Remote passes a request to the Answer method of another gateway and returns what that writes. If Remote is nil or returns
	// ErrLocal, the query reads File.
	Remote func(ctx context.Context, request []byte) (io.ReadCloser, error)
	// Ended is called after every query, also after those that were rejected.
	Ended func(Record)
}

// Record says how a query went.
type Record struct {
	Query
	Began     time.Time
	Took      time.Duration
	Rows      int
	Truncated bool
	Err       error // nil: it succeeded
}

// DefaultLimits are those of a node.
var DefaultLimits = Limits{Time: 30 * time.Second, Rows: 100_000, Bytes: 64 << 20, Memory: 256 << 20}

// Gateway runs queries.
type Gateway struct {
	cfg     Config
	queue   *queue
	workers *pool
	last    atomic.Uint64 // request
	copies  copies
}

// New returns the gateway to a history database, which need not exist yet.
func New(cfg Config) (*Gateway, error) {
	l := &cfg.Limits
	l.Time = cmp.Or(l.Time, DefaultLimits.Time)
	l.Rows = cmp.Or(l.Rows, DefaultLimits.Rows)
	l.Bytes = cmp.Or(l.Bytes, DefaultLimits.Bytes)
	l.Memory = cmp.Or(l.Memory, DefaultLimits.Memory)
	g := &Gateway{
		cfg:     cfg,
		queue:   &queue{perUser: cmp.Or(cfg.PerUser, 2), atOnce: cmp.Or(cfg.AtOnce, 4), wait: cmp.Or(cfg.Wait, 10*time.Second), running: map[string]int{}},
		workers: &pool{command: cfg.Worker},
	}
	g.copies.open, g.copies.close = context.WithCancel(context.Background())
	return g, nil
}

// Close ends the workers, and the copies that are being made.
func (g *Gateway) Close() error {
	g.workers.close()
	g.copies.close()
	g.copies.making.Wait()
	return nil
}

// Query runs a query until its result is closed or ctx ends.
func (g *Gateway) Query(ctx context.Context, q Query) (*Rows, error) {
	r := &Rows{g: g, record: Record{Query: q, Began: time.Now()}}
	r.record.Query.Limits = q.Limits.within(g.cfg.Limits)
	err := r.begin(ctx)
	if err != nil {
		r.finish(err)
		return nil, err
	}
	return r, nil
}

// Reject records a query that was rejected before it came here.
func (g *Gateway) Reject(q Query, why error) { g.ended(Record{Query: q, Began: time.Now(), Err: why}) }

func (g *Gateway) ended(r Record) {
	if r.Text != "" {
		r.SQL, r.Text = r.Text, ""
	}
	if g.cfg.Ended != nil {
		g.cfg.Ended(r)
	}
}

// within returns the limits, none of them above highest.
func (l Limits) within(highest Limits) Limits {
	lower := func(a, b int64) int64 {
		if a <= 0 {
			return b
		}
		return min(a, b)
	}
	return Limits{
		Time:   time.Duration(lower(int64(l.Time), int64(highest.Time))),
		Rows:   int(lower(int64(l.Rows), int64(highest.Rows))),
		Bytes:  lower(l.Bytes, highest.Bytes),
		Memory: lower(l.Memory, highest.Memory),
	}
}

// encode makes the request that a worker gets.
func (q Query) encode(id uint64, file string) (r request, err error) {
	r = request{ID: id, File: file, SQL: q.SQL, Dialect: q.Dialect, Limits: q.Limits, WithoutRows: q.By.WithoutRows}
	for _, a := range q.Args {
		name := ""
		if named, ok := a.(sql.NamedArg); ok {
			name, a = named.Name, named.Value
		}
		if r.Args, err = appendValue(r.Args, a); err != nil {
			return r, &Error{Code: BadParams, Message: err.Error(), Offset: -1}
		}
		r.Names = append(r.Names, name)
	}
	return r, nil
}
