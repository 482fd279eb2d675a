package file

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"sync"

	"seikan/engine/plugin"
)

// streams gives random access to a file that a server sends from an offset on. Each of its concurrent reads has a stream.
type streams struct {
	name string
	size int64
	open func(offset int64) (io.ReadCloser, error)

	mu     sync.Mutex
	idle   []*streamAt
	closed bool
}

type streamAt struct {
	io.ReadCloser
	next int64 // offset of the next byte
}

const (
	idleStreams = 2        // kept for the next read
	mayRead     = 64 << 10 // bytes to skip rather than open another stream
	attempts    = 4        // to read on after a stream broke
)

// RandomAccess gives random access to a file of a known size that can only be read from an offset on. It opens the file again if a
// stream breaks.
func RandomAccess(name string, size int64, open func(offset int64) (io.ReadCloser, error)) plugin.ReaderAtCloser {
	return &streams{name: name, size: size, open: open}
}

// take returns an idle stream at the offset or shortly before it, or a new one.
func (r *streams) take(offset int64) (*streamAt, error) {
	r.mu.Lock()
	if r.closed {
		r.mu.Unlock()
		return nil, fs.ErrClosed
	}
	i := slices.IndexFunc(r.idle, func(s *streamAt) bool { return s.next <= offset && offset-s.next <= mayRead })
	if i < 0 {
		r.mu.Unlock()
		s, err := r.open(offset)
		return &streamAt{s, offset}, err
	}
	s := r.idle[i]
	r.idle = slices.Delete(r.idle, i, i+1)
	r.mu.Unlock()
	n, err := io.CopyN(io.Discard, s, offset-s.next)
	s.next += n
	if err != nil {
		s.Close()
		return r.take(offset)
	}
	return s, nil
}

// ReadAt implements io.ReaderAt.
func (r *streams) ReadAt(p []byte, offset int64) (int, error) {
	want := int(min(int64(len(p)), max(0, r.size-offset)))
	for done, failed := 0, 0; done < want; {
		s, err := r.take(offset + int64(done))
		if err != nil {
			return done, err
		}
		n, err := io.ReadFull(s, p[done:want])
		done += n
		s.next += int64(n)
		if err == nil {
			r.give(s)
			break
		}
		err = errors.Join(err, s.Close())
		if n > 0 {
			failed = 0
		}
		failed++
		if failed == attempts {
			return done, fmt.Errorf("%s ends %d bytes early: %w", r.name, r.size-offset-int64(done), err)
		}
	}
	if want < len(p) {
		return want, io.EOF
	}
	return want, nil
}

func (r *streams) give(s *streamAt) {
	r.mu.Lock()
	if r.closed || s.next >= r.size {
		r.mu.Unlock()
		s.Close()
		return
	}
	var old *streamAt
	r.idle = append(r.idle, s)
	if len(r.idle) > idleStreams {
		old, r.idle = r.idle[0], r.idle[1:]
	}
	r.mu.Unlock()
	if old != nil {
		old.Close()
	}
}

// Close implements io.Closer.
func (r *streams) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return fs.ErrClosed
	}
	r.closed = true
	for _, s := range r.idle {
		s.Close() // what it still has is not wanted
	}
	return nil
}
