//go:build files

package objects

import (
	"bytes"
	"context"
	"io"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/engine/plugin"
	"seikan/storage/transfer"
)

const largeSize = 48 << 20

// counted counts what is requested of objects.
type counted struct {
	transfer.Scanner
	requests, bytes atomic.Int64
}

func (c *counted) Get(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	c.requests.Add(1)
	c.bytes.Add(max(0, min(length, largeSize-offset)))
	return c.Scanner.Get(ctx, name, offset, length)
}

// TestLittleIsReadForNothing reads parts of an object as the formats do.
func TestLittleIsReadForNothing(t *testing.T) {
	t.Parallel()
	server := minio(t)
	sys := New(server, "minio", strings.NewReplacer(), nil)
	name := folder(t, sys) + "/large"
	h, err := sys.Create(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	for i := range largeSize >> 20 {
		if _, err := h.Write(bytes.Repeat([]byte{byte(i)}, 1<<20)); err != nil {
			t.Fatal(err)
		}
	}
	if err := h.Close(); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name            string
		places          int   // read at the same time
		from, to        int64 // of the first place; the others follow
		step            int
		requests, bytes int64 // at most
	}{
		{"a piece of a text file", 1, 8 << 20, 16 << 20, 1 << 20, 40, 13 << 20},
		{"a piece whose end is known", 1, 0, 40 << 20, 1 << 20, 70, 40 << 20},
		{"a whole file", 1, 0, largeSize, 1 << 20, 70, largeSize},
		{"columns", 20, 1 << 20, 3 << 20, 100 << 10, 25 * 20, 20 * 3 << 20},
		{"columns that are announced", 20, 1 << 20, 3 << 20, 128 << 10, 3 * 20, 20 * 2 << 20},
		{"short columns that are announced", 4, 1 << 20, 3 << 20, 128 << 10, 2, 4 * 2 << 20},
		{"short reads", 40, 5 << 20, 5<<20 + 1000, 1000, 40, 40 * smallestRange},
	} {
		bucket := &counted{Scanner: server}
		f, err := New(bucket, "minio", strings.NewReplacer(), nil).OpenAt(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}
		if strings.HasSuffix(c.name, "is known") {
			plugin.PrefetchUntil(f, c.to)
		}
		if strings.HasSuffix(c.name, "are announced") {
			var columns []plugin.Range
			for place := range int64(c.places) {
				columns = append(columns, plugin.Range{From: c.from + place*(2<<20), To: c.to + place*(2<<20)})
			}
			plugin.Prefetch(f, columns)
		}
		p := make([]byte, c.step)
		for at := c.from; at < c.to; at += int64(c.step) {
			for place := range int64(c.places) {
				off := at + place*(2<<20)
				if n, err := f.ReadAt(p, off); (n < c.step && err != io.EOF) || (n > 0 && p[0] != byte(off>>20)) {
					t.Fatalf("%s, %d: %d, %v", c.name, off, n, err)
				}
			}
		}
		if err := f.Close(); err != nil {
			t.Fatal(err)
		}
		if r, b := bucket.requests.Load(), bucket.bytes.Load(); r > c.requests || b > c.bytes {
			t.Errorf("%s: %d requests for %d KiB, expected at most %d for %d KiB", c.name, r, b>>10, c.requests, c.bytes>>10)
		} else {
			t.Logf("%s: %d requests for %d KiB", c.name, r, b>>10)
		}
	}
}
