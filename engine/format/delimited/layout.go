package delimited

import (
	"bytes"
	"context"
	"errors"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

const (
	headRows = 20       // rows to look at, before and after the end of the skipped ones
	headSize = 64 << 10 // bytes to read if only the start of a file is needed
)

// Head is the start of a file, after the rows that skip_header_row_number leaves out.
type Head struct {
	File    plugin.File
	Skipped [][]byte // the last rows that were left out
	Text    []byte   // begins with a row
	Last    bool     // nothing follows Text in the file
	Grows   bool     // see ErrShortHead
}

// ErrShortHead is what Source.Look returns to be called again with more text, if the Head grows.
var ErrShortHead = errors.New("the start of the file is too short")

// Layout says how to read the rows of a file.
type Layout struct {
	Scanner Scanner
	Rules   *Rules
	Fields  []int    // index of the field for each of Source.Cells, or -1 if the file does not have it
	Width   int      // number of fields in a row
	Header  []string // names of the fields, if the columns are read by name
	Unnamed []int    // fields that must be empty, because no column gets them
	Skip    int      // bytes of Head.Text before the first row of data
	Whole   bool     // the file cannot be cut
	// HasComments indicates that comments precede the header, so that such lines below it are comments too.
	HasComments bool
	Findings
	// End is called when a file, or its first piece, is read. It may add Notes and Differences, or return an error about
	// all rows. It may be nil.
	End func(f plugin.File) error
}

// byPosition returns the layout of files that have the cells in order.
func (s *Source) byPosition() *Layout {
	l := &Layout{Scanner: s.Scanner, Rules: &s.Rules, Width: len(s.Cells)}
	for i := range s.Cells {
		l.Fields = append(l.Fields, i)
	}
	return l
}

// layout looks at the start of a file, which in must not have left, and moves in to the first row of data.
func (s *Source) layout(ctx context.Context, f plugin.File, in *input) (*Layout, error) {
	in.findLineEnds()
	head := Head{File: f}
	if err := s.checkEnd(in.data()); err != nil {
		return nil, retry.Permanent(advice.Errorf("%s: %w", advice.Place(f.Name()), err))
	}
	skipped, err := s.skipHeader(ctx, in)
	if err != nil {
		return nil, err
	}
	if len(in.data()) < headSize && !in.eof {
		if err := in.fill(); err != nil {
			return nil, advice.Errorf("reading %s: %w", advice.Place(f.Name()), err)
		}
	}

	l := s.byPosition()
	look := s.Look
	if s.Fields != nil {
		look = s.Fields.look
	}
	for look != nil {
		head.Skipped = skipped
		head.Text = in.data()
		head.Last = in.eof
		head.Grows = !in.eof && !in.full()
		err := look(ctx, head, l)
		if err == nil {
			break
		}
		if err != ErrShortHead {
			return nil, retry.Permanent(plugin.Mismatch(advice.Errorf("%s: %w", advice.Place(f.Name()), err)))
		}
		if err := in.fill(); err != nil {
			return nil, advice.Errorf("reading %s: %w", advice.Place(f.Name()), err)
		}
	}
	in.consumeRows(l.Skip)
	l.Whole = l.Whole || in.charset.recodes() || in.returns
	return l, nil
}

// skipHeader skips the first s.Header rows, where empty lines count, and returns the last of them.
func (s *Source) skipHeader(ctx context.Context, in *input) ([][]byte, error) {
	var last [][]byte
	scanner := s.Scanner
	if splitter, ok := scanner.(Splitter); ok {
		scanner = splitter.AnyWidth()
	}
	g := newGrid(1)
	for rows := s.Header; rows > 0; {
		g.reset()
		g.Max = int(min(rows, gridRows))
		n := scanner.Scan(in.data(), in.eof, g)
		for _, span := range g.Spans[max(0, g.Rows-headRows):g.Rows] {
			last = append(last, bytes.Clone(in.data()[span.From:span.From+span.N]))
		}
		last = last[max(0, len(last)-headRows):]
		rows -= int64(g.Rows)
		in.consumeRows(n)
		if n > 0 {
			continue
		}
		if in.eof || in.full() {
			break
		}
		if err := errors.Join(ctx.Err(), in.fill()); err != nil {
			return nil, err
		}
	}
	return last, nil
}

// start returns the layout of a file and the offset of its first row of data.
func (s *Source) start(ctx context.Context, f plugin.File) (l *Layout, in *input, err error) {
	if in, err = s.input(ctx, f, -1, headSize); err != nil {
		return nil, nil, err
	}
	l, err = s.layout(ctx, f, in)
	return l, in, errors.Join(err, in.close.Close())
}

// rows returns the first rows of the text.
func (h *Head) rows(s Splitter) [][]byte {
	g := newGrid(1)
	g.Max = headRows
	s.AnyWidth().Scan(h.Text, h.Last, g)
	rows := make([][]byte, g.Rows)
	for i, span := range g.Spans[:g.Rows] {
		rows[i] = h.Text[span.From : span.From+span.N]
	}
	return rows
}

// skip returns the length of the first rows of the text.
func (h *Head) skip(s Splitter, rows int) int {
	if rows == 0 {
		return 0
	}
	g := newGrid(1)
	g.Max = rows
	return s.AnyWidth().Scan(h.Text, h.Last, g)
}
