// Package transfer uploads and downloads objects over HTTP, in parts, with limited memory and with
// a timeout for every wait.
package transfer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	// PartSize is the default size of a part, in bytes. Objects up to this size are written by one
	// request.
	PartSize = 5 << 20
	// MaxParts is the maximum number of parts of an object in S3 and OSS. Swift's default is 1000, and
	// its implementation uses larger parts.
	MaxParts = 10_000
	// RequestTimeout limits a single request.
	RequestTimeout = 5 * time.Minute

	// inMemory is how many bytes of parts are being filled and sent, at least two parts. A process
	// that transfers a large object may use twice that, and its own 20 MiB, until the garbage is
	// collected.
	inMemory     = 20 << 20
	abortTimeout = 30 * time.Second
	givenUp      = time.Second
	firstRead    = 64 << 10
)

// Object is an object that is being written. Parts are written concurrently, in any order.
type Object interface {
	// Whole writes the object by one request.
	Whole(ctx context.Context, body []byte) error
	// Begin starts an object of several parts.
	Begin(ctx context.Context) error
	// Part writes part n, counted from 1.
	Part(ctx context.Context, n int, body []byte) error
	// Complete makes an object of the n parts visible.
	Complete(ctx context.Context, n int) error
	// Abort deletes the parts.
	Abort(ctx context.Context) error
}

// Upload writes r as o and returns the number of bytes. It holds 20 MiB of parts in memory, or two
// parts if they are larger than 10 MiB. If reading fails or the context ends, it leaves nothing
// behind.
func Upload(ctx context.Context, r io.Reader, partSize, maxParts int, o Object) (int64, error) {
	first, end, err := fill(ctx, r, nil, partSize)
	if err != nil {
		return 0, err
	}
	if end {
		err := request(ctx, func(ctx context.Context) error { return o.Whole(ctx, first) })
		return int64(len(first)), err
	}
	if err := request(ctx, o.Begin); err != nil {
		return 0, err
	}
	size, parts, err := uploadParts(ctx, r, first, partSize, maxParts, o)
	if err == nil {
		err = request(ctx, func(ctx context.Context) error { return o.Complete(ctx, parts) })
	}
	if err != nil {
		if aerr := abort(ctx, o); aerr != nil {
			err = fmt.Errorf("%w; could not delete the parts written so far: %w", Brief(err), Brief(aerr))
		}
		return 0, err
	}
	return size, nil
}

// abort deletes the parts, even if the context has ended. Then it returns after a moment and
// continues in the background.
func abort(ctx context.Context, o Object) error {
	patience := abortTimeout
	if ctx.Err() != nil {
		patience = givenUp
	}
	done := make(chan error, 1)
	go func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), abortTimeout)
		defer cancel()
		done <- o.Abort(ctx)
	}()
	select {
	case err := <-done:
		return err
	case <-time.After(patience):
		return fmt.Errorf("no response in %v", patience)
	}
}

func uploadParts(ctx context.Context, r io.Reader, body []byte, partSize, maxParts int, o Object) (size int64, parts int, err error) {
	held := max(2, inMemory/partSize)
	free := make(chan []byte, held) // buffers for reuse; nil: not allocated yet
	for range held - 1 {
		free <- nil
	}
	g, gctx := errgroup.WithContext(ctx)
	for end := false; len(body) > 0; {
		parts++
		if parts > maxParts {
			err = fmt.Errorf("the object is larger than %d parts of %d bytes; use larger parts", maxParts, partSize)
			break
		}
		n, b := parts, body
		size += int64(len(b))
		g.Go(func() error {
			defer func() { free <- b }()
			return request(gctx, func(ctx context.Context) error { return o.Part(ctx, n, b) })
		})
		if end {
			break
		}
		buf := <-free // parts end with gctx
		if buf == nil {
			buf = make([]byte, 0, partSize)
		}
		if body, end, err = fill(gctx, r, buf, partSize); err != nil {
			break
		}
	}
	perr := g.Wait()
	if perr != nil && (err == nil || errors.Is(err, context.Canceled)) {
		err = perr // reading stopped because a part failed
	}
	return size, parts, err
}

// request runs a single request with a timeout.
func request(ctx context.Context, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, RequestTimeout, fmt.Errorf("no response in %v", RequestTimeout))
	defer cancel()
	err := do(ctx)
	if cause := context.Cause(ctx); err != nil && cause != nil && !errors.Is(err, cause) {
		err = fmt.Errorf("%w: %w", cause, err)
	}
	return err
}

// fill reads up to size bytes into buf, which grows as needed. end means that r has no more.
func fill(ctx context.Context, r io.Reader, buf []byte, size int) (_ []byte, end bool, err error) {
	buf = buf[:0]
	for len(buf) < size {
		if err := context.Cause(ctx); err != nil {
			return nil, false, err
		}
		if len(buf) == cap(buf) {
			room := max(firstRead, 4*cap(buf))
			if room > size/4 { // avoid one more reallocation
				room = size
			}
			bigger := make([]byte, len(buf), room)
			copy(bigger, buf)
			buf = bigger
		}
		n, err := r.Read(buf[len(buf):min(size, cap(buf))])
		buf = buf[:len(buf)+n]
		if err == io.EOF {
			return buf, true, nil
		}
		if err != nil {
			return nil, false, err
		}
	}
	return buf, false, nil
}

// Tags stores the ETags of an object's parts. It is safe for concurrent use.
type Tags struct {
	mu   sync.Mutex
	tags []string
}

// Set stores the tag of part n, counted from 1.
func (t *Tags) Set(n int, tag string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for len(t.tags) < n {
		t.tags = append(t.tags, "")
	}
	t.tags[n-1] = tag
}

// Get returns the tag of part n.
func (t *Tags) Get(n int) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.tags[n-1]
}
