package delimited

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
)

// bufferSize is the number of bytes to read at once.
const bufferSize = 1 << 20

// MaxRow is the maximum length of a row in bytes. A longer row is an error, so that a file without line ends, or with
// an unclosed quote, does not use up the memory.
const MaxRow = 32 << 20

// input is a buffered range of a file's text in UTF-8.
type input struct {
	src     io.Reader
	close   io.Closer
	charset *Charset // of the file
	end     []byte   // see Source.End
	buf     []byte
	lo, hi  int   // buf[lo:hi] is not consumed yet
	offset  int64 // offset of buf[lo] in the text
	lines   int64 // number of line ends in the consumed rows, or of rows if they are not lines
	eof     bool
	returns bool // lines end with \r, which is read as \n
	room    int  // initial size of the buffer
	most    int  // maximum size of the buffer
}

// input opens f with openInput.
func (s *Source) input(ctx context.Context, f plugin.File, to int64, room int) (*input, error) {
	most := cmp.Or(s.maxRow, MaxRow)
	in, err := openInput(ctx, f, s.Charset, to, min(room, most))
	if err == nil {
		in.end, in.most = s.End, most
	}
	return in, err
}

// openInput reads the text of f in the range [0, to), or up to the end if to < 0, into a buffer of at most room bytes.
// c is used unless the first bytes of the file show another character set.
func openInput(ctx context.Context, f plugin.File, c *Charset, to int64, room int) (*input, error) {
	in := &input{room: room, most: MaxRow}
	if end := max(to, f.Size()); end >= 0 {
		in.room = int(min(end+16, int64(room))) // a small file does not need a large buffer
	}
	r, err := f.Open(ctx)
	if err != nil {
		return nil, advice.Errorf("opening %s: %w", advice.Place(f.Name()), err)
	}
	in.close = r
	if in.src, in.charset, err = c.detect(r); err != nil {
		return nil, errors.Join(advice.Errorf("reading %s: %w", advice.Place(f.Name()), err), r.Close())
	}
	if to >= 0 {
		in.src = io.LimitReader(in.src, to)
	}
	return in, in.skipMark()
}

// moveTo moves to an offset, from which on the text is read up to another one, or to the end if to < 0. It does not
// read what is in between if the file allows it.
func (in *input) moveTo(ctx context.Context, f plugin.File, from, to int64) error {
	in.lines = 0
	if !in.charset.recodes() {
		ra, err := f.OpenAt(ctx)
		if err == nil {
			n := int64(1<<63-1) - from
			if to >= 0 {
				n = to - from
				plugin.PrefetchUntil(ra, to)
			}
			err = in.close.Close()
			in.src, in.close = io.NewSectionReader(ra, from, n), ra
			in.buf = nil
			in.room = int(min(max(to, f.Size())-from+16, bufferSize, int64(in.most)))
			in.lo = 0
			in.hi = 0
			in.offset = from
			in.eof = false
			return err
		}
		if !errors.Is(err, plugin.ErrNotSeekable) {
			return err
		}
	}
	if len(in.buf) < bufferSize {
		larger := make([]byte, bufferSize)
		in.lo, in.hi = 0, copy(larger, in.data())
		in.buf = larger
	}
	for in.offset < from {
		in.consume(int(min(from-in.offset, int64(len(in.data())))))
		if in.offset < from && in.eof {
			return io.ErrUnexpectedEOF
		}
		if err := errors.Join(ctx.Err(), in.fill()); err != nil {
			return err
		}
	}
	return nil
}

// skipMark skips a byte order mark at the start of the file.
func (in *input) skipMark() error {
	if err := in.fill(); err != nil {
		return errors.Join(err, in.close.Close())
	}
	if bytes.HasPrefix(in.data(), mark) {
		in.consume(3)
	}
	return nil
}

// findLineEnds checks whether the lines of the file end with \r, as old Macs wrote them. It must be called at the start
// of the file.
func (in *input) findLineEnds() {
	if in.end != nil {
		return
	}
	if data := in.data(); bytes.IndexByte(data, '\n') < 0 && bytes.IndexByte(data, '\r') >= 0 {
		in.useReturns()
	}
}

func (in *input) useReturns() {
	in.returns = true
	replaceReturns(in.data())
}

func replaceReturns(data []byte) {
	for i, c := range data {
		if c == '\r' {
			data[i] = '\n'
		}
	}
}

// data returns the buffered text.
func (in *input) data() []byte { return in.buf[in.lo:in.hi] }

// consumeRows consumes n bytes and counts their line ends.
func (in *input) consumeRows(n int) {
	in.lines += in.count(in.buf[in.lo : in.lo+n])
	in.consume(n)
}

// count returns the number of line ends in data, or of what ends a row.
func (in *input) count(data []byte) int64 {
	if in.end == nil {
		return int64(bytes.Count(data, []byte{'\n'}))
	}
	return int64(bytes.Count(data, in.end))
}

func (in *input) consume(n int) {
	in.lo += n
	in.offset += int64(n)
}

// fill reads until the buffer is full or the text ends. If the buffer is already full, it grows.
func (in *input) fill() error {
	if in.buf == nil {
		in.buf = make([]byte, in.room)
	}
	if in.lo == 0 && in.hi == len(in.buf) {
		grown := make([]byte, min(2*len(in.buf), in.most))
		copy(grown, in.buf)
		in.buf = grown
	} else if in.lo > 0 {
		in.hi = copy(in.buf, in.buf[in.lo:in.hi])
		in.lo = 0
	}
	for in.hi < len(in.buf) && !in.eof {
		n, err := in.src.Read(in.buf[in.hi:])
		if in.returns {
			replaceReturns(in.buf[in.hi : in.hi+n])
		}
		in.hi += n
		if errors.Is(err, io.EOF) {
			in.eof = true
		} else if err != nil {
			return err
		}
	}
	return nil
}

// full reports whether the buffer has its maximum size and still does not have a whole row.
func (in *input) full() bool { return in.lo == 0 && in.hi == len(in.buf) && len(in.buf) >= in.most }

// linesBefore returns the number of line ends in the text of f before offset. The file is like the part of it that in
// reads.
func (in *input) linesBefore(ctx context.Context, f plugin.File, offset int64) (int64, error) {
	above, err := openInput(ctx, f, in.charset, offset, bufferSize)
	if err != nil {
		return 0, err
	}
	if in.returns {
		above.useReturns()
	}
	above.end = in.end
	for {
		n := len(above.data())
		if !above.eof && in.end != nil { // the text that ends a row may be cut
			n = max(bytes.LastIndex(above.data(), in.end)+len(in.end), n-len(in.end)+1)
		}
		above.consumeRows(n)
		if above.eof {
			return above.lines, above.close.Close()
		}
		if err := ctx.Err(); err != nil {
			return 0, errors.Join(err, above.close.Close())
		}
		if err := above.fill(); err != nil {
			return 0, errors.Join(err, above.close.Close())
		}
	}
}
