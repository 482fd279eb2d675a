package master

import (
	"context"
	"io"
	"sync"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/db/state"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/rpc"
	"seikan/storage"
)

// counting is a master that receives reports of job 1.
type counting struct {
	*jobCounters
	t *testing.T
}

func newCounting(t *testing.T) counting {
	return counting{newJobCounters(&term{}), t}
}

// placed is a row of a pipeline that has a coordinator and two subtasks.
func (c counting) placed(pipeline int, attempt int64, s state.PipelineStatus) {
	c.expect("1", map[int]PipelineSnapshot{0: {}, pipeline: {Row: state.Pipeline{Attempt: attempt, Status: s},
		Placement: Placement{"head": {}, "chain-0": {}, "chain-1": {}}}})
}

func (c counting) report(pipeline int, attempt int64, role rpc.Role, subtask int, n int64) {
	c.count(rpc.TaskReport{TaskKey: rpc.TaskKey{JobID: "1", Pipeline: pipeline, Attempt: attempt, Role: role, Subtask: subtask}, Counters: map[string]int64{"DirtyCount": n}})
}

func (c counting) want(n int64) {
	c.t.Helper()
	if got := c.total("1"); got == nil || got["DirtyCount"] != n {
		c.t.Errorf("%v, not %d", got, n)
	}
}

func (c counting) wantNone() {
	c.t.Helper()
	if got := c.total("1"); got != nil {
		c.t.Errorf("a part is told as the whole: %v", got)
	}
}

// The coordinator of an attempt reports what earlier attempts counted.
func TestRestartCountsNoRowTwice(t *testing.T) {
	t.Parallel()
	c := newCounting(t)
	c.placed(1, 1, state.PipelineRunning)
	c.report(1, 1, rpc.Coordinator, 0, 0)
	c.report(1, 1, rpc.Subtask, 0, 3)
	c.report(1, 1, rpc.Subtask, 1, 4)
	c.want(7)
	c.placed(1, 2, state.PipelineRunning)
	c.report(1, 2, rpc.Coordinator, 0, 5) // as of the restored checkpoint
	c.report(1, 2, rpc.Subtask, 1, 2)
	c.want(7)                         // until all have reported
	c.report(1, 1, rpc.Subtask, 0, 3) // late
	c.report(1, 2, rpc.Subtask, 0, 1)
	c.want(8)
}

// A partial sum would look like a job that started over, to people and to Prometheus.
func TestNewMasterHasNoCountersUntilAllTasksReport(t *testing.T) {
	t.Parallel()
	c := newCounting(t)
	c.wantNone()
	c.report(1, 3, rpc.Subtask, 0, 10) // before the rows are read
	c.wantNone()
	c.placed(1, 3, state.PipelineRunning)
	c.placed(2, 1, state.PipelineRunning)
	c.report(1, 3, rpc.Subtask, 1, 10)
	c.report(1, 3, rpc.Coordinator, 0, 100)
	c.wantNone()
	for i := range 2 {
		c.report(2, 1, rpc.Subtask, i, 1)
	}
	c.wantNone()
	c.report(2, 1, rpc.Coordinator, 0, 0)
	c.want(122)
}

// One subtask may wait for its system for minutes while the others read.
func TestFirstRowsAreCountedBeforeAllTasksRun(t *testing.T) {
	t.Parallel()
	c := newCounting(t)
	c.placed(1, 1, state.PipelineCreated)
	c.want(0)
	c.report(1, 1, rpc.Subtask, 1, 10)
	c.want(10)
	c.placed(1, 1, state.PipelineRunning)
	c.want(10)
}

func TestRejectedRowsAreLimitedAcrossPipelines(t *testing.T) {
	t.Parallel()
	limit := func(dirty int64) *table {
		return facts().node("a").job("1", state.Running, func(j *JobSnapshot) { j.Summary.DirtyMaxCount, j.Dirty = 7, dirty })
	}
	limit(7).want(t, "1/1 begins on a:5801")
	limit(8).want(t, "1 is FAILING within 1m30s 8 rejected rows in all pipelines exceed env.dirty.max-count = 7")
}

// slowManifests lets each manifest be read when the gate lets it through.
type slowManifests struct {
	storage.Store
	gate       chan struct{}
	mu         sync.Mutex
	open, most int
}

func (s *slowManifests) Get(ctx context.Context, _ string, _, _ int64) (io.ReadCloser, error) {
	s.enter(1)
	defer s.enter(-1)
	select {
	case <-ctx.Done():
	case <-s.gate:
	}
	return nil, storage.ErrNotExist
}

func (s *slowManifests) enter(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open += n
	s.most = max(s.most, s.open)
}

func (s *slowManifests) reading() (now, most int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.open, s.most
}

// A new master finds thousands of finished pipelines on a storage that may be slow, and nothing of it outlives
// the leadership.
func TestFinishedPipelinesAreCountedInBatches(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	c, _ := leading(t)
	slow := &slowManifests{Store: c.Blobs, gate: make(chan struct{})}
	c.Blobs = slow
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	_, err := c.Jobs.CreateJob(ctx, state.Submit{ID: "1", Name: "n", Mode: "BATCH", Text: "{}", TextFormat: "json"}, "op")
	must(err)
	shape := &PlanSummary{}
	const pipelines = 5 * countAtOnce
	for id := range pipelines + 1 { // one more, which waits for a worker
		shape.Pipelines = append(shape.Pipelines, PipelineSummary{ID: id + 1, Parallelism: 1})
	}
	for _, s := range []state.Status{state.Created, state.Pending, state.Running} {
		_, err := c.Jobs.Move(ctx, "1", state.Move{To: s, Shape: shape.encode()})
		must(err)
	}
	for id := int64(0); id <= pipelines; id++ {
		p, err := c.Jobs.StartAttempt(ctx, "1", id)
		must(err)
		if id > 0 {
			rows := checkpoint.NewRows(c.Jobs, "1", int(id), p.Attempt)
			n, err := rows.Begin(ctx, record.CompletedPoint, 0)
			must(err)
			must(rows.Complete(ctx, n, checkpoint.Ref{Name: "m", Size: 1}))
		}
		p.Status = state.PipelineFinished
		_, err = c.Jobs.SavePipeline(ctx, p)
		must(err)
	}
	over := make(chan error, 1)
	go func() { over <- c.Run(ctx) }()
	for range pipelines / 2 {
		wait.For(t, "as many are read as may be at once", func() bool {
			now, _ := slow.reading()
			return now >= countAtOnce
		})
		slow.gate <- struct{}{}
	}
	stop()
	<-over
	if now, most := slow.reading(); now > 0 || most > countAtOnce {
		t.Errorf("%d were read at once; %d still are when the leadership is over", most, now)
	}
}
