package checkpoint

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/storage"
	"seikan/storage/storagetest"
)

func data(c string, n int) []byte { return bytes.Repeat([]byte(c), n) }

// pieced is a manifest with a state blob of every kind, and the state blobs on blobs.
func pieced(t *testing.T, blobs storage.Store, job string, checkpoint int64) *Manifest {
	t.Helper()
	ctx := t.Context()
	p := StateBlobs{Blobs: blobs, JobID: job, Pipeline: 1, Attempt: 1, Limit: 100}
	m := &Manifest{JobID: job, RunID: "r", Pipeline: 1, Checkpoint: checkpoint, Kind: record.Checkpoint, Attempt: 1, Parallelism: 1,
		Enumeration: Enumeration{State: &plugin.State{Version: 1, Data: data("e", 101)}},
		Writers:     []WriterState{{Table: "t", State: plugin.State{Version: 1, Data: data("w", 101)}}, {Table: "u", State: plugin.State{Version: 3, Data: data("u", 12345)}}, {Table: "v", State: plugin.State{Version: 1, Data: data("v", 100)}}},
		Commits:     []Commit{{Checkpoint: checkpoint, Table: "t", State: plugin.State{Version: 1, Data: data("c", 101)}}, {Checkpoint: checkpoint, State: plugin.State{Version: 1}}}}
	for i := range 20 {
		m.Enumeration.Splits = append(m.Enumeration.Splits, plugin.Split{ID: fmt.Sprint(i), Data: []byte{1}, At: record.Position{Rows: int64(i)}})
	}
	err := errors.Join(p.saveEnumeration(ctx, checkpoint, &m.Enumeration), p.WriterOf(ctx, checkpoint, &m.Writers[0], 0),
		p.WriterOf(ctx, checkpoint, &m.Writers[1], 1), p.WriterOf(ctx, checkpoint, &m.Writers[2], 2),
		p.CommitOf(ctx, checkpoint, &m.Commits[0], "0-0-0-0"), p.CommitOf(ctx, checkpoint, &m.Commits[1], "0-0-0-1"))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestLargeStateIsRestoredFromStateBlobs(t *testing.T) {
	t.Parallel()
	blobs, ctx := storagetest.NewMemory(), t.Context()
	encoded := must[[]byte](t)(pieced(t, blobs, "1", 7).Encode())
	m := must[*Manifest](t)(Decode(encoded))
	if len(m.StateBlobs()) != 5 || m.Version != 2 || len(encoded) > 2500 {
		t.Errorf("%d pieces, version %d, %d bytes", len(m.StateBlobs()), m.Version, len(encoded))
	}
	for _, p := range m.StateBlobs() {
		if o, ok := ParseStateBlob(p.Name); !ok || o.Checkpoint != 7 || o.Attempt != 1 || o.JobID != "1" {
			t.Errorf("%s is read as %+v", p.Name, o)
		}
		if _, ok := ParseName(p.Name); ok {
			t.Errorf("%s passes for a manifest", p.Name)
		}
	}
	p := StateBlobs{Blobs: blobs}
	e := must[Enumeration](t)(p.LoadEnumeration(ctx, m.Enumeration))
	if !bytes.Equal(e.State.Data, data("e", 101)) || len(e.Splits) != 20 || e.Splits[19].At.Rows != 19 || m.Enumeration.State.Data != nil {
		t.Errorf("the enumeration comes back as %+v", e)
	}
	for i, want := range [][]byte{data("w", 101), data("u", 12345), data("v", 100)} {
		if s := must[plugin.State](t)(p.LoadWriter(ctx, m.Writers[i])); !bytes.Equal(s.Data, want) {
			t.Errorf("writer %d comes back as %q", i, s.Data)
		}
	}
	if c := must[[]plugin.State](t)(p.LoadCommits(ctx, m.Commits)); !bytes.Equal(c[0].Data, data("c", 101)) || c[1].Data != nil {
		t.Errorf("commits come back as %v", c)
	}
}

// Nodes of the version before read what has no state blobs.
func TestSmallStateMakesManifestVersion1(t *testing.T) {
	t.Parallel()
	blobs := storagetest.NewMemory()
	for name, limit := range map[string]int{"small": 1 << 20, "no pieces may be written": 0} {
		p := StateBlobs{Blobs: blobs, JobID: "1", Pipeline: 1, Attempt: 1, Limit: limit}
		m := sample()
		m.Enumeration.State.Data = data("e", 500_000)
		if err := p.saveEnumeration(t.Context(), 7, &m.Enumeration); err != nil {
			t.Fatal(err)
		}
		if got := must[*Manifest](t)(Decode(must[[]byte](t)(m.Encode()))); got.Version != 1 || len(got.Enumeration.State.Data) != 500_000 {
			t.Errorf("%s: version %d", name, got.Version)
		}
	}
	w := WriterState{State: plugin.State{Version: 3, Data: data("w", 1000)}}
	if err := (StateBlobs{Blobs: blobs}).WriterOf(t.Context(), 7, &w, 0); err != nil || len(w.State.Data) != 1000 || w.Blob != nil {
		t.Errorf("a short state: %v, %d bytes", err, len(w.State.Data))
	}
	if m := (&Manifest{Writers: []WriterState{w}}); m.version() != 1 {
		t.Errorf("a short state makes a manifest of version %d", m.version())
	}
	if page := must[storage.Page](t)(blobs.List(t.Context(), "", "", 10)); len(page.Objects) != 0 {
		t.Errorf("objects are written: %v", page.Objects)
	}
}

// full is a storage that takes a few bytes and no more.
type full struct{ storage.Store }

var errFull = errors.New("the disk is full")

func (full) Put(_ context.Context, _ string, r io.Reader) (storage.Info, error) {
	_, _ = io.CopyN(io.Discard, r, 50)
	return storage.Info{}, &storage.Error{Op: "put", Path: "x", Err: errFull}
}

func TestStorageFailureIsErrNotStored(t *testing.T) {
	t.Parallel()
	p := StateBlobs{Blobs: full{}, JobID: "1", Pipeline: 1, Limit: 100}
	w := WriterState{State: plugin.State{Version: 3, Data: data("w", 1<<20)}}
	if err := p.WriterOf(t.Context(), 7, &w, 0); !errors.Is(err, ErrNotStored) || !errors.Is(err, errFull) {
		t.Errorf("a full disk: %v", err)
	}
}

func TestIncompleteStateBlobIsNotStored(t *testing.T) {
	t.Parallel()
	p := StateBlobs{Blobs: storagetest.NewMemory(), JobID: "1", Pipeline: 1, Limit: 100}
	broken := errors.New("broken")
	upload := p.beginUpload(t.Context(), 7, partSplits, "")
	must[int](t)(upload.Write(data("s", 1<<20)))
	if _, err := upload.end(broken); !errors.Is(err, broken) || errors.Is(err, ErrNotStored) {
		t.Errorf("a producer that fails: %v", err)
	}
	if page := must[storage.Page](t)(p.Blobs.List(t.Context(), "", "", 10)); len(page.Objects) != 0 {
		t.Errorf("the half of a state is stored: %v", page.Objects)
	}
}

// record puts m on the storage and completes its row.
func (p *sweepFixture) record(m *Manifest) state.Key {
	p.t.Helper()
	ctx, rows := p.t.Context(), NewRows(p.jobs, m.JobID, 1, 1)
	encoded := must[[]byte](p.t)(m.Encode())
	name := ManifestName(m)
	p.put(name, encoded)
	ref := Ref{Name: name, Size: int64(len(encoded)), SHA256: sumOf(encoded)}
	if len(encoded) <= InlineLimit {
		ref.Inline = encoded
	}
	if err := rows.Complete(ctx, m.Checkpoint, ref); err != nil {
		p.t.Fatal(err)
	}
	return state.Key{JobID: m.JobID, PipelineID: 1, ID: m.Checkpoint}
}

// large takes a checkpoint with state blobs; carry are commits of earlier ones.
func (p *sweepFixture) large(job string, carry ...Commit) *Manifest {
	p.t.Helper()
	id := must[int64](p.t)(NewRows(p.jobs, job, 1, 1).Begin(p.t.Context(), record.Checkpoint, 0))
	m := pieced(p.t, p.blobs, job, id)
	m.Commits = append(carry, m.Commits...)
	return m
}

func (p *sweepFixture) get(name string) []byte {
	p.t.Helper()
	r := must[io.ReadCloser](p.t)(p.blobs.Get(p.t.Context(), name, 0, -1))
	defer r.Close()
	return must[[]byte](p.t)(io.ReadAll(r))
}

func TestDamagedStateBlobRestoresThePreviousCheckpoint(t *testing.T) {
	t.Parallel()
	p, ctx := newSweepFixture(t), t.Context()
	p.job("1")
	p.record(p.large("1"))
	newest := p.large("1")
	key := p.record(newest)
	for i, piece := range newest.StateBlobs() {
		whole := p.get(piece.Name)
		for name, bad := range map[string][]byte{"a bit": flipped(whole, len(whole)/2), "the first byte": flipped(whole, 0), "cut": whole[:len(whole)-1], "empty": {}, "longer": append(bytes.Clone(whole), 0), "missing": nil} {
			if bad == nil {
				if err := p.blobs.Delete(ctx, piece.Name); err != nil {
					t.Fatal(err)
				}
			} else {
				p.put(piece.Name, bad)
			}
			p.log.Reset()
			m, err := Newest(ctx, p.jobs, p.blobs, "1", 1, p.logger())
			if err != nil || m.Checkpoint != 1 || !strings.Contains(p.log.String(), piece.Name) || !strings.Contains(p.log.String(), "restoring from an older checkpoint") {
				t.Errorf("piece %d, %s: restored from %+v (%v)\n%s", i, name, m, err, p.log)
			}
			if _, err := Verify(ctx, p.jobs, p.blobs, key); !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), piece.Name) {
				t.Errorf("piece %d, %s: verified: %v", i, name, err)
			}
			if err := Readable(ctx, p.jobs, p.blobs, "1", 2); !errors.Is(err, ErrDamaged) {
				t.Errorf("piece %d, %s: readable: %v", i, name, err)
			}
		}
		p.put(piece.Name, whole)
	}
	if m, err := Newest(ctx, p.jobs, p.blobs, "1", 1, p.logger()); err != nil || m.Checkpoint != 2 {
		t.Errorf("made whole again: %+v (%v)", m, err)
	}
	i := must[Inspection](t)(Verify(ctx, p.jobs, p.blobs, key))
	if i.StateBlobs != 5 || i.StateBlobBytes < 12345 || i.Splits != 20 || i.StateBytes != 101+101+12345+100+101 {
		t.Errorf("shown as %+v", i)
	}
}

func flipped(data []byte, at int) []byte {
	out := bytes.Clone(data)
	out[at] ^= 4
	return out
}

// A state blob that changes between its check and its use is not given to a plugin as if it were whole.
func TestDamagedStateBlobIsAlwaysAnError(t *testing.T) {
	t.Parallel()
	blobs := storagetest.NewMemory()
	m := pieced(t, blobs, "1", 7)
	ctx, p := t.Context(), StateBlobs{Blobs: blobs}
	for _, piece := range m.StateBlobs() {
		must[storage.Info](t)(blobs.Put(ctx, piece.Name, strings.NewReader(strings.Repeat("x", int(piece.Size)))))
	}
	_, enumeration := p.LoadEnumeration(ctx, m.Enumeration)
	_, writer := p.LoadWriter(ctx, m.Writers[0])
	_, commits := p.LoadCommits(ctx, m.Commits)
	for name, err := range map[string]error{"enumeration": enumeration, "writer": writer, "commits": commits} {
		if !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestRecoveryAdoptsNoIncompleteCheckpoint(t *testing.T) {
	t.Parallel()
	p, ctx := newSweepFixture(t), t.Context()
	job := p.job("1")
	for _, id := range []int64{40, 41} {
		m := pieced(t, p.blobs, "1", id)
		m.RunID = job.RunID
		p.put(ManifestName(m), must[[]byte](t)(m.Encode()))
		if id == 41 {
			if err := p.blobs.Delete(ctx, m.Writers[1].Blob.Name); err != nil {
				t.Fatal(err)
			}
		}
	}
	pieced(t, p.blobs, "1", 77) // its manifest was not written yet
	if err := Recover(ctx, p.jobs, p.blobs, "second", "b.snap", p.logger()); err != nil {
		t.Fatal(err)
	}
	if m, err := Newest(ctx, p.jobs, p.blobs, "1", 1, p.logger()); err != nil || m.Checkpoint != 40 {
		t.Errorf("restored from %+v (%v)", m, err)
	}
	if log := p.log.String(); !strings.Contains(log, "000000000041-1.writer-0-0-0-1.state") {
		t.Errorf("what is missing is not named:\n%s", log)
	}
	if next := must[state.Pipeline](t)(p.jobs.StartAttempt(ctx, "1", 1)); next.LastCheckpoint < 77 {
		t.Errorf("numbers of pieces are given out again: %+v", next)
	}
}
