package task

import (
	"context"
	"sync/atomic"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// queue carries events from a reader to one writer, in order. Invariant 5: its contents count against the queues' share
// of the job's Budget.
type queue struct {
	items   chan item
	backlog backlog
	budget  *Budget
	bytes   atomic.Int64 // in the queue, and in the batch being written
	rows    atomic.Int64
	reader  *readMeter // measures how long a push waits; may be nil
	sink    int        // which one, for reader

	depth  atomic.Int64  // the bytes that keep the writer busy, or 0 if unknown; see fitTo
	shrunk chan struct{} // wakes a push that waits for depth

	transaction atomic.Int64 // bytes that have been pushed of an unfinished transaction of the source
}

// item is an event, or a function for the writer's goroutine.
type item struct {
	record.Event
	bytes  int64
	weight int64                           // what it takes of the queues' share
	call   func(ctx context.Context) error // called between two batches; it must enter the writerGate to have an effect
}

// queueLength limits the number of events; the budget limits their bytes.
const queueLength = 64

// QueueRows is the most rows in the queue before a sink's writer, with the batch that is being written.
const QueueRows = (queueLength + 1) * plugin.BatchRows

func newQueue(b *Budget) *queue {
	return &queue{items: make(chan item, queueLength), budget: b, shrunk: make(chan struct{}, 1)}
}

// leastDepth has room for the batch that is being written, and for two more.
const leastDepth = 3 * plugin.BatchBytes

// wholeDepth is the size up to which a queue has room for all that its writer collects. The writer then need not wait for a reader
// that is only a little faster.
const wholeDepth = 8 << 20

// fitTo sizes the queue for a writer that collects held bytes before it writes them. A reader that fills the queue is the faster
// side, so it supplies the second half of many bytes without much delay, and a longer queue would only take memory.
// A writer that holds less than leastDepth keeps the whole queue, which evens out its pauses.
func (q *queue) fitTo(held int64) {
	if held < leastDepth {
		return
	}
	q.depth.Store(max(q.depth.Load(), held/2, min(held, wholeDepth)))
}

// isDeep reports whether the queue has enough to keep the writer busy.
func (q *queue) isDeep() bool {
	depth := q.depth.Load()
	return depth > 0 && q.bytes.Load() >= depth
}

// admit waits until the queue needs an item and the budget has room for it. Changes come in bursts, and may use the whole budget.
func (q *queue) admit(ctx context.Context, i item) error {
	isNeeded := func() bool { return i.Batch.FromLog || !q.isDeep() }
	if isNeeded() && q.budget.queues.TryAcquire(i.weight) {
		return nil
	}
	return q.waiting(func() error {
		for !isNeeded() {
			select {
			case <-q.shrunk:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		return q.budget.queues.Acquire(ctx, i.weight)
	})
}

// push takes over the batch's reference, even when it fails.
func (q *queue) push(ctx context.Context, e record.Event) error {
	i := item{Event: e, bytes: min(e.Bytes(), q.budget.forQueues)}
	i.weight = q.weigh(i)
	if q.reader != nil && e.Batch != nil && e.Batch.Rows() > 0 {
		q.backlog.enqueue(e.Batch, q.reader.last, q.reader.now())
	}
	if i.bytes > 0 {
		if err := q.admit(ctx, i); err != nil {
			releaseBatch(e)
			return err
		}
		q.add(i.bytes, int64(e.Batch.Rows()))
	}
	if err := q.send(ctx, i); err != nil {
		q.done(i)
		return err
	}
	return nil
}

// A writer may hold a transaction of the source beyond its own share. After largeTransaction bytes of one, the queue makes up for
// that, and holds only about shortQueue bytes.
const (
	largeTransaction = 24 << 20
	shortQueue       = 4 << 20
)

// weigh returns the weight of the next item.
func (q *queue) weigh(i item) int64 {
	if i.Batch == nil {
		return i.bytes
	}
	before := q.transaction.Add(i.bytes) - i.bytes
	if !i.Batch.Continues {
		q.transaction.Store(0)
	}
	share := q.budget.forQueues
	if before < largeTransaction || share <= shortQueue {
		return i.bytes
	}
	return max(i.bytes, min(i.bytes, shortQueue)*(share/shortQueue))
}

// send puts an item into the queue once it has a place.
func (q *queue) send(ctx context.Context, i item) error {
	select {
	case q.items <- i:
		return nil
	default:
	}
	return q.waiting(func() error {
		select {
		case q.items <- i:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	})
}

// waiting runs f, in which the reader waits for the sink.
func (q *queue) waiting(f func() error) error {
	if q.reader != nil {
		before := q.reader.enter(q.reader.waitFor(q.sink))
		defer q.reader.enter(before)
	}
	return f()
}

func (q *queue) add(bytes, rows int64) {
	q.bytes.Add(bytes)
	q.rows.Add(rows)
	q.budget.queued.Add(bytes)
}

// size returns how many bytes the queue has and may have: what the job's other queues leave of the budget, and no more than
// its depth or queueLength batches of the present size.
func (q *queue) size() (bytes, limit int64) {
	bytes = q.bytes.Load()
	limit = bytes + max(0, q.budget.forQueues-q.budget.queued.Load())
	if n := int64(len(q.items)); n > 0 && bytes > 0 {
		limit = min(limit, bytes*queueLength/n)
	}
	if depth := q.depth.Load(); depth > 0 {
		limit = min(limit, max(depth, bytes))
	}
	return bytes, max(limit, 1)
}

// call runs f on the writer's goroutine, after everything pushed before.
func (q *queue) call(ctx context.Context, f func(ctx context.Context)) error {
	done := make(chan struct{})
	call := func(ctx context.Context) error {
		f(ctx)
		close(done)
		return nil
	}
	if err := q.send(ctx, item{call: call}); err != nil {
		return err
	}
	return q.waiting(func() error {
		select {
		case <-done:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	})
}

// done returns an item's bytes to the budget and releases its batch.
func (q *queue) done(i item) {
	if i.bytes > 0 {
		q.budget.queues.Release(i.weight)
		q.add(-i.bytes, -int64(i.Batch.Rows()))
		select {
		case q.shrunk <- struct{}{}:
		default:
		}
	}
	releaseBatch(i.Event)
}

// drain empties the queue once nobody pushes to it any more.
func (q *queue) drain() {
	for {
		select {
		case i := <-q.items:
			q.done(i)
		default:
			return
		}
	}
}

func releaseBatch(e record.Event) {
	if e.Batch != nil {
		e.Batch.Release()
	}
}
