package delimited

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"sync/atomic"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/header"
	"seikan/engine/record/textvalue"
)

// Source is a plugin.FileReading for formats with one row per line.
//
// The position of a row is its offset in the text of the file, after decompression and in UTF-8, as an 8-byte
// big-endian integer. At the end of a batch, the CRC-32 of the piece's rows before it follows.
type Source struct {
	Scanner Scanner
	Rules   Rules
	Values  textvalue.Options
	Rows    *record.Schema // columns to read, in output order
	Cells   []string       // names of the Scanner's cells
	Charset *Charset       // of files that do not show another one
	End     []byte         // separates the rows, or nil for lines; see Lines
	Header  int64          // number of rows to skip at the start of a file
	Null    []byte         // text that is null if it is a whole value without quotes, or nil
	Fields  *Fields        // finds the cells in the files; nil for formats that name the cells in each row
	// Look changes the layout of a file after a look at its start. It may be nil.
	Look func(ctx context.Context, h Head, l *Layout) error
	// ReadsComments reports whether lines that begin with # are rows even in a file that begins with comments. It may be nil.
	ReadsComments func(context.Context) (bool, error)

	readsComments atomic.Pointer[bool] // the answer of ReadsComments

	guessed      bool // Null is not set in the job
	keepsStrings bool // Null does not apply to columns of type string
	maxRow       int  // other than MaxRow, for tests
	warned       plugin.WarnOnce
}

// Schema implements plugin.FileReading. It looks at the first file, to report problems before the job starts.
func (s *Source) Schema(ctx context.Context, files []plugin.File) (*record.Schema, error) {
	if s.Fields != nil {
		s.Fields.folder = header.NewFolder(files, s.Fields.names(s))
	}
	if len(files) > 0 {
		_, _, err := s.start(ctx, files[0])
		if err != nil && !plugin.IsUnavailable(err) {
			return nil, err
		}
	}
	return s.Rows, nil
}

// Open implements plugin.FileReading.
func (s *Source) Open(ctx context.Context, task plugin.Task, split plugin.Split, f plugin.File, piece plugin.Range, schema *record.Schema) (plugin.SplitReader, error) {
	r := &reader{source: s, task: task, split: split, file: f, at: split.At}
	if split.At.Done {
		r.done = true
		return r, nil
	}
	from, skip := piece.From, split.At.Rows
	switch token := split.At.Token; len(token) {
	case offsetSize:
		from, skip = int64(binary.BigEndian.Uint64(token)), 0
		r.lacksSum = true
	case summedSize:
		from, skip = int64(binary.BigEndian.Uint64(token)), 0
		r.sum = binary.BigEndian.Uint32(token[offsetSize:])
	}
	if err := r.open(ctx, from, piece.To); err != nil {
		return nil, err
	}
	r.layout.Flush(task, split.Table, &s.warned)
	var err error
	if r.builder, err = s.builder(schema, r.layout, f); err != nil {
		return nil, errors.Join(retry.Permanent(advice.Errorf("%s: %w", advice.Place(f.Name()), err)), r.Close())
	}
	r.builder.charset = r.in.charset
	r.builder.notesAbsent = task.NotesAbsent && r.layout.Rules.JSON
	if err := r.skip(ctx, skip); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

// open looks at the start of the file and opens it at an offset.
func (r *reader) open(ctx context.Context, from, to int64) error {
	s := r.source
	if from == 0 {
		in, err := s.input(ctx, r.file, to, bufferSize)
		if err != nil {
			return err
		}
		if r.layout, err = s.layout(ctx, r.file, in); err != nil {
			return errors.Join(err, in.close.Close())
		}
		r.in = in
		return nil
	}
	head, err := s.input(ctx, r.file, -1, headSize)
	if err != nil {
		return err
	}
	if r.layout, err = s.layout(ctx, r.file, head); err != nil {
		return errors.Join(err, head.close.Close())
	}
	r.start = from
	if err := head.moveTo(ctx, r.file, from, to); err != nil {
		return errors.Join(advice.Errorf("%s: seeking to byte %d: %w", advice.Place(r.file.Name()), advice.Plain(from), err),
			head.close.Close())
	}
	r.in = head
	return nil
}

type reader struct {
	*builder
	source *Source
	task   plugin.Task
	split  plugin.Split
	file   plugin.File
	in     *input
	done   bool
	at     record.Position

	layout   *Layout
	start    int64 // offset of the first byte read
	above    int64 // line ends before start, if counted
	counted  bool
	consumed int    // bytes in the current batch
	sum      uint32 // CRC-32 of the consumed rows of the piece
	lacksSum bool   // reading has resumed at a position without one
	last     []byte // start of the last row
	release  func() // of the reservation for a long row, or nil
	comments comments
}

// scan finds the next rows. It returns their length in bytes, or false at the end.
func (r *reader) scan(ctx context.Context) (int, bool, error) {
	s := r.source
	for {
		if err := ctx.Err(); err != nil {
			return 0, false, err
		}
		r.grid.reset()
		data, last := r.in.data(), r.in.eof
		if len(data) > plugin.BatchBytes { // the buffer has grown for a long row, but batches should stay small
			if n := r.layout.Scanner.Scan(data[:plugin.BatchBytes], false, r.grid); n > 0 {
				return n, true, nil
			}
			r.grid.reset()
		}
		if len(data) > 0 {
			if n := r.layout.Scanner.Scan(data, last, r.grid); n > 0 {
				return n, true, nil
			}
			if stop := r.grid.stop; stop != nil {
				place, err := r.place(ctx, stop.at)
				return 0, false, cmp.Or(err, retry.Permanent(advice.Errorf("%s: %w", advice.Place(place), stop.err)))
			}
		}
		if r.in.eof {
			return 0, false, nil
		}
		if r.in.full() {
			if at, _ := FindEnd(data, s.End); at >= 0 { // a quoted field is not closed
				r.grid.Max = 1 // the last row in the buffer may be cut off
				if n := r.layout.Scanner.Scan(data, true, r.grid); n > 0 && r.grid.failed[0].err == errOpenQuote {
					return n, true, nil
				}
			}
			place, err := r.place(ctx, 0)
			if err != nil {
				return 0, false, err
			}
			missing := "a line break"
			if s.End != nil {
				missing = fmt.Sprintf("the row_delimiter %q", s.End)
			}
			return 0, false, retry.Permanent(advice.Errorf("%s, byte %d: the row is longer than %d MiB; %s is missing, or a closing quote",
				advice.Place(place), advice.Plain(r.in.offset), MaxRow>>20, advice.Plain(missing)))
		}
		if err := r.makeRoom(ctx); err != nil {
			return 0, false, err
		}
		if err := r.in.fill(); err != nil {
			return 0, false, advice.Errorf("reading %s at byte %d: %w", advice.Place(r.file.Name()), advice.Plain(r.in.offset), err)
		}
	}
}

func (r *reader) consume(n int) {
	r.sum = crc32.Update(r.sum, crc32.IEEETable, r.in.data()[:n])
	r.in.consumeRows(n)
	r.consumed += n
}

// skip skips rows, even invalid ones.
func (r *reader) skip(ctx context.Context, rows int64) error {
	defer r.releaseRoom()
	for rows > 0 {
		r.grid.Max = int(min(rows, gridRows))
		n, ok, err := r.scan(ctx)
		if err != nil {
			return err
		}
		if !ok {
			break
		}
		rows -= int64(r.grid.Rows)
		r.consume(n)
	}
	return nil
}

// Next implements plugin.SplitReader.
func (r *reader) Next(ctx context.Context) (*record.Batch, error) {
	if r.done {
		return nil, plugin.ErrEnd
	}
	defer r.releaseRoom()
	r.consumed = 0
	const maxCells = 1 << 19 // nulls take memory in a batch, but next to none in the file
	maxRows := min(r.task.MaxRows(), 1+maxCells/max(len(r.columns), 1))
	for r.rows < maxRows && r.consumed < plugin.BatchBytes {
		r.grid.Max = min(gridRows, maxRows-r.rows)
		n, ok, err := r.scan(ctx)
		if err != nil {
			return nil, err
		}
		if !ok {
			r.done = true
			if err := r.end(); err != nil {
				return nil, err
			}
			break
		}
		if err := r.convert(ctx, r.in.data()[:n]); err != nil {
			return nil, err
		}
		r.next()
		r.consume(n)
	}
	r.reportNulls()
	if r.rows == 0 {
		r.done = true
		return nil, plugin.ErrEnd
	}
	from := r.at
	r.at = r.summed(r.position(int64(r.rows), r.in.offset))
	b, err := r.batch(ctx, r.split.ID, from, r.at)
	if err == nil && r.source.Fields != nil && b.Data.NumCols() > 1 && hasBlankRow(b.Data.Columns()) {
		r.source.warned.Warn(r.task.Log, "blank", "rows without any value, such as ,,, are read as rows of nulls", "file", r.file.Name())
	}
	return b, err
}

// end checks all rows of the file, or of its first piece.
func (r *reader) end() error {
	r.reportComments()
	if s, ok := r.layout.Scanner.(Splitter); ok && r.source.Fields != nil && r.layout.Width > 1 && len(r.last) > 0 && isTotal(r.last, s) {
		r.source.warned.Warn(r.task.Log, "total", totalsAsData,
			"file", r.file.Name(), "row", conceal.Value(r.last))
	}
	if r.layout.End == nil || r.start > 0 {
		return nil
	}
	if err := r.layout.End(r.file); err != nil {
		return retry.Permanent(advice.Errorf("%s: %w", advice.Place(r.file.Name()), err))
	}
	r.layout.Flush(r.task, r.split.Table, &r.source.warned)
	return nil
}

// hasBlankRow reports whether all columns of a row are null.
func hasBlankRow(columns []arrow.Array) bool {
	for _, c := range columns {
		if c.NullN() == 0 {
			return false
		}
	}
	for row := range columns[0].Len() {
		if !slices.ContainsFunc(columns, func(c arrow.Array) bool { return c.IsValid(row) }) {
			return true
		}
	}
	return false
}

// convert adds the rows of the grid, which are in data, to the columns.
func (r *reader) convert(ctx context.Context, data []byte) error {
	if n := r.grid.Rows; n > 0 {
		span := r.grid.Spans[n-1]
		r.last = append(r.last[:0], data[span.From:span.From+min(span.N, 100)]...)
	}
	if r.layout.Header != nil {
		r.findHeaders(data)
		r.grid.rejectValues(r.layout.Unnamed)
	}
	skipsComments, err := r.source.skipsComments(ctx, r.layout)
	if err != nil {
		return err
	}
	if skipsComments {
		r.comments.skip(r.grid, data)
	}
	rejected := r.add(data)
	if !skipsComments && r.layout.isCSV() {
		r.comments.count(r.grid, data)
	}
	for _, row := range rejected {
		switch r.grid.failed[row].err {
		case errComment:
		case errHeader:
			r.source.warned.Warn(r.task.Log, "again", "the header appears again between the rows, as in concatenated files; it is not read as data", "file", r.file.Name())
		default:
			if err := r.reject(ctx, row, data); err != nil {
				return err
			}
		}
		r.drop(row)
	}
	return nil
}

// reject passes a rejected row to the task.
func (r *reader) reject(ctx context.Context, row int, data []byte) error {
	span := r.grid.Spans[row]
	place, err := r.place(ctx, int(span.From))
	if err != nil {
		return err
	}
	failed := r.grid.failed[row]
	if failed.err == errFields {
		failed.err = r.wrongWidth(data[span.From : span.From+span.N])
	} else {
		failed.err = r.advise(failed, row, data)
	}
	err = plugin.Mismatch(failed.at(place))
	if r.task.Dirty == nil {
		return retry.Permanent(err)
	}
	return r.task.Dirty(ctx, plugin.DirtyRow{
		Raw: bytes.Clone(data[span.From : span.From+span.N]), Err: err, Table: r.schema.Table(), Split: r.split.ID,
		At: r.position(int64(r.rows+row), r.in.offset+int64(span.From)),
	})
}

// place returns the file and the number, counted from 1, of the line with byte n of the unconsumed text, or of the row
// if rows are not lines. If what is above cannot be read again, it returns the byte instead.
func (r *reader) place(ctx context.Context, n int) (string, error) {
	if !r.counted && r.start > 0 {
		above, err := r.in.linesBefore(ctx, r.file, r.start)
		if ctx.Err() != nil {
			return "", advice.Errorf("counting the lines of %s: %w", advice.Place(r.file.Name()), ctx.Err())
		}
		if err != nil { // for example, an entry of a tar can be read only once
			return fmt.Sprintf("%s, byte %d", r.file.Name(), r.in.offset+int64(n)), nil
		}
		r.above = above
	}
	r.counted = true
	what := "line"
	if r.in.end != nil {
		what = "row"
	}
	return fmt.Sprintf("%s, %s %d", r.file.Name(), what, r.above+r.in.lines+r.in.count(r.in.data()[:n])+1), nil
}

// Locate implements plugin.RowLocator.
func (r *reader) Locate(ctx context.Context, skip int64) (string, error) {
	if r.done {
		return "", plugin.ErrEnd
	}
	if err := r.skip(ctx, skip); err != nil {
		return "", err
	}
	defer r.releaseRoom()
	for {
		r.grid.Max = 1
		n, ok, err := r.scan(ctx)
		switch {
		case err != nil:
			return "", err
		case !ok:
			return "", plugin.ErrEnd
		case r.grid.Rows > 0:
			return r.place(ctx, int(r.grid.Spans[0].From))
		}
		r.consume(n)
	}
}

// position returns the position before a row, which is at offset and follows rows rows of the batch.
func (r *reader) position(rows, offset int64) record.Position {
	return record.Position{Rows: r.at.Rows + rows, Token: binary.BigEndian.AppendUint64(nil, uint64(offset))}
}

// Close implements plugin.SplitReader.
func (r *reader) Close() error {
	if r.in == nil {
		return nil
	}
	return r.in.close.Close()
}

var totalsAsData = advice.Define("the last row seems to contain totals, but is read as data. Remove it %s",
	advice.New("with a Sql transform").For(advice.Copy, "with --query"))
