package connpool

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// line is a connection that records the calls to it.
type line struct {
	book              *book
	number            int
	broken, unsettled bool
}

type book struct {
	mu             sync.Mutex
	opened, closed int
	lines          []*line
}

func (b *book) open(context.Context) (*line, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	l := &line{book: b, number: b.opened}
	b.opened++
	b.lines = append(b.lines, l)
	return l, nil
}

func (b *book) is(t *testing.T, opened, closed int) {
	t.Helper()
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.opened != opened || b.closed != closed {
		t.Errorf("%d opened, %d closed; want %d and %d", b.opened, b.closed, opened, closed)
	}
}

func (l *line) Wake(context.Context) error {
	if l.broken {
		return errors.New("broken")
	}
	return nil
}

func (l *line) Rest(context.Context) error {
	if l.unsettled {
		return errors.New("a transaction is open")
	}
	return nil
}

func (l *line) Close() error {
	l.book.mu.Lock()
	l.book.closed++
	l.book.mu.Unlock()
	return nil
}

func lease(t *testing.T, p *Pool, key Key, b *book) *Lease[*line] {
	t.Helper()
	l, err := Open(t.Context(), p, key, b.open)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func give(t *testing.T, ls ...*Lease[*line]) {
	t.Helper()
	for _, l := range ls {
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	}
}

var there = KeyOf("Test", "there")

func TestNextJobReusesResource(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b, p := &book{}, New(IdleTimeout, MaxIdle, slog.New(slog.DiscardHandler))
		defer p.Close()
		first, too := lease(t, p, there, b), lease(t, p, there, b)
		give(t, first, first, too) // giving back twice is giving back once
		time.Sleep(IdleTimeout - time.Second)
		give(t, lease(t, p, there, b))
		b.is(t, 1, 0)
		give(t, lease(t, p, KeyOf("Test", "elsewhere"), b))
		b.is(t, 2, 0)
		time.Sleep(IdleTimeout + time.Second)
		synctest.Wait()
		b.is(t, 2, 2)
	})
}

func TestNilPoolOpensOneResourcePerLease(t *testing.T) {
	t.Parallel()
	b := &book{}
	var p *Pool
	give(t, lease(t, p, there, b), lease(t, p, there, b))
	b.is(t, 2, 2)
	p.Close()
}

func TestResourceInUseDoesNotExpire(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b, p := &book{}, New(IdleTimeout, MaxIdle, slog.New(slog.DiscardHandler))
		long := lease(t, p, there, b)
		give(t, lease(t, p, there, b))
		time.Sleep(2 * IdleTimeout)
		synctest.Wait()
		b.is(t, 1, 0)
		p.Close()
		b.is(t, 1, 0)
		give(t, long)
		b.is(t, 1, 1)
		give(t, lease(t, p, there, b)) // a late user of a closed pool is alone
		b.is(t, 2, 2)
	})
}

func TestResourceThatFailsToWakeIsReplaced(t *testing.T) {
	t.Parallel()
	b, p := &book{}, New(IdleTimeout, MaxIdle, slog.New(slog.DiscardHandler))
	defer p.Close()
	long := lease(t, p, there, b)
	long.Resource.broken = true
	next := lease(t, p, there, b)
	if next.Resource == long.Resource {
		t.Error("a broken connection is given on")
	}
	b.is(t, 2, 0) // its user has it still
	give(t, long)
	b.is(t, 2, 1)
	give(t, next, lease(t, p, there, b))
	b.is(t, 2, 1)
}

func TestResourceThatFailsToRestIsClosed(t *testing.T) {
	t.Parallel()
	b, p := &book{}, New(IdleTimeout, MaxIdle, slog.New(slog.DiscardHandler))
	defer p.Close()
	l := lease(t, p, there, b)
	l.Resource.unsettled = true
	give(t, l)
	b.is(t, 1, 1)
	give(t, lease(t, p, there, b))
	b.is(t, 2, 1)
}

func TestLongestIdleResourceIsClosedFirst(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b, p := &book{}, New(IdleTimeout, 2, slog.New(slog.DiscardHandler))
		key := func(i int) Key { return KeyOf("Test", fmt.Sprint(i)) }
		used := lease(t, p, key(9), b) // does not count
		for i := range 3 {
			give(t, lease(t, p, key(i), b))
			time.Sleep(time.Second)
		}
		b.is(t, 4, 1)
		give(t, lease(t, p, key(2), b), lease(t, p, key(1), b))
		b.is(t, 4, 1)
		p.Close()
		b.is(t, 4, 3)
		give(t, used)
		b.is(t, 4, 4)
	})
}

func TestConcurrentUsersShareOneResource(t *testing.T) {
	t.Parallel()
	b, p := &book{}, New(IdleTimeout, MaxIdle, slog.New(slog.DiscardHandler))
	var users sync.WaitGroup
	for range 16 {
		users.Go(func() {
			for range 50 {
				l, err := Open(t.Context(), p, there, b.open)
				if err != nil {
					t.Error(err)
					return
				}
				give(t, l)
			}
		})
	}
	users.Wait()
	b.is(t, 1, 0)
	p.Close()
	b.is(t, 1, 1)
}

func TestEachUserGetsItsOwnOpenError(t *testing.T) {
	t.Parallel()
	p := New(IdleTimeout, MaxIdle, slog.New(slog.DiscardHandler))
	for range 2 {
		_, err := Open(t.Context(), p, there, func(context.Context) (*line, error) { return nil, errors.New("refused") })
		if err == nil || !strings.Contains(err.Error(), "refused") {
			t.Error(err)
		}
	}
	b := &book{}
	give(t, lease(t, p, there, b))
	b.is(t, 1, 0)
	p.Close()
}

func TestKeyHoldsNoSecretAndDiffersPerConnection(t *testing.T) {
	t.Parallel()
	k := KeyOf("Jdbc", "u", "s3cr3t-word")
	if text := fmt.Sprintf("%v %+v %#v", k, k, k); strings.Contains(text, "s3cr3t") {
		t.Error("the key shows the password")
	}
	if k != KeyOf("Jdbc", "u", "s3cr3t-word") || k == KeyOf("Jdbc", "us3cr3t-word") || k == KeyOf("Jdbc", "us", "3cr3t-word") || k == KeyOf("Other", "u", "s3cr3t-word") {
		t.Error("keys do not tell connections apart")
	}
}
