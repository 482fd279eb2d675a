package task

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// quietLog is an endless source that has rows, and moves without rows, only when the test says so.
type quietLog struct {
	*fakeSource
	rows, position, state atomic.Int64
	alters                atomic.Bool // a schema change comes next
	confirmed             atomic.Pointer[record.Position]
}

type quietReader struct {
	plugin.Reader
	log *quietLog
}

type quietEnumerator struct {
	plugin.Enumerator
	log *quietLog
}

func (l *quietLog) Reader(ctx context.Context, task plugin.Task) (plugin.Reader, error) {
	r, err := l.fakeSource.Reader(ctx, task)
	return quietReader{r, l}, err
}

func (l *quietLog) Enumerator(ctx context.Context, task plugin.Task, state *plugin.State) (plugin.Enumerator, error) {
	e, err := l.fakeSource.Enumerator(ctx, task, state)
	return quietEnumerator{e, l}, err
}

func (l *quietLog) await(ctx context.Context, split string, at int64) (record.Event, error) {
	if l.alters.Swap(false) {
		return record.Event{Change: &record.SchemaChange{Before: l.schema, After: l.schema}}, nil
	}
	if at < l.rows.Load() {
		return record.Event{}, nil
	}
	to := record.Position{Rows: at, Token: fmt.Append(nil, l.position.Load())}
	return record.Event{Batch: &record.Batch{Split: split, From: to, To: to}}, clock.Sleep(ctx, 300*millisecond)
}

func (r quietReader) CheckpointComplete(_ context.Context, _ int64, splits []plugin.Split) error {
	for _, s := range splits {
		r.log.confirmed.Store(&s.At)
	}
	return nil
}

func (e quietEnumerator) Discover(ctx context.Context) (plugin.Discovery, error) {
	d, err := e.Enumerator.Discover(ctx)
	d.Again = time.Second
	return d, err
}

func (e quietEnumerator) Snapshot() (plugin.State, error) {
	return plugin.State{Version: 1, Data: fmt.Append(nil, e.log.state.Load())}, nil
}

// quietJob runs a quietLog in a synctest bubble, with a checkpoint every second.
type quietJob struct {
	*pipeline
	*Attempt
	source  *quietLog
	reports atomic.Int64
}

func startQuietJob(t *testing.T, oldestRelease string) *quietJob {
	source := &quietLog{fakeSource: &fakeSource{schema: table("t"), rounds: splits(1, 1000), traits: plugin.SourceTraits{Unbounded: true}}}
	source.poll = source.await
	source.rows.Store(10)
	sink := newSink(plugin.TwoPhaseCommit)
	sink.follows = true
	p := newPipeline(t, source.fakeSource, 2, sink)
	p.plan.Pipelines[0].Source.ResolvedSource = plugin.ResolveSource(source)
	p.plan.OldestRelease = oldestRelease
	p.interval = time.Second
	j := &quietJob{pipeline: p, source: source}
	p.storeReport = func(context.Context, report.Report) error {
		j.reports.Add(1)
		return nil
	}
	j.Attempt = p.next()
	ended := make(chan error)
	go func() {
		_, err := j.Run(t.Context())
		ended <- err
	}()
	t.Cleanup(func() { t.Log(<-ended) })
	return j
}

// begunWithin lets time pass, and returns how many checkpoints have got a row meanwhile.
func (j *quietJob) begunWithin(d time.Duration) int64 {
	last := func() int64 {
		j.rows.mu.Lock()
		defer j.rows.mu.Unlock()
		return j.rows.last
	}
	before := last()
	<-time.After(d)
	synctest.Wait()
	return last() - before
}

func TestAnIdlePipelineStoresOnlyChanges(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		j := startQuietJob(t, "")
		expect := func(what string, within time.Duration, checkpoints int64, confirmed string) {
			t.Helper()
			j.source.confirmed.Store(&record.Position{}) // even an old position is confirmed again
			if n := j.begunWithin(within); n != checkpoints {
				t.Errorf("%s: %d checkpoints, want %d", what, n, checkpoints)
			}
			if at := j.source.confirmed.Load(); fmt.Sprintf("%d/%s", at.Rows, at.Token) != confirmed {
				t.Errorf("%s: %d/%s is confirmed, want %s", what, at.Rows, at.Token, confirmed)
			}
			if m := j.rows.newest(t); j.CurrentCheckpoint() != m.Checkpoint || len(m.Commits) > 0 {
				t.Errorf("%s: checkpoint %d is current, and the newest is %+v", what, j.CurrentCheckpoint(), m)
			}
		}
		expect("the first rows and their acknowledgement", time.Minute, 2, "10/0")
		reports := j.reports.Load()
		expect("no change", 10*time.Minute, 0, "10/0")
		if n := j.reports.Load() - reports; n > 0 {
			t.Errorf("%d reports were stored", n)
		}
		j.source.rows.Store(20)
		expect("more rows", 10*time.Second, 2, "20/0")
		j.source.position.Store(1)
		expect("a new position", 40*time.Second, 0, "20/0")
		expect("a new position after a minute", 20*time.Second, 1, "20/1")
		j.source.state.Store(1)
		expect("a new state of the enumerator", 10*time.Second, 1, "20/1")
		j.source.alters.Store(true)
		expect("a schema change", 10*time.Second, 1, "20/1")
		j.account.Reported.Add(report.Difference{Code: report.InputSkipped, Table: "t"})
		expect("a new difference", 10*time.Second, 1, "20/1")
		j.Savepoint()
		if n := j.begunWithin(10 * time.Second); n != 1 || j.rows.newest(t).Kind != record.Savepoint {
			t.Errorf("%d checkpoints for a savepoint", n)
		}
	})
}

func TestNoCheckpointIsSkippedBesideOlderNodes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		j := startQuietJob(t, "0.3.0")
		if n := j.begunWithin(10 * time.Second); n < 5 || j.CurrentCheckpoint() != 0 {
			t.Errorf("%d checkpoints, and %d is current", n, j.CurrentCheckpoint())
		}
	})
}
