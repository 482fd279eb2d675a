package node

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/api"
	"seikan/engine/runtime/checkpoint"
	"seikan/storage"
)

// tidied counts how often the master looks for files that killed writers left behind.
type tidied struct {
	storage.Store
	times atomic.Int64
}

func (s *tidied) Sweep(context.Context) error {
	s.times.Add(1)
	return nil
}

// The master deletes the remaining manifest of a finished job, but not one of an unknown job.
func TestTheMasterKeepsTheStoragesClean(t *testing.T) {
	l := newLoner(t)
	l.serve()
	l.submit("1")
	put := func(job string) string {
		t.Helper()
		m := &checkpoint.Manifest{JobID: job, Pipeline: 1, Checkpoint: 7, Attempt: 1, Kind: "checkpoint"}
		data, err := m.Encode()
		if err != nil {
			t.Fatal(err)
		}
		name := checkpoint.ManifestName(m)
		if _, err := l.blobs.Put(t.Context(), name, bytes.NewReader(data)); err != nil {
			t.Fatal(err)
		}
		return name
	}
	dead, unknown := put("1"), put("2")
	there := func(name string) bool {
		_, err := l.blobs.Stat(t.Context(), name)
		return !errors.Is(err, storage.ErrNotExist)
	}
	store := &tidied{Store: l.blobs}
	k := storageKeeper{sweeper: checkpoint.Sweeper{Jobs: l.node.Master.Jobs, Blobs: l.blobs, Log: slog.New(slog.DiscardHandler), Retained: 1}, stores: []storage.Store{store},
		log: slog.New(slog.DiscardHandler), after: time.Millisecond, every: time.Millisecond, daily: time.Nanosecond}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		k.run(ctx)
		close(ended)
	}()
	wait.For(l.t, "the dead manifest is gone", func() bool { return !there(dead) && store.times.Load() > 2 })
	cancel()
	<-ended
	if !there(unknown) {
		t.Error("a manifest that nobody knows is deleted")
	}
}

// A node whose storage hangs can still become master again, and stop.
func TestAHangingStorageIsLeftBehind(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		logger := slog.New(slog.NewTextHandler(&log, nil))
		ctx, cancel := context.WithCancel(t.Context())
		hang := make(chan struct{})
		defer close(hang)
		time.AfterFunc(time.Minute, cancel)
		began := time.Now()
		besides(ctx, logger, "a backup of the state", func(context.Context) { <-hang })
		if took := time.Since(began); took != time.Minute+letGo || !strings.Contains(log.String(), "a backup of the state") {
			t.Errorf("after %v the log says %q", took, log.String())
		}
		log.Reset()
		besides(ctx, logger, "a backup of the state", func(ctx context.Context) { <-ctx.Done() })
		if log.Len() != 0 {
			t.Errorf("of one that ends the log says %q", log.String())
		}
	})
}

func TestMissingBackupsOfTheStateAreReported(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		status *api.BackupStatus
		says   []string
	}{
		"well":                  {&api.BackupStatus{Behind: 9 * time.Second}, nil},
		"fails":                 {&api.BackupStatus{Behind: time.Minute, Error: "refused", Late: "slow"}, []string{"1m0s behind", "refused"}},
		"fails, but not long":   {&api.BackupStatus{Behind: 9 * time.Second, Error: "refused"}, nil},
		"slow":                  {&api.BackupStatus{Behind: 9 * time.Second, Late: "it takes 14s"}, []string{"it takes 14s"}},
		"slow and old":          {&api.BackupStatus{Behind: 40 * time.Second, Late: "it takes 14s"}, []string{"40s behind", "it takes 14s"}},
		"the master makes none": {nil, []string{"not backed up", "map-store"}},
	} {
		got := c.status.Warning()
		for _, want := range c.says {
			if !strings.Contains(got, want) {
				t.Errorf("%s: %q does not say %q", name, got, want)
			}
		}
		if c.says == nil && got != "" {
			t.Errorf("%s: %q", name, got)
		}
	}
}
