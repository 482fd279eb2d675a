package delimited

import (
	"bytes"
	"context"
	"errors"
	"hash/crc32"
	"io"
	"reflect"
	"slices"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// Growth says how to read what a file has gained. The zero value means that the new bytes change earlier rows: they may close a quote,
// or show another header.
type Growth struct {
	Continues bool  // the rows before From are as they were
	From      int64 // a plugin.Range.From
	Completes bool  // the row at From was the last one, and had no end
}

// NewRows finds the rows that a file has gained. before must be its earlier bytes, with which now begins.
// known is 0, or an earlier Growth.From of the file, which spares reading the rows before it.
func (s *Source) NewRows(ctx context.Context, before, now plugin.File, known int64) (Growth, error) {
	old, err := s.measure(ctx, before, known, -1)
	switch {
	case err != nil:
		return Growth{}, unlessInvalid(err)
	case old.rows == 0 && known > 0:
		return s.NewRows(ctx, before, now, 0)
	case old.rows == 0:
		return Growth{Continues: true}, nil
	}
	same, err := s.measure(ctx, now, known, old.rows)
	if err != nil {
		return Growth{}, unlessInvalid(err)
	}
	isIntact := same.last == old.last && same.sum == old.sum
	hadNoEnd := old.last.To == old.next
	if same.rows != old.rows || same.last.From != old.last.From || !(isIntact || hadNoEnd) {
		return Growth{}, nil
	}
	if ok, err := s.sameLayout(ctx, before, now); !ok {
		return Growth{}, unlessInvalid(err)
	}
	if isIntact {
		return Growth{Continues: true, From: same.next}, nil
	}
	complete, err := s.measure(ctx, now, known, old.rows-1)
	if err != nil {
		return Growth{}, unlessInvalid(err)
	}
	return Growth{Continues: true, From: max(complete.next, known), Completes: true}, nil
}

// unlessInvalid returns nil for an error about the content of a file.
func unlessInvalid(err error) error {
	if retry.IsPermanent(err) {
		return nil
	}
	return err
}

// extent describes consecutive rows by offsets in the text.
type extent struct {
	rows int64
	last plugin.Range // of the last row, without what ends it
	sum  uint32       // CRC-32 of the last row, whose last character may have been incomplete
	next int64        // where reading continues
}

// measure scans a number of rows, even invalid ones, from an offset on. It scans all if most is negative.
func (s *Source) measure(ctx context.Context, f plugin.File, from, most int64) (e extent, err error) {
	r := &reader{source: s, file: f}
	if err := r.open(ctx, from, -1); err != nil {
		return e, err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	defer r.releaseRoom()
	r.builder = &builder{grid: newGrid(r.layout.Width)}
	for e.rows != most {
		r.grid.Max = gridRows
		if most >= 0 {
			r.grid.Max = int(min(most-e.rows, gridRows))
		}
		n, found, err := r.scan(ctx)
		if err != nil || !found {
			return e, err
		}
		if r.grid.Rows > 0 {
			span := r.grid.Spans[r.grid.Rows-1]
			e.rows += int64(r.grid.Rows)
			e.last.From = r.in.offset + int64(span.From)
			e.last.To = e.last.From + int64(span.N)
			e.sum = crc32.ChecksumIEEE(r.in.data()[span.From : span.From+span.N])
		}
		r.in.consumeRows(n)
		e.next = r.in.offset
	}
	return e, nil
}

// sameLayout reports whether two files have their first row at the same offset, and the same fields in each row.
func (s *Source) sameLayout(ctx context.Context, one, other plugin.File) (bool, error) {
	a, aText, err := s.start(ctx, one)
	if err != nil {
		return false, err
	}
	b, bText, err := s.start(ctx, other)
	if err != nil {
		return false, err
	}
	aLines, _ := a.Scanner.(*Lines)
	bLines, _ := b.Scanner.(*Lines)
	if aLines != nil && bLines != nil && aLines.Escape == 0 && bLines.Escape != 0 { // only the new rows show the escape
		if has, err := contains(ctx, one, bLines.Escape); err != nil || has {
			return false, err
		}
		aLines = new(*aLines)
		aLines.Escape = bLines.Escape
	}
	splitsAlike := reflect.DeepEqual(aLines, bLines) && slices.Equal(a.Fields, b.Fields)
	return splitsAlike && aText.offset == bText.offset && aText.charset.recodes() == bText.charset.recodes(), nil
}

// contains reports whether a file has a byte.
func contains(ctx context.Context, f plugin.File, b byte) (_ bool, err error) {
	r, err := f.Open(ctx)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	buffer := make([]byte, 64<<10)
	for ctx.Err() == nil {
		n, err := r.Read(buffer)
		if has := bytes.IndexByte(buffer[:n], b) >= 0; has || err == io.EOF {
			return has, nil
		}
		if err != nil {
			return false, err
		}
	}
	return false, ctx.Err()
}
