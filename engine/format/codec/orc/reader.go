// Package orc reads and writes Apache ORC files (specification version 1) as Arrow batches.
package orc

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
)

// Reader reads one file. It is not safe for concurrent use.
type Reader struct {
	file     io.ReaderAt
	codec    *decompressor
	stripes  []Stripe
	root     *node
	calendar Calendar
	assumed  bool // the file does not tell its calendar
	// decimal64 says that decimals of up to 18 digits are stored as integers.
	decimal64 bool
	truncated bool
	shifted   bool // a day has been converted from the Julian calendar

	stripeStatistics func() []field // reads them at the first call
}

// maxTail limits the size of footers, because a damaged file may claim any size.
const maxTail = 256 << 20

// magic marks ORC files.
const magic = "ORC"

// NewReader reads the footer of a file of size bytes.
func NewReader(file io.ReaderAt, size int64) (*Reader, error) {
	if size < 4 {
		return nil, fmt.Errorf("it is not an ORC file: %d bytes are too few", size)
	}
	tail := make([]byte, min(size, 16<<10))
	if err := readAt(file, tail, size-int64(len(tail))); err != nil {
		return nil, err
	}
	n := int(tail[len(tail)-1])
	if n+1 > len(tail) {
		return nil, errors.New("it is not an ORC file: the postscript is missing")
	}
	ps, err := parsePostscript(tail[len(tail)-1-n : len(tail)-1])
	if ps.magic != magic {
		// Hive 0.11 only wrote the magic number at the start.
		head := make([]byte, len(magic))
		if err := readAt(file, head, 0); err != nil {
			return nil, err
		}
		if string(head) != magic {
			return nil, errors.New("it is not an ORC file: the magic number ORC is missing")
		}
	}
	if err != nil {
		return nil, fmt.Errorf("the file is damaged or truncated: reading the postscript: %w", err)
	}
	end := uint64(size) - uint64(n) - 1
	if ps.footer > end || ps.footer > maxTail {
		return nil, fmt.Errorf("the file is damaged: it claims a footer of %d bytes", ps.footer)
	}
	r := &Reader{file: file, decimal64: slices.Equal(ps.format, unfinished)}
	if r.codec, err = newDecompressor(ps.codec, ps.block); err != nil {
		return nil, err
	}
	msg, err := r.section(int64(end-ps.footer), int64(end))
	if err != nil {
		return nil, fmt.Errorf("reading the footer: %w", err)
	}
	foot, err := parseFooter(msg)
	if err != nil {
		return nil, fmt.Errorf("reading the footer: %w", err)
	}
	for i, s := range foot.stripes {
		if s.Rows < 0 || s.offset > end || s.index > end-s.offset || s.data > end-s.offset-s.index || s.footer > end-s.offset-s.index-s.data || s.footer > maxTail {
			return nil, fmt.Errorf("the file is damaged: stripe %d lies outside it", i)
		}
	}
	r.stripes = foot.stripes
	r.stripeStatistics = sync.OnceValue(func() []field { return r.readStripeStatistics(ps, end-ps.footer) })
	if foot.julian() {
		r.calendar, r.assumed = Julian, foot.calendar == calendarUnknown
	}
	for _, id := range foot.encrypted {
		if id < uint64(len(foot.types)) {
			foot.types[id].encrypted = true
		}
	}
	r.root, err = newTree(foot.types)
	return r, err
}

// section reads and decompresses a whole part of the file.
func (r *Reader) section(from, to int64) ([]byte, error) {
	s := &stream{file: r.file, at: from, end: to, codec: r.codec}
	var out []byte
	for s.at < s.end {
		if err := s.fill(); err != nil {
			return nil, err
		}
		out = append(out, s.buf...)
		if len(out) > maxTail {
			return nil, errors.New("it is too large")
		}
	}
	return out, nil
}

// Stripes returns the stripes of the file.
func (r *Reader) Stripes() []Stripe { return r.stripes }

// Fields returns the top-level columns with the Arrow types they are read as. Timestamps are in microseconds.
func (r *Reader) Fields() []arrow.Field {
	out := make([]arrow.Field, len(r.root.children))
	for i, c := range r.root.children {
		out[i] = arrow.Field{Name: c.name, Type: c.arrow(false), Nullable: true}
	}
	return out
}

// Supported returns why top-level column i cannot be read, or nil.
func (r *Reader) Supported(i int) error { return r.root.children[i].supported() }

// Mark returns the type that Spark or Iceberg has declared for top-level column i, if it is read as an integer or as bytes.
func (r *Reader) Mark(i int) string { return r.root.children[i].mark }

// Truncated reports whether a timestamp with nanoseconds has been read in microseconds.
func (r *Reader) Truncated() bool { return r.truncated }

// Column selects a top-level column.
type Column struct {
	Index int
	Nanos bool // timestamps in nanoseconds
}

// Rows reads the rows of one stripe.
type Rows struct {
	columns []decoder
	names   []string
	rows    int64
	left    int64
}

// Open opens a stripe for reading.
func (r *Reader) Open(stripe int, columns []Column) (*Rows, error) {
	s := r.stripes[stripe]
	foot := int64(s.offset + s.index + s.data)
	msg, err := r.section(foot, foot+int64(s.footer))
	if err != nil {
		return nil, fmt.Errorf("reading the footer of stripe %d: %w", stripe, err)
	}
	sf, err := parseStripeFooter(msg)
	if err != nil {
		return nil, fmt.Errorf("reading the footer of stripe %d: %w", stripe, err)
	}
	zone := time.UTC
	if sf.zone != "" {
		if zone, err = time.LoadLocation(sf.zone); err != nil {
			return nil, fmt.Errorf("stripe %d was written in time zone %q, which this machine does not know: %w", stripe, sf.zone, err)
		}
	}
	open := &opener{reader: r, encodings: sf.encodings, zone: zone, streams: map[streamKey]*stream{}}
	at := s.offset
	for _, sec := range sf.sections {
		if sec.length > uint64(foot)-at {
			return nil, fmt.Errorf("the file is damaged: a stream lies outside stripe %d", stripe)
		}
		if sec.kind <= secondary {
			open.streams[streamKey{sec.column, sec.kind}] = &stream{file: r.file, at: int64(at), end: int64(at + sec.length), codec: r.codec}
		}
		at += sec.length
	}
	out := &Rows{rows: s.Rows, left: s.Rows}
	for _, c := range columns {
		open.nanos = c.Nanos
		d, err := open.decoder(r.root.children[c.Index])
		if err != nil {
			return nil, fmt.Errorf("column %q, stripe %d: %w", r.root.children[c.Index].name, stripe, err)
		}
		out.columns = append(out.columns, d)
		out.names = append(out.names, r.root.children[c.Index].name)
	}
	return out, nil
}

// Next returns an array with the next n rows for each column. The caller releases them. The stripe must have at least
// n more rows.
func (r *Rows) Next(ctx context.Context, n int64) ([]arrow.Array, error) {
	out := make([]arrow.Array, 0, len(r.columns))
	for i, c := range r.columns {
		a, err := c.read(int(n), nil)
		if err == nil {
			err = ctx.Err()
		}
		if err != nil {
			for _, o := range out {
				o.Release()
			}
			return nil, fmt.Errorf("column %q, rows from %d of the stripe on: %w", r.names[i], r.rows-r.left+1, err)
		}
		out = append(out, a)
	}
	r.left -= n
	return out, nil
}

// Skip skips the next n rows.
func (r *Rows) Skip(ctx context.Context, n int64) error {
	for n > 0 {
		step := min(n, 4096)
		arrays, err := r.Next(ctx, step)
		if err != nil {
			return err
		}
		for _, a := range arrays {
			a.Release()
		}
		n -= step
	}
	return nil
}

// Close does nothing, because a stripe only uses memory.
func (r *Rows) Close() {}

// Type returns the Arrow type that a column is read as.
func (r *Reader) Type(c Column) arrow.DataType { return r.root.children[c.Index].arrow(c.Nanos) }
