package state

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"seikan/db"
)

// Batched returns a copy for a node with many pipelines: the routine operations on checkpoints wait for linger, and those of one kind
// then share a read and a write. With a linger of 0, each runs at once.
func (j *Jobs) Batched(linger func() time.Duration) *Jobs {
	c := *j
	c.batches = &batches{began: time.Now(), linger: linger, open: map[string]any{}}
	return &c
}

// TickOrigin returns the time from which periodic writers count their ticks. It is the same for all users of a Batched copy, so that
// they wake the process once and share batches. Otherwise it is zero.
func (j *Jobs) TickOrigin() time.Time {
	if j.batches == nil {
		return time.Time{}
	}
	return j.batches.began
}

type batches struct {
	began  time.Time
	linger func() time.Duration
	mu     sync.Mutex
	open   map[string]any // the batch of each operation that takes requests
}

// maxBatch bounds the size of a write, which may have an inline manifest for each request.
const maxBatch = 64

type batch[In, Out any] struct {
	pipelines []Key
	requests  []In
	done      chan struct{}
	results   []outcome[Out]
	err       error
}

// outcome is the result of one request of a batch.
type outcome[T any] struct {
	value T
	err   error
}

// inBatch passes a request to run, together with those of other pipelines. run returns an outcome for each, in order.
func inBatch[In, Out any](ctx context.Context, j *Jobs, operation string, k Key, request In, run func(context.Context, []In) ([]outcome[Out], error)) (none Out, err error) {
	b := &batch[In, Out]{done: make(chan struct{})}
	all := j.batches
	i := 0
	if all == nil || all.linger() == 0 || ctx.Err() != nil {
		b.results, b.err = run(ctx, []In{request})
	} else {
		k.ID = 0
		all.mu.Lock()
		if open, ok := all.open[operation].(*batch[In, Out]); ok && len(open.requests) < maxBatch && !slices.Contains(open.pipelines, k) {
			b = open
		} else {
			all.open[operation] = b
			go b.runLater(all, operation, run)
		}
		i = len(b.requests)
		b.pipelines = append(b.pipelines, k)
		b.requests = append(b.requests, request)
		all.mu.Unlock()
		select {
		case <-b.done:
		case <-ctx.Done():
			return none, fmt.Errorf("%w: %w", ErrUnknown, ctx.Err())
		}
	}
	if b.err != nil {
		return none, b.err
	}
	return b.results[i].value, b.results[i].err
}

func (b *batch[In, Out]) runLater(all *batches, operation string, run func(context.Context, []In) ([]outcome[Out], error)) {
	time.Sleep(all.linger())
	all.mu.Lock()
	if all.open[operation] == b {
		delete(all.open, operation)
	}
	all.mu.Unlock()
	b.results, b.err = run(context.Background(), b.requests) // no caller may cancel it for the others; maxTries ends it
	close(b.done)
}

// values are the rows that a statement works on.
type values [][]any

// in returns a statement in which $v stands for the rows as the table v, with the columns column1, column2 and so on.
func (v values) in(sql string) db.Statement {
	row := ",(?" + strings.Repeat(",?", len(v[0])-1) + ")"
	return db.S(strings.Replace(sql, "$v", "(VALUES "+strings.Repeat(row, len(v))[1:]+") v", 1), slices.Concat(v...)...)
}

// guard fails unless a join keeps all rows.
func (v values) guard(join string) []db.Statement {
	s := v.in("(SELECT count(*) FROM $v " + join + ") = ?")
	return db.Guard(s.SQL, append(s.Args, int64(len(v)))...)
}

func (v values) query(ctx context.Context, j *Jobs, sql string) ([]*row, error) {
	s := v.in(sql)
	return j.query(ctx, s.SQL, s.Args...)
}
