package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	dblocal "seikan/db/local"
	"seikan/db/state"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/task"
	"seikan/storage"
)

// writerState measures a checkpoint with a gigabyte of writer state, and its restore, each in a separate
// process. The state is a file, so that cp can serve as the baseline.
func (b *bench) writerState(self, kind string, line func(name string, c cost, note string), beside cost, what string) error {
	clean := func() error {
		return errors.Join(os.RemoveAll(filepath.Join(b.dir, "blobs")), os.RemoveAll(filepath.Join(b.dir, "state.db")), os.MkdirAll(filepath.Join(b.dir, "blobs"), 0o755))
	}
	taken, err := b.measure(clean, self, "-move", "checkpoint-"+kind, "-dir", b.dir)
	if err != nil {
		return err
	}
	line("a checkpoint of a writer with that state, "+kind, taken, fmt.Sprintf("%.0f %% of %s (must ≥ 60), memory must ≤ 64", 100*beside.wall/taken.wall, what))
	back, err := b.measure(nil, self, "-move", "restore-"+kind, "-dir", b.dir)
	if err != nil {
		return err
	}
	line("back to the writer, "+kind, back, "is read twice: the whole is compared before anything is restored from it")
	return clean()
}

const stateJob = "871234567890123456"

// stateStores opens the state of jobs and the checkpoint storage.
func stateStores(ctx context.Context, kind, dir string) (*state.Jobs, storage.Store, error) {
	store, err := dblocal.Open(filepath.Join(dir, "state.db"), dblocal.Options{})
	if err != nil {
		return nil, nil, err
	}
	blobs, err := openStore(ctx, kind, dir)
	return state.New(store, time.Now, state.RandomID), blobs, err
}

// takeCheckpoint runs a job with one batch to its end. Its last checkpoint has the state.
func takeCheckpoint(ctx context.Context, kind, dir string) error {
	jobs, blobs, err := stateStores(ctx, kind, dir)
	if err != nil {
		return err
	}
	if _, err := jobs.CreateJob(ctx, state.Submit{ID: stateJob, Name: "state", Mode: "BATCH", Text: "{}", TextFormat: "json"}, state.RandomID()); err != nil {
		return err
	}
	for _, s := range []state.Status{state.Created, state.Pending, state.Running} {
		if _, err := jobs.SetStatus(ctx, stateJob, nil, s); err != nil {
			return err
		}
	}
	if _, err := jobs.StartAttempt(ctx, stateJob, 1); err != nil {
		return err
	}
	schema := (&record.Schema{Path: record.TablePath{Table: "t"}, Columns: []record.Column{{Name: "id", Type: record.Of(record.BigInt)}}}).Freeze()
	source := oneBatch{schema}
	p := &plan.Pipeline{ID: 1, Parallelism: 1, Source: &plan.SourceNode{Action: "Source[0]-One", Source: source, Tables: source.Tables()},
		Sinks: []*plan.SinkNode{{Action: "Sink[0]-State", Replicas: 1, Factory: &plugin.SinkFactory{Spec: &option.Spec{Name: "State"}},
			Tables: []plan.SinkTable{{Table: "t", Schema: schema, Sink: fileState{filepath.Join(dir, "gigabyte")}}}}}}
	log := slog.New(slog.DiscardHandler)
	attempt := task.NewAttempt(task.CoordinatorConfig{Plan: &plan.Plan{Pipelines: []*plan.Pipeline{p}}, Pipeline: p, Timeout: 10 * time.Minute,
		Task: plugin.Task{JobID: stateJob, RunID: "r", Pipeline: 1, Attempt: 1, Now: time.Now}, Rows: checkpoint.NewRows(jobs, stateJob, 1, 1),
		Blobs: blobs, StateBlobLimit: checkpoint.StateBlobLimit, Log: log, Completed: func(context.Context, int64) {}}, task.NewBudget(1<<20), &task.BadRows{Log: log})
	_, err = attempt.Run(ctx)
	return errors.Join(err, blobs.Close())
}

// restoreCheckpoint restores the state like the coordinator and the subtasks of a job.
func restoreCheckpoint(ctx context.Context, kind, dir string) error {
	jobs, blobs, err := stateStores(ctx, kind, dir)
	if err != nil {
		return err
	}
	m, err := checkpoint.Newest(ctx, jobs, blobs, stateJob, 1, slog.Default())
	if err != nil || m == nil {
		return fmt.Errorf("there is no checkpoint: %w", err)
	}
	w := &stateWriter{}
	if err := (checkpoint.StateBlobs{Blobs: blobs}).RestoreWriter(ctx, m.Writers[0], w); err != nil {
		return err
	}
	if w.got != gigabyte {
		return fmt.Errorf("%d bytes came back", w.got)
	}
	return blobs.Close()
}

// oneBatch is a source with one row.
type oneBatch struct{ schema *record.Schema }

func (s oneBatch) Tables() []*record.Schema    { return []*record.Schema{s.schema} }
func (s oneBatch) Traits() plugin.SourceTraits { return plugin.SourceTraits{} }
func (s oneBatch) Enumerator(context.Context, plugin.Task, *plugin.State) (plugin.Enumerator, error) {
	return s, nil
}
func (s oneBatch) Discover(context.Context) (plugin.Discovery, error) {
	return plugin.Discovery{Splits: []plugin.Split{{ID: "0"}}, Done: true}, nil
}
func (s oneBatch) Snapshot() (plugin.State, error) { return plugin.State{Version: 1}, nil }
func (s oneBatch) Reader(context.Context, plugin.Task) (plugin.Reader, error) {
	return s, nil
}
func (s oneBatch) Add(context.Context, plugin.Split) error { return nil }
func (s oneBatch) Close() error                            { return nil }

func (s oneBatch) Poll(context.Context) (record.Event, error) {
	ids := array.NewInt64Builder(memory.DefaultAllocator)
	defer ids.Release()
	ids.Append(1)
	column := ids.NewArray()
	defer column.Release()
	b := record.NewBatch(s.schema, array.NewRecordBatch(s.schema.Arrow(), []arrow.Array{column}, 1))
	b.Split, b.To = "0", record.Position{Rows: 1, Done: true}
	return record.Event{Batch: b}, nil
}

// fileState is a sink whose writers use a file as their state.
type fileState struct{ path string }

func (s fileState) Writer(context.Context, plugin.Task, []plugin.State) (plugin.Writer, error) {
	return &stateWriter{path: s.path}, nil
}
func (s fileState) Committer(context.Context, plugin.Task) (plugin.Committer, error) { return nil, nil }

type stateWriter struct {
	path string
	got  int64
}

func (w *stateWriter) Write(context.Context, *record.Batch) error { return nil }
func (w *stateWriter) Close() error                               { return nil }
func (w *stateWriter) Prepare(context.Context, record.Barrier) (plugin.Prepared, error) {
	return plugin.Prepared{}, nil
}

func (w *stateWriter) SnapshotTo(_ context.Context, out io.Writer) (int, error) {
	f, err := os.Open(w.path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	_, err = io.CopyBuffer(struct{ io.Writer }{out}, struct{ io.Reader }{f}, make([]byte, 64<<10))
	return 1, err
}

func (w *stateWriter) RestoreFrom(_ context.Context, _ int, r io.Reader) (err error) {
	w.got, err = io.CopyBuffer(struct{ io.Writer }{io.Discard}, r, make([]byte, 256<<10))
	return err
}
