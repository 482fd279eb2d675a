// Package parquet writes Arrow batches to Apache Parquet files (format version 2.11, data pages V1). It exists
// because arrow-go's writer needs several times the CPU time. This one encodes whole columns of a batch into reused
// buffers, and uses a dictionary only if it saves space.
package parquet

import (
	"fmt"
	"io"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/format/codec/blocks"
	"seikan/engine/format/codec/dictionary"
	"seikan/engine/record"
)

// Default number of rows, and of compressed bytes, at which a row group ends.
const (
	groupRows  = 1 << 20
	groupBytes = 32 << 20
)

// A batch is processed in parts of about this many rows or bytes, which limits the size of a page.
const (
	pieceRows  = 8192
	pieceBytes = 1 << 20
)

// Options control the format of a file.
type Options struct {
	Codec Codec
	// WriterZone, unless "", is the time zone in which Hive shows int96 timestamps. Otherwise Hive uses its own.
	WriterZone string
	// Message is the name of the root of the schema.
	Message string
	// TimestampsAsInt96 writes timestamps in Impala's int96 format, for old versions of Hive.
	TimestampsAsInt96 bool
	// Int96Columns are BYTES columns with 12 bytes per value to write as int96.
	Int96Columns []string
	// Contents stores a STRING column whose Content is UUID or JSON with that logical type.
	Contents bool
	// Fields, unless nil, has an entry for each column.
	Fields []Field
	// Fastest selects the lowest level of Zstd.
	Fastest bool
}

// Writer writes a file. After an error, all further calls return it, too.
type Writer struct {
	// GroupRows is the number of rows at which a row group ends. It may only be set before the first row.
	GroupRows int64

	zone     string
	out      io.Writer
	offset   int64
	codec    *compressor
	root     *node
	columns  []*column // leaves, in file order
	rows     int64     // in the file
	open     int64     // rows in the current row group
	buffered int64     // compressed bytes in the current row group
	groups   []rowGroup
	err      error

	limits limits
	header thrift
	body   []byte
	free   blocks.Free
}

var magic = []byte("PAR1")

// NewWriter returns a writer for rows of schema. It writes nothing before the first row group is full.
func NewWriter(out io.Writer, schema *record.Schema, opts Options) (*Writer, error) {
	root, err := tree(schema, opts)
	if err != nil {
		return nil, err
	}
	codec, err := newCompressor(opts.Codec, opts.Fastest)
	if err != nil {
		return nil, err
	}
	w := &Writer{zone: opts.WriterZone, GroupRows: groupRows, out: out, codec: codec, root: root}
	w.collect(root, &scratch{}, nil, 0, 0)
	w.limits = share(max(1, len(w.columns)))
	for _, c := range w.columns {
		c.begin()
	}
	return w, nil
}

// Check returns why a file cannot have rows of schema, or nil.
func Check(schema *record.Schema, opts Options) error {
	_, err := tree(schema, opts)
	return err
}

func tree(schema *record.Schema, opts Options) (*node, error) {
	root := group(opts.Message, required, convNone, nil)
	for i, c := range schema.Columns {
		n, err := build(c.Name, c.Type, opts.TimestampsAsInt96)
		if err != nil {
			return nil, fmt.Errorf("column %q: %w", c.Name, err)
		}
		if slices.Contains(opts.Int96Columns, c.Name) {
			if c.Type.Kind != record.Bytes {
				return nil, fmt.Errorf("column %q is %s; only BYTES columns can be written as int96", c.Name, c.Type)
			}
			n.physical, n.width = int96s, 12
		}
		if opts.Contents && c.Type.Kind == record.String {
			n.setContent(c.Content)
		}
		if opts.Fields != nil {
			n.annotate(opts.Fields[i])
		}
		root.children = append(root.children, n)
	}
	return root, nil
}

// collect creates a column for each leaf.
func (w *Writer) collect(n *node, memory *scratch, path []string, def, rep uint8) {
	for _, c := range n.children {
		d, r := def, rep
		if c.repetition != required {
			d++
		}
		if c.repetition == repeated {
			r++
		}
		p := append(slices.Clone(path), c.name)
		if len(c.children) > 0 {
			w.collect(c, memory, p, d, r)
			continue
		}
		c.column = &column{node: c, path: p, maxDef: d, maxRep: r, file: w, scratch: memory}
		w.columns = append(w.columns, c.column)
	}
}

// Write adds the rows of rec. Its columns must have the Arrow types of the schema.
func (w *Writer) Write(rec arrow.RecordBatch) error {
	if w.err != nil {
		return w.err
	}
	if int(rec.NumCols()) != len(w.root.children) {
		w.err = fmt.Errorf("the batch has %d columns, the file %d", rec.NumCols(), len(w.root.children))
		return w.err
	}
	if coded, ok := rec.(*dictionary.CodedRows); ok {
		var codes []dictionary.Codes
		rec, codes = coded.Borrow() // pages, dictionaries and bounds have copies of the values
		w.setCodes(rec, codes)
		defer w.clearCodes()
	}
	rows := rec.NumRows()
	piece := int64(pieceRows)
	if size := record.SizeOf(rec); size > 0 {
		piece = max(1, min(piece, rows*pieceBytes/size))
	}
	for from := int64(0); from < rows; from += piece {
		to := min(from+piece, rows)
		part := rec
		if to-from < rows {
			part = rec.NewSlice(from, to)
		}
		w.err = w.piece(part)
		if to-from < rows {
			part.Release()
		}
		if w.err != nil {
			return w.err
		}
	}
	return nil
}

// setCodes gives the flat columns their codes.
func (w *Writer) setCodes(rows arrow.RecordBatch, codes []dictionary.Codes) {
	for i, n := range w.root.children {
		values := rows.Column(i)
		complete := len(codes[i].Indexes) == values.Len()-values.NullN()
		if complete && n.column != nil {
			n.column.codes = codes[i]
		}
	}
}

func (w *Writer) clearCodes() {
	for _, c := range w.columns {
		c.codes = dictionary.Codes{}
	}
}

func (w *Writer) piece(rec arrow.RecordBatch) error {
	n := int(rec.NumRows())
	for i, c := range w.root.children {
		var err error
		if c.repetition == required && rec.Column(i).NullN() > 0 {
			err = fmt.Errorf("column %q is required, but has a null", c.name)
		} else if c.column != nil {
			err = c.column.addFlat(rec.Column(i))
		} else {
			err = c.shred(rec.Column(i), topLevel(n), 0)
		}
		if err != nil {
			return err
		}
	}
	w.open += int64(n)
	if w.open >= w.GroupRows || w.buffered >= groupBytes {
		return w.endGroup()
	}
	return nil
}

// Buffered estimates the memory that the current row group takes, in bytes.
func (w *Writer) Buffered() int64 {
	const perEntry = 16 // of a dictionary's hash table
	n := w.buffered
	for _, c := range w.columns {
		n += int64(cap(c.def) + cap(c.rep) + cap(c.plain) + cap(c.runs.data) + 4*cap(c.numbers) + 8*cap(c.deferred) + c.size() + perEntry*c.entries())
	}
	return n
}

// Flush ends the current row group and frees its memory.
func (w *Writer) Flush() error {
	if w.err == nil && w.open > 0 {
		w.err = w.endGroup()
	}
	w.free, w.body = nil, nil
	for _, c := range w.columns {
		*c = column{node: c.node, path: c.path, maxDef: c.maxDef, maxRep: c.maxRep, file: w, scratch: c.scratch}
		c.begin()
	}
	return w.err
}

// Close writes the last row group and the footer.
func (w *Writer) Close() error {
	if w.err == nil && w.open > 0 {
		w.err = w.endGroup()
	}
	if w.err != nil {
		return w.err
	}
	if w.err = w.start(); w.err == nil {
		w.err = w.write(w.footer())
	}
	return w.err
}

// start writes the magic number, once.
func (w *Writer) start() error {
	if w.offset > 0 {
		return nil
	}
	return w.write(magic)
}

func (w *Writer) write(p []byte) error {
	n, err := w.out.Write(p)
	w.offset += int64(n)
	return err
}

type counting struct{ w *Writer }

func (c counting) Write(p []byte) (int, error) {
	err := c.w.write(p)
	return len(p), err
}
