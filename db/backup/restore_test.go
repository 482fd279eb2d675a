package backup

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/storage"
)

var (
	start   = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	testKey = []byte("a key of a cluster\n")
	wanted  = Selector{Cluster: "seatunnel", Schema: 3}
)

func TestEncryptedBackupContainsNoPlaintext(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), newStore(t)
	w.bytes = bytes.Repeat([]byte("password=hunter2 "), 1000)
	for _, key := range [][]byte{testKey, nil} {
		i, err := w.uploader(t, s, key).Now(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		data := read(t, s, i.Name)
		plain := bytes.Contains(data, []byte("hunter2"))
		if plain == (key != nil) {
			t.Errorf("key %q: the password can be read: %v", key, plain)
		}
	}
}

func TestUnusableBackupsAreRefused(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), newStore(t)
	i, _ := step(t, w.uploader(t, s, testKey))
	if _, err := w.uploader(t, s, nil).Now(t.Context()); err != nil { // a newer one without a key
		t.Fatal(err)
	}
	only := newStore(t)
	put(t, only, i.Name, read(t, s, i.Name))
	moved := newStore(t)
	put(t, moved, strings.Replace(i.Name, "seatunnel/", "other/", 1), read(t, s, i.Name))
	for name, c := range map[string]struct {
		store storage.Store
		key   []byte
		want  Selector
		err   error
		says  string
	}{
		"no key":            {only, nil, wanted, ErrKey, "seikan-cluster.key"},
		"another key":       {only, []byte("another"), wanted, ErrKey, "this node has key"},
		"not encrypted":     {s, testKey, wanted, ErrKey, "not encrypted"},
		"newer schema":      {only, testKey, Selector{Cluster: "seatunnel", Schema: 2}, ErrNewer, "schema 3"},
		"other cluster":     {moved, testKey, Selector{Cluster: "other"}, ErrOtherCluster, `"seatunnel"`},
		"none":              {only, testKey, Selector{Cluster: "nobody"}, ErrNoBackup, "nobody"},
		"none so early":     {only, testKey, Selector{Cluster: "seatunnel", AsOf: start.Add(-time.Second)}, ErrNoBackup, "the oldest of 1 is from 2026-03-01T12:00:00Z"},
		"no cluster's name": {only, testKey, Selector{Cluster: "../x"}, nil, "not a valid clusterName"},
	} {
		_, err := Newest(t.Context(), c.store, c.key, c.want)
		if err == nil || (c.err != nil && !errors.Is(err, c.err)) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if got, err := Newest(t.Context(), only, bytes.TrimSpace(testKey), wanted); err != nil || got.Name != i.Name {
		t.Errorf("the key without its line break: %v", err)
	}
}

func TestAsOfSelectsBackupByTime(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), newStore(t)
	u := w.uploader(t, s, nil)
	var all []Info
	for range 5 {
		i, _ := step(t, u)
		all = append(all, i)
		w.change()
		w.now = w.now.Add(time.Minute)
	}
	got, err := Newest(t.Context(), s, nil, Selector{Cluster: "seatunnel", AsOf: start.Add(150 * time.Second)})
	if err != nil || got.Name != all[2].Name {
		t.Errorf("found %s (%v)", got.Name, err)
	}
}

func TestListClusters(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), newStore(t)
	for _, name := range []string{"a", "a-b", "a0", "z/state/x.txt", "b/c/d.txt", "file"} {
		if strings.Contains(name, ".txt") || name == "file" {
			put(t, s, name, []byte("x"))
			continue
		}
		for range 3 {
			u := w.uploader(t, s, nil)
			u.Folder = name
			if _, err := u.Now(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
	if got, err := ListClusters(t.Context(), s); err != nil || !slices.Equal(got, []string{"a-b", "a", "a0"}) {
		t.Errorf("found %q (%v)", got, err)
	}
}

func TestDamagedBackupIsSkippedAndReported(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), newStore(t)
	u := w.uploader(t, s, nil)
	base, _ := step(t, u)
	before := bytes.Clone(w.bytes)
	w.bytes[0]++
	w.note()
	delta, _ := step(t, u)
	data := read(t, s, delta.Name)
	put(t, s, delta.Name, data[:len(data)-1])
	got, state := newest(t, s, nil)
	if got.Name != base.Name || !bytes.Equal(state, before) || len(got.Skipped) != 1 || !strings.Contains(got.Skipped[0].Error(), delta.Name) {
		t.Errorf("found %s, passed %v", got.Name, got.Skipped)
	}
	if err := s.Delete(t.Context(), base.Name); err != nil {
		t.Fatal(err)
	}
	put(t, s, delta.Name, data)
	if _, err := Newest(t.Context(), s, nil, wanted); !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), base.Name) {
		t.Errorf("a delta without its base: %v", err)
	}
	if i, _ := step(t, u); !i.Full() {
		t.Error("the next one stands on a base that is gone")
	}
}

func TestEveryFlippedOrMissingByteIsDetected(t *testing.T) {
	t.Parallel()
	for name, key := range map[string][]byte{"plain": nil, "encrypted": testKey} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, s := newWorld(1), blobs{}
			u := w.uploader(t, s, key)
			step(t, u)
			w.bytes[0]++
			w.note()
			i, _ := step(t, u)
			if i.Full() {
				t.Fatal("not a delta")
			}
			base := read(t, s, i.Base)
			for target, data := range map[string][]byte{i.Name: read(t, s, i.Name), i.Base: base} {
				broken := func(what string, bad []byte) {
					put(t, s, target, bad)
					bad2 := i
					if target == i.Name {
						bad2.Size = int64(len(bad))
					}
					if err := restore(t.Context(), s, bad2, key, io.Discard); err == nil ||
						(!errors.Is(err, ErrDamaged) && !errors.Is(err, ErrNewer) && !errors.Is(err, ErrKey)) {
						t.Fatalf("%s of %s: %v", what, target, err)
					}
				}
				for n := range data {
					bad := bytes.Clone(data)
					bad[n] ^= 1 << (n % 8)
					broken(fmt.Sprint("flip ", n), bad)
					broken(fmt.Sprint("cut ", n), data[:n])
				}
				broken("one more", append(bytes.Clone(data), 0))
				put(t, s, target, data)
			}
			if err := restore(t.Context(), s, i, key, io.Discard); err != nil {
				t.Fatal(err)
			}
		})
	}
}

func TestRestoreFileIsAtomic(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1), newStore(t)
	i, _ := step(t, w.uploader(t, s, nil))
	dir := memory(t)
	path := filepath.Join(dir, "state.db")
	data := read(t, s, i.Name)
	put(t, s, i.Name, append(bytes.Clone(data[:len(data)-1]), data[len(data)-1]^1))
	if err := RestoreFile(t.Context(), s, i, nil, path); !errors.Is(err, ErrDamaged) {
		t.Error(err)
	}
	if left, _ := os.ReadDir(dir); len(left) != 0 {
		t.Errorf("%v is left", left)
	}
	put(t, s, i.Name, data)
	if err := RestoreFile(t.Context(), s, i, nil, path); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, w.bytes) {
		t.Errorf("another file (%v)", err)
	}
	if err := RestoreFile(t.Context(), s, i, nil, path); err == nil {
		t.Error("a file was written over")
	}
	if left, _ := os.ReadDir(dir); len(left) != 1 {
		t.Errorf("%v is left", left)
	}
}
