package checkpoint

import (
	"context"
	"errors"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/record"
	"seikan/storage"
)

// late is a storage that lists nothing but some names.
type late struct {
	storage.Store
	listed map[string]bool
	away   bool // it cannot be asked for a name
}

func (late) ListingsLag() bool { return true }

func (l late) List(ctx context.Context, prefix, after string, limit int) (storage.Page, error) {
	p, err := l.Store.List(ctx, prefix, after, limit)
	var objects []storage.Info
	for _, o := range p.Objects {
		if l.listed[o.Name] {
			objects = append(objects, o)
		}
	}
	p.Objects = objects
	return p, err
}

func (l late) Stat(ctx context.Context, name string) (storage.Info, error) {
	if l.away {
		return storage.Info{}, &storage.Error{Op: "stat", Path: name, Err: errors.New("away")}
	}
	return l.Store.Stat(ctx, name)
}

func TestNewestManifestIsAdoptedWhileListingsLag(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		written [][2]int64 // checkpoint, attempt
		listed  int        // so many of them
		pending bool       // the first was, when the state was copied
		want    int64
	}{
		"none is listed":               {written: [][2]int64{{2, 1}, {3, 1}}, want: 3},
		"an older one is listed":       {written: [][2]int64{{2, 1}, {3, 1}, {4, 1}}, listed: 1, want: 4},
		"of the next attempt":          {written: [][2]int64{{2, 1}, {4, 2}}, want: 4},
		"behind some that were not":    {written: [][2]int64{{3, 1}, {5, 1}, {6, 2}, {8, 2}}, want: 8},
		"pending when it was copied":   {written: [][2]int64{{2, 1}}, pending: true, want: 2},
		"all are listed":               {written: [][2]int64{{2, 1}, {3, 1}}, listed: 2, want: 3},
		"nothing has been written":     {want: 1},
		"of an attempt far from known": {written: [][2]int64{{2, 9}}, want: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, ctx := newSweepFixture(t), t.Context()
			job := p.job("1")
			p.take(job, record.Checkpoint, p.complete)
			blobs := late{Store: p.blobs, listed: map[string]bool{}}
			if c.pending {
				must[state.Checkpoint](t)(p.jobs.BeginCheckpoint(ctx, "1", 1, 1, state.Periodic, 0))
			}
			for n, w := range c.written {
				m := p.write(job, w[0], w[1], record.Checkpoint)
				blobs.listed[m.Name] = n < c.listed
			}
			if err := Recover(ctx, p.jobs, blobs, "second", "b.snap", p.logger()); err != nil {
				t.Fatal(err)
			}
			m, err := Newest(ctx, p.jobs, blobs, "1", 1, p.logger())
			if err != nil || m.Checkpoint != c.want {
				t.Errorf("the pipeline is restored from %+v (%v), want %d", m, err, c.want)
			}
		})
	}
}

func TestRecoveryFailsWhileNamesCannotBeTried(t *testing.T) {
	t.Parallel()
	p, ctx := newSweepFixture(t), t.Context()
	job := p.job("1")
	p.take(job, record.Checkpoint, p.complete)
	if err := Recover(ctx, p.jobs, late{Store: p.blobs, away: true}, "second", "b.snap", p.logger()); err == nil {
		t.Error("settled")
	}
}

// After a restore the numbers of a pipeline begin at the time: what is looked for is still only a few.
func TestFewNamesAreTried(t *testing.T) {
	t.Parallel()
	p := newSweepFixture(t)
	now := time.Now().Unix()
	rows := map[int][]state.Checkpoint{1: {{Key: state.Key{JobID: "1", PipelineID: 1, ID: now}, Attempt: now, Status: state.CheckpointPending}}}
	if all, err := unlisted(t.Context(), late{Store: p.blobs}, "1", rows, nil); err != nil || len(all) != 0 {
		t.Errorf("%v (%v)", all, err)
	}
}
