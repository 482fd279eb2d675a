package history

import (
	"context"
	"maps"
	"strconv"
	"testing"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/rpc"
)

func succeed(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// running adds a job that runs, and returns its pipeline.
func (p *bygone) running(id string) state.Pipeline {
	p.t.Helper()
	ctx, j := p.t.Context(), p.rows(p.store)
	_, err := j.CreateJob(ctx, state.Submit{ID: id, Name: id, Mode: "STREAMING", Text: "{}", TextFormat: "json"}, "s"+id)
	succeed(p.t, err)
	for _, status := range []state.Status{state.Created, state.Pending, state.Running} {
		_, err = j.SetStatus(ctx, id, nil, status)
		succeed(p.t, err)
	}
	pipeline, err := j.StartAttempt(ctx, id, 1)
	succeed(p.t, err)
	return pipeline
}

func (c *copied) keeper(now *time.Time) *Keeper {
	return &Keeper{Copy: c.Copy, Log: c.Log, Now: func() time.Time { return *now }, Kept: 24 * time.Hour, MetricsKept: 24 * time.Hour,
		Self: func() views.Node { return views.Node{ID: "n1"} }, Nodes: func() []views.Node { return nil }}
}

// rowCounter counts the rows that are read.
type rowCounter struct {
	db.Store
	rows int
}

func (s *rowCounter) Query(ctx context.Context, q db.Statement) (*db.Rows, error) {
	rows, err := s.Store.Query(ctx, q)
	s.rows += len(rows.Values)
	return rows, err
}

func TestAPassReadsWhatHasChangedAndAFixedNumberOfJobs(t *testing.T) {
	t.Parallel()
	const sweeps = 2
	c := newCopied(t, 0)
	store := &rowCounter{Store: c.past.store}
	c.Jobs = c.past.rows(store)
	var p state.Pipeline
	for i := range sweeps * sweptAtOnce {
		p = c.past.running(strconv.Itoa(i))
	}
	c.pass()
	clear(c.live.active) // as after activePasses
	passReads := func(most int) {
		t.Helper()
		store.rows = 0
		c.pass()
		if store.rows > most {
			t.Errorf("a pass has read %d rows, want at most %d", store.rows, most)
		}
	}
	passReads(1)

	ctx, j := t.Context(), c.past.rows(c.past.store)
	c.live.sweep = []string{"0"} // so the sweep does not find the checkpoint
	checkpoint, err := j.BeginCheckpoint(ctx, p.JobID, 1, p.Attempt, state.Periodic, 0)
	succeed(t, err)
	passReads(10)
	c.expect("SELECT status FROM checkpoints", "RUNNING")
	c.live.sweep = []string{"0"}
	succeed(t, j.CompleteCheckpoint(ctx, checkpoint.Key, state.Manifest{Name: "a", Settled: true}))
	passReads(10)
	c.expect("SELECT status FROM checkpoints", "COMPLETED")

	p.Status = state.PipelineRunning // this records no event
	_, err = j.SavePipeline(ctx, p)
	succeed(t, err)
	for range sweeps {
		passReads(sweptAtOnce + 10)
	}
	c.expect("SELECT job_id FROM pipelines WHERE status = 'RUNNING'", p.JobID)
	passReads(1)
}

func TestOnlyChangedTotalsTravel(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 0)
	now := c.past.now
	counters := map[string]map[string]int64{"1": {"SinkWriteCount#a": 1}, "2": {"SinkWriteCount#a": 2}}
	read := func(context.Context) (Totals, error) {
		quiet := &master.JobProgress{Progress: rpc.Progress{Writes: &rpc.Writes{Quiet: now.UnixMilli()}}}
		return Totals{Counters: maps.Clone(counters), Progress: map[string]*master.JobProgress{"1": quiet}}, nil
	}
	feed := &Feed{Read: read}
	k := c.keeper(&now)
	expect := func(want int, rows ...string) {
		t.Helper()
		sent := -1
		k.Totals = func(ctx context.Context, q TotalsRequest) (Totals, error) {
			changes, err := feed.Since(ctx, q)
			sent = len(changes.Counters) + len(changes.Progress)
			return changes, err
		}
		now = now.Add(countEvery)
		succeed(t, k.Pass(t.Context()))
		if sent != want {
			t.Errorf("%d totals were sent, want %d", sent, want)
		}
		c.expect("SELECT sink_rows FROM job_runs JOIN table_progress USING (job_id) ORDER BY job_id", rows...)
	}
	c.past.running("1")
	expect(3, "1")
	expect(0, "1")
	c.past.running("2") // its totals came first
	expect(1, "1", "2")
	counters["1"] = map[string]int64{"SinkWriteCount#a": 7}
	expect(1, "7", "2")
	feed = &Feed{Read: read} // another master
	expect(3, "7", "2")
	expect(0, "7", "2")
}
