package query

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"
)

// queue lets so many queries run at the same time, of one user and in all. Others wait for their turn.
type queue struct {
	perUser, atOnce int
	wait            time.Duration // then a query is rejected

	mu      sync.Mutex
	running map[string]int
	total   int
	waiting []*queueEntry // in the order in which they came
}

type queueEntry struct {
	user  string
	ready chan struct{}
}

// enter waits for a turn. The caller calls leave when the query has ended.
func (q *queue) enter(ctx context.Context, user string) error {
	t := &queueEntry{user, make(chan struct{})}
	q.mu.Lock()
	q.waiting = append(q.waiting, t)
	q.next()
	q.mu.Unlock()
	timeout := time.NewTimer(q.wait)
	defer timeout.Stop()
	select {
	case <-t.ready:
		return nil
	case <-ctx.Done():
		return q.giveUp(t, ctx.Err())
	case <-timeout.C:
		return q.giveUp(t, nil)
	}
}

// giveUp takes a query out of the queue, unless its turn has just come.
func (q *queue) giveUp(t *queueEntry, why error) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	i := slices.Index(q.waiting, t)
	switch {
	case i < 0 && why == nil:
		return nil
	case i < 0:
		q.left(t.user)
		return why
	}
	q.waiting = slices.Delete(q.waiting, i, i+1)
	if why != nil {
		return why
	}
	text := fmt.Sprintf("%d queries are already running on this node, and none has ended within %v. Try again later.", q.total, q.wait)
	if n := q.running[t.user]; n >= q.perUser {
		text = fmt.Sprintf("%d of your queries are already running on this node, and none has ended within %v. Wait for them, or cancel one.", n, q.wait)
	}
	return &Error{Code: TooMany, Message: text, Offset: -1}
}

func (q *queue) leave(user string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.left(user)
}

func (q *queue) left(user string) {
	q.total--
	q.running[user]--
	if q.running[user] == 0 {
		delete(q.running, user)
	}
	q.next()
}

// next starts the queries whose turn has come.
func (q *queue) next() {
	q.waiting = slices.DeleteFunc(q.waiting, func(t *queueEntry) bool {
		if q.total >= q.atOnce || q.running[t.user] >= q.perUser {
			return false
		}
		q.total++
		q.running[t.user]++
		close(t.ready)
		return true
	})
}
