package file

import (
	"bufio"
	"context"
	"io"

	"seikan/engine/plugin"
)

// Sizes of the buffer between encoder and file: large for a single file, smaller if a writer has many open.
const (
	wholeBuffer     = 1 << 20
	tableBuffer     = 256 << 10
	partitionBuffer = 64 << 10
)

// part is an open output file.
type part struct {
	writer   *writer
	dir      string // its key in writer.open
	file     written
	path     string
	handle   Handle
	buffer   *bufio.Writer
	packed   io.WriteCloser // the codec, which writes to the buffer
	encoder  plugin.FileEncoder
	first    int64 // for a binary file: number of the first row in this part
	rows     int64
	bytes    int64
	used     int64 // time of the last write, counted in writes
	buffered int64 // the most that the encoder has collected since it was flushed; it keeps that memory for the next rows
}

func (w *writer) create(ctx context.Context, file written) (*part, error) {
	s, t := w.sink, &w.transaction
	path := t.from(file)
	if s.direct {
		path = t.to(file)
	}
	handle, err := w.stage(ctx, file)
	if err != nil {
		return nil, s.dataError("create", path, err)
	}
	size := w.budget.fileBuffer
	if s.layout != nil {
		size = partitionBuffer
	}
	p := &part{writer: w, file: file, path: path, handle: handle}
	p.buffer = bufio.NewWriterSize(p, size)
	if p.packed, err = s.codec.NewWriter(p.buffer); err == nil {
		p.encoder, err = s.writing.Create(p.packed)
	}
	if err != nil {
		handle.Close()
		return nil, s.dataError("begin", path, err)
	}
	return p, nil
}

// stage creates a file of a transaction. If it may have to get a different name than planned, it is an ordinary file.
func (w *writer) stage(ctx context.Context, file written) (Handle, error) {
	s, t := w.sink, &w.transaction
	if s.direct {
		return w.createDirect(ctx, file)
	}
	if x, ok := s.sys.(Stager); ok && s.naming.unique() {
		return x.Stage(ctx, t.from(file), t.to(file))
	}
	return s.sys.Create(ctx, t.from(file))
}

// Write counts the bytes written to the file.
func (p *part) Write(b []byte) (int, error) {
	n, err := p.handle.Write(b)
	p.bytes += int64(n)
	return n, err
}

// measure updates buffered after a write.
func (p *part) measure() {
	if e, ok := p.encoder.(plugin.BufferingEncoder); ok {
		p.buffered = max(p.buffered, e.Buffered())
	}
}

// memory estimates how many bytes are freed when the part is finished.
func (p *part) memory() int64 {
	const window = 5 << 20 // about how much of a file a codec or an upload to an object store keeps
	n, s := p.buffered+int64(p.buffer.Size()), p.writer.sink
	if _, uploads := s.sys.(Stager); uploads || !s.codec.None() {
		n += min(p.bytes, window)
	}
	return n
}

// end flushes the encoder, the codec and the buffer.
func (p *part) end() error {
	err := p.encoder.Close()
	if err == nil {
		err = p.packed.Close()
	}
	if err == nil {
		err = p.buffer.Flush()
	}
	return p.writer.sink.dataError("write", p.path, err)
}

// syncAndClose makes a finished part durable and closes it.
func (p *part) syncAndClose() error {
	err := p.handle.Sync()
	if cerr := p.handle.Close(); err == nil {
		err = cerr
	}
	return p.writer.sink.dataError("write", p.path, err)
}
