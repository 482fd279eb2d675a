package checkpoint

import (
	"bytes"
	"errors"
	"io"
	"os"
	"reflect"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/storage"
)

// sharingJob takes checkpoints with large table definitions, and retains one.
type sharingJob struct {
	*sweepFixture
	c *Coordinator
}

func newSharingJob(t *testing.T) sharingJob {
	p := newSweepFixture(t)
	origin := Manifest{JobID: "1", RunID: p.job("1").RunID, Pipeline: 1, Attempt: 1, Definition: bytes.Repeat([]byte("d"), InlineLimit)}
	c := &Coordinator{Origin: origin, Rows: NewRows(p.jobs, "1", 1, 1), Blobs: p.blobs, ShareDefinitions: true}
	c.Sealer = sealerOf("key", true)
	return sharingJob{p, c}
}

func enumerationWith(columns string, row int64) Enumeration {
	data := bytes.Repeat([]byte(columns), minShared)
	splits := []plugin.Split{{ID: "small", Data: []byte("x")}, {ID: "log", Data: data, At: record.Position{Rows: row}}}
	return Enumeration{State: &plugin.State{Version: 1, Data: data}, Splits: splits}
}

func (j sharingJob) retention() Retention {
	return Retention{Jobs: j.jobs, Blobs: j.blobs, Log: j.logger(), Retained: 1}
}

// save takes a checkpoint, deletes all that is no longer needed, and restores the checkpoint.
func (j sharingJob) save(columns string, row int64) *Manifest {
	j.t.Helper()
	if err := j.c.SaveSplits(j.t.Context(), enumerationWith(columns, row)); err != nil {
		j.t.Fatal(err)
	}
	if sweep := must[Sweep](j.t)(Sweeper(j.retention()).Run(j.t.Context())); sweep.Left > 0 {
		j.t.Errorf("unknown objects: %v", sweep.Unknown)
	}
	return j.restore(columns, row)
}

func (j sharingJob) restore(columns string, row int64) *Manifest {
	j.t.Helper()
	ctx := j.t.Context()
	m := must[*Manifest](j.t)(Newest(ctx, j.jobs, j.blobs, "1", 1, j.logger()))
	got := must[Enumeration](j.t)(StateBlobs{Blobs: j.blobs, Sealer: j.c.Sealer}.LoadEnumeration(ctx, m.Enumeration))
	if !reflect.DeepEqual(got, enumerationWith(columns, row)) {
		j.t.Errorf("checkpoint %d has another enumeration", m.Checkpoint)
	}
	for _, m := range append(must[[]*Manifest](j.t)(NewestManifests(ctx, j.jobs, j.blobs, "1")), m) {
		if !bytes.Equal(m.Definition, j.c.Origin.Definition) {
			j.t.Errorf("checkpoint %d has another definition", m.Checkpoint)
		}
	}
	return m
}

func (j sharingJob) objects() []storage.Info {
	return must[storage.Page](j.t)(j.blobs.List(j.t.Context(), Root, "", 100)).Objects
}

func TestTableDefinitionsAreStoredOnce(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	j := newSharingJob(t)
	first := j.save("private", 1)
	second := j.save("private", 2)
	i := must[Inspection](t)(Verify(ctx, j.jobs, j.blobs, state.Key{JobID: "1", PipelineID: 1, ID: second.Checkpoint}))
	if !reflect.DeepEqual(first.StateBlobs(), second.StateBlobs()) || second.Version != 4 || i.Size > 2000 || i.StateBlobs != 3 {
		t.Errorf("the second manifest has version %d: %+v", second.Version, i)
	}
	for _, o := range j.objects() {
		r := must[io.ReadCloser](t)(j.blobs.Get(ctx, o.Name, 0, -1))
		if data := must[[]byte](t)(io.ReadAll(r)); r.Close() != nil || bytes.Contains(data, []byte("private")) {
			t.Errorf("%s is not sealed", o.Name)
		}
	}

	altered := j.save("altered", 3)
	if *altered.DefinitionBlob != *first.DefinitionBlob || len(j.objects()) != 4 {
		t.Errorf("after a schema change: %v", j.objects())
	}
	j.save("private", 4) // the first blobs with this content are deleted

	if err := j.blobs.Delete(ctx, first.DefinitionBlob.Name); err != nil {
		t.Fatal(err)
	}
	if _, err := Newest(ctx, j.jobs, j.blobs, "1", 1, j.logger()); !errors.Is(err, ErrDamaged) {
		t.Errorf("without its definition: %v", err)
	}
	j.save("private", 5)

	savepoint := &Manifest{Checkpoint: 6, Kind: record.Savepoint, Enumeration: enumerationWith("private", 5)}
	must[Ref](t)(j.c.putManifest(ctx, Store{Manifest: savepoint}))
	if len(savepoint.StateBlobs()) > 0 {
		t.Error("a savepoint depends on shared blobs")
	}
}

// TestSharedBlobsAreAdoptedAndDeleted: a restored state has no row for the checkpoint that has written them.
func TestSharedBlobsAreAdoptedAndDeleted(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	j := newSharingJob(t)
	j.save("columns", 1)
	j.save("columns", 2)
	unrecorded := &Manifest{Checkpoint: 3, Kind: record.Checkpoint, Enumeration: enumerationWith("columns", 3)}
	must[Ref](t)(j.c.putManifest(ctx, Store{Manifest: unrecorded}))
	if err := Recover(ctx, j.jobs, j.blobs, "second", "backup", j.logger()); err != nil {
		t.Fatal(err)
	}
	must[Sweep](t)(Sweeper(j.retention()).Run(ctx))
	if name := j.restore("columns", 3).DefinitionBlob.Name; !strings.Contains(name, "0001-1.shared") {
		t.Errorf("the definition is in %s", name)
	}
	if err := j.c.Rows.Acknowledge(ctx, 3); err != nil {
		t.Fatal(err)
	}
	j.end("1", state.Canceled)
	j.retention().DropAll(ctx, "1", state.Canceled)
	if left := j.objects(); len(left) > 0 {
		t.Errorf("the job has left %v", left)
	}
}

// TestADefinitionInsideItsManifestIsRead uses a manifest that release 0.3.0 has written.
func TestADefinitionInsideItsManifestIsRead(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	j := newSharingJob(t)
	data := must[[]byte](t)(os.ReadFile("testdata/eca912ca.manifest"))
	id := must[int64](t)(j.c.Rows.Begin(ctx, record.Checkpoint, 0))
	if err := j.c.Rows.Complete(ctx, id, Ref{Name: "released", SHA256: sumOf(data), Inline: data}); err != nil {
		t.Fatal(err)
	}
	if v, found, err := StoredVersion(ctx, j.jobs, j.blobs, "1"); err != nil || !found || len(v.Tables) != 1 {
		t.Errorf("%+v, %v", v, err)
	}
	if again := must[[]byte](t)(must[*Manifest](t)(Decode(data)).Encode()); !bytes.Equal(again, data) {
		t.Errorf("it is written as %s", again)
	}
}
