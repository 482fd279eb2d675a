// Package cdctest runs sources for change data capture in tests, without an engine. Start reading at [Run], which
// drives an enumerator and a reader step by step. The other files have checks that the connectors share. Only tests may
// import the package.
package cdctest

import (
	"slices"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// Run is a source that is being read by one reader.
type Run struct {
	Source plugin.Source
	// Changes lists the schema changes that have been read.
	Changes []*record.SchemaChange
	// Schema is that of the last batch with rows.
	Schema *record.Schema
	// Done indicates that the source has nothing more to read.
	Done bool
	// Outdated indicates that the source wants a new plan.
	Outdated bool
	// CaughtUp indicates that the source has paused for its cutover.
	CaughtUp bool
	// Differences has what the source has reported.
	Differences *report.Set

	t          testing.TB
	enumerator plugin.Enumerator
	reader     plugin.Reader
	splits     []plugin.Split // not yet read to their end; the first one is being read
	reading    bool
	ended      []plugin.Split // since the last checkpoint
	checkpoint int64
}

// Saved is what a checkpoint has of a Run.
type Saved struct {
	State  plugin.State
	Splits []plugin.Split
}

// Job is the job of each Run.
var Job = plugin.Job{ID: "900000000000000001", Streaming: true, Parallelism: 1}

// New makes a source from its block of a job file.
func New(t testing.TB, job plugin.Job, name, block string) (plugin.Source, error) {
	t.Helper()
	tree, err := conf.Parse("job.conf", []byte(block), conf.Options{})
	if err != nil {
		t.Fatal(err)
	}
	f, ok := plugin.FindSource(name)
	if !ok {
		t.Fatalf("there is no source %s", name)
	}
	opts, problems := f.Spec.Parse(tree)
	if err := problems.Err(); err != nil {
		return nil, err
	}
	return f.New(t.Context(), job, opts)
}

// Start reads a source from its beginning, or from a checkpoint.
func Start(t testing.TB, name, block string, from *Saved) *Run {
	t.Helper()
	return StartJob(t, Job, name, block, from)
}

// StartJob is Start for a different job than Job.
func StartJob(t testing.TB, job plugin.Job, name, block string, from *Saved) *Run {
	t.Helper()
	return start(t, job, plugintest.Task(t, 1), name, block, from)
}

// StartCutover is Start for an attempt that catches up and pauses.
func StartCutover(t testing.TB, name, block string, from *Saved) *Run {
	t.Helper()
	task := plugintest.Task(t, 1)
	task.Cutover = true
	return start(t, Job, task, name, block, from)
}

// StartTask is Start from the beginning, for a task of the test's own.
func StartTask(t testing.TB, task plugin.Task, name, block string) *Run {
	t.Helper()
	return start(t, Job, task, name, block, nil)
}

func start(t testing.TB, job plugin.Job, task plugin.Task, name, block string, from *Saved) *Run {
	t.Helper()
	source, err := New(t, job, name, block)
	if err != nil {
		t.Fatal(err)
	}
	r := &Run{Source: source, Differences: task.Differences, t: t}
	task.ExactlyOnce = true
	var state *plugin.State
	if from != nil {
		state = &from.State
		r.splits = slices.Clone(from.Splits)
	}
	if r.enumerator, err = source.Enumerator(t.Context(), task, state); err != nil {
		t.Fatal(err)
	}
	if r.reader, err = source.Reader(t.Context(), task); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Stop)
	return r
}

// Stop ends the run, as if its process was stopped. It may be called twice.
func (r *Run) Stop() {
	if r.reader == nil {
		return
	}
	for _, c := range []interface{ Close() error }{r.reader, r.enumerator} {
		if err := c.Close(); err != nil {
			r.t.Errorf("close: %v", err)
		}
	}
	r.reader = nil
}

// Rows returns the next n rows as text, see plugintest.Rows.
func (r *Run) Rows(n int) (out []string) {
	r.t.Helper()
	deadline := time.Now().Add(wait.Timeout)
	for len(out) < n {
		if time.Now().After(deadline) {
			r.t.Fatalf("%d rows came, not %d: %q", len(out), n, out)
		}
		rows, err := r.Step()
		if err != nil {
			r.t.Fatal(err)
		}
		out = append(out, rows...)
	}
	return out
}

// Err reads until there is an error. It returns nil if rows come instead.
func (r *Run) Err() error {
	for {
		if rows, err := r.Step(); err != nil || len(rows) > 0 {
			return err
		}
	}
}

// Step does one thing: it finds splits, or reads the next batch.
func (r *Run) Step() ([]string, error) {
	ctx := r.t.Context()
	if len(r.splits) == 0 {
		d, err := r.enumerator.Discover(ctx)
		r.splits = append(r.splits, d.Splits...)
		r.Done = d.Done
		r.CaughtUp = d.CaughtUp
		r.Outdated = r.Outdated || d.Replan
		return nil, err
	}
	if !r.reading {
		r.reading = true
		if err := r.reader.Add(ctx, r.splits[0]); err != nil {
			return nil, err
		}
	}
	e, err := r.reader.Poll(ctx)
	if e.Change != nil {
		r.Changes = append(r.Changes, e.Change)
	}
	if e.Batch == nil {
		return nil, err
	}
	defer e.Batch.Release()
	var rows []string
	if e.Batch.Rows() > 0 {
		rows = plugintest.Rows(e.Batch)
		r.Schema = e.Batch.Schema
	}
	r.splits[0].At = e.Batch.To
	if e.Batch.To.Done {
		done := r.splits[0]
		r.splits = r.splits[1:]
		r.reading = false
		r.ended = append(r.ended, done)
		err = plugin.ResolveEnumerator(r.enumerator).SplitListener.SplitsRead(ctx, []plugin.Split{done})
	}
	return rows, err
}

// LaterWrites lets a cutover catch up, and returns the writes that have followed.
func (r *Run) LaterWrites() map[string]int64 {
	r.t.Helper()
	writes, err := r.TryLaterWrites()
	if err != nil {
		r.t.Fatal(err)
	}
	return writes
}

// TryLaterWrites is LaterWrites for a test that expects an error.
func (r *Run) TryLaterWrites() (map[string]int64, error) {
	for !r.CaughtUp {
		if _, err := r.Step(); err != nil {
			return nil, err
		}
	}
	return plugin.ResolveEnumerator(r.enumerator).ChangeEnumerator.LaterWrites(r.t.Context())
}

// Checkpoint saves the state, and tells the reader that it is safe.
func (r *Run) Checkpoint() *Saved {
	r.t.Helper()
	state, err := r.enumerator.Snapshot()
	if err != nil {
		r.t.Fatal(err)
	}
	r.checkpoint++
	out := &Saved{State: state, Splits: slices.Clone(r.splits)}
	if l := plugin.ResolveReader(r.reader).CheckpointListener; l != nil {
		if err := l.CheckpointComplete(r.t.Context(), r.checkpoint, append(r.ended, r.splits...)); err != nil {
			r.t.Fatal(err)
		}
	}
	r.ended = nil
	return out
}
