package task

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// fakeSink keeps what was written in memory that outlives its attempts, by one of the
// mechanisms real sinks have.
type fakeSink struct {
	guarantee plugin.Guarantee
	follows   bool // schema changes
	// Hooks run before the step; their error is the writer's.
	write, prepare func(ctx context.Context, w *fakeWriter) error
	commit         func(ctx context.Context) error

	mu      sync.Mutex
	open    int
	visible []int64         // rows a reader of the target sees
	done    map[string]bool // committed transactions
	ledger  map[string]record.Position
	held    map[string]int64 // rows, by the same
	heard   []string         // batches, changes and barriers, in the order they came
	subject map[int64]int    // replica each row went to
}

type transaction struct {
	Name string
	Rows []int64
}

type fakeWriter struct {
	sink    *fakeSink
	task    plugin.Task
	ids     []int64 // written, not prepared
	prepare int
	taken   int64
}

func (s *fakeSink) Join([]plugin.Sink) plugin.JoinedSink { return s }

func (s *fakeSink) Writer(_ context.Context, task plugin.Task, _ [][]plugin.State) (plugin.Writer, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open++
	w := &fakeWriter{sink: s, task: task}
	switch {
	case s.guarantee == plugin.Ledger:
		return ledgerWriter{w}, nil
	case s.follows:
		return followingWriter{w}, nil
	}
	return w, nil
}

func (s *fakeSink) Committer(context.Context, plugin.Task) (plugin.Committer, error) {
	if s.guarantee != plugin.TwoPhaseCommit {
		return nil, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open++
	return &fakeCommitter{s}, nil
}

func (w *fakeWriter) hear(format string, args ...any) {
	w.sink.heard = append(w.sink.heard, fmt.Sprintf(format, args...))
}

func (w *fakeWriter) Write(ctx context.Context, _ int, b *record.Batch) error {
	if w.sink.write != nil {
		if err := w.sink.write(ctx, w); err != nil {
			return err
		}
	}
	w.sink.mu.Lock()
	defer w.sink.mu.Unlock()
	if b.Rows() == 0 && (len(w.ids) == 0 || w.sink.guarantee != plugin.Ledger) {
		return nil
	}
	var ids *array.Int64
	if b.Rows() > 0 {
		ids = b.Data.Column(0).(*array.Int64)
	}
	w.hear("rows %d", b.Rows())
	key := fmt.Sprint(b.Split, "/", w.task.Replica)
	for i := range b.Rows() {
		if w.sink.guarantee == plugin.Ledger && b.Ordinal(i) <= w.sink.ledger[key].Rows {
			continue
		}
		w.ids = append(w.ids, ids.Value(i))
		w.taken++
		w.sink.held[key]++
		w.sink.subject[ids.Value(i)] = w.task.Replica
	}
	if w.sink.guarantee == plugin.Ledger && b.IsPart() {
		return nil // the rows wait for their position
	}
	if w.sink.guarantee != plugin.TwoPhaseCommit { // at once, and with the position
		w.sink.visible = append(w.sink.visible, w.ids...)
		w.ids = nil
		if b.To.After(w.sink.ledger[key]) {
			w.sink.ledger[key] = b.To
		}
	}
	return nil
}

func (w *fakeWriter) Prepare(ctx context.Context, b record.Barrier) ([]plugin.Prepared, error) {
	if w.sink.prepare != nil {
		if err := w.sink.prepare(ctx, w); err != nil {
			return nil, err
		}
	}
	w.sink.mu.Lock()
	defer w.sink.mu.Unlock()
	w.hear("barrier %d", b.Checkpoint)
	if w.sink.guarantee != plugin.TwoPhaseCommit || len(w.ids) == 0 {
		return make([]plugin.Prepared, 1), nil
	}
	w.prepare++
	data, err := json.Marshal(transaction{fmt.Sprintf("%d-%d-%d-%d-%s", w.task.Attempt, w.task.Subtask, w.task.Replica, w.prepare, w.task.Action), w.ids})
	w.ids = nil
	return []plugin.Prepared{{Commits: []plugin.State{{Version: 1, Data: data}}}}, err
}

func (w *fakeWriter) Close() error {
	w.sink.mu.Lock()
	defer w.sink.mu.Unlock()
	w.sink.open--
	return nil
}

type ledgerWriter struct{ *fakeWriter }

func (w ledgerWriter) Resume(_ context.Context, _ int, split string) (record.Position, bool, error) {
	w.sink.mu.Lock()
	defer w.sink.mu.Unlock()
	p, ok := w.sink.ledger[fmt.Sprint(split, "/", w.task.Replica)]
	return p, ok, nil
}

func (w ledgerWriter) TablePositions(string) []record.Position { return nil }

func (w ledgerWriter) StoredRows(split string) map[int]int64 {
	w.sink.mu.Lock()
	defer w.sink.mu.Unlock()
	return map[int]int64{0: w.sink.held[fmt.Sprint(split, "/", w.task.Replica)]}
}

func (w ledgerWriter) NewRows() int64 { return w.taken }

type followingWriter struct{ *fakeWriter }

func (w followingWriter) ChangeSchema(_ context.Context, _ int, c *record.SchemaChange) error {
	w.sink.mu.Lock()
	defer w.sink.mu.Unlock()
	w.hear("change to %d columns", len(c.After.Columns))
	return nil
}

type fakeCommitter struct{ sink *fakeSink }

func (c *fakeCommitter) Commit(ctx context.Context, commits []plugin.State) error {
	if c.sink.commit != nil {
		if err := c.sink.commit(ctx); err != nil {
			return err
		}
	}
	c.sink.mu.Lock()
	defer c.sink.mu.Unlock()
	for _, s := range commits {
		var t transaction
		if err := json.Unmarshal(s.Data, &t); err != nil {
			return err
		}
		if !c.sink.done[t.Name] {
			c.sink.done[t.Name] = true
			c.sink.visible = append(c.sink.visible, t.Rows...)
		}
	}
	return nil
}

func (c *fakeCommitter) Recover(ctx context.Context, pending []plugin.State) error {
	return c.Commit(ctx, pending)
}

func (c *fakeCommitter) Close() error {
	c.sink.mu.Lock()
	defer c.sink.mu.Unlock()
	c.sink.open--
	return nil
}

func newSink(g plugin.Guarantee) *fakeSink {
	return &fakeSink{guarantee: g, done: map[string]bool{}, ledger: map[string]record.Position{}, held: map[string]int64{}, subject: map[int64]int{}}
}

func (s *fakeSink) rows() []int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]int64(nil), s.visible...)
}
