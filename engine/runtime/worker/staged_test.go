package worker

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"seikan/db"
	"seikan/db/local"
	"seikan/db/state"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/rpc"
	"seikan/storage"
	"seikan/storage/storagetest"
)

// stage is a sink that remembers who cleared what earlier attempts left behind.
type stage struct {
	plugin.Sink
	cleared []string
}

func (s *stage) Committer(_ context.Context, task plugin.Task) (plugin.Committer, error) {
	return &clearer{s: s, task: task}, nil
}

type clearer struct {
	plugin.Committer
	s    *stage
	task plugin.Task
}

func (c *clearer) Recover(_ context.Context, pending []plugin.State) error {
	c.s.cleared = append(c.s.cleared, fmt.Sprintf("%s/%d below attempt %d, %d commits", c.task.JobID, c.task.Pipeline, c.task.Attempt, len(pending)))
	return nil
}
func (c *clearer) Close() error { return nil }

// TestReturningNodeClearsStagedWorkOfEndedJobs: it was unavailable when they were settled, and
// nobody else sees its files.
func TestReturningNodeClearsStagedWorkOfEndedJobs(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	store, err := local.Open(filepath.Join(t.TempDir(), "state.db"), local.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	at := time.Now().Add(-8 * 24 * time.Hour)
	jobs := state.New(store, func() time.Time { return at }, state.RandomID)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	// end makes a job that had one attempt of two pipelines, of which the first was settled.
	end := func(id, node, addr string, owes bool) {
		t.Helper()
		_, err := jobs.CreateJob(ctx, state.Submit{ID: id, Name: id, Mode: "BATCH", Text: "{}", TextFormat: "json"}, id)
		must(err)
		for _, s := range []state.Status{state.Created, state.Pending, state.Running} {
			_, err = jobs.SetStatus(ctx, id, nil, s)
			must(err)
		}
		placement := fmt.Sprintf(`{"head":{"node":%q,"incarnation":"i","addr":%q}}`, node, addr)
		for n, status := range []state.PipelineStatus{state.PipelineFinished, state.PipelineCanceled} {
			p, err := jobs.PlaceAttempt(ctx, id, int64(n+1), 0, placement, 0)
			must(err)
			if owes {
				rows := checkpoint.NewRows(jobs, id, n+1, p.Attempt)
				c, err := rows.Begin(ctx, record.Checkpoint, 0)
				must(err)
				must(rows.Complete(ctx, c, checkpoint.Ref{Name: "m", Size: 1}))
			}
			p.Status = status
			_, err = jobs.SavePipeline(ctx, p)
			must(err)
		}
		last, through := state.Canceled, state.Canceling
		if owes {
			last, through = state.Failed, state.Failing
		}
		_, err = jobs.SetStatus(ctx, id, nil, through)
		must(err)
		_, err = jobs.FinishJob(ctx, id, last, "", "")
		must(err)
	}
	end("long ago", "n", "n:5801", false)
	at = time.Now()
	end("mine", "n", "n:5801", false)
	end("at my address", "my id before its disk was lost", "n:5801", false)
	end("elsewhere", "m", "m:5801", false)
	end("owes commits", "n", "n:5801", true)
	end("runs still", "n", "n:5801", false)

	s := &stage{}
	broken := errors.New("the source does not answer")
	w := New(Config{Info: func() rpc.NodeInfo { return rpc.NodeInfo{ID: "n", Addr: "n:5801"} }, Jobs: jobs, Log: slog.New(slog.DiscardHandler),
		JobLog: func(string) *slog.Logger { return slog.New(slog.DiscardHandler) },
		Plan: func(context.Context, state.Job, *slog.Logger) (*plan.Plan, error) {
			sinks := []*plan.SinkNode{{Action: "Sink[0]", Tables: []plan.SinkTable{{ResolvedSink: plugin.ResolveSink(s)}}}}
			return &plan.Plan{Pipelines: []*plan.Pipeline{{ID: 1, Parallelism: 1, Sinks: sinks}, {ID: 2, Parallelism: 1, Sinks: sinks}}}, broken
		}})
	hung := &runningTask{state: rpc.Running}
	w.tasks[rpc.TaskKey{JobID: "runs still"}] = hung
	want := func(cleared ...string) {
		t.Helper()
		w.clearOnce(ctx, map[string]bool{})
		if !slices.Equal(s.cleared, cleared) {
			t.Errorf("cleared %q, want %q", s.cleared, cleared)
		}
		s.cleared = nil
	}
	want()
	broken = nil // it was not forgotten
	want("at my address/2 below attempt 2, 0 commits", "mine/2 below attempt 2, 0 commits")
	want()
	hung.state = rpc.Stopped
	want("runs still/2 below attempt 2, 0 commits")
	want()
}

// seeing is a sink that looks, when it clears what is staged, what is on the checkpoint storage.
type seeing struct {
	plugin.Sink
	blobs storage.Store
	seen  []string
}

func (s *seeing) Committer(context.Context, plugin.Task) (plugin.Committer, error) {
	return &seer{s: s}, nil
}

type seer struct {
	plugin.Committer
	s *seeing
}

func (l *seer) Recover(ctx context.Context, _ []plugin.State) error {
	page, err := l.s.blobs.List(ctx, "", "", 10)
	for _, o := range page.Objects {
		l.s.seen = append(l.s.seen, o.Name)
	}
	return err
}
func (l *seer) Close() error { return nil }

// TestManifestIsDeletedBeforeItsStagedWork: a state that comes back from a backup which does not know
// that a checkpoint was given up would continue from it, and its files would be gone.
func TestManifestIsDeletedBeforeItsStagedWork(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	store, err := local.Open(filepath.Join(t.TempDir(), "state.db"), local.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	jobs := state.New(store, time.Now, state.RandomID)
	blobs := storagetest.NewMemory()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	_, err = jobs.CreateJob(ctx, state.Submit{ID: "1", Name: "n", Mode: "BATCH", Text: "{}", TextFormat: "json"}, "1")
	must(err)
	p, err := jobs.StartAttempt(ctx, "1", 1)
	must(err)
	rows := checkpoint.NewRows(jobs, "1", 1, p.Attempt)
	names := []string{}
	for range 2 { // the second is never recorded: its node dies
		n, err := rows.Begin(ctx, record.Checkpoint, 0)
		must(err)
		m := &checkpoint.Manifest{JobID: "1", Pipeline: 1, Checkpoint: n, Attempt: p.Attempt, Parallelism: 1}
		data, err := m.Encode()
		must(err)
		names = append(names, checkpoint.ManifestName(m))
		_, err = blobs.Put(ctx, names[n-1], bytes.NewReader(data))
		must(err)
		if n == 1 {
			sum := sha256.Sum256(data)
			must(rows.Complete(ctx, n, checkpoint.Ref{Name: names[0], Size: int64(len(data)), SHA256: hex.EncodeToString(sum[:])}))
		}
	}
	p, err = jobs.StartAttempt(ctx, "1", 1)
	must(err)
	s := &seeing{blobs: blobs}
	w := New(Config{Info: func() rpc.NodeInfo { return rpc.NodeInfo{} }, Jobs: jobs, Blobs: blobs, Log: slog.New(slog.DiscardHandler)})
	r := &runningTask{w: w, log: w.cfg.Log, spec: rpc.TaskSpec{TaskKey: rpc.TaskKey{JobID: "1", Pipeline: 1, Attempt: p.Attempt}}, prepareDone: make(chan struct{})}
	sinks := []*plan.SinkNode{{Action: "Sink[0]", Tables: []plan.SinkTable{{ResolvedSink: plugin.ResolveSink(s)}}}}
	must(r.settle(ctx, &sharedPlan{plan: &plan.Plan{Pipelines: []*plan.Pipeline{{ID: 1, Parallelism: 1, Sinks: sinks}}}}))
	if !slices.Equal(s.seen, names[:1]) {
		t.Errorf("when staged work is cleared there are %q, want %q", s.seen, names[:1])
	}
}

// hung is a state store that does not answer, not even to a context that ends.
type hung struct {
	db.Store
	answer chan struct{}
}

func (h hung) Query(context.Context, db.Statement) (*db.Rows, error) {
	<-h.answer
	return nil, errors.New("too late")
}

// TestHungCleanupDelaysNoStop: tasks that are stopped late outlive their lease. (Invariant 7)
func TestHungCleanupDelaysNoStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := hung{answer: make(chan struct{})}
		defer close(h.answer)
		w := New(Config{Info: func() rpc.NodeInfo { return rpc.NodeInfo{} }, Log: slog.New(slog.DiscardHandler), Master: func() string { return "" },
			Jobs: state.New(h, time.Now, state.RandomID)})
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- w.Run(ctx) }()
		time.Sleep(clearFirst + time.Second)
		cancel()
		time.Sleep(time.Second)
		select {
		case err := <-done:
			if err != nil {
				t.Error(err)
			}
		default:
			t.Error("the node does not stop")
		}
	})
}
