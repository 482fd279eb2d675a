package delimited_test

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"seikan/engine/format/csv"
	"seikan/engine/format/delimited"
	"seikan/engine/format/formattest"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// TestPiecesOfFilesWithFewQuotesHaveTheSameRows cuts texts that are much longer than a row may be, with quotes that are far from
// each other, missing or escaped.
func TestPiecesOfFilesWithFewQuotesHaveTheSameRows(t *testing.T) {
	t.Parallel()
	const maxRow = 100
	r := rand.New(rand.NewPCG(1, 2))
	schema := formattest.Schema(t, "a string", "b string")
	for _, options := range []string{"", `escape_char = "\\"`, `field_delimiter = ";|"`} {
		reading := formattest.Reading(t, csv.Format{}, "csv_use_header_line = false\n"+options, schema)
		delimited.SetMaxRow(reading, maxRow)
		cuts := 0
		for range 500 {
			text := sparse(r, 200+r.IntN(1000))
			f := formattest.File("f", text)
			want, wrong, err := read(reading, f, plugin.Range{To: -1})
			if err != nil { // a row is longer than maxRow
				continue
			}
			pieces, err := reading.Cut(t.Context(), f, int64(10+r.IntN(600)))
			if err != nil {
				t.Fatal(err)
			}
			cuts += len(pieces) - 1
			got, rejected, err := read(reading, f, pieces...)
			if err != nil || !slices.Equal(got, want) || rejected != wrong {
				n := 0
				for n < min(len(got), len(want)) && got[n] == want[n] {
					n++
				}
				t.Fatalf("%s: %q in pieces %v: %v, %d rejected, not %d; after %d equal rows:\ngot  %.3q\nwant %.3q", options, text, pieces, err, rejected, wrong, n, got[n:], want[n:])
			}
		}
		if cuts < 500 {
			t.Errorf("%s: only %d cuts", options, cuts)
		}
	}
}

// remote is a file on a server, which counts the bytes that are read from places in it.
type remote struct {
	plugin.File
	plugin.ReaderAtCloser
	bytes int
}

func (r *remote) Remote() bool { return true }

func (r *remote) OpenAt(ctx context.Context) (_ plugin.ReaderAtCloser, err error) {
	r.ReaderAtCloser, err = r.File.OpenAt(ctx)
	return r, err
}

func (r *remote) ReadAt(p []byte, at int64) (int, error) {
	n, err := r.ReaderAtCloser.ReadAt(p, at)
	r.bytes += n
	return n, err
}

func TestARemoteFileWithoutQuotesIsCutOnceForEachReader(t *testing.T) {
	t.Parallel()
	const readers, rows = 3, 4 << 20
	text := bytes.Repeat([]byte("some,more text\n"), rows)
	reading := formattest.Reading(t, csv.Format{}, "csv_use_header_line = false", formattest.Schema(t, "a string", "b string"))
	delimited.SetMaxRow(reading, 2<<20)
	f := &remote{File: formattest.File("f", text)}
	pieces, err := reading.Cut(t.Context(), f, int64(len(text)/readers/plugin.PiecesPerTask))
	if err != nil || len(pieces) != readers || f.bytes > len(text)/8 {
		t.Errorf("%d pieces, read %d of %d bytes, %v", len(pieces), f.bytes, len(text), err)
	}
}

// sparse returns lines with a quote here and there.
func sparse(r *rand.Rand, size int) (text []byte) {
	parts := []string{`"`, `"`, `""`, `\"`, `,"`, `;|"`, `",`, "\"\n", "\n\"", `,"x`, `,"` + "x\ny" + `",`}
	for rate := 5 + r.IntN(150); len(text) < size; {
		switch n := r.IntN(rate); {
		case n == 0:
			text = append(text, parts[r.IntN(len(parts))]...)
		case n%5 == 0:
			text = append(text, '\n')
		case n%5 == 1:
			text = append(text, ',')
		default:
			text = append(text, 'a'+byte(n%26))
		}
	}
	return text
}

func read(r plugin.FileReading, f plugin.File, pieces ...plugin.Range) (rows []string, rejected int, err error) {
	task := plugin.Task{Dirty: func(context.Context, plugin.DirtyRow) error {
		rejected++
		return nil
	}}
	for _, p := range pieces {
		err = errors.Join(err, formattest.Read(context.Background(), task, r, f, p, record.Position{}, func(b *record.Batch) {
			for i := range b.Rows() {
				rows = append(rows, string(formattest.AppendRow(nil, b, i)))
			}
		}))
	}
	return rows, rejected, err
}
