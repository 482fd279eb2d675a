package checkpoint

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/record"
	"seikan/storage"
)

// stateBlobs checks which checkpoints have state blobs on the storage.
func (p *sweepFixture) pieces(when string, want ...int64) {
	p.t.Helper()
	if got := p.stored(ParseStateBlob); !slices.Equal(got, want) {
		p.t.Errorf("%s: pieces of checkpoints %v are left, want %v", when, got, want)
	}
}

func (p *sweepFixture) acknowledge(id int64) {
	p.t.Helper()
	if err := NewRows(p.jobs, "1", 1, 1).Acknowledge(p.t.Context(), id); err != nil {
		p.t.Fatal(err)
	}
}

// whole checks that every checkpoint that has a completed row can be restored.
func (p *sweepFixture) whole(when string) {
	p.t.Helper()
	for _, c := range must[[]state.Checkpoint](p.t)(p.jobs.CompletedCheckpoints(p.t.Context(), "1", 1)) {
		m, err := loadManifest(p.t.Context(), p.jobs, p.blobs, c.Key)
		if err == nil {
			err = verifyStateBlobs(p.t.Context(), p.blobs, m)
		}
		if err != nil {
			p.t.Errorf("%s: checkpoint %d: %v", when, c.ID, err)
		}
	}
}

// TestStateBlobLivesAsLongAsItIsReferenced: what is prepared for a checkpoint that is given up, or
// recorded and not acknowledged, is carried by the next ones. (Invariant 3)
func TestStateBlobLivesAsLongAsItIsReferenced(t *testing.T) {
	t.Parallel()
	p, ctx := newSweepFixture(t), t.Context()
	p.job("1")
	first := p.large("1")
	if err := NewRows(p.jobs, "1", 1, 1).Abort(ctx, 1, "late"); err != nil {
		t.Fatal(err)
	}
	p.keeper(1).Prune(ctx, "1", 1, 0)
	must[Sweep](t)(Sweeper{Jobs: p.jobs, Blobs: p.blobs, Log: p.logger()}.Run(ctx))
	owed := first.Commits[0]
	if names := p.names(); len(names) != 1 || names[0] != owed.Blob.Name {
		t.Errorf("the work of 1 is to be reported again, and nothing else: left is\n%s", strings.Join(names, "\n"))
	}
	p.record(p.large("1", owed))
	p.record(p.large("1", owed))
	p.keeper(1).Prune(ctx, "1", 1, 3)
	p.expect("3 takes the place of 2 and carries the work of 1", "1", 3)
	p.pieces("3 names a piece of 1", 3, 1)
	if names := p.names(); !slices.Contains(names, owed.Blob.Name) || len(names) != 1+5+1 {
		t.Errorf("left is\n%s", strings.Join(names, "\n"))
	}
	p.whole("pruned")

	p.record(p.large("1")) // the work is acknowledged
	p.keeper(1).Prune(ctx, "1", 1, 4)
	p.expect("4 takes the place of 3", "1", 4)
	p.pieces("nothing names a piece of 1", 4)
	p.whole("pruned again")

	p.acknowledge(4)
	p.end("1", state.Finished)
	p.keeper(1).DropAll(ctx, "1", state.Finished)
	p.expect("it has ended", "1")
	if names := p.names(); len(names) > 0 {
		t.Errorf("left is\n%s", strings.Join(names, "\n"))
	}
}

func TestSavepointKeepsItsStateBlobs(t *testing.T) {
	t.Parallel()
	p, ctx := newSweepFixture(t), t.Context()
	p.job("1")
	owed := p.large("1")
	p.record(owed)
	id := must[int64](t)(NewRows(p.jobs, "1", 1, 1).Begin(ctx, record.Savepoint, 0))
	m := pieced(t, p.blobs, "1", id)
	m.Kind = record.Savepoint
	m.Commits = append(owed.Commits[:1:1], m.Commits...)
	p.record(m)
	p.acknowledge(2)
	p.end("1", state.Canceled)
	p.keeper(1).DropAll(ctx, "1", state.Canceled)
	must[Sweep](t)(Sweeper{Jobs: p.jobs, Blobs: p.blobs, Log: p.logger()}.Run(ctx))
	p.expect("a savepoint is the user's", "1", 2)
	p.pieces("it owes work of 1", 2, 1)
	p.whole("swept")

	if err := p.keeper(0).Delete(ctx, must[state.Checkpoint](t)(p.jobs.Checkpoint(ctx, m.key()))); err != nil {
		t.Fatal(err)
	}
	if names := p.names(); len(names) > 0 {
		t.Errorf("left is\n%s", strings.Join(names, "\n"))
	}
}

func TestAbortedCheckpointIsDeletedWithItsStateBlobs(t *testing.T) {
	t.Parallel()
	p, ctx := newSweepFixture(t), t.Context()
	p.job("1")
	m := p.large("1")
	p.put(ManifestName(m), must[[]byte](t)(m.Encode())) // late
	if err := NewRows(p.jobs, "1", 1, 1).Abort(ctx, 1, "late"); err != nil {
		t.Fatal(err)
	}
	p.record(p.large("1"))
	if err := p.keeper(0).Delete(ctx, must[state.Checkpoint](t)(p.jobs.Checkpoint(ctx, m.key()))); err != nil {
		t.Fatal(err)
	}
	p.expect("deleted", "1", 2)
	p.pieces("deleted", 2)
}

func (m *Manifest) key() state.Key {
	return state.Key{JobID: m.JobID, PipelineID: int64(m.Pipeline), ID: m.Checkpoint}
}

// careful is a storage that looks, before a state blob is deleted, whether a checkpoint that
// may be restored needs it; and fails once at each kind of object.
type careful struct {
	storage.Store
	p      *sweepFixture
	failed map[bool]bool
}

func (c careful) Delete(ctx context.Context, names ...string) error {
	_, piece := ParseStateBlob(names[0])
	if !c.failed[piece] {
		c.failed[piece] = true
		return errAway
	}
	err := c.Store.Delete(ctx, names...)
	if piece {
		c.p.whole("pieces are deleted")
	}
	return err
}

// TestInterruptedDeletionIsCompleted: rows that can be restored have their
// state blobs, and what is left behind is found.
func TestInterruptedDeletionIsCompleted(t *testing.T) {
	t.Parallel()
	p, ctx := newSweepFixture(t), t.Context()
	p.job("1")
	for range 4 {
		p.record(p.large("1"))
	}
	k := p.keeper(1)
	k.Blobs = careful{p.blobs, p, map[bool]bool{}}
	k.Prune(ctx, "1", 1, 4)
	p.expect("no manifest could be deleted", "1", 4, 3, 2, 1)
	k.Prune(ctx, "1", 1, 4)
	p.expect("no piece could be deleted", "1", 4)
	p.pieces("no piece could be deleted", 4, 3, 2, 1)
	p.record(p.large("1"))
	k.Prune(ctx, "1", 1, 5)
	p.expect("the next one", "1", 5)
	p.pieces("the next one", 5)
	if log := p.log.String(); strings.Count(log, errAway.Error()) != 2 {
		t.Errorf("want two warnings:\n%s", log)
	}
}

func TestSweepDeletesUnreferencedStateBlobs(t *testing.T) {
	t.Parallel()
	p, ctx := newSweepFixture(t), t.Context()
	p.job("1")
	p.record(p.large("1"))
	p.large("1") // 2: the attempt ends before its manifest is written
	must[state.Pipeline](t)(p.jobs.StartAttempt(ctx, "1", 1))
	p.job("2")
	lone := p.large("2") // in progress
	pieced(t, p.blobs, "9999", 1)
	p.put("seikan/1/1/000000000002-1.else.state", []byte("x"))
	sweeper := Sweeper{Jobs: p.jobs, Blobs: p.blobs, Log: p.logger()}
	out := must[Sweep](t)(sweeper.Run(ctx))
	if len(out.Deleted) != 5 || out.Left != 6 || out.Kept != 1+5+5 || out.Bytes < 12345 {
		t.Errorf("%+v", out)
	}
	for _, name := range out.Deleted {
		if o, ok := ParseStateBlob(name); !ok || o.JobID != "1" || o.Checkpoint != 2 {
			t.Errorf("%s is deleted", name)
		}
	}
	if err := verifyStateBlobs(ctx, p.blobs, lone); err != nil {
		t.Error(err)
	}
	p.whole("swept")
	if again := must[Sweep](t)(sweeper.Run(ctx)); len(again.Deleted) != 0 || again.Left != 6 || again.Kept != 11 {
		t.Errorf("a second pass did %+v", again)
	}
}

func TestSweepOfARestoredStateKeepsUnknownStateBlobs(t *testing.T) {
	t.Parallel()
	p, ctx := newSweepFixture(t), t.Context()
	p.job("1")
	p.record(p.large("1"))
	if err := p.jobs.AfterRestore(ctx, state.RestoredState{Incarnation: "second", From: "b.snap"}); err != nil {
		t.Fatal(err)
	}
	if err := FinishRecovery(ctx, p.jobs, p.blobs, p.logger()); err != nil {
		t.Fatal(err)
	}
	p.acknowledge(1)
	p.end("1", state.Finished)
	pieced(t, p.blobs, "1", 77) // by a run after the backup
	out := must[Sweep](t)(Sweeper{Jobs: p.jobs, Blobs: p.blobs, Log: p.logger()}.Run(ctx))
	p.pieces("swept", 77)
	if out.Left != 5 || !strings.Contains(out.Unknown[0].Why, "the restored state does not know its checkpoint") {
		t.Errorf("%+v", out)
	}
}

// TestUnreadableManifestPreventsDeletion: it may name any state blob.
func TestUnreadableManifestPreventsDeletion(t *testing.T) {
	t.Parallel()
	p, ctx := newSweepFixture(t), t.Context()
	p.job("1")
	p.record(p.large("1"))
	m := p.large("1")
	m.RunID = strings.Repeat("r", InlineLimit) // it is not in its row
	p.record(m)
	p.put(ManifestName(m), []byte("damaged"))
	p.keeper(1).Prune(ctx, "1", 1, 2)
	p.expect("pruned", "1", 2)
	p.pieces("a manifest is damaged", 2, 1)
	p.put(ManifestName(m), must[[]byte](t)(m.Encode()))
	must[Sweep](t)(Sweeper{Jobs: p.jobs, Blobs: p.blobs, Log: p.logger()}.Run(ctx))
	p.pieces("it is whole again", 2)
}

// TestConcurrentCheckpointPreventsDeletion completes a checkpoint during a sweep. Its manifest refers to state
// blobs of the one before, which must be kept.
func TestConcurrentCheckpointPreventsDeletion(t *testing.T) {
	t.Parallel()
	p, ctx := newSweepFixture(t), t.Context()
	p.job("1")
	owed := p.large("1").Commits[0]
	if err := NewRows(p.jobs, "1", 1, 1).Abort(ctx, 1, "late"); err != nil {
		t.Fatal(err)
	}
	p.record(p.large("1", owed))
	sweep := newStateBlobSweep(p.jobs, p.blobs, p.logger(), &Sweep{})
	load := sweep.load
	sweep.load = func(ctx context.Context, key state.Key) (*Manifest, error) {
		if key.ID == 2 {
			p.record(p.large("1", owed))
			p.keeper(1).Prune(ctx, "1", 1, 3)
		}
		return load(ctx, key)
	}
	if err := sweep.run(ctx, Root+"1/", "1", nil, true); err != nil {
		t.Fatal(err)
	}
	p.expect("swept", "1", 3)
	p.whole("swept")
}

// meanwhile is a state store on which something happens before the first query that has a text in it.
type meanwhile struct {
	db.Store
	before  string
	happens func()
}

func (m *meanwhile) Query(ctx context.Context, s db.Statement) (*db.Rows, error) {
	if happens := m.happens; happens != nil && strings.Contains(s.SQL, m.before) {
		m.happens = nil
		happens()
	}
	return m.Store.Query(ctx, s)
}

// TestSweepKeepsPreparedWorkOfAnEndingAttempt: the attempt was known before the checkpoint
// that it completed last, which has that work.
func TestSweepKeepsPreparedWorkOfAnEndingAttempt(t *testing.T) {
	t.Parallel()
	for _, before := range []string{"FROM checkpoint", "FROM pipeline"} {
		p, ctx := newSweepFixture(t), t.Context()
		p.job("1")
		owed := p.large("1").Commits[0]
		if err := NewRows(p.jobs, "1", 1, 1).Abort(ctx, 1, "late"); err != nil {
			t.Fatal(err)
		}
		next := p.large("1", owed)
		store := &meanwhile{Store: p.store, before: before, happens: func() {
			p.record(next)
			must[state.Pipeline](t)(p.jobs.StartAttempt(ctx, "1", 1))
		}}
		sweep := newStateBlobSweep(state.New(store, time.Now, state.RandomID), p.blobs, p.logger(), &Sweep{})
		if err := sweep.run(ctx, Root+"1/", "1", nil, true); err != nil {
			t.Fatal(err)
		}
		if all := must[[]state.Checkpoint](t)(p.jobs.CompletedCheckpoints(ctx, "1", 1)); len(all) != 1 {
			t.Errorf("%s: completed are %v", before, all)
		}
		p.whole(before)
	}
}

// TestCountersAreReadWithoutStateBlobs: whoever ends a job waits for them.
func TestCountersAreReadWithoutStateBlobs(t *testing.T) {
	t.Parallel()
	p, ctx := newSweepFixture(t), t.Context()
	p.job("1")
	if _, err := Counters(ctx, p.jobs, p.blobs, "1", 1); !errors.Is(err, state.ErrNotFound) {
		t.Errorf("without a checkpoint: %v", err)
	}
	m := p.large("1")
	m.Counters = map[string]int64{"DirtyCount": 7}
	p.record(m)
	for _, piece := range m.StateBlobs() {
		if err := p.blobs.Delete(ctx, piece.Name); err != nil {
			t.Fatal(err)
		}
	}
	if got := must[map[string]int64](t)(Counters(ctx, p.jobs, p.blobs, "1", 1)); got["DirtyCount"] != 7 {
		t.Errorf("%v", got)
	}
}
