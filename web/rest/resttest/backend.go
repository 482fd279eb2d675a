// Package resttest simulates a cluster behind the REST API, for tests of the API and its clients. Its state store is real.
package resttest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"seikan/db"
	"seikan/db/local"
	"seikan/db/state"
	_ "seikan/engine/connector/console" // jobs are checked before they are submitted
	_ "seikan/engine/connector/fakesource"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/rpc"
	_ "seikan/engine/transform/sql"
	"seikan/web/rest"
)

// stored is the text of the jobs that Fill adds.
const stored = `{"env":{"job.mode":"BATCH"},"source":[{"plugin_name":"FakeSource"}],"transform":[],"sink":[{"plugin_name":"Console"}]}`

// Start is when the cluster's clock begins.
var Start = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// Backend implements rest.Backend.
type Backend struct {
	Store    *state.Jobs
	Info     rest.About
	Nodes    []rest.Member
	Counters map[string]map[string]int64
	Loads    map[string][]master.Sample
	Files    map[string]string // log files of this node; nil: none are written
	Threads  rest.Pool
	Stalled  int // running jobs that Counts has as pending
	Figures  rest.Facts
	NotReady error
	Alone    atomic.Bool // the state store has no leader
	// Plan is called with the ID of a submitted job; nil: Planned.
	Plan func(id string)

	mu        sync.Mutex
	now       time.Time
	nextID    int
	Submitted []submit.Request
	Stopped   []string
	Tags      map[string]string
}

// New returns a cluster of two nodes without jobs.
func New(t testing.TB) *Backend {
	t.Helper()
	dir := t.TempDir()
	if shm, err := os.MkdirTemp("/dev/shm", "rest-test-"); err == nil { // in memory if possible: these tests need no disk
		dir = shm
		t.Cleanup(func() { _ = os.RemoveAll(shm) })
	}
	s, err := local.Open(filepath.Join(dir, "state.db"), local.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	b := &Backend{now: Start,
		Info: rest.About{ClusterName: "seatunnel", Version: "2.3.9", Commit: "0123abc", Host: "192.0.2.1", Port: 5801, Telemetry: true},
		Nodes: []rest.Member{
			{Host: "192.0.2.1", Port: 5801, Master: true, Worker: true, Tags: map[string]string{"zone": "a"}, Slots: 4, SlotsUsed: 3, Jobs: []string{"733584788375666693"},
				Stats: &rest.NodeStats{ProcessLoad: .2478, SystemLoad: .6, LoadAverage: 2.07, Processors: 12, PhysicalTotal: 16 << 30, PhysicalFree: 17301504,
					SwapFree: 512, HeapUsed: 1 << 20, HeapTotal: 4 << 20, HeapMax: 1 << 30, Goroutines: 42, PeakGoroutines: 50, GCs: 2, ForcedGCs: 1,
					GCPause: 110 * time.Millisecond, Connections: 1, Clients: 2, ClockAhead: -time.Second}},
			{Host: "192.0.2.2", Port: 5801, Worker: true, SlotsUsed: 1},
		},
		Counters: map[string]map[string]int64{},
		Files:    map[string]string{"seatunnel-engine-server.log": "started\n", "job-733584788375666693.log": "row <1>\nrow 2\n"},
		Threads:  rest.Pool{Coordinator: true, Active: 1, Core: 10, Max: 20, Size: 2, Completed: 5, Tasks: 6},
	}
	age, unknown := 7*time.Second, int64(3)
	b.Figures = rest.Facts{StateBytes: 4096, StateWarn: 1 << 30, StateMax: 4 << 30, Epoch: 2, Renewals: 9, Master: true, BackupAge: &age, Unknown: &unknown,
		Checkpoints: []rest.CheckpointFacts{{JobID: "733584788375666693", Pipeline: 1, Age: 3 * time.Second, Took: 250 * time.Millisecond, Bytes: 512, Failed: 1}},
		Tables:      map[string]state.TableCounts{"733584788375666693": {state.TableFollowing: 11, state.TableOutOfSync: 1}}}
	n := 0
	b.Store = state.New(&store{s, &b.Alone}, b.Now, func() string {
		b.mu.Lock()
		defer b.mu.Unlock()
		n++
		return fmt.Sprint("op-", n)
	})
	return b
}

// store behaves like that of db/raft without a leader while alone is set.
type store struct {
	db.Store
	alone *atomic.Bool
}

func (s *store) Write(ctx context.Context, all ...db.Statement) (db.Result, error) {
	if s.alone.Load() {
		return db.Result{Outcome: db.Refused}, &db.Unavailable{Err: errAlone}
	}
	return s.Store.Write(ctx, all...)
}

func (s *store) Query(ctx context.Context, q db.Statement) (*db.Rows, error) {
	if may := db.StaleFallback(ctx); s.alone.Load() && !db.IsStale(ctx) && (may == nil || !may()) {
		return nil, fmt.Errorf("query (%s): %w", db.Excerpt(q.SQL), &db.Unavailable{Err: errAlone})
	}
	return s.Store.Query(ctx, q)
}

var errAlone = errors.New("the state store has no leader")

// Now returns the time of the simulated clock.
func (b *Backend) Now() time.Time {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.now
}

// Pass advances the simulated clock.
func (b *Backend) Pass(d time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.now = b.now.Add(d)
}

// ways are the changes of status that lead to each status of a job.
var ways = [][]state.Status{
	{},
	{state.Created},
	{state.Created, state.Pending},
	{state.Created, state.Pending, state.Scheduled},
	{state.Created, state.Pending, state.Running},
	{state.Created, state.Pending, state.Running, state.Failing},
	{state.Created, state.Pending, state.Running, state.Failing, state.Failed},
	{state.Created, state.Pending, state.Running, state.DoingSavepoint},
	{state.Created, state.Pending, state.Running, state.DoingSavepoint, state.SavepointDone},
	{state.Created, state.Pending, state.Running, state.Canceling},
	{state.Created, state.Canceling, state.Canceled},
	{state.Created, state.Pending, state.Running, state.Finished},
}

// Fill adds a job in each status and returns their IDs, 733584788375666689 and following.
func (b *Backend) Fill(t testing.TB) map[state.Status]string {
	t.Helper()
	ids := map[state.Status]string{}
	for i, way := range ways {
		id := fmt.Sprint(733584788375666689 + i)
		restored := ""
		if i%2 == 1 {
			restored = "savepoint"
		}
		last := b.submit(t, id, restored)
		for _, s := range way {
			b.Pass(10 * time.Second)
			m := state.Move{To: s}
			switch s {
			case state.Created:
				m.Shape = shape(t)
			case state.Failing:
				m.Error = "sink <Console> is gone"
			case state.Failed, state.Finished:
				m.Metrics = `{"SourceReceivedCount#db.a":5,"SourceReceivedCount#db.b":15,"SourceReceivedBytes#db.a":123456789,"SinkWriteCount#db.a":20,"DirtyCount#db.a":1}`
			}
			j, err := b.Store.Move(t.Context(), id, m)
			if err != nil {
				t.Fatal(err)
			}
			last = j
		}
		ids[last.Status] = id
	}
	b.Counters[ids[state.Running]] = map[string]int64{"SourceReceivedCount#db.a": 700, "SinkWriteCount#db.a": 650, "SourceReceivedBytes#db.a": 70000, "SinkWriteBytes#db.a": 65000}
	b.Pass(time.Minute)
	begin := b.Now().Truncate(master.SampleEvery)
	load := func(vertex int, busy, blocked, rowsIn, rowsOut int64) master.VertexSample {
		return master.VertexSample{Subtasks: 2, Load: rpc.Load{Vertex: vertex, Elapsed: 10e6, Busy: busy, Backpressured: blocked, RowsIn: rowsIn, RowsOut: rowsOut, Lag: -1}}
	}
	sink := load(3, 9e6, 0, 60, 50)
	sink.Queue = 3000
	sink.QueueLimit = 4000
	sink.QueueRows = 30
	sink.Blocking = 5e6
	sink.Lag = 70
	b.Loads = map[string][]master.Sample{ids[state.Running]: {{Begin: begin.Add(-time.Hour)},
		{Begin: begin, Vertices: []master.VertexSample{load(1, 1e6, 7e6, 0, 100), load(2, 2e6, 5e6, 100, 60), sink}}}}
	return ids
}

// Keep adds a FAILED job with the checkpoints 1 and 2.
func (b *Backend) Keep(t testing.TB, id string) {
	t.Helper()
	b.submit(t, id, "")
	move := func(way ...state.Status) {
		for _, to := range way {
			if _, err := b.Store.Move(t.Context(), id, state.Move{To: to}); err != nil {
				t.Fatal(err)
			}
		}
	}
	move(state.Created, state.Pending, state.Running)
	p, err := b.Store.StartAttempt(t.Context(), id, 1)
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		c, err := b.Store.BeginCheckpoint(t.Context(), id, 1, p.Attempt, "checkpoint", 0)
		if err == nil {
			err = b.Store.CompleteCheckpoint(t.Context(), c.Key, state.Manifest{Name: c.Key.String()})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	move(state.Failing, state.Failed)
}

func (b *Backend) submit(t testing.TB, id, restored string) state.Job {
	j, err := b.Store.CreateJob(t.Context(), state.Submit{ID: id, Name: "job " + id, Mode: "BATCH", Text: stored, TextFormat: "json",
		RestoredFrom: restored}, "submit-"+id)
	if err != nil {
		t.Fatal(err)
	}
	return j
}

// shape returns the stored plan of a job with every kind of vertex.
func shape(t testing.TB) string {
	graph, err := json.Marshal(master.Dag{
		PipelineEdges: map[string][]master.DagEdge{"1": {{Input: "1", Target: "2"}, {Input: "2", Target: "3"}}},
		Vertices: []master.DagVertex{
			{ID: 1, Type: "source", Name: "pipeline-1 [Source[0]-FakeSource]", TablePaths: []string{"db.a", "db.b"}},
			{ID: 2, Type: "transform", Name: "pipeline-1 [TransformChain[Transform[0]-Sql]]"},
			{ID: 3, Type: "sink", Name: "pipeline-1 [Sink[0]-Console-MultiTableSink]", TablePaths: []string{"db.a"}},
		}})
	if err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(master.PlanSummary{Dag: graph, EnvOptions: map[string]string{"job.mode": "BATCH", "parallelism": "2",
		"custom_parameters": `{"password":"hunter2","team":"blue"}`, "token": "t0ken"}})
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// Planned moves a job to CREATED.
func (b *Backend) Planned(id string) {
	_, err := b.Store.Move(context.Background(), id, state.Move{To: state.Created, Shape: `{"pipelines":[]}`})
	if err != nil {
		panic(err)
	}
}

// Unplannable fails a job before it has a plan.
func (b *Backend) Unplannable(id string) {
	for _, s := range []state.Status{state.Failing, state.Failed} {
		if _, err := b.Store.Move(context.Background(), id, state.Move{To: s, Error: "Plugin 'Nowhere' is not known"}); err != nil {
			panic(err)
		}
	}
}

// About returns Info.
func (b *Backend) About() rest.About { return b.Info }

// Ready returns NotReady.
func (b *Backend) Ready(context.Context) error { return b.NotReady }

// Jobs returns Store.
func (b *Backend) Jobs() *state.Jobs { return b.Store }

// AsSeen returns the jobs.
func (b *Backend) AsSeen(_ context.Context, jobs []state.Job) []state.Job { return jobs }

// Counts returns the status of the jobs, as if Stalled of the running ones waited.
func (b *Backend) Counts(ctx context.Context) (map[state.Status]int, error) {
	counts, err := b.Store.Count(ctx)
	if err == nil {
		counts[state.Running] -= b.Stalled
		counts[state.Pending] += b.Stalled
	}
	return counts, err
}

// Waits knows no reasons.
func (b *Backend) Waits(context.Context) (map[string]master.Wait, error) { return nil, nil }

// Pool returns Threads.
func (b *Backend) Pool(context.Context) rest.Pool { return b.Threads }

// Facts returns Figures.
func (b *Backend) Facts(context.Context) rest.Facts { return b.Figures }

// Submit adds a row.
func (b *Backend) Submit(ctx context.Context, j *submit.Job) (string, error) {
	b.mu.Lock()
	b.Submitted = append(b.Submitted, j.Request)
	b.nextID++
	if j.ID == "" {
		j.ID = fmt.Sprint(900000000000000000 + b.nextID)
	}
	op := fmt.Sprint("request-", b.nextID)
	b.mu.Unlock()
	id := j.ID
	row, err := j.Row("", func(root *conf.Node) (*conf.Node, error) { return root, nil })
	if err != nil {
		return "", err
	}
	add := b.Store.CreateJob
	if j.Restore {
		h, err := submit.ReadHistory(ctx, b.Store, id)
		if err == nil {
			var r submit.Restore
			if r, err = submit.CanRestore(h, j.From, j.File); err == nil && j.NoRepeat {
				err = r.CheckNoRepeat(id)
			}
		}
		if err != nil {
			return "", err
		}
		add = b.Store.Restart
	}
	if _, err := add(ctx, row, op); err != nil {
		return "", err
	}
	if b.Plan != nil {
		b.Plan(id)
	} else {
		b.Planned(id)
	}
	return id, nil
}

// Stop sets the desired state of a job.
func (b *Backend) Stop(ctx context.Context, id string, savepoint bool) error {
	want := state.WantCancel
	if savepoint {
		want = state.WantSavepoint
		if j, err := b.Store.Job(ctx, id); err == nil && j.Status != state.Running {
			return fmt.Errorf("%w: job %s is %s, not RUNNING", state.ErrConflict, id, j.Status)
		}
	}
	if _, err := b.Store.SetDesired(ctx, id, want); err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.Stopped = append(b.Stopped, id+" "+string(want))
	return nil
}

// Metrics returns Counters.
func (b *Backend) Metrics(_ context.Context, ids []string) (map[string]map[string]int64, error) {
	out := map[string]map[string]int64{}
	for _, id := range ids {
		if c, ok := b.Counters[id]; ok {
			out[id] = c
		}
	}
	return out, nil
}

// Samples returns the load of the running job.
func (b *Backend) Samples(_ context.Context, id string) ([]master.Sample, error) {
	return b.Loads[id], nil
}

// CurrentCheckpoints knows of none.
func (b *Backend) CurrentCheckpoints(context.Context, string) (master.CurrentCheckpoints, error) {
	return master.CurrentCheckpoints{}, nil
}

// FailedCheckpoints knows of none.
func (b *Backend) FailedCheckpoints(context.Context, string) (map[int64]int64, error) {
	return nil, nil
}

// KnownMembers returns Nodes.
func (b *Backend) KnownMembers(context.Context) ([]rest.Member, error) { return b.Nodes, nil }

// Members returns Nodes.
func (b *Backend) Members(context.Context) ([]rest.Member, error) { return b.Nodes, nil }

// UpdateTags sets Tags.
func (b *Backend) UpdateTags(_ context.Context, tags map[string]string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.Tags = tags
	return nil
}

// ListLogs lists the files of this node and one of the other node.
func (b *Backend) ListLogs(ctx context.Context) ([]rest.LogFile, error) {
	out := []rest.LogFile{{Host: "192.0.2.2", Port: 5801, Name: "seatunnel-engine-server.log"}}
	names, err := b.LocalLogs(ctx)
	for _, name := range names {
		out = append(out, rest.LogFile{Host: b.Info.Host, Port: b.Info.Port, Name: name})
	}
	return out, err
}

// LocalLogs returns the names of Files.
func (b *Backend) LocalLogs(context.Context) ([]string, error) {
	if b.Files == nil {
		return nil, rest.ErrNoLogs
	}
	var out []string
	for name := range b.Files {
		out = append(out, name)
	}
	return out, nil
}

type logFile struct{ *strings.Reader }

func (logFile) Close() error { return nil }

// OpenLog opens one of Files.
func (b *Backend) OpenLog(_ context.Context, name string) (io.ReadCloser, error) {
	if b.Files == nil {
		return nil, rest.ErrNoLogs
	}
	text, ok := b.Files[name]
	if !ok {
		return nil, os.ErrNotExist
	}
	return logFile{strings.NewReader(text)}, nil
}
