package task

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/storage"
)

// memorySink is a sink whose target is the state of its writers: every row they took.
type memorySink struct{ *fakeSink }

func (s memorySink) Join([]plugin.Sink) plugin.JoinedSink { return s }

func (s memorySink) Writer(ctx context.Context, task plugin.Task, states [][]plugin.State) (plugin.Writer, error) {
	w, err := s.fakeSink.Writer(ctx, task, nil)
	return &memoryWriter{Writer: w, ids: savedIDs(states[0]...)}, err
}

type memoryWriter struct {
	plugin.Writer
	ids []int64
}

func (w *memoryWriter) Write(ctx context.Context, table int, b *record.Batch) error {
	if b.Rows() > 0 {
		w.ids = append(w.ids, b.Data.Column(0).(*array.Int64).Int64Values()...)
	}
	return w.Writer.Write(ctx, table, b)
}

func (w *memoryWriter) Prepare(context.Context, record.Barrier) ([]plugin.Prepared, error) {
	data, err := binary.Append(nil, binary.BigEndian, w.ids)
	return []plugin.Prepared{{Writer: plugin.State{Version: 1, Data: data}}}, err
}

// savedIDs decodes the states of memoryWriters.
func savedIDs(states ...plugin.State) (ids []int64) {
	for _, s := range states {
		for id := range slices.Chunk(s.Data, 8) {
			ids = append(ids, int64(binary.BigEndian.Uint64(id)))
		}
	}
	return ids
}

// savedRows returns the rows in the states of a manifest's writers.
func (p *pipeline) savedRows(m *checkpoint.Manifest) (ids []int64) {
	p.t.Helper()
	for _, w := range m.Writers {
		s, err := checkpoint.StateBlobs{Blobs: p.blobs}.LoadWriter(p.t.Context(), w)
		if err != nil {
			p.t.Fatal(err)
		}
		ids = append(ids, savedIDs(s)...)
	}
	return ids
}

// TestWriterStateIsThatOfTheCheckpoint: after crashes and with other parallelisms, small and
// large, writers continue with the rows that came before the barrier, each once.
func TestWriterStateIsThatOfTheCheckpoint(t *testing.T) {
	t.Parallel()
	for name, limit := range map[string]int{"in the manifest": 1 << 20, "beside it": 50, "without pieces": 0} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			source := &fakeSource{schema: table("t"), rounds: splits(5, 100), traits: plugin.SourceTraits{Stored: true}}
			p := newPipeline(t, source, 2, newSink(plugin.AtLeastOnce))
			sink := &p.plan.Pipelines[0].Sinks[0].Tables[0].Sink
			*sink = memorySink{(*sink).(*fakeSink)}
			p.interval, p.pieceLimit = millisecond, limit
			for restarts := range 3 {
				var mu sync.Mutex
				complete := len(p.rows.complete)
				source.poll = func(context.Context, string, int64) (record.Event, error) {
					mu.Lock()
					defer mu.Unlock()
					p.rows.mu.Lock()
					defer p.rows.mu.Unlock()
					if len(p.rows.complete) > complete+2 {
						return record.Event{}, errTest
					}
					return record.Event{}, nil
				}
				if _, err := p.run(); err != nil && !errors.Is(err, errTest) {
					t.Fatal(err)
				}
				if m := p.rows.newest(t); (limit == 50 && len(m.StateBlobs()) == 0) || (limit != 50 && len(m.StateBlobs()) > 0) {
					t.Errorf("%d pieces", len(m.StateBlobs()))
				}
				p.plan.Pipelines[0].Parallelism = 1 + restarts
			}
			source.poll = nil
			if _, err := p.run(); err != nil {
				t.Fatal(err)
			}
			wantOnce(t, p.savedRows(p.rows.newest(t)), 5, 100, nil)
		})
	}
}

// fussy is a storage that refuses prepared work for a while.
type fussy struct {
	storage.Store
	mu      sync.Mutex
	refuses int
}

var errFussy = errors.New("not now")

func (f *fussy) Put(ctx context.Context, name string, r io.Reader) (storage.Info, error) {
	f.mu.Lock()
	refuse := strings.Contains(name, ".commit-") && f.refuses > 0
	if refuse {
		f.refuses--
	}
	f.mu.Unlock()
	if refuse {
		return storage.Info{}, &storage.Error{Op: "put", Path: name, Err: errFussy}
	}
	return f.Store.Put(ctx, name, r)
}

// TestFailedStateBlobFailsOnlyItsCheckpoint: what was prepared comes with the next one.
// (Invariant 3)
func TestFailedStateBlobFailsOnlyItsCheckpoint(t *testing.T) {
	t.Parallel()
	staged := newSink(plugin.TwoPhaseCommit)
	source := &fakeSource{schema: table("t"), rounds: splits(3, 50)}
	p := newPipeline(t, source, 1, staged)
	blobs := &fussy{Store: p.blobs, refuses: 3}
	p.blobs = blobs
	p.interval = millisecond
	p.pieceLimit = 20
	source.poll = func(_ context.Context, _ string, at int64) (record.Event, error) {
		blobs.mu.Lock()
		defer blobs.mu.Unlock()
		if blobs.refuses > 0 && at > 0 {
			return record.Event{}, errSilence
		}
		return record.Event{}, nil
	}
	if kind, err := p.run(); err != nil || kind != record.CompletedPoint {
		t.Fatal(kind, err)
	}
	if failed := int(p.rows.last) - len(p.rows.complete); blobs.refuses != 0 || failed < 3 {
		t.Errorf("%d of 3 refusals are left, %d checkpoints have failed", blobs.refuses, failed)
	}
	wantOnce(t, staged.rows(), 3, 50, nil)
}

// TestLongSplitListIsAStateBlob: those that wait and those that a reader has.
func TestLongSplitListIsAStateBlob(t *testing.T) {
	t.Parallel()
	source := &fakeSource{schema: table("t"), rounds: splits(300, 3), traits: plugin.SourceTraits{Stored: true, Concurrent: true}}
	sink := newSink(plugin.TwoPhaseCommit)
	p := newPipeline(t, source, 2, sink)
	p.interval, p.pieceLimit = millisecond, 1000
	source.poll = func(context.Context, string, int64) (record.Event, error) {
		p.rows.mu.Lock()
		defer p.rows.mu.Unlock()
		if len(p.rows.complete) > 1 {
			return record.Event{}, errTest
		}
		return record.Event{}, errSilence
	}
	if _, err := p.run(); !errors.Is(err, errTest) {
		t.Fatal(err)
	}
	m := p.rows.newest(t)
	n := 0
	for _, l := range m.Enumeration.SplitLists {
		n += l.Items
	}
	if len(m.Enumeration.Splits) > 60 || n+len(m.Enumeration.Splits) != 300 || len(p.rows.complete[1].Inline) > 20_000 {
		t.Errorf("%d splits in the manifest, %d beside it", len(m.Enumeration.Splits), n)
	}
	source.poll = nil
	if _, err := p.run(); err != nil {
		t.Fatal(err)
	}
	wantOnce(t, sink.rows(), 300, 3, nil)
}
