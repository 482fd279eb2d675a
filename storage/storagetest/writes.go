package storagetest

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/sync/errgroup"

	"seikan/storage"
)

func whatIsPut(t *testing.T, s storage.Store) {
	if s.String() == "" {
		t.Error("the store has no name for messages")
	}
	for name, content := range map[string]string{
		"a": "hello", "empty": "", "deep/er/still/b": "\x00\xff\r\n", "c.bin": strings.Repeat("0123456789", 100_000),
	} {
		info := put(t, s, name, content)
		if info.Name != name || info.Size != int64(len(content)) {
			t.Errorf("put %s says %+v", name, info)
		}
		if got := get(t, s, name, 0, -1); got != content {
			t.Errorf("%s comes back with %d bytes, want %d", name, len(got), len(content))
		}
		stat, err := s.Stat(t.Context(), name)
		if err != nil || stat.Name != name || stat.Size != int64(len(content)) || stat.ModTime.IsZero() {
			t.Errorf("stat %s says %+v (%v)", name, stat, err)
		}
		page, err := s.List(t.Context(), name, "", 1)
		if err != nil || len(page.Objects) != 1 || page.Objects[0].Size != stat.Size || page.Objects[0].ModTime.IsZero() {
			t.Errorf("list of %s says %+v (%v)", name, page, err)
		}
	}
}

func putReplaces(t *testing.T, s storage.Store) {
	for _, content := range []string{"first, and long", "second", "", "third"} {
		put(t, s, "x/a", content)
		if got := get(t, s, "x/a", 0, -1); got != content {
			t.Errorf("got %q after putting %q", got, content)
		}
	}
	if got := names(t, s, "", 10); !slices.Equal(got, []string{"x/a"}) {
		t.Errorf("objects are %q", got)
	}
}

func oldOrNew(t *testing.T, s storage.Store) {
	versions := []string{strings.Repeat("a", 200_000), strings.Repeat("b", 100_000)}
	put(t, s, "x", versions[0])
	done := make(chan struct{})
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			for {
				select {
				case <-done:
					return
				default:
				}
				got, err := read(t.Context(), s, "x", 0, -1)
				if err != nil || (got != versions[0] && got != versions[1]) {
					t.Errorf("a reader saw %d bytes (%v), neither the old nor the new object", len(got), err)
					return
				}
			}
		})
	}
	for i := range 30 {
		put(t, s, "x", versions[i%2])
	}
	close(done)
	wg.Wait()
}

var errSource = errors.New("the source broke")

// broken returns n bytes and then an error.
func broken(n int) io.Reader {
	return io.MultiReader(strings.NewReader(strings.Repeat("n", n)), &failing{})
}

type failing struct{}

func (*failing) Read([]byte) (int, error) { return 0, errSource }

func failedWrite(t *testing.T, s storage.Store) {
	put(t, s, "old", "content")
	for _, n := range []int{0, 10, 3 << 20} {
		for _, name := range []string{"old", "new"} {
			_, err := s.Put(t.Context(), name, broken(n))
			want(t, fmt.Sprintf("put %s that fails after %d bytes", name, n), err, errSource)
		}
		if _, err := s.Create(t.Context(), "new", broken(n)); !errors.Is(err, storage.ErrNotSupported) {
			want(t, fmt.Sprintf("create that fails after %d bytes", n), err, errSource)
		}
		if got := get(t, s, "old", 0, -1); got != "content" {
			t.Errorf("after a failed put of %d bytes the object has %d", n, len(got))
		}
		if _, err := s.Stat(t.Context(), "new"); !errors.Is(err, storage.ErrNotExist) {
			t.Errorf("after a failed put of %d bytes there is something: %v", n, err)
		}
	}
	if got := names(t, s, "", 10); !slices.Equal(got, []string{"old"}) {
		t.Errorf("objects are %q", got)
	}
}

func createTaken(t *testing.T, s storage.Store) {
	info, err := create(t, s, "d/a", "first")
	if err != nil || info.Name != "d/a" || info.Size != 5 {
		t.Fatalf("create says %+v (%v)", info, err)
	}
	_, err = create(t, s, "d/a", "second")
	want(t, "create again", err, storage.ErrExist)
	if got := get(t, s, "d/a", 0, -1); got != "first" {
		t.Errorf("the object is %q", got)
	}
	put(t, s, "d/b", "put")
	_, err = create(t, s, "d/b", "second")
	want(t, "create after put", err, storage.ErrExist)
	if err := s.Delete(t.Context(), "d/a"); err != nil {
		t.Fatal(err)
	}
	if _, err = create(t, s, "d/a", "third"); err != nil {
		t.Errorf("create after delete: %v", err)
	}
	if got := names(t, s, "", 10); !slices.Equal(got, []string{"d/a", "d/b"}) {
		t.Errorf("objects are %q", got)
	}
}

func racingCreators(t *testing.T, s storage.Store) {
	if _, err := create(t, s, "probe", ""); err != nil {
		t.Fatal(err)
	}
	const writers = 8
	for round := range 10 {
		name := fmt.Sprint("race/", round)
		won := make([]bool, writers)
		var wg sync.WaitGroup
		for w := range writers {
			wg.Go(func() {
				_, err := s.Create(t.Context(), name, strings.NewReader(fmt.Sprint(w)))
				won[w] = err == nil
				if err != nil {
					want(t, "the loser", err, storage.ErrExist)
				}
			})
		}
		wg.Wait()
		winners := 0
		for w, yes := range won {
			if !yes {
				continue
			}
			winners++
			if got := get(t, s, name, 0, -1); got != fmt.Sprint(w) {
				t.Errorf("%d won, the object is of %s", w, got)
			}
		}
		if winners != 1 {
			t.Errorf("%d creators succeeded", winners)
		}
	}
}

// racingPuts writes the same name concurrently, in one request and in parts. The result must be one
// of the objects, complete, with nothing left of the others.
func racingPuts(t *testing.T, s storage.Store) {
	var contents []string
	for w, size := range []int{1000, 9 << 20, 2000, 9<<20 + 1} {
		contents = append(contents, strings.Repeat(string(rune('a'+w)), size))
	}
	for range 3 {
		var wg sync.WaitGroup
		for _, content := range contents {
			wg.Go(func() {
				if _, err := s.Put(t.Context(), "race", strings.NewReader(content)); err != nil {
					t.Errorf("put %d bytes: %v", len(content), err)
				}
			})
		}
		wg.Wait()
		if got := get(t, s, "race", 0, -1); !slices.Contains(contents, got) {
			t.Errorf("the object has %d bytes and begins with %.10q: it is of none of the writers", len(got), got)
		}
		if got := names(t, s, "", 10); !slices.Equal(got, []string{"race"}) {
			t.Errorf("objects are %q", got)
		}
	}
}

func bigObject(t *testing.T, s storage.Store, size int64) {
	sum := sha256.New()
	info, err := s.Put(t.Context(), "big", io.TeeReader(io.LimitReader(&noise{}, size), sum))
	if err != nil || info.Size != size {
		t.Fatalf("put says %+v (%v), want %d bytes", info, err, size)
	}
	r, err := s.Get(t.Context(), "big", 0, -1)
	if err != nil {
		t.Fatal(err)
	}
	got := sha256.New()
	n, err := io.Copy(got, r)
	if err := errors.Join(err, r.Close()); err != nil || n != size || !bytes.Equal(got.Sum(nil), sum.Sum(nil)) {
		t.Errorf("%d bytes came back (%v), or others than %d", n, err, size)
	}
	var tail [1000]byte
	_, _ = (&noise{at: uint32(size - 1000)}).Read(tail[:])
	if got := get(t, s, "big", size-1000, 2000); got != string(tail[:]) {
		t.Error("the end of the object is another one")
	}
}

// noise is a stream of bytes that depends on the position alone.
type noise struct{ at uint32 }

func (n *noise) Read(p []byte) (int, error) {
	for i := range p {
		n.at++
		p[i] = byte(n.at * 2654435761 >> 24)
	}
	return len(p), nil
}

func manyWriters(t *testing.T, s storage.Store) {
	const writers, each = 6, 15
	g, ctx := errgroup.WithContext(t.Context())
	for w := range writers {
		g.Go(func() error {
			for i := range each {
				name := fmt.Sprintf("dir%d/%d-%d", i%3, w, i)
				if _, err := s.Put(ctx, name, strings.NewReader(name)); err != nil {
					return err
				}
				gone := fmt.Sprintf("gone%d/%d", i%3, w) // folders come and go meanwhile
				if _, err := s.Put(ctx, gone, strings.NewReader("x")); err != nil {
					return err
				}
				if err := s.Delete(ctx, gone); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		t.Fatal(err)
	}
	got := names(t, s, "", 17)
	if len(got) != writers*each {
		t.Errorf("%d objects, want %d", len(got), writers*each)
	}
	for _, name := range got {
		if content := get(t, s, name, 0, -1); content != name {
			t.Errorf("%s holds %q", name, content)
		}
	}
}
