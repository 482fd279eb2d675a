package task

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"seikan/engine/record"
)

// backlog tracks the rows that were sent to a writer and are not in the target yet. It is safe for concurrent use.
type backlog struct {
	mu       sync.Mutex
	queued   []queuedBatch
	tables   map[string]time.Time // like taken, for each table
	taken    time.Time            // origin of the oldest rows that the writer has; zero if it has none
	newest   time.Time            // origin of the writer's latest batch
	progress time.Time            // when rows were last written, or began to wait
}

type queuedBatch struct {
	table  string
	origin time.Time
}

// origin returns when the oldest row of a batch was changed in the source, or else when it was read.
func origin(b *record.Batch, read time.Time) time.Time {
	if b.Events != nil {
		return b.Events.Min
	}
	return read
}

// enqueue adds a batch that has rows.
func (l *backlog) enqueue(b *record.Batch, read, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.oldest().IsZero() {
		l.progress = now
	}
	l.queued = append(l.queued, queuedBatch{b.Schema.Table(), origin(b, read)})
}

// take passes the oldest batch from the queue to the writer.
func (l *backlog) take() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queued) == 0 { // the batches of dirty.sink are not tracked
		return
	}
	b := l.queued[0]
	l.queued = l.queued[1:]
	l.newest = b.origin
	if l.tables == nil {
		l.tables = map[string]time.Time{}
	}
	l.tables[b.table] = cmp.Or(l.tables[b.table], b.origin)
	if l.taken.IsZero() {
		l.taken = l.newest
	}
}

// written records that the target has accepted all or some of the writer's rows.
func (l *backlog) written(all bool, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.progress, l.taken = now, l.newest
	if all {
		l.taken = time.Time{}
		clear(l.tables)
	}
}

// tableWritten is written for one table.
func (l *backlog) tableWritten(table string, all bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.tables, table)
	if !all && l.tables != nil {
		l.tables[table] = l.newest
	}
}

// byTable returns the origin of the oldest row of each table that has one.
func (l *backlog) byTable() map[string]time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	out := map[string]time.Time{}
	for _, b := range slices.Backward(l.queued) {
		out[b.table] = b.origin
	}
	maps.Copy(out, l.tables)
	return out
}

func (l *backlog) oldest() time.Time { // l.mu is held
	if l.taken.IsZero() && len(l.queued) > 0 {
		return l.queued[0].origin
	}
	return l.taken
}

// read returns the age of the oldest row, and for how long none was written. Both are zero if no rows wait.
func (l *backlog) read(now time.Time) (lag, waited time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	oldest := l.oldest()
	if oldest.IsZero() {
		return 0, 0
	}
	waited = now.Sub(l.progress)
	return max(now.Sub(oldest), waited), waited // the source's clock may be ahead
}

// stallLimit is how long rows may wait without any being written.
func (c *Subtask) stallLimit() time.Duration {
	interval := c.cfg.Env.CheckpointInterval
	if interval == 0 && c.cfg.Env.Streaming {
		interval = c.cfg.Interval
	}
	return max(time.Minute, 3*interval)
}

// sourceLag tracks how far a reader is behind its source. It is safe for concurrent use.
type sourceLag struct {
	mu      sync.Mutex
	holding time.Time     // origin of the batch that the reader or a transform has; zero if there is none
	behind  time.Duration // age of the last batch, which stands for the unread ones until a poll returns no rows
}

// polled takes the result of a poll, which may be nil.
func (l *sourceLag) polled(b *record.Batch, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.holding, l.behind = time.Time{}, 0
	if b != nil && b.Events != nil && b.Rows() > 0 {
		l.holding, l.behind = b.Events.Min, now.Sub(b.Events.Max)
	}
}

// sent records that the sinks have the batch.
func (l *sourceLag) sent() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.holding = time.Time{}
}

func (l *sourceLag) read(now time.Time) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.holding.IsZero() {
		return l.behind
	}
	return now.Sub(l.holding)
}
