package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/record"
	"seikan/storage"
)

// rows are the numbers of the job's checkpoints that have a row, newest first.
func (p *sweepFixture) rows(job string) (out []int64) {
	p.t.Helper()
	for _, c := range must[[]state.Checkpoint](p.t)(p.jobs.Checkpoints(p.t.Context(), job, 100)) {
		out = append(out, c.ID)
	}
	return out
}

// stored are the numbers of checkpoints whose manifests, or state blobs, are on the storage, newest first.
func (p *sweepFixture) stored(parse func(string) (Object, bool)) (out []int64) {
	p.t.Helper()
	for _, name := range p.names() {
		if o, ok := parse(name); ok && !slices.Contains(out, o.Checkpoint) {
			out = append(out, o.Checkpoint)
		}
	}
	slices.Sort(out)
	slices.Reverse(out)
	return out
}

// expect checks which checkpoints of the job have a row and a manifest.
func (p *sweepFixture) expect(when, job string, want ...int64) {
	p.t.Helper()
	if rows, stored := p.rows(job), p.stored(ParseName); !slices.Equal(rows, want) || !slices.Equal(stored, want) {
		p.t.Errorf("%s: rows %v and manifests %v are left, want %v", when, rows, stored, want)
	}
}

// several takes n checkpoints that are complete.
func (p *sweepFixture) several(job state.Job, n int) {
	p.t.Helper()
	for range n {
		p.take(job, record.Checkpoint, p.complete)
	}
}

func (p *sweepFixture) keeper(retained int) Retention {
	return Retention{p.jobs, p.blobs, p.logger(), retained}
}

func TestPruneKeepsNewestAndSavepoints(t *testing.T) {
	t.Parallel()
	p := newSweepFixture(t)
	job := p.job("1")
	p.several(job, 3)
	p.take(job, record.Savepoint, p.complete)
	p.take(job, record.Checkpoint, p.abort) // 5: its manifest came to the storage late
	p.several(job, 3)
	p.take(job, record.Checkpoint, nil) // 9: in progress
	p.keeper(2).Prune(t.Context(), "1", 1, 8)
	p.expect("pruned", "1", 9, 8, 7, 4)
}

// A running job goes back to a checkpoint by way of a savepoint, which must not displace that checkpoint.
func TestPruneSparesAJobThatStopsWithASavepoint(t *testing.T) {
	t.Parallel()
	p := newSweepFixture(t)
	job := p.job("1")
	p.several(job, 4)
	must[state.Job](t)(p.jobs.SetDesired(t.Context(), "1", state.WantSavepoint))
	p.keeper(2).Prune(t.Context(), "1", 1, 4)
	p.expect("while it stops", "1", 4, 3, 2, 1)
}

// TestPruneReachesEveryPipeline: a job may have hundreds, and some are far ahead of others.
func TestPruneReachesEveryPipeline(t *testing.T) {
	t.Parallel()
	p := newSweepFixture(t)
	job := p.job("1")
	p.several(job, 4)
	for pipeline := range int64(3) {
		must[state.Pipeline](t)(p.jobs.StartAttempt(t.Context(), "1", pipeline+2))
	}
	if _, err := p.store.Write(t.Context(), db.S(`WITH RECURSIVE n(i) AS (SELECT 100 UNION ALL SELECT i + 1 FROM n WHERE i < 499)
		INSERT INTO checkpoint(job_id, pipeline_id, id, kind, status, run_id, attempt, trigger_ms, manifest, size, checksum, commits_acknowledged, error, op_id)
		SELECT '1', p.id, i, 'checkpoint', 'COMPLETED', 'r', 1, 0, '', 0, '', 0, '', p.id || '-' || i FROM n, pipeline p WHERE p.id > 1`)); err != nil {
		t.Fatal(err)
	}
	p.keeper(2).Prune(t.Context(), "1", 1, 4)
	if got := p.stored(ParseName); !slices.Equal(got, []int64{4, 3}) {
		t.Errorf("manifests %v are left", got)
	}
}

// away is a storage that deletes nothing.
type away struct{ storage.Store }

var errAway = errors.New("it is away")

func (away) Delete(context.Context, ...string) error { return errAway }

func TestRowsAreKeptWhileTheStorageIsOffline(t *testing.T) {
	t.Parallel()
	p := newSweepFixture(t)
	job := p.job("1")
	p.several(job, 5)
	p.end("1", state.Finished)
	k := p.keeper(2)
	k.Blobs = away{p.blobs}
	k.DropAll(t.Context(), "1", state.Finished)
	p.expect("the storage is away", "1", 5, 4, 3, 2, 1)
	if log := p.log.String(); strings.Count(log, errAway.Error()) != 1 || !strings.Contains(log, "job=1") {
		t.Errorf("want one warning:\n%s", log)
	}
	p.keeper(2).DropAll(t.Context(), "1", state.Finished)
	p.expect("it is back", "1")
}

// slow is a storage on which something happens before the first deletion.
type slow struct {
	storage.Store
	meanwhile func()
}

func (s *slow) Delete(ctx context.Context, names ...string) error {
	if s.meanwhile != nil {
		s.meanwhile()
		s.meanwhile = nil
	}
	return s.Store.Delete(ctx, names...)
}

// TestRestartedJobKeepsItsCheckpoints: whoever deletes a job's checkpoints learned a while ago that
// it has ended. It restores one that is there, or none, and keeps its own.
func TestRestartedJobKeepsItsCheckpoints(t *testing.T) {
	t.Parallel()
	p := newSweepFixture(t)
	job := p.job("1")
	p.several(job, 2)
	p.end("1", state.Canceled)
	restart := func(op string) {
		job = must[state.Job](t)(p.jobs.Restart(t.Context(), state.Submit{ID: "1", Name: "copy", Mode: "STREAMING", Text: "{}", TextFormat: "json"}, op))
		for _, s := range []state.Status{state.Created, state.Pending, state.Scheduled, state.Running} {
			must[state.Job](t)(p.jobs.SetStatus(t.Context(), "1", nil, s))
		}
	}
	restart("again")
	late := p.keeper(2)
	late.DropAll(t.Context(), "1", state.Finished, state.Canceled)
	must[Sweep](t)(Sweeper(late).Run(t.Context()))
	p.expect("it runs again", "1", 2, 1)
	for i, clear := range []func(Retention){
		func(k Retention) { k.DropAll(t.Context(), "1", state.Finished, state.Canceled) },
		func(k Retention) { must[Sweep](t)(Sweeper(k).Run(t.Context())) },
	} {
		p.end("1", state.Canceled)
		var newest *Manifest
		late.Blobs = &slow{p.blobs, func() {
			restart(fmt.Sprint("once more ", i))
			newest = must[*Manifest](t)(Newest(t.Context(), p.jobs, p.blobs, "1", 1, p.logger()))
			p.take(job, record.Checkpoint, p.complete)
		}}
		clear(late)
		if newest != nil {
			t.Errorf("checkpoint %d is restored and deleted", newest.Checkpoint)
		}
		p.expect("restarted meanwhile", "1", int64(3+i))
	}
}
