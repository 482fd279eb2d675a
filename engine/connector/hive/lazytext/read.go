package lazytext

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/compress"
	"seikan/engine/format/delimited"
	"seikan/engine/format/rowwise"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Reading reads the files of a table. As in Hive, missing fields at the end of a row are null. Extra fields reject the row.
type Reading struct {
	Dialect
	Columns []string // all columns of the files, in order
	// Report gets the values that Hive's rules for invalid texts make null or round. If it is nil, their rows are rejected.
	Report report.Reporter
}

var codecs = map[string]string{".gz": "gzip", ".bz2": "bzip2", ".deflate": "zlib", ".snappy": "snappy", ".lz4": "lz4", ".lzo": "lzo", ".zst": "zstd"}

// content decompresses a file by its extension, as Hadoop does. File sinks put that of the codec before .txt.
func content(f plugin.File) plugin.File {
	if codec, found := compress.Find(codecs[path.Ext(strings.TrimSuffix(f.Name(), ".txt"))]); found {
		return compress.File(f, codec)
	}
	return f
}

// Cut divides a file into ranges of bytes. A row belongs to the range in which it begins.
func (r Reading) Cut(ctx context.Context, f plugin.File, target int64) ([]plugin.Range, error) {
	at, err := content(f).OpenAt(ctx)
	if errors.Is(err, plugin.ErrNotSeekable) {
		return []plugin.Range{{To: -1}}, nil
	} else if err != nil {
		return nil, err
	}
	var pieces []plugin.Range
	var from int64
	for ; from+target < f.Size() && r.HeaderLines <= 1; from += target { // a second header line might begin in another range
		pieces = append(pieces, plugin.Range{From: from, To: from + target})
	}
	return append(pieces, plugin.Range{From: from, To: -1}), at.Close()
}

// Open reads the columns of schema, which are among Columns, from a range.
func (r Reading) Open(ctx context.Context, task plugin.Task, split plugin.Split, f plugin.File, piece plugin.Range, schema *record.Schema) (plugin.SplitReader, error) {
	if err := r.checkDepth(schema); err != nil {
		return nil, retry.Permanent(err)
	}
	l := &lines{Dialect: r.Dialect, file: f.Name(), end: piece.To, skip: r.HeaderLines, fields: make([][]byte, len(r.Columns))}
	for _, c := range schema.Columns {
		l.columns = append(l.columns, r.column(l, c))
	}
	if piece.From == 0 {
		in, err := content(f).Open(ctx)
		if err != nil {
			return nil, err
		}
		l.Closer, l.scanner = in, bufio.NewScanner(in)
	} else {
		in, err := f.OpenAt(ctx)
		if err != nil {
			return nil, err
		}
		l.next, l.skip = piece.From-1, 1 // the rest of a row of the previous range
		l.Closer = in
		l.scanner = bufio.NewScanner(io.NewSectionReader(in, l.next, f.Size()-l.next))
	}
	l.scanner.Buffer(make([]byte, min(f.Size()+1, 256<<10)), delimited.MaxRow)
	l.scanner.Split(l.split)
	return reporting{rowwise.New(task, split, f.Name(), schema, l), l.columns, r.Report}, nil
}

func (r Reading) column(l *lines, c record.Column) *column {
	out := &column{name: c.Name, field: slices.Index(r.Columns, c.Name)}
	p := parsing{Dialect: &l.Dialect}
	if r.Report != nil {
		p.lose = func(result outcome, text []byte) { l.losses = append(l.losses, loss{out, result, text}) }
	}
	out.parse = p.parser(c.Type, 1)
	return out
}

type column struct {
	name        string
	field       int
	parse       textvalue.Append
	differences [len(lossKinds)]report.Difference // of the current batch
}

// lines is the rowwise.Rows of a range.
type lines struct {
	Dialect
	io.Closer
	scanner          *bufio.Scanner
	start, next, end int64 // offsets of this row, of the next one, and of the end of the range
	skip             int
	file             string
	columns          []*column
	losses           []loss
	fields           [][]byte
}

// split ends a line at LF, CR or both, as Hadoop does.
func (l *lines) split(data []byte, atEOF bool) (advance int, line []byte, _ error) {
	line, _, ended := bytes.Cut(data, []byte{'\n'})
	advance = min(len(line)+1, len(data))
	if i := bytes.IndexByte(line, '\r'); i >= 0 {
		if i < len(line)-1 {
			advance, ended = i+1, true
		}
		line = line[:i]
	}
	if len(data) == 0 || (!ended && !atEOF) {
		return 0, nil, nil
	}
	l.start, l.next = l.next, l.next+int64(advance)
	if l.start == 0 {
		line = bytes.TrimPrefix(line, []byte("\ufeff"))
	}
	return advance, line, nil
}

func (l *lines) Next() error {
	for l.end < 0 || l.next < l.end {
		switch found, err := l.scanner.Scan(), l.scanner.Err(); { // after an error, Scan returns an incomplete line
		case errors.Is(err, bufio.ErrTooLong):
			return retry.Permanent(advice.Errorf("the next row is longer than %d MiB", delimited.MaxRow>>20))
		case err != nil:
			return err
		case !found:
			return io.EOF
		case l.skip == 0:
			return nil
		}
		l.skip--
	}
	return io.EOF
}

func (l *lines) Append(builders []array.Builder) (problem error) {
	l.losses = l.losses[:0]
	rest := l.scanner.Bytes()
	for i := range l.fields {
		if l.LastTakesRest && i == len(l.fields)-1 {
			l.fields[i], rest = rest, nil
		} else {
			l.fields[i], rest = l.cut(rest, l.Delimiters[0])
		}
	}
	if len(rest) > 0 {
		problem = errExtraFields
	}
	for i, c := range l.columns {
		if err := c.parse(builders[i], l.fields[c.field]); err != nil && problem == nil {
			problem = advice.Errorf("column %s: %w", advice.Column(c.name), err)
		}
	}
	if problem == nil {
		l.countLosses()
	}
	return problem
}

func (l *lines) Bytes() int       { return len(l.scanner.Bytes()) }
func (l *lines) Raw() []byte      { return bytes.Clone(l.scanner.Bytes()) }
func (l *lines) Location() string { return fmt.Sprint("byte ", l.start) }
