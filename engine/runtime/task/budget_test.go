package task

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"seikan/engine/format/formattest"
	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func TestAGivenBudgetIsAllThatAJobHolds(t *testing.T) {
	t.Parallel()
	s := sharesOf(plan.Env{MemoryBytes: 64 << 20, MemoryScope: plan.WholeJob}, 1<<30)
	if sum := s.forReaders + s.forQueues + s.forWriters; sum != 64<<20 {
		t.Errorf("the shares have %d bytes", sum)
	}
	s = sharesOf(plan.Env{MemoryBytes: 16 << 20, MemoryScope: plan.QueuesAndNodeShare}, 1<<30)
	if s.forQueues != 16<<20 || s.forReaders+s.forWriters != 384<<20 {
		t.Errorf("the default is %+v", s)
	}
}

// reserving calls Reserve in a goroutine, and returns a channel that is closed when it has succeeded.
func reserving(ctx context.Context, b *Budget, bytes int64) chan struct{} {
	done := make(chan struct{})
	go func() {
		if _, err := b.Reserve(ctx, bytes); err == nil {
			close(done)
		}
	}()
	synctest.Wait()
	return done
}

func TestReadersWaitForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBudget(shares{forReaders: 100, forQueues: 100, hugeRow: 1000})
		release, _ := b.Reserve(t.Context(), 60)
		reader, stop := context.WithCancel(t.Context())
		larger := reserving(reader, b, 500)
		if closed(larger) {
			t.Fatal("the readers exceed their share")
		}
		release()
		release()
		synctest.Wait()
		if !closed(larger) || b.Used() != 500 {
			t.Fatalf("a row larger than the share does not pass alone; %d bytes are used", b.Used())
		}
		stop()
		synctest.Wait()
		if b.Used() != 0 || !b.readers.TryAcquire(100) {
			t.Errorf("a reader that has ended keeps %d bytes", b.Used())
		}
	})
}

func TestAHugeRowWaitsUntilTheOthersAreWritten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBudget(shares{forReaders: 100, forQueues: 100, hugeRow: 50})
		q := newQueue(b)
		batch := formattest.Batch(t, table("t"), "1")
		if err := q.push(t.Context(), record.Event{Batch: batch}); err != nil {
			t.Fatal(err)
		}
		huge := reserving(t.Context(), b, 51)
		if closed(huge) {
			t.Fatal("the row is read while another is being written")
		}
		q.drain()
		synctest.Wait()
		if !closed(huge) || closed(reserving(t.Context(), b, 1)) {
			t.Error("the row is not read, or not alone")
		}
	})
}

// holdingSink has writers that hold a mebibyte for each batch until they spill.
type holdingSink struct {
	*fakeSink
	budget *Budget
	most   atomic.Int64 // that all writers have held after a spill was due
}

type holdingWriter struct {
	plugin.Writer
	sink *holdingSink
	held int64
}

func (s *holdingSink) Join([]plugin.Sink) plugin.JoinedSink { return s }

func (s *holdingSink) Writer(ctx context.Context, task plugin.Task, states [][]plugin.State) (plugin.Writer, error) {
	w, err := s.fakeSink.Writer(ctx, task, states)
	return &holdingWriter{Writer: w, sink: s}, err
}

func (w *holdingWriter) Write(ctx context.Context, table int, b *record.Batch) error {
	w.sink.mu.Lock()
	w.sink.most.Store(max(w.sink.most.Load(), w.sink.budget.buffered.Load()))
	w.sink.mu.Unlock()
	w.held += 1 << 20
	return w.Writer.Write(ctx, table, b)
}

func (w *holdingWriter) HeldBytes() int64 { return w.held }

func (w *holdingWriter) Spill(context.Context) error {
	w.held = 0
	return nil
}

func TestWritersSpillAtTheirShare(t *testing.T) {
	t.Parallel()
	const writers, share = 4, 16 << 20
	source := &fakeSource{schema: table("t"), rounds: splits(1, 2000)}
	sink := newSink(plugin.TwoPhaseCommit)
	p := newPipeline(t, source, 1, sink)
	p.budget = newBudget(shares{forReaders: 1, forQueues: 1, forWriters: share, hugeRow: share})
	holding := &holdingSink{fakeSink: sink, budget: p.budget}
	p.plan.Pipelines[0].Sinks[0].Replicas = writers
	p.plan.Pipelines[0].Sinks[0].Tables[0].ResolvedSink = plugin.ResolveSink(holding)
	if _, err := p.run(); err != nil {
		t.Fatal(err)
	}
	wantOnce(t, sink.rows(), 1, 2000, nil)
	if most := holding.most.Load(); most == 0 || most > share+writers<<20 {
		t.Errorf("the writers have held %d bytes of %d", most, share)
	}
	if used, holders := p.budget.Used(), p.budget.holders.Load(); used != 0 || holders != 0 {
		t.Errorf("%d bytes of %d writers were not given back", used, holders)
	}
}

func TestARowAboveTheLimitIsRejectedWithoutItsLargeValues(t *testing.T) {
	t.Parallel()
	const want = "row 2 of part 0: table t: the row has 9008 bytes, and env.memory.max-row-bytes allows 8000"
	for _, c := range []struct {
		allowed        int64
		fromLog, fails bool
	}{{allowed: 0, fails: true}, {allowed: 1}, {allowed: 1, fromLog: true, fails: true}} {
		schema := formattest.Schema(t, "id bigint", "body string")
		schema = table("t").WithColumns(schema.Columns)
		source := &fakeSource{schema: schema, rounds: splits(1, 3)}
		source.poll = func(context.Context, string, int64) (record.Event, error) {
			b := formattest.Batch(t, schema, "0|"+strings.Repeat("x", 7992), "1|"+strings.Repeat("x", 9000), "2|small")
			b.Split, b.FromLog = "0", c.fromLog
			b.To = record.Position{Rows: 3, Done: true}
			return record.Event{Batch: b}, nil
		}
		sink := newSink(plugin.TwoPhaseCommit)
		p := newPipeline(t, source, 1, sink)
		p.plan.Env.RowLimit = plugin.NewRowLimit(8000, 0)
		p.plan.Env.Dirty.MaxCount = c.allowed
		attempt := p.next()
		var raw string
		attempt.bad.seen = func(row plugin.DirtyRow) { raw = string(row.Raw) }
		_, err := attempt.Run(t.Context())
		if c.fails {
			if !retry.IsPermanent(err) || !strings.Contains(err.Error(), want) {
				t.Errorf("%+v: %v", c, err)
			}
			continue
		}
		if got := fmt.Sprint(sink.rows()); err != nil || got != "[0 2]" || raw != "id = 1, body = (9000 bytes)" {
			t.Errorf("wrote %s and rejected %.100q: %v", got, raw, err)
		}
	}
}

func TestARejectedPartDoesNotEndItsRange(t *testing.T) {
	t.Parallel()
	schema := table("t").WithColumns(formattest.Schema(t, "id bigint", "body string").Columns)
	parts := []string{"0|small", "1|" + strings.Repeat("x", 9000), "2|small"}
	source := &fakeSource{schema: schema, rounds: splits(1, 1)}
	source.poll = func(context.Context, string, int64) (record.Event, error) {
		b := formattest.Batch(t, schema, parts[0])
		b.Split = "0"
		b.To = record.Position{}
		if parts = parts[1:]; len(parts) == 0 {
			b.To = record.Position{Rows: 1, Done: true}
		}
		return record.Event{Batch: b}, nil
	}
	sink := newSink(plugin.Ledger)
	p := newPipeline(t, source, 1, sink)
	p.plan.Env.RowLimit = plugin.NewRowLimit(8000, 0)
	p.plan.Env.Dirty.MaxCount = 1
	if _, err := p.run(); err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(sink.rows()); got != "[0 2]" || slices.Contains(sink.heard, "rows 0") {
		t.Errorf("wrote %s in %q; an empty batch commits a part without its position", got, sink.heard)
	}
}

func TestTheQueueIsShortDuringALargeTransaction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const share = 16 << 20
		size := 1<<20 - record.Event{Batch: &record.Batch{}}.Bytes()
		q := newQueue(NewBudget(share))
		fill := func(continues bool) int64 {
			ctx, stop := context.WithCancel(t.Context())
			go func() {
				for q.push(ctx, record.Event{Batch: &record.Batch{Bytes: size, Continues: continues}}) == nil {
				}
			}()
			synctest.Wait()
			stop()
			synctest.Wait()
			defer q.drain()
			return q.budget.Used()
		}
		for _, step := range []struct {
			continues bool
			want      int64
		}{{true, shortQueue}, {false, share}} {
			fill(step.continues)
			fill(step.continues)
			if got := fill(step.continues); got != step.want {
				t.Errorf("continues = %t: the queue takes %d bytes, want %d", step.continues, got, step.want)
			}
		}
	})
}

func TestTheQueueHoldsWhatKeepsItsWriterBusy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const share = 16 << 20
		size := 1<<20 - record.Event{Batch: &record.Batch{}}.Bytes()
		for _, c := range []struct {
			held, want int64
			fromLog    bool
		}{
			{0, share, false}, {leastDepth, leastDepth, false}, {6 << 20, 6 << 20, false}, {20 << 20, 10 << 20, false},
			{1 << 30, share, false}, {leastDepth, share, true},
		} {
			q := newQueue(NewBudget(share))
			q.fitTo(c.held)
			ctx, stop := context.WithCancel(t.Context())
			go func() {
				for q.push(ctx, record.Event{Batch: &record.Batch{Bytes: size, FromLog: c.fromLog}}) == nil {
				}
			}()
			synctest.Wait()
			q.done(<-q.items) // the reader must replace it
			synctest.Wait()
			if got := q.budget.Used(); got != c.want {
				t.Errorf("%+v: the queue takes %d bytes", c, got)
			}
			stop()
		}
	})
}
