package backup

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/storage/faulty"
)

func TestDeltaAndBaseRestoreTheState(t *testing.T) {
	t.Parallel()
	for name, key := range map[string][]byte{"plain": nil, "encrypted": testKey} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, s := newWorld(1), newStore(t)
			u := w.uploader(t, s, key)
			first, made := step(t, u)
			if !made || !first.Full() || first.Seq != 1 {
				t.Fatalf("the first is %+v", first)
			}
			if _, made = step(t, u); made {
				t.Error("a state that has not changed was backed up again")
			}
			deltas := 0
			for n := range 150 {
				w.change()
				i, made := step(t, u)
				if !made || i.Seq != int64(n+2) {
					t.Fatalf("backup %d: made %v %+v", n, made, i)
				}
				if !i.Full() {
					deltas++
				}
				got, data := newest(t, s, key)
				if got.Name != i.Name || !bytes.Equal(data, w.bytes) || got.Version != w.version {
					t.Fatalf("backup %d does not give the state back", n)
				}
			}
			if deltas < 50 || deltas == 150 {
				t.Errorf("%d of 150 are deltas", deltas)
			}
		})
	}
}

func TestEveryHundredthBackupIsFull(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), blobs{}
	w.bytes = make([]byte, 200*pageSize) // larger than all these deltas
	for n := range w.bytes {
		w.bytes[n] = byte(w.rng.Uint32())
	}
	u := w.uploader(t, s, nil)
	var full []int
	for n := range 201 {
		w.bytes[0]++
		w.version++
		if i, _ := step(t, u); i.Full() {
			full = append(full, n)
		}
	}
	if !slices.Equal(full, []int{0, 100, 200}) {
		t.Errorf("those that stand alone are %v", full)
	}
}

// A leader that has been replaced without knowing it must not hide backups of the next one.
func TestOlderStateDoesNotBecomeTheNewest(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), newStore(t)
	old := w.uploader(t, s, nil)
	oldBytes, oldVersion := bytes.Clone(w.bytes), w.version
	old.Version = func(context.Context) (int64, error) { return oldVersion, nil }
	old.Source = func(out io.Writer) error {
		_, err := out.Write(oldBytes)
		return err
	}
	step(t, old)
	w.change()
	u := w.uploader(t, s, nil)
	i, _ := step(t, u)
	if _, _, err := old.Step(t.Context()); !errors.Is(err, ErrBehind) {
		t.Errorf("the old leader's step: %v", err)
	}
	// Even if it made one just before, the new leader makes another one, although nothing has changed.
	data := read(t, s, old.last.Name)
	late := i
	late.Seq++
	put(t, s, late.name("seatunnel"), data)
	if next, made := step(t, u); !made || next.Seq != i.Seq+2 {
		t.Errorf("the leader's own is not the newest again: %v %+v", made, next)
	}
	if got, state := newest(t, s, nil); got.Version != w.version || !bytes.Equal(state, w.bytes) {
		t.Error("an older state is restored")
	}
}

// Two clusters with the same configuration must not mix their backups.
func TestAnotherClusterInTheSameFolderIsRefused(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), newStore(t)
	mine, other := w.uploader(t, s, nil), w.uploader(t, s, nil)
	mine.Folder = "copied"
	other.Folder = "copied"
	other.Cluster = "another"
	other.ClusterID = "c2"
	step(t, mine)
	if _, _, err := other.Step(t.Context()); !errors.Is(err, ErrOtherCluster) || !strings.Contains(err.Error(), "clusterName") {
		t.Errorf("the other cluster's backup: %v", err)
	}
	if _, err := Newest(t.Context(), s, nil, Selector{Folder: "copied", Cluster: "another"}); !errors.Is(err, ErrOtherCluster) {
		t.Errorf("the other cluster's restore: %v", err)
	}
	if i, err := Newest(t.Context(), s, nil, Selector{Folder: "copied"}); err != nil || i.Cluster != "seatunnel" {
		t.Errorf("whoever does not mind whose it is: %+v, %v", i, err)
	}
}

// If a cluster was restored elsewhere while this one seemed lost, the new one keeps the newest
// backup.
func TestOldIncarnationStopsBackups(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), newStore(t)
	old := w.uploader(t, s, nil)
	step(t, old)
	next := w.uploader(t, s, nil)
	next.ClusterID = "c2"
	next.Restored = func(context.Context) (bool, error) { return true, nil }
	if _, made := step(t, next); !made {
		t.Fatal("the new incarnation makes no backup")
	}
	w.change()
	again := w.uploader(t, s, nil) // another leader of the old one
	for _, u := range []*Uploader{old, again} {
		if _, _, err := u.Step(t.Context()); !errors.Is(err, ErrBehind) || !strings.Contains(err.Error(), "c2") {
			t.Errorf("the old incarnation's backup: %v", err)
		}
	}
	if _, made := step(t, next); !made {
		t.Error("the new incarnation makes no more backups")
	}
}

// A cluster that was formed while the storage was not mounted must not hide the old backups later.
func TestNewClusterDoesNotReplaceOldBackups(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), newStore(t)
	past, _ := step(t, w.uploader(t, s, nil))
	empty := w.uploader(t, s, nil)
	empty.ClusterID = "c2"
	for _, damaged := range []bool{false, true} {
		if damaged {
			put(t, s, past.Name, []byte("x"))
		}
		if _, _, err := empty.Step(t.Context()); !errors.Is(err, ErrNotRestored) || !strings.Contains(err.Error(), past.Name) {
			t.Errorf("damaged %v: its backup: %v", damaged, err)
		}
	}
	if err := s.Delete(t.Context(), past.Name); err != nil {
		t.Fatal(err)
	}
	if _, made := step(t, empty); !made {
		t.Error("with the others moved away it makes no backup")
	}
}

func TestStateIsCopiedOnlyAfterAChangeOrMigration(t *testing.T) {
	t.Parallel()
	w := newWorld(1)
	u := w.uploader(t, newStore(t), nil)
	source := u.Source
	copies, migrated := 0, 3
	u.Source = func(out io.Writer) error {
		copies++
		return source(out)
	}
	u.Migrated = func(context.Context) (int, error) { return migrated, nil }
	for n, change := range []func(){func() {}, w.change, func() { migrated++ }} {
		before := copies
		change()
		if _, made := step(t, u); !made || copies == before {
			t.Fatalf("change %d was not backed up", n)
		}
		before = copies
		for range 2 * maxDeltas {
			w.now = w.now.Add(time.Hour)
			step(t, u)
		}
		if copies != before || u.Lag() != 0 {
			t.Errorf("idle after change %d: %d copies, lag %v", n, copies-before, u.Lag())
		}
	}
}

func TestLag(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), newStore(t)
	f := faulty.New(s, faulty.Options{Rates: map[faulty.Kind]int{faulty.Fail: 1000}})
	u := w.uploader(t, f, nil)
	u.since = w.now
	w.now = w.now.Add(3 * time.Second)
	if _, _, err := u.Step(t.Context()); err == nil || u.Lag() != 3*time.Second || u.Status().Failures != 1 {
		t.Errorf("age %v, %+v", u.Lag(), u.Status())
	}
	f.StopFaults()
	step(t, u)
	w.now = w.now.Add(4 * time.Second)
	if u.Lag() != 4*time.Second || u.Status().Failures != 0 {
		t.Errorf("age %v", u.Lag())
	}
	step(t, u) // nothing has changed, so the backup is up to date
	if u.Lag() != 0 || u.Status().Backups != 1 {
		t.Errorf("age %v, %+v", u.Lag(), u.Status())
	}
}

func TestRunMakesBackupsUntilStopped(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), newStore(t)
	u := w.uploader(t, s, nil)
	u.Every = time.Millisecond
	ctx, cancel := context.WithCancel(t.Context())
	var seen int64
	version := u.Version
	u.Version = func(ctx context.Context) (int64, error) {
		seen++
		if seen == 5 {
			cancel()
		}
		return version(ctx)
	}
	if err := u.Run(ctx); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	if i, _ := newest(t, s, nil); i.Seq != 1 {
		t.Errorf("%+v", i)
	}
}
