package objects

import (
	"context"
	"errors"
	"io"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"seikan/engine/connector/framework/file"
	"seikan/storage/transfer"
)

const (
	smallestRange = 64 << 10
	largestRange  = 4 << 20
	// held is about how many bytes of a file are in memory, over all places that are read in order.
	held = 32 << 20
)

// ranges reads an object by requests for ranges of it. Where it is read in order, it asks for the following ranges before
// they are needed, several at a time. They grow with what was read, so that little is read for nothing.
type ranges struct {
	sys    *System
	name   string
	pinned file.Info // see file.Pinned
	ctx    context.Context
	cancel context.CancelFunc

	mu    sync.Mutex
	lines []*line // most recently used last
	end   int64   // see PrefetchUntil
}

// line is a place that is read in order, such as a column of a parquet file.
type line struct {
	start     int64
	announced prefetchRange // zero without a Prefetch
	parts     []*part       // without gaps. The first one was read before, because readers go back a little
}

// part is a range that was requested.
type part struct {
	from, to int64
	ready    chan struct{} // closed when data and err are there
	data     []byte        // shorter at the end of the object
	err      error
	users    atomic.Int32 // its line, its request, and reads
}

// buffers are those of parts of the largest size, of which a long read takes hundreds.
var buffers = sync.Pool{New: func() any { return new([largestRange]byte) }}

func (p *part) release() {
	if p.users.Add(-1) == 0 && cap(p.data) == largestRange {
		buffers.Put((*[largestRange]byte)(p.data[:largestRange]))
	}
}

func (s *System) ranges(ctx context.Context, path string) *ranges {
	r := &ranges{sys: s, name: key(path), pinned: file.Pinned(ctx, path), end: math.MaxInt64}
	r.ctx, r.cancel = context.WithCancel(ctx)
	return r
}

// ReadAt implements io.ReaderAt.
func (r *ranges) ReadAt(p []byte, off int64) (n int, err error) {
	for n < len(p) {
		at := off + int64(n)
		part := r.at(at, len(p)-n)
		select {
		case <-part.ready:
		case <-r.ctx.Done():
			return n, r.ctx.Err()
		}
		if part.err != nil {
			r.drop(part)
			return n, part.err
		}
		if at-part.from >= int64(len(part.data)) {
			return n, io.EOF
		}
		n += copy(p[n:], part.data[at-part.from:])
		part.release() // after an error, its buffer is left to the garbage collector
	}
	return n, nil
}

// PrefetchUntil implements plugin.Prefetcher.
func (r *ranges) PrefetchUntil(offset int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.end = offset
}

// Close implements io.Closer. It ends all requests.
func (r *ranges) Close() error {
	r.cancel()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.free(len(r.lines))
	return nil
}

// at returns the part that has an offset, from which on length bytes are wanted. The caller releases it.
func (r *ranges) at(off int64, length int) *part {
	r.mu.Lock()
	defer r.mu.Unlock()
	l, i := r.find(off)
	if l == nil {
		l = &line{start: off}
		r.lines = append(r.lines, l)
	}
	need := off + int64(length) - l.start
	size := max(min(need/3, largestRange, held/2/int64(len(r.lines))), smallestRange)
	if i == len(l.parts) && off < l.announced.To {
		l.parts = append(l.parts, r.request(off, l.announced.next(off)))
	} else if i == len(l.parts) {
		l.parts = append(l.parts, r.request(off, min(max(int64(length), size), largestRange)))
	}
	found := l.parts[i]
	found.users.Add(1)
	if i > 1 {
		for _, p := range l.parts[:i-1] {
			p.release()
		}
		l.parts = slices.Delete(l.parts, 0, i-1)
	}
	switch last := l.last(); {
	case l.announced.To > 0:
		if last.to < min(l.announced.To, off+int64(length)+l.announced.size/2) && !last.short() {
			l.parts = append(l.parts, r.request(last.to, l.announced.next(last.to)))
		}
	case need > int64(length): // after the first read, any place may follow
		until := off + min(int64(length)+need/2, held/int64(len(r.lines)))
		for ; last.to+size <= until && last.to < r.end && !last.short(); last = l.last() {
			l.parts = append(l.parts, r.request(last.to, min(size, r.end-last.to)))
		}
	}
	r.forget()
	return found
}

func (l *line) last() *part { return l.parts[len(l.parts)-1] }

// find returns the line that has an offset, which becomes the last one, and the index of the part. That may be the next one
// of the line. Without a line, both are zero.
func (r *ranges) find(off int64) (*line, int) {
	for n, l := range slices.Backward(r.lines) {
		last := l.last()
		isOutside := off < l.parts[0].from || off > last.to
		if isOutside || (off == last.to && (last.short() || off == l.announced.To)) {
			continue
		}
		r.lines = append(slices.Delete(r.lines, n, n+1), l)
		i := slices.IndexFunc(l.parts, func(p *part) bool { return off < p.to })
		if i < 0 {
			i = len(l.parts)
		}
		return l, i
	}
	return nil, 0
}

// forget drops the lines that were not used for the longest time, if they hold too much.
func (r *ranges) forget() {
	var sum int64
	for n, l := range slices.Backward(r.lines) {
		sum += l.last().to - l.parts[0].from
		if sum > 2*held && n < len(r.lines)-1 {
			r.free(n + 1)
			return
		}
	}
}

// free drops the first n lines.
func (r *ranges) free(n int) {
	for _, l := range r.lines[:n] {
		for _, p := range l.parts {
			p.release()
		}
	}
	r.lines = slices.Delete(r.lines, 0, n)
}

// short reports whether the object ends in the part, as far as that is known.
func (p *part) short() bool {
	select {
	case <-p.ready:
		return int64(len(p.data)) < p.to-p.from
	default:
		return false
	}
}

func (r *ranges) request(from, length int64) *part {
	p := &part{from: from, to: from + length, ready: make(chan struct{})}
	p.users.Store(2)
	go func() {
		defer p.release()
		defer close(p.ready)
		in, err := r.sys.bucket.Get(r.ctx, r.name, from, length)
		if err == nil {
			if length == largestRange {
				p.data = buffers.Get().(*[largestRange]byte)[:]
			} else {
				p.data = make([]byte, length)
			}
			var n int
			n, err = io.ReadFull(in, p.data)
			p.data = p.data[:n]
			if err == io.EOF || err == io.ErrUnexpectedEOF { // the bucket reports a broken connection as another error
				err = nil
			}
			if err == nil {
				err = r.checkVersion(p, transfer.ETagOf(in))
			}
			err = errors.Join(err, in.Close())
		}
		p.err = r.sys.wrap(err)
	}()
	return p
}

// checkVersion fails unless a part is of the pinned object. Unlike If-Match, this also works with servers that ignore conditions.
// The response to a range beyond the end has no ETag.
func (r *ranges) checkVersion(p *part, etag string) error {
	shrank := len(p.data) == 0 && p.from < r.pinned.Size
	if shrank || r.pinned.Version.Differs(file.VersionOf(etag)) {
		return file.Replaced(r.pinned.Path)
	}
	return nil
}

// drop forgets the line of a part that could not be read, so that it is requested again.
func (r *ranges) drop(failed *part) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lines = slices.DeleteFunc(r.lines, func(l *line) bool { return slices.Contains(l.parts, failed) })
}
