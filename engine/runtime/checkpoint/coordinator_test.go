package checkpoint

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"seikan/engine/record"
	"seikan/storage"
	"seikan/storage/local"
)

// hanging is a storage whose writes do not end while it is unavailable.
type hanging struct {
	storage.Store
	mu   sync.Mutex
	away bool
}

func (h *hanging) Put(ctx context.Context, name string, r io.Reader) (storage.Info, error) {
	h.mu.Lock()
	away := h.away
	h.mu.Unlock()
	if !away {
		return h.Store.Put(ctx, name, r)
	}
	<-ctx.Done()
	return storage.Info{}, &storage.Error{Op: "put", Path: "far://away/" + name, Err: ctx.Err()}
}

func (h *hanging) set(away bool) {
	h.mu.Lock()
	h.away = away
	h.mu.Unlock()
}

// plain are the rows and tasks of a pipeline that does nothing but answer.
type plain struct {
	c         *Coordinator
	mu        sync.Mutex
	last      int64
	reasons   []string
	completed chan int64
}

func (p *plain) Begin(context.Context, record.BarrierKind, int64) (int64, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last++
	return p.last, nil
}

func (p *plain) Complete(context.Context, int64, Ref) error { return nil }

func (p *plain) Abort(_ context.Context, _ int64, reason string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.reasons = append(p.reasons, reason)
	return nil
}

func (p *plain) Acknowledge(context.Context, int64) error { return nil }

func (p *plain) Barrier(b record.Barrier) { p.c.Tell(Ack{Checkpoint: b.Checkpoint}) }

func (p *plain) Enumerate(int64) Enumeration { return Enumeration{Done: true} }

func (p *plain) Commit(context.Context, []Commit) error { return nil }

func (p *plain) Committed(int64) {}

func (p *plain) Activity(int) string { return "nothing" }

// tasks gives Complete its other meaning.
type tasks struct{ *plain }

func (t tasks) Complete(id int64) {
	select {
	case t.completed <- id:
	default:
	}
}

func coordinate(t *testing.T, cfg Config, blobs storage.Store, log io.Writer) *plain {
	t.Helper()
	p := &plain{completed: make(chan int64, 100)}
	p.c = &Coordinator{Config: cfg, Origin: Manifest{JobID: "1", RunID: "r", Pipeline: 1, Attempt: 1}, Rows: p, Blobs: blobs, Tasks: tasks{p},
		Log: slog.New(slog.NewTextHandler(log, nil))}
	return p
}

// piling is a pipeline whose sink is unavailable for a while, so that its commits pile up.
type piling struct {
	tasks
	away    time.Duration
	mu      sync.Mutex
	at      int // calls of Commit at this moment
	most    int
	newest  []Commit
	wrong   bool // one left out what an earlier one had
	began   time.Time
	settled chan struct{}
}

func (p *piling) Barrier(b record.Barrier) {
	p.c.Tell(Ack{Checkpoint: b.Checkpoint, Commits: []Commit{{Checkpoint: b.Checkpoint}}})
}

func (p *piling) Commit(ctx context.Context, commits []Commit) error {
	p.mu.Lock()
	p.at++
	p.most = max(p.most, p.at)
	p.wrong = p.wrong || len(commits) < len(p.newest)
	p.newest = commits
	p.mu.Unlock()
	select { // what it takes, in the time of the bubble
	case <-time.After(20 * time.Millisecond):
	case <-ctx.Done():
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.at--
	if time.Since(p.began) < p.away {
		return errors.New("the sink is away")
	}
	select {
	case <-p.settled:
	default:
		close(p.settled)
	}
	p.newest = nil
	return nil
}

// TestCommitsAreSequential: a committer is not called twice at once, and what waits while a sink
// is unavailable is one list that grows, in order.
func TestCommitsAreSequential(t *testing.T) {
	t.Parallel()
	blobs := openLocal(t)
	synctest.Test(t, func(t *testing.T) {
		p := &piling{away: 1500 * time.Millisecond, began: time.Now(), settled: make(chan struct{})}
		p.tasks = tasks{coordinate(t, Config{Subtasks: 1, Interval: 50 * time.Millisecond, Timeout: time.Minute}, blobs, io.Discard)}
		p.c.Tasks = p
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() {
			_, err := p.c.Run(ctx)
			ended <- err
		}()
		<-p.settled
		cancel()
		if err := <-ended; !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
		if p.most != 1 || p.wrong {
			t.Errorf("%d commits at once, some left out: %v", p.most, p.wrong)
		}
	})
}

// interrupted is a pipeline that is canceled during its first checkpoint, which fails as a result.
type interrupted struct {
	tasks
	cancel context.CancelFunc
}

func (p interrupted) Barrier(b record.Barrier) {
	p.cancel()
	p.c.Tell(Failed{Checkpoint: b.Checkpoint, Err: context.Canceled})
}

func TestCancellationIsNoFailedCheckpoint(t *testing.T) {
	t.Parallel()
	blobs := openLocal(t)
	synctest.Test(t, func(t *testing.T) {
		for range 50 { // a select chooses at random between the cancellation and the event
			var log bytes.Buffer
			ctx, cancel := context.WithCancel(t.Context())
			p := coordinate(t, Config{Subtasks: 1, Interval: time.Second, Timeout: time.Minute}, blobs, &log)
			p.c.Tasks = interrupted{tasks: tasks{p}, cancel: cancel}
			_, err := p.c.Run(ctx)
			cancel()
			if err != context.Canceled || log.Len() > 0 {
				t.Fatalf("the attempt ended with %q, and logged %q", err, &log)
			}
		}
	})
}

func openLocal(t *testing.T) storage.Store {
	t.Helper()
	s, err := local.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func TestHungStorageIsReported(t *testing.T) {
	t.Parallel()
	blobs := &hanging{Store: openLocal(t), away: true}
	synctest.Test(t, func(t *testing.T) { // a slow machine must not look like a slow storage
		var log bytes.Buffer
		p := coordinate(t, Config{Subtasks: 1, Interval: 5 * time.Millisecond, Timeout: 50 * time.Millisecond, Tolerable: 2}, blobs, &log)
		_, err := p.c.Run(t.Context())
		const where = "put far://away/seikan/1/1/00000000000"
		if err == nil || !strings.Contains(err.Error(), "3 checkpoints failed in a row") || !strings.Contains(err.Error(), where+"3-1.manifest") || !strings.Contains(err.Error(), "no response within") {
			t.Errorf("the attempt ended with %v", err)
		}
		if n := strings.Count(log.String(), where); n != 3 {
			t.Errorf("%d warnings name it, of 3:\n%s", n, &log)
		}
	})
}

func TestRecoveredStorageOnlyDelaysCheckpoints(t *testing.T) {
	t.Parallel()
	blobs := &hanging{Store: openLocal(t), away: true}
	p := coordinate(t, Config{Subtasks: 1, Interval: 5 * time.Millisecond, Timeout: 50 * time.Millisecond, Tolerable: 1 << 30}, blobs, io.Discard)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() {
		_, err := p.c.Run(ctx)
		ended <- err
	}()
	for { // until two have failed
		p.mu.Lock()
		n := len(p.reasons)
		p.mu.Unlock()
		if n >= 2 {
			break
		}
		select {
		case err := <-ended:
			t.Fatal(err)
		case <-time.After(time.Millisecond):
		}
	}
	blobs.set(false)
	select {
	case id := <-p.completed:
		if id < 3 {
			t.Errorf("checkpoint %d is complete", id)
		}
	case err := <-ended:
		t.Fatal(err)
	case <-time.After(30 * time.Second):
		t.Fatal("no checkpoint is complete")
	}
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

// A storage that refuses at once must not use up all tries of the last checkpoint in a moment.
func TestFailedFinalCheckpointIsRetriedAfterAPause(t *testing.T) {
	t.Parallel()
	p := NewProtocol(Config{Subtasks: 1, Tolerable: 10}, 0)
	now := time.Duration(0)
	p.Step(now, Drained{})
	for id, pause := range []time.Duration{time.Second, 2 * time.Second, 4 * time.Second, 8 * time.Second, 16 * time.Second, maxRetryPause, maxRetryPause} {
		if out := p.Step(now, Failed{Err: errors.New("away"), Try: int64(id + 1)}); len(out) == 0 {
			t.Fatal("the failure is not noticed")
		}
		if out := p.Step(now+pause-1, Tick{}); len(out) != 0 {
			t.Errorf("failure %d: %v after %v", id+1, out, pause-1)
		}
		now += pause
		out := p.Step(now, Tick{})
		if len(out) != 1 || out[0] != (Allocate{Kind: record.CompletedPoint, Try: int64(id + 2)}) {
			t.Fatalf("failure %d: %v after %v", id+1, out, pause)
		}
	}
}
