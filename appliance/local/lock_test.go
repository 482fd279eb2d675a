package local

import (
	"cmp"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	"seikan/db/state"
)

func TestOneHolderOfAJobWhateverTheTiming(t *testing.T) {
	t.Parallel()
	l := &State{dir: t.TempDir()}
	if err := os.Mkdir(filepath.Join(l.dir, "run"), 0o700); err != nil {
		t.Fatal(err)
	}
	var holders, taken atomic.Int32
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			for range 500 {
				f, err := l.lock("1")
				if err != nil {
					continue
				}
				if n := holders.Add(1); n != 1 {
					t.Errorf("%d hold the job", n)
				}
				taken.Add(1)
				holders.Add(-1)
				if err := unlock(f); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	if taken.Load() == 0 {
		t.Error("nobody got it")
	}
}

func TestAnAbandonedJobHasFailedWhenAnyReaperReturns(t *testing.T) {
	t.Parallel()
	l, err := Open(t.Context(), t.TempDir(), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if _, err := l.Jobs.CreateJob(t.Context(), state.Submit{ID: "1", Name: "n", Mode: "BATCH"}, "op"); err != nil {
		t.Fatal(err)
	}
	var reapers sync.WaitGroup
	for range 8 {
		reapers.Go(func() {
			err := l.Reap(t.Context())
			if live, _, unread := l.Jobs.Jobs(t.Context(), state.Live(), "", 1); cmp.Or(err, unread) != nil || len(live) > 0 {
				t.Errorf("%d jobs still run: %v", len(live), cmp.Or(err, unread))
			}
		})
	}
	reapers.Wait()
}
