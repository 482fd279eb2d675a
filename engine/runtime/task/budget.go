package task

import (
	"context"
	"math"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"seikan/engine/foundation/platform"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// Budget is how many bytes of rows a job may hold on one node (invariant 5). Readers, queues and writers have separate shares, and
// each waits only for those after it, so there is no deadlock. A batch larger than a share counts as all of it.
type Budget struct {
	shares
	fitsQueues bool // the job has not chosen a size, see queue.fitTo
	queues     *semaphore.Weighted
	readers    *semaphore.Weighted

	queued   atomic.Int64
	reserved atomic.Int64 // by readers
	buffered atomic.Int64 // by writers
	holders  atomic.Int64 // sinkRunners with a plugin.HoldingWriter
}

// shares divides a Budget. All values are bytes.
type shares struct {
	forReaders, forQueues, forWriters int64

	fetchAhead int64 // for the clients of message queues, which enforce it themselves; see plugin.Task.ReadAhead
	hugeRow    int64 // a larger row is not read before the job's other rows have been written
}

// sharesOf divides the budget of a job on a node that should use at most memory bytes.
func sharesOf(env plan.Env, memory int64) shares {
	n := env.MemoryBytes
	switch env.MemoryScope {
	case plan.WholeJob:
		return shares{forReaders: n / 4, forQueues: n / 4, forWriters: n / 2, fetchAhead: n / 4, hugeRow: memory / 8}
	case plan.QueuesAndNodeShare:
		return shares{forReaders: memory / 8, forQueues: n, forWriters: memory / 4, fetchAhead: n / 2, hugeRow: memory / 8}
	}
	return queuesOnly(n)
}

func queuesOnly(size int64) shares {
	return shares{forReaders: math.MaxInt64, forQueues: size, forWriters: math.MaxInt64, fetchAhead: size / 2, hugeRow: math.MaxInt64}
}

// JobBudget returns the budget of a job in this process.
func JobBudget(env plan.Env) *Budget {
	b := newBudget(sharesOf(env, platform.MemoryLimit()))
	b.fitsQueues = env.MemoryScope == plan.QueuesAndNodeShare
	return b
}

// NewBudget returns a budget that limits only queues, to size bytes.
func NewBudget(size int64) *Budget { return newBudget(queuesOnly(size)) }

func newBudget(s shares) *Budget {
	return &Budget{shares: s, queues: semaphore.NewWeighted(s.forQueues), readers: semaphore.NewWeighted(s.forReaders)}
}

// Used returns how many bytes the readers, queues and writers hold.
func (b *Budget) Used() int64 { return b.reserved.Load() + b.queued.Load() + b.buffered.Load() }

// Reserve implements plugin.ReadBudget.
func (b *Budget) Reserve(ctx context.Context, bytes int64) (release func(), err error) {
	huge := bytes > b.hugeRow
	weight := min(bytes, b.forReaders)
	if huge {
		weight = b.forReaders
	}
	if err := b.readers.Acquire(ctx, weight); err != nil {
		return nil, err
	}
	b.reserved.Add(bytes)
	free := sync.OnceFunc(func() {
		b.reserved.Add(-bytes)
		b.readers.Release(weight)
	})
	stop := context.AfterFunc(ctx, free) // the budget outlives the reader
	release = func() {
		stop()
		free()
	}
	if !huge {
		return release, nil
	}
	if err := b.queues.Acquire(ctx, b.forQueues); err != nil {
		release()
		return nil, err
	}
	b.queues.Release(b.forQueues)
	b.clearFor(bytes)
	return release, nil
}

// clearFor collects garbage before a huge row is copied. The collector would find earlier copies only after the allocation.
func (b *Budget) clearFor(bytes int64) {
	if bytes > b.hugeRow {
		debug.FreeOSMemory()
	}
}

// writerShare returns how many bytes the writers of one sinkRunner may hold.
func (b *Budget) writerShare() int64 {
	return max(b.forWriters/max(b.holders.Load(), 1), plugin.BatchBytes)
}

// measure updates what a writer holds.
func (r *sinkRunner) measure(g *groupWriter) {
	if g.HoldingWriter == nil {
		return
	}
	growth := g.HoldingWriter.HeldBytes() - g.heldBytes
	g.heldBytes += growth
	r.heldBytes += growth
	r.queue.budget.buffered.Add(growth)
	if r.queue.budget.fitsQueues {
		r.queue.fitTo(r.heldBytes)
	}
}

// keepShare lets the writers spill if g has taken them beyond their share. The batch that g was given is still in the queue's
// share meanwhile, so the readers wait.
func (r *sinkRunner) keepShare(ctx context.Context, g *groupWriter) error {
	r.measure(g)
	if r.heldBytes <= r.queue.budget.writerShare() {
		return nil
	}
	for _, g := range r.groups {
		if g.heldBytes == 0 {
			continue
		}
		if err := g.HoldingWriter.Spill(ctx); err != nil {
			return r.wrap(g, err)
		}
		r.measure(g)
	}
	return nil
}

// joinBudget takes a part of the writers' share, if a writer holds rows. leave gives it back.
func (r *sinkRunner) joinBudget() (leave func()) {
	budget := r.queue.budget
	var holders int64
	for _, g := range r.groups {
		if g.HoldingWriter != nil {
			holders = 1
		}
	}
	budget.holders.Add(holders)
	return func() {
		budget.holders.Add(-holders)
		budget.buffered.Add(-r.heldBytes)
	}
}
