package checkpoint

import (
	"slices"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/storage"
)

// tenant is a cluster that may share its checkpoint storage with others.
type tenant struct {
	*sweepFixture
	owner Owner
}

func newTenant(t *testing.T, id, name string, blobs storage.Store) tenant {
	t.Helper()
	p := newSweepFixture(t)
	if blobs != nil {
		p.blobs = blobs
	}
	if err := p.jobs.BeginIncarnation(t.Context(), id); err != nil {
		t.Fatal(err)
	}
	return tenant{p, Owner{id, name}}
}

// start runs a job whose attempts begin after one.
func (c tenant) start(id string, after int64) int64 {
	c.t.Helper()
	ctx := c.t.Context()
	must[state.Job](c.t)(c.jobs.CreateJob(ctx, state.Submit{ID: id, Name: "copy", Mode: "STREAMING", Text: "{}", TextFormat: "json", After: after}, "submit "+id))
	for _, s := range []state.Status{state.Created, state.Pending, state.Scheduled, state.Running} {
		must[state.Job](c.t)(c.jobs.SetStatus(ctx, id, nil, s))
	}
	return must[state.Pipeline](c.t)(c.jobs.StartAttempt(ctx, id, 1)).Attempt
}

// begin writes the state blob of a checkpoint, which its manifest will name.
func (c tenant) begin(id string, attempt int64) *Manifest {
	c.t.Helper()
	ctx := c.t.Context()
	n := must[int64](c.t)(NewRows(c.jobs, id, 1, attempt).Begin(ctx, record.Checkpoint, 0))
	m := &Manifest{JobID: id, RunID: c.owner.Cluster, Pipeline: 1, Checkpoint: n, Kind: record.Checkpoint, Attempt: attempt, Parallelism: 1, Owner: &c.owner,
		Writers: []WriterState{{State: plugin.State{Version: 1, Data: data("w", 101)}}}}
	pieces := StateBlobs{Blobs: c.blobs, JobID: id, Pipeline: 1, Attempt: attempt, Limit: 100}
	if err := pieces.WriterOf(ctx, n, &m.Writers[0], 0); err != nil {
		c.t.Fatal(err)
	}
	return m
}

func (c tenant) complete(m *Manifest) {
	c.t.Helper()
	encoded := must[[]byte](c.t)(m.Encode())
	c.put(ManifestName(m), encoded)
	rows := NewRows(c.jobs, m.JobID, 1, m.Attempt)
	if err := c.sweepFixture.complete(rows, m.Checkpoint, Ref{Name: ManifestName(m), Size: int64(len(encoded)), SHA256: sumOf(encoded)}); err != nil {
		c.t.Fatal(err)
	}
}

func (c tenant) sweep() Sweep {
	c.t.Helper()
	return must[Sweep](c.t)(Sweeper{Jobs: c.jobs, Blobs: c.blobs, Log: c.logger(), Retained: 1}.Run(c.t.Context()))
}

// Two clusters have a job of one id, and others of their own; one of them was restored from a backup or not.
func TestObjectsOfOtherClustersAreKept(t *testing.T) {
	t.Parallel()
	for _, restored := range []bool{false, true} {
		ctx := t.Context()
		theirs := newTenant(t, "a1", "orders", nil)
		ours := newTenant(t, "b1", "staging", theirs.blobs)
		first := theirs.start("77", 5000)
		second := ours.start("77", 3000)
		theirs.start("78", 0)
		theirs.complete(theirs.begin("77", first))
		theirs.complete(theirs.begin("78", 1))
		pending := theirs.begin("77", first) // no manifest names its state blob yet
		left := theirs.names()

		if restored {
			if err := Recover(ctx, ours.jobs, ours.blobs, "b2", "b.snap", ours.logger()); err != nil {
				t.Fatal(err)
			}
			second = must[state.Pipeline](t)(ours.jobs.StartAttempt(ctx, "77", 1)).Attempt
		}
		for range 3 {
			ours.complete(ours.begin("77", second))
		}
		ours.keeper(1).Prune(ctx, "77", 1, 1e18)
		ours.sweep()
		ours.end("77", state.Finished)
		ours.keeper(1).DropAll(ctx, "77", state.Finished)
		out := ours.sweep()

		if now := ours.names(); !slices.Equal(now, left) {
			t.Errorf("restored %v: left is\n%s\nwant\n%s", restored, strings.Join(now, "\n"), strings.Join(left, "\n"))
		}
		if len(out.Others) != 1 || out.Others[0].Owner != theirs.owner || out.Left != 0 || strings.Contains(ours.log.String(), "unknown objects") {
			t.Errorf("restored %v: %+v\n%s", restored, out, ours.log)
		}
		theirs.complete(pending)
		for _, id := range []string{"77", "78"} {
			if m, err := Newest(ctx, theirs.jobs, theirs.blobs, id, 1, theirs.logger()); err != nil || m == nil {
				t.Errorf("restored %v: job %s cannot go on: %v", restored, id, err)
			}
		}
		if found := must[[]ForeignCluster](t)(Sweeper{Jobs: ours.jobs, Blobs: ours.blobs}.ForeignClusters(ctx)); len(found) != 1 || found[0] != (ForeignCluster{theirs.owner, "78"}) {
			t.Errorf("restored %v: a look at the start finds %+v", restored, found)
		}
	}
}

// A cluster whose state comes back from its backup is the same one, under another name too.
func TestRestoredClusterDeletesItsOldObjects(t *testing.T) {
	t.Parallel()
	c := newTenant(t, "a1", "orders", nil)
	attempt := c.start("1", 0)
	c.complete(c.begin("1", attempt))
	lost := c.begin("1", attempt)
	lost.Checkpoint += 5 // of the days that the backup does not have
	c.put(ManifestName(lost), must[[]byte](t)(lost.Encode()))
	if err := Recover(t.Context(), c.jobs, c.blobs, "a2", "b.snap", c.logger()); err != nil {
		t.Fatal(err)
	}
	c.owner = Owner{"a2", "orders-2"}
	attempt = must[state.Pipeline](t)(c.jobs.StartAttempt(t.Context(), "1", 1)).Attempt
	m := c.begin("1", attempt)
	c.complete(m)
	if out := c.sweep(); len(out.Others) != 0 || out.Left != 0 {
		t.Errorf("%+v\n%s", out, c.log)
	}
	if names := c.names(); len(names) != 2 || !slices.Contains(names, ManifestName(m)) {
		t.Errorf("left is\n%s", strings.Join(names, "\n"))
	}
}

// A storage that many use is reported of in a line a job.
func TestUnknownObjectsAreReportedOncePerJob(t *testing.T) {
	t.Parallel()
	c := newTenant(t, "a1", "orders", nil)
	for n := range int64(5) {
		c.write(state.Job{ID: "9"}, n+1, 1, record.Checkpoint)
	}
	out := c.sweep()
	if len(out.Unknown) != 1 || out.Unknown[0].Objects != 5 || out.Left != 5 || strings.Count(c.log.String(), "unknown objects") != 1 {
		t.Errorf("%+v\n%s", out, c.log)
	}
}
