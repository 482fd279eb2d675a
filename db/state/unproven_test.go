package state

import (
	"context"
	"math/rand/v2"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/db"
	"seikan/db/dbtest"
)

// replaced is a store whose weak queries are answered by a replaced leader without the newest
// writes.
type replaced struct {
	db.Store // the present one
	old      db.Store
	lacks    [][]db.Statement
	rng      *rand.Rand
	answers  int // that lacked something
}

func (r *replaced) Write(ctx context.Context, statements ...db.Statement) (db.Result, error) {
	res, err := r.Store.Write(ctx, statements...)
	if res.Outcome == db.Done {
		r.lacks = append(r.lacks, statements)
	}
	return res, err
}

func (r *replaced) Query(ctx context.Context, s db.Statement) (*db.Rows, error) {
	if !db.IsWeak(ctx) {
		return r.Store.Query(ctx, s)
	}
	for n := r.rng.IntN(3); len(r.lacks) > n; r.lacks = r.lacks[1:] {
		if _, err := r.old.Write(ctx, r.lacks[0]...); err != nil {
			return nil, err
		}
	}
	if len(r.lacks) > 0 {
		r.answers++
	}
	return r.old.Query(ctx, s)
}

// Outdated rows must neither lead to a change nor to a refusal, whatever else fails.
func TestStaleRowsOfReplacedLeaderAreNotUsed(t *testing.T) {
	t.Parallel()
	store, old := newStore(t), newStore(t)
	r := &replaced{Store: store, old: old}
	for seed := range uint64(seeds.Of(30, 100)) {
		r.rng = rand.New(rand.NewPCG(seed, 3))
		if err := story(t.Context(), dbtest.NewFlaky(r, seed), store, seed); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	if r.answers == 0 {
		t.Error("no answer was old")
	}
}

// proofs counts the queries for which the leader must verify its leadership, which takes a round
// trip to the other nodes.
type proofs struct {
	db.Store
	n atomic.Int64
}

func (p *proofs) Query(ctx context.Context, s db.Statement) (*db.Rows, error) {
	if !db.IsWeak(ctx) {
		p.n.Add(1)
	}
	return p.Store.Query(ctx, s)
}

// Frequent operations wait for no round trip except that of their write.
func TestGuardedChangeTakesOneRoundTrip(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	p := &proofs{Store: newStore(t)}
	j := New(p, ticking(), RandomID)
	w := j.Watch()
	took := func(what string, want int64, do func() error) {
		t.Helper()
		p.n.Store(0)
		if err := do(); err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		if got := p.n.Load(); got != want {
			t.Errorf("%s: %d queries with a proof, want %d", what, got, want)
		}
	}
	took("submit", 1, func() error {
		_, err := j.CreateJob(ctx, submit("1"), "op")
		return err
	}) // the job as it is then
	took("look", 0, func() error {
		_, err := w.Read(ctx)
		return err
	})
	took("move", 0, func() error {
		_, err := j.Move(ctx, "1", Move{Via: []Status{Created, Pending}, To: Running})
		return err
	})
	var row Pipeline
	took("place", 0, func() (err error) {
		row, err = j.PlaceAttempt(ctx, "1", 1, 0, "{}", 0)
		return err
	})
	row.Status = PipelineRunning
	took("save", 0, func() error {
		_, err := j.SavePipeline(ctx, row)
		return err
	})
	var c Checkpoint
	took("begin", 0, func() (err error) {
		c, err = j.BeginCheckpoint(ctx, "1", 1, 1, CompletedPoint, 0)
		return err
	})
	took("complete", 0, func() error { return j.CompleteCheckpoint(ctx, c.Key, Manifest{Name: "m"}) })
	took("acknowledge", 0, func() error { return j.AcknowledgeCommits(ctx, c.Key) })
	took("finish", 0, func() error {
		_, err := j.FinishJob(ctx, "1", Finished, "", "{}")
		return err
	})
}
