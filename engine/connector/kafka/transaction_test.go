//go:build kafka

package kafka

import (
	"errors"
	"slices"
	"testing"

	"seikan/appliance/testbed/wait"

	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestExactlyOnceSinkConformance(t *testing.T) {
	t.Parallel()
	plugintest.Sink(t, func(t *testing.T) plugintest.SinkCase {
		g := newTarget(t, 2)
		return plugintest.SinkCase{New: func(t *testing.T) plugin.Sink { return g.sink("semantics = EXACTLY_ONCE") }, Names: g.names, Guarantee: plugin.Ledger}
	})
}

// attempt is one attempt of a job with several subtasks.
type attempt struct {
	t    *testing.T
	g    *target
	sink plugin.Sink
	task plugin.Task
}

func (g *target) attempt(t *testing.T, number int64) *attempt {
	return &attempt{t, g, g.sink("semantics = EXACTLY_ONCE"), plugintest.Task(t, number)}
}

// recover does what the engine does before it starts writers.
func (a *attempt) recover() error {
	a.t.Helper()
	c, err := a.sink.Committer(a.t.Context(), a.task)
	if err != nil {
		a.t.Fatal(err)
	}
	defer c.Close()
	return c.Recover(a.t.Context(), nil)
}

func (a *attempt) start() *attempt {
	a.t.Helper()
	if err := a.recover(); err != nil {
		a.t.Fatal(err)
	}
	return a
}

func (a *attempt) writer(subtask int) *transactionWriter {
	a.t.Helper()
	a.task.Subtask = subtask
	w, err := plugin.OpenWriter(a.t.Context(), a.sink, a.task, nil)
	if err != nil {
		a.t.Fatal(err)
	}
	a.t.Cleanup(func() { w.Close() })
	return w.(*transactionWriter)
}

// leaveOpen writes rows from+1 to to of a split, in a transaction that stays open, as if the worker was paused.
func leaveOpen(t *testing.T, w *transactionWriter, split string, from, to int64) {
	t.Helper()
	write(t, w, split, from, to)
	w.timer.Stop()
}

// write writes rows from+1 to to of a split.
func write(t *testing.T, w *transactionWriter, split string, from, to int64) {
	t.Helper()
	b := plugintest.Batch(plugintest.Schema(), split, from, to)
	defer b.Release()
	if err := w.Write(t.Context(), 0, b); err != nil {
		t.Fatal(err)
	}
}

func prepare(t *testing.T, w *transactionWriter) error {
	t.Helper()
	_, err := w.Prepare(t.Context(), record.Barrier{})
	return err
}

func (g *target) wantRows(t *testing.T, n int) {
	t.Helper()
	if got := g.names(t); len(got) != n || len(slices.Compact(slices.Sorted(slices.Values(got)))) != n {
		t.Fatalf("%d rows, want %d: %v", len(got), n, got)
	}
}

// A worker was paused while its transaction was open, and its split is read by another subtask. The job has fewer subtasks than before.
func TestAPausedWriterCommitsNothing(t *testing.T) {
	t.Parallel()
	for name, wake := range map[string]func(t *testing.T, old *transactionWriter) error{
		"before it wrote its positions": prepare,
		"between its positions and the commit": func(t *testing.T, old *transactionWriter) error {
			return old.client.EndTransaction(t.Context(), kgo.TryCommit)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := newTarget(t, 1)
			before := g.attempt(t, 1)
			before.task.Parallelism = 4
			old := before.start().writer(3)
			leaveOpen(t, old, "s", 0, 5)
			if err := old.flush(t.Context()); err != nil {
				t.Fatal(err)
			}
			in, err := old.producer(t.Context())
			if err == nil && name != "before it wrote its positions" {
				err = old.move(t.Context(), in)
			}
			if err != nil {
				t.Fatal(err)
			}
			w := g.attempt(t, 2).start().writer(0)
			if at, found, err := w.Resume(t.Context(), 0, "s"); found || err != nil {
				t.Fatalf("the new attempt continues at %v (%v)", at, err)
			}
			write(t, w, "s", 0, 3)
			if err := wake(t, old); err == nil {
				t.Fatal("the old writer has committed")
			}
			write(t, w, "s", 3, 9)
			if err := prepare(t, w); err != nil {
				t.Fatal(err)
			}
			g.wantRows(t, 9)
		})
	}
}

// A worker was paused before it began its first transaction. When it wakes up, it has the transactional ID of the writer that has
// taken over, which then fails, but writes nothing.
func TestAWriterThatStartsTooLateStops(t *testing.T) {
	t.Parallel()
	g := newTarget(t, 1)
	old := g.attempt(t, 1).start()
	w := g.attempt(t, 2).start().writer(0)
	leaveOpen(t, w, "s", 0, 5)
	if _, err := plugin.OpenWriter(t.Context(), old.sink, old.task, nil); !errors.Is(err, ErrFenced) {
		t.Fatalf("the old writer has started: %v", err)
	}
	if err := prepare(t, w); err == nil || errors.Is(err, ErrFenced) {
		t.Fatalf("the transaction of the new writer was aborted, but it says: %v", err)
	}
	w = g.attempt(t, 3).start().writer(0)
	write(t, w, "s", 0, 7)
	if err := prepare(t, w); err != nil {
		t.Fatal(err)
	}
	g.wantRows(t, 7)
}

// The node that started an earlier attempt was paused, and wakes up while it recovers.
func TestARecoveryThatIsTooLateStops(t *testing.T) {
	t.Parallel()
	g := newTarget(t, 1)
	old := g.attempt(t, 1).start()
	w := g.attempt(t, 2).start().writer(0)
	write(t, w, "s", 0, 5)
	if err := old.recover(); !errors.Is(err, ErrFenced) {
		t.Fatalf("the old attempt has recovered: %v", err)
	}
	if err := prepare(t, w); err != nil {
		t.Fatal(err)
	}
	// It had already stored its number.
	leaveOpen(t, w, "s", 5, 8)
	if _, err := w.positions.begin(t.Context(), w.id); err != nil {
		t.Fatal(err)
	}
	if err := prepare(t, w); err == nil {
		t.Fatal("a transaction was committed that had been aborted")
	}
	w = g.attempt(t, 3).start().writer(0)
	if at, _, err := w.Resume(t.Context(), 0, "s"); at.Rows != 5 || err != nil {
		t.Fatalf("the job continues at %v (%v), want 5", at, err)
	}
	write(t, w, "s", 5, 8)
	if err := prepare(t, w); err != nil {
		t.Fatal(err)
	}
	g.wantRows(t, 8)
}

// Consumers see rows after about a second, also if no more arrive.
func TestATransactionDoesNotWaitForRows(t *testing.T) {
	t.Parallel()
	g := newTarget(t, 1)
	w := g.attempt(t, 1).start().writer(0)
	write(t, w, "s", 0, 5)
	wait.Arrived(t, "the rows", func() bool { return len(g.names(t)) == 5 })
	if n := w.Buffered(0); n != 0 {
		t.Errorf("%d rows are still counted as not written", n)
	}
	if err := prepare(t, w); err != nil {
		t.Fatal(err)
	}
}

func TestAFinishedJobLeavesNoGroups(t *testing.T) {
	t.Parallel()
	g := newTarget(t, 1)
	a := g.attempt(t, 1).start()
	w := a.writer(0)
	write(t, w, "s", 0, 5)
	if err := prepare(t, w); err != nil {
		t.Fatal(err)
	}
	groups := func() (n int) {
		found, err := w.positions.own(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return len(found)
	}
	if n := groups(); n != 2 {
		t.Errorf("%d groups, want one for the split and one for the attempt", n)
	}
	if err := a.sink.Join([]plugin.Sink{a.sink}).(plugin.Finisher).Finished(t.Context(), a.task); err != nil {
		t.Fatal(err)
	}
	if n := groups(); n != 0 {
		t.Errorf("%d groups are left", n)
	}
}
