package backup

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"seikan/storage"
)

// However long backups take, half of the time is left to other work, and a warning explains why
// they lag behind.
func TestBackupsUseAtMostHalfOfTheTime(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		copying, storing time.Duration
		most             int // backups in an hour
		says             []string
	}{
		"fast":         {copying: 500 * time.Millisecond, storing: 100 * time.Millisecond, most: 720},
		"a large copy": {copying: 15 * time.Second, storing: time.Second, most: 113, says: []string{"every 10 s", "16s", "48s behind", "15s to copy", "history-job-expire-minutes"}},
		"slow storage": {copying: time.Second, storing: 14 * time.Second, most: 120, says: []string{"14s to upload", "map-store"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(1)
				u := w.uploader(t, slowBlobs{blobs{}, c.storing}, nil)
				u.Clock = time.Now
				var log strings.Builder
				u.Log = slog.New(slog.NewTextHandler(&log, nil))
				var working time.Duration
				u.Version = func(context.Context) (int64, error) {
					w.bytes[0]++
					w.version++
					return w.version, nil
				}
				u.Source = func(out io.Writer) error {
					time.Sleep(c.copying)
					working += c.copying + c.storing
					_, err := out.Write(w.bytes)
					return err
				}
				ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
				defer cancel()
				if err := u.Run(ctx); !errors.Is(err, context.DeadlineExceeded) {
					t.Fatal(err)
				}
				made := int(u.Status().Backups)
				if made > c.most+1 || made < c.most-1 || working > 31*time.Minute {
					t.Errorf("%d backups, expected %d, which took %v of an hour", made, c.most, working)
				}
				late := u.LagWarning()
				if (late == "") != (c.says == nil) || (c.says != nil) != strings.Contains(log.String(), "level=WARN") {
					t.Errorf("people are told %q, and the log says %s", late, log.String())
				}
				for _, want := range c.says {
					if !strings.Contains(late, want) {
						t.Errorf("%q does not say %q", late, want)
					}
				}
			})
		})
	}
}

// After the storage was hanging, the next backup follows soon, however long the last attempt took.
func TestBackupFollowsSoonAfterOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1)
		w.bytes = make([]byte, 1<<10)
		s := &hangingBlobs{blobs: blobs{}, until: time.Now().Add(6 * time.Minute)}
		u := w.uploader(t, s, nil)
		u.Clock = time.Now
		ctx, cancel := context.WithDeadline(t.Context(), s.until.Add(2*time.Minute))
		defer cancel()
		if err := u.Run(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatal(err)
		}
		if u.Status().Backups == 0 {
			t.Error("two minutes after the storage is back the state is not backed up")
		}
	})
}

// hangingBlobs does not respond to writes until a time.
type hangingBlobs struct {
	blobs
	until time.Time
}

func (s *hangingBlobs) Put(ctx context.Context, name string, r io.Reader) (storage.Info, error) {
	if time.Now().Before(s.until) {
		<-ctx.Done()
		return storage.Info{}, ctx.Err()
	}
	return s.blobs.Put(ctx, name, r)
}

// slowBlobs is slow to store.
type slowBlobs struct {
	blobs
	put time.Duration
}

func (s slowBlobs) Put(ctx context.Context, name string, r io.Reader) (storage.Info, error) {
	select {
	case <-ctx.Done():
		return storage.Info{}, ctx.Err()
	case <-time.After(s.put):
		return s.blobs.Put(ctx, name, r)
	}
}

// A hanging storage times out, but a slow one has time for a large state.
func TestBackupTimeoutDependsOnSize(t *testing.T) {
	t.Parallel()
	for size, good := range map[int]bool{pageSize: false, 30 << 20: true} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(1)
			w.bytes = make([]byte, size)
			u := w.uploader(t, slowBlobs{blobs{}, 5*time.Minute + 20*time.Second}, nil)
			u.Clock = time.Now
			if _, err := u.Now(t.Context()); (err == nil) != good || (!good && !errors.Is(err, errSlow)) {
				t.Errorf("%d bytes: %v", size, err)
			}
		})
	}
}

// The size of a backup is proportional to the changes: in the long run, full backups do not take
// more space than those with a base.
func TestBackupSizeIsProportionalToChanges(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), blobs{}
	w.bytes = make([]byte, 400*pageSize)
	for n := range w.bytes { // does not compress
		w.bytes[n] = byte(w.rng.Uint32())
	}
	u := w.uploader(t, s, nil)
	var full, all int64
	const looks, pages = 100, 4
	for range looks {
		i, err := u.Now(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		all += i.Size
		if i.Full() {
			full += i.Size
		}
		for range pages {
			w.bytes[w.rng.IntN(len(w.bytes))] ^= 1
		}
		w.version++
	}
	// With n deltas per base, a backup takes size/n + pages*n/2, at best sqrt(2*size*pages).
	if best := int64(57 * pageSize * looks); all > best*5/4 {
		t.Errorf("%d looks stored %d KiB, at best %d KiB", looks, all>>10, best>>10)
	}
	if part := float64(full) / float64(all); part < 0.35 || part > 0.65 {
		t.Errorf("%.0f %% of it stands alone", 100*part)
	}
}

// A copy ends early when its context ends.
func TestCopyEndsWithContext(t *testing.T) {
	t.Parallel()
	w := newWorld(1)
	u := w.uploader(t, blobs{}, nil)
	ctx, cancel := context.WithCancel(t.Context())
	u.Source = func(out io.Writer) error {
		if _, err := out.Write(w.bytes); err != nil {
			return err
		}
		cancel()
		_, err := out.Write(w.bytes)
		return err
	}
	if _, _, err := u.Step(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("it keeps running: %v", err)
	}
}

// If too much has changed for a delta, the state is copied again for a full backup.
func TestLargeDeltaBecomesFullBackup(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), blobs{}
	u := w.uploader(t, s, nil)
	step(t, u)
	copies := 0
	source := u.Source
	u.Source = func(out io.Writer) error {
		copies++
		return source(out)
	}
	for n := range w.bytes {
		w.bytes[n]++
	}
	w.note()
	if i, _ := step(t, u); !i.Full() || copies != 2 {
		t.Errorf("%d copies, and %+v", copies, i)
	}
	if got, data := newest(t, s, nil); got.Seq != 2 || string(data) != string(w.bytes) {
		t.Error("it does not give the state back")
	}
}
