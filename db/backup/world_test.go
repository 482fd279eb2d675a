package backup

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"seikan/storage"
	"seikan/storage/local"
)

// memory returns a directory in memory, if possible: these tests do not test the disk.
func memory(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp("/dev/shm", "backup-test-")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

func newStore(t testing.TB) *local.Store {
	t.Helper()
	s, err := local.Open(filepath.Join(memory(t), "blobs"))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// world is a state that changes page by page, with the version of every consistent copy.
type world struct {
	rng     *rand.Rand
	bytes   []byte
	version int64
	now     time.Time
	copies  map[string]int64 // bytes -> version
}

func newWorld(seed uint64) *world {
	w := &world{rng: rand.New(rand.NewPCG(seed, 1)), now: start, copies: map[string]int64{}}
	w.bytes = make([]byte, 40*pageSize)
	w.note()
	return w
}

func (w *world) note() {
	w.version++
	w.copies[string(w.bytes)] = w.version
}

// change modifies some pages and sometimes the size.
func (w *world) change() {
	for range 1 + w.rng.IntN(3) {
		if len(w.bytes) > 0 {
			w.bytes[w.rng.IntN(len(w.bytes))] ^= byte(1 + w.rng.IntN(255))
		}
	}
	switch w.rng.IntN(8) {
	case 0:
		w.bytes = append(w.bytes, make([]byte, w.rng.IntN(3*pageSize))...)
	case 1:
		w.bytes = w.bytes[:len(w.bytes)-w.rng.IntN(min(len(w.bytes)+1, 2*pageSize))]
	case 2:
		for n := range w.bytes {
			w.bytes[n] = byte(w.rng.Uint32())
		}
	}
	w.note()
}

func (w *world) uploader(t testing.TB, s storage.Store, key []byte) *Uploader {
	return &Uploader{Store: s, Cluster: "seatunnel", ClusterID: "c1", Schema: 3, Key: key, Dir: memory(t),
		Log: slog.New(slog.DiscardHandler), Clock: func() time.Time { return w.now },
		Source: func(out io.Writer) error {
			_, err := out.Write(w.bytes)
			return err
		},
		Version: func(context.Context) (int64, error) { return w.version, nil }}
}

func step(t testing.TB, u *Uploader) (Info, bool) {
	t.Helper()
	i, made, err := u.Step(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return i, made
}

func newest(t testing.TB, s storage.Store, key []byte) (Info, []byte) {
	t.Helper()
	i, err := Newest(t.Context(), s, key, wanted)
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	if err := Restore(t.Context(), s, i, key, &b); err != nil {
		t.Fatal(err)
	}
	return i, b.Bytes()
}

func read(t testing.TB, s storage.Store, name string) []byte {
	t.Helper()
	r, err := s.Get(t.Context(), name, 0, -1)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	data, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func put(t testing.TB, s storage.Store, name string, data []byte) {
	t.Helper()
	if _, err := s.Put(t.Context(), name, bytes.NewReader(data)); err != nil {
		t.Fatal(err)
	}
}
