package checkpoint

import (
	"bytes"
	"context"
	"io"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/record"
	"seikan/storage"
	"seikan/storage/local"
)

// unchanging is a pipeline without rows.
type unchanging struct{ tasks }

func (u unchanging) Barrier(b record.Barrier) {
	ack := Ack{Checkpoint: b.Checkpoint}
	if b.Kind == Probe {
		ack.Change = Unchanged
	}
	u.c.Tell(ack)
}

func TestAnIdlePipelineStoresAVanishedCheckpointAgain(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		definition int
		onlyBlobs  bool
		within     time.Duration
	}{
		"in its row":    {10, false, 2 * inlineCheckInterval},
		"all objects":   {2 * InlineLimit, false, 5 * time.Second},
		"a shared blob": {2 * InlineLimit, true, 5 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			blobs, err := local.Open(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			p := coordinate(t, Config{Subtasks: 1, Interval: time.Second, SkipUnchanged: true}, blobs, io.Discard)
			p.c.Tasks = unchanging{tasks{p}}
			p.c.Skipped = func(int64) {}
			p.c.ShareDefinitions = true
			p.c.Origin.Definition = bytes.Repeat([]byte("d"), c.definition)
			ctx, cancel := context.WithCancel(t.Context())
			var running sync.WaitGroup
			defer running.Wait()
			defer cancel()
			running.Go(func() { _, _ = p.c.Run(ctx) })
			<-time.After(3 * inlineCheckInterval)
			synctest.Wait()
			if got := p.c.Current(); got != 2 {
				t.Fatalf("%s: checkpoint %d is current before the loss", name, got)
			}
			for _, o := range must[[]storage.Info](t)(storage.All(ctx, blobs, Root)) {
				if _, isManifest := ParseName(o.Name); isManifest && c.onlyBlobs {
					continue
				}
				if err := blobs.Delete(ctx, o.Name); err != nil {
					t.Fatal(err)
				}
			}
			<-time.After(c.within)
			synctest.Wait()
			m, _, _, err := readManifest(ctx, blobs, ManifestName(&Manifest{JobID: "1", Pipeline: 1, Checkpoint: 3, Attempt: 1}))
			if err == nil {
				err = verifyStateBlobs(ctx, blobs, m)
			}
			if got := p.c.Current(); err != nil || got != 3 {
				t.Errorf("%s: checkpoint %d is current: %v", name, got, err)
			}
		})
	}
}

func TestRecoverReportsLostCheckpoints(t *testing.T) {
	t.Parallel()
	p, ctx := newSweepFixture(t), t.Context()
	p.take(p.job("1"), record.Checkpoint, p.complete)
	p.take(p.job("2"), record.Checkpoint, p.complete)
	if err := p.blobs.Delete(ctx, must[[]Object](t)(OfJob(ctx, p.blobs, "1"))[0].Name); err != nil {
		t.Fatal(err)
	}
	if err := Recover(ctx, p.jobs, p.blobs, "second", "b.snap", p.logger()); err != nil {
		t.Fatal(err)
	}
	reporttest.Find(t, report.RowsRepeated, must[[]report.Difference](t)(p.jobs.SaveModeDifferences(ctx, "1", 1)))
	if got := must[[]report.Difference](t)(p.jobs.SaveModeDifferences(ctx, "2", 1)); len(got) > 0 {
		t.Errorf("a job with its checkpoint reports %+v", got)
	}
}

func TestRecoverAdoptsForAJobThatWasRestoredAfterTheBackup(t *testing.T) {
	t.Parallel()
	for status, want := range map[state.Status]int64{state.Failed: 40, state.Canceled: 1} {
		p, ctx := newSweepFixture(t), t.Context()
		job := p.job("1")
		p.take(job, record.Checkpoint, p.complete)
		p.end("1", status)
		p.write(job, 40, 6, record.Checkpoint)
		p.write(state.Job{ID: "1", RunID: "of another job"}, 50, 7, record.Checkpoint)
		if err := Recover(ctx, p.jobs, p.blobs, "second", "b.snap", p.logger()); err != nil {
			t.Fatal(err)
		}
		if got := must[state.Checkpoint](t)(p.jobs.LatestCheckpoint(ctx, "1", 1)); got.ID != want {
			t.Errorf("%s: the newest checkpoint is %d, want %d", status, got.ID, want)
		}
	}
}

func TestResumingFromAnOlderCheckpointIsReported(t *testing.T) {
	t.Parallel()
	p, ctx := newSweepFixture(t), t.Context()
	job := p.job("1")
	p.take(job, record.Checkpoint, p.complete)
	gone := state.Checkpoint{Key: state.Key{JobID: "1", PipelineID: 1, ID: 2}, Kind: state.Periodic, RunID: job.RunID, Attempt: 1,
		Manifest: state.Manifest{Name: "gone", Size: 1, Checksum: "c"}}
	if err := p.jobs.AdoptCheckpoint(ctx, gone); err != nil {
		t.Fatal(err)
	}
	must[*Manifest](t)(ToResume(ctx, p.jobs, p.blobs, "1", 1, p.logger()))
	reporttest.Find(t, report.RowsRepeated, must[[]report.Difference](t)(p.jobs.SaveModeDifferences(ctx, "1", 1)))
}
