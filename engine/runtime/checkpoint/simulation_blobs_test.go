package checkpoint

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/plugin"
	"seikan/storage"
	"seikan/storage/faulty"
	"seikan/storage/storagetest"
)

// simBlobs is the blob storage of the simulation: manifests and state blobs in their stored form, behind
// faults by seed. Writes fail before, in the middle, and after all is done; reads fail, are cut off,
// and end early as if that were all; deletions do a part, or lose their answer.
type simBlobs struct {
	inner   storage.Store // without faults
	store   *faulty.Store
	names   map[int64]string // of manifests, by checkpoint
	sums    map[int64][sha256.Size]byte
	written map[string]bool
	limit   int // above which state becomes a state blob; 0: never
}

func newSimBlobs(seed uint64) *simBlobs {
	b := &simBlobs{inner: storagetest.NewMemory(), names: map[int64]string{}, sums: map[int64][sha256.Size]byte{}, written: map[string]bool{}}
	rates := map[faulty.Kind]int{faulty.Fail: 100, faulty.LostAnswer: 80, faulty.Cut: 150, faulty.Short: 150}
	if seed%16 == 1 { // many more operations a checkpoint
		b.limit = 5
		rates[faulty.Fail], rates[faulty.LostAnswer] = 15, 15
	}
	b.store = faulty.New(b.inner, faulty.Options{Seed: seed, Rates: rates})
	return b
}

// once keeps names from being written over.
type once struct {
	storage.Store
	written map[string]bool
}

func (o once) Put(ctx context.Context, name string, r io.Reader) (storage.Info, error) {
	if o.written[name] {
		panic("an object is written over: " + name)
	}
	o.written[name] = true
	return o.Store.Put(ctx, name, r)
}

func (b *simBlobs) pieces(attempt int64) StateBlobs {
	return StateBlobs{Blobs: once{b.store, b.written}, JobID: "1", Pipeline: 1, Attempt: attempt, Limit: b.limit}
}

// put is Coordinator.store.
func (b *simBlobs) put(m *Manifest, attempt int64) error {
	m.JobID = "1"
	m.Pipeline = 1
	m.Attempt = attempt
	ctx := context.Background()
	if err := b.pieces(attempt).saveEnumeration(ctx, m.Checkpoint, &m.Enumeration); err != nil {
		return err
	}
	data, err := m.Encode()
	if err != nil {
		return err
	}
	name := ManifestName(m)
	b.names[m.Checkpoint] = name
	b.sums[m.Checkpoint] = sha256.Sum256(data)
	_, err = once{b.store, b.written}.Put(ctx, name, bytes.NewReader(data))
	return err
}

// load reads the manifest of a recorded checkpoint, again while the storage fails; whatever it
// hands out, a different manifest than the one that was written must not come of it.
func (b *simBlobs) load(checkpoint int64) *Manifest {
	for range 1000 {
		r, err := b.store.Get(context.Background(), b.names[checkpoint], 0, -1)
		if err != nil {
			continue
		}
		data, err := io.ReadAll(r)
		m, derr := Decode(data)
		whole := sha256.Sum256(data) == b.sums[checkpoint]
		switch {
		case err != nil:
		case whole && derr == nil && m.Checkpoint == checkpoint:
			return m
		case whole || !errors.Is(derr, ErrDamaged):
			panic(fmt.Sprintf("manifest %d is read as %+v, %v", checkpoint, m, derr))
		}
	}
	panic(fmt.Sprintf("manifest %d cannot be read", checkpoint))
}

// again repeats a read of state blobs while the storage fails or hands out what is not whole.
func again[T any](do func() (T, error)) T {
	var last error
	for range 1000 {
		v, err := do()
		if err == nil {
			return v
		}
		last = err
		if !errors.Is(err, ErrDamaged) && !errors.Is(err, faulty.ErrInjected) {
			break
		}
	}
	panic(fmt.Sprintf("a piece cannot be read: %v", last))
}

// state of a subtask's writer that stands at a row: long enough to be a state blob.
func simState(at int) []byte { return bytes.Repeat(fmt.Appendf(nil, "%02d", at), 3) }

// simRow is the inverse of simState.
func simRow(data []byte) (at int) {
	if _, err := fmt.Sscanf(string(data[:2]), "%d", &at); err != nil || !bytes.Equal(data, simState(at)) {
		panic(fmt.Sprintf("the state of a writer is read as %q", data))
	}
	return at
}

// whole panics when something that a restore may continue from lacks a state blob.
func (w *world) whole(when string) {
	if w.blobs.limit == 0 {
		return
	}
	for id, status := range w.rows {
		if status != "COMPLETED" || w.forgotten[id] {
			continue
		}
		r, err := w.blobs.inner.Get(context.Background(), w.blobs.names[id], 0, -1)
		if err != nil {
			panic(fmt.Sprintf("%s: checkpoint %d has lost its manifest", when, id))
		}
		data, _ := io.ReadAll(r)
		m, err := Decode(data)
		if err == nil {
			err = verifyStateBlobs(context.Background(), w.blobs.inner, m)
		}
		if err != nil {
			panic(fmt.Sprintf("%s: checkpoint %d cannot be restored: %v", when, id, err))
		}
	}
}

// jobState holds the rows that a sweep reads.
func (w *world) facts(context.Context, string) (jobState, error) {
	f := jobState{known: true, status: state.Running, rows: map[state.Key]state.Checkpoint{}, newest: map[int64]int64{}, attempts: map[int64]int64{1: w.attempt}}
	for id, status := range w.rows {
		key := state.Key{JobID: "1", PipelineID: 1, ID: id}
		f.rows[key] = state.Checkpoint{Key: key, Status: state.CheckpointStatus(status), Attempt: w.attempts[id]}
		if status == "COMPLETED" {
			f.newest[1] = max(f.newest[1], id)
		}
	}
	return f, nil
}

func (w *world) sweeper(blobs storage.Store) *stateBlobSweep {
	return &stateBlobSweep{readJobState: w.facts, blobs: blobs, log: slog.New(slog.DiscardHandler), out: &Sweep{},
		load: func(ctx context.Context, key state.Key) (*Manifest, error) {
			if _, err := w.blobs.inner.Stat(ctx, w.blobs.names[key.ID]); err != nil {
				return nil, err // a crash has left the row
			}
			return w.blobs.load(key.ID), nil
		}}
}

// prune is Keeper.Prune and drop, with whatever else happens between its steps. It gives up at the
// first failure of the storage.
func (s *sim) prune(newest int64) {
	const retained = 2
	ctx := context.Background()
	var keep []int64
	for id, status := range s.rows {
		if status == "COMPLETED" && id <= newest {
			keep = append(keep, id)
		}
	}
	slices.Sort(keep)
	keep = keep[max(0, len(keep)-retained):]
	var names []string
	var dropped []Object
	for id, status := range s.rows {
		if id <= newest && status != "PENDING" && !slices.Contains(keep, id) {
			dropped = append(dropped, Object{JobID: "1", Pipeline: 1, Checkpoint: id, Attempt: s.attempts[id]})
			if name := s.blobs.names[id]; name != "" {
				names = append(names, name)
			}
			s.forgotten[id] = true // from here on its manifest may be gone
		}
	}
	if s.blobs.store.Delete(ctx, names...) != nil {
		return
	}
	s.later(func() {
		for _, d := range dropped {
			if s.rows[d.Checkpoint] == "COMPLETED" {
				delete(s.rows, d.Checkpoint)
			}
		}
		s.later(func() {
			if s.sweeper(s.blobs.store).run(ctx, Root+"1/1/", "1", dropped, false) != nil {
				return
			}
			s.whole("behind a prune")
			s.later(func() {
				for _, d := range dropped {
					delete(s.rows, d.Checkpoint)
				}
			})
		})
	})
}

// orphans is what a sweep at the end leaves that nothing names.
func (w *world) orphans() string {
	ctx := context.Background()
	w.blobs.store.StopFaults()
	for id, status := range w.rows {
		switch {
		case status != "COMPLETED": // as when the job ends
			w.rows[id] = "ABORTED"
		case w.forgotten[id]:
			delete(w.rows, id) // the next prune, which comes to all of them
		}
	}
	w.attempt++                           // none is alive
	for id, name := range w.blobs.names { // Sweeper.job
		if w.rows[id] != "COMPLETED" {
			_ = w.blobs.inner.Delete(ctx, name) // in memory
		}
	}
	if err := w.sweeper(w.blobs.store).run(ctx, Root+"1/", "1", nil, true); err != nil {
		return err.Error()
	}
	w.whole("behind the sweep")
	named := map[string]bool{}
	for id, status := range w.rows {
		if status == "COMPLETED" {
			for _, p := range w.blobs.load(id).StateBlobs() {
				named[p.Name] = true
			}
		}
	}
	page, _ := w.blobs.inner.List(ctx, "", "", 100_000)
	for _, o := range page.Objects {
		if strings.HasSuffix(o.Name, ".state") && !named[o.Name] {
			return "nobody needs " + o.Name
		}
	}
	return ""
}

// save is what sinkRunner.prepare does with the state of a subtask: the answer is a failed one when
// the storage does not take something, whose work comes again with the next.
func (s *sim) save(i int, ack *Ack) {
	ctx, pieces := context.Background(), s.blobs.pieces(s.attempt)
	w := WriterState{Subtask: i, State: plugin.State{Version: 1, Data: simState(s.at[i])}}
	if err := pieces.WriterOf(ctx, ack.Checkpoint, &w, 0); err != nil {
		ack.Failed = err.Error()
	}
	ack.Writers = []WriterState{w}
	list, err := pieces.SplitsOf(ctx, ack.Checkpoint, i, ack.Splits)
	if err != nil {
		ack.Failed = err.Error()
	}
	if list != nil {
		ack.Splits, ack.SplitLists = nil, []StateBlob{*list}
	}
	var unsaved []Commit
	for n, c := range s.unsaved[i] {
		if err := pieces.CommitOf(ctx, ack.Checkpoint, &c, fmt.Sprintf("0-%d-0-%d", i, n)); err != nil {
			ack.Failed, unsaved = err.Error(), append(unsaved, c)
			continue
		}
		s.kept[i] = append(s.kept[i], c)
	}
	s.unsaved[i] = unsaved
}

// restore reads what a checkpoint has, and holds it against what was saved.
func (w *world) restore(m *Manifest) (splits []plugin.Split, commits []string) {
	ctx := context.Background()
	pieces := StateBlobs{Blobs: w.blobs.store}
	e := again(func() (Enumeration, error) { return pieces.LoadEnumeration(ctx, m.Enumeration) })
	if want := simState(int(m.Checkpoint)); !bytes.Equal(e.State.Data, want) {
		panic(fmt.Sprintf("the enumerator's state is %q, want %q", e.State.Data, want))
	}
	at := map[string]int64{}
	for _, s := range e.Splits {
		at[s.ID] = s.At.Rows
	}
	for _, ws := range m.Writers {
		saved := again(func() (plugin.State, error) { return pieces.LoadWriter(ctx, ws) })
		row := simRow(saved.Data)
		if want, reads := at[fmt.Sprint(ws.Subtask)]; reads && int64(row) != want {
			panic(fmt.Sprintf("the writer of subtask %d continues at %d, its reader at %d", ws.Subtask, row, want))
		}
	}
	return e.Splits, w.contents(m.Commits)
}

func (w *world) contents(commits []Commit) (out []string) {
	pieces := StateBlobs{Blobs: w.blobs.store}
	for _, s := range again(func() ([]plugin.State, error) { return pieces.LoadCommits(context.Background(), commits) }) {
		out = append(out, string(s.Data))
	}
	return out
}
