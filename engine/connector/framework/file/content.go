package file

import (
	"context"
	"errors"
	"io"
	"sync"

	"github.com/cespare/xxhash/v2"

	"seikan/engine/format/delimited"
	"seikan/engine/plugin"
)

// growingReading is a plugin.FileReading of files to which rows can be appended. See delimited.Source.NewRows.
type growingReading interface {
	NewRows(ctx context.Context, before, now plugin.File, known int64) (delimited.Growth, error)
}

var digestBuffers = sync.Pool{New: func() any { return new([256 << 10]byte) }}

// digests reads a file once, and returns the digests of its first bytes and of all f.Size bytes. Both are 0 if it has another size,
// unless it has grown since.
func (t *table) digests(ctx context.Context, f Info, first int64) (start, whole uint64, err error) {
	r, err := t.file(f).Open(ctx)
	if err != nil {
		return 0, 0, err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	buffer := digestBuffers.Get().(*[256 << 10]byte)
	defer digestBuffers.Put(buffer)
	hash := xxhash.New()
	add := func(size int64) (uint64, error) {
		for size > 0 {
			n, err := r.Read(buffer[:min(size, int64(len(buffer)))])
			_, _ = hash.Write(buffer[:n]) // never fails
			size -= int64(n)
			if err == io.EOF && size > 0 {
				return 0, nil
			}
			if err != nil && err != io.EOF {
				return 0, openError(f.Path, err)
			}
			if err := ctx.Err(); err != nil {
				return 0, err
			}
		}
		return max(hash.Sum64(), 1), nil
	}
	if start, err = add(first); start == 0 {
		return 0, 0, err
	}
	if whole, err = add(f.Size - first); whole == 0 {
		return 0, 0, err
	}
	if _, err := io.ReadFull(r, buffer[:1]); err == io.EOF {
		return start, whole, nil
	} else if err != nil {
		return 0, 0, openError(f.Path, err)
	}
	// A server that unpacks a file sends more than its size, and a reader must not stop there.
	now, err := t.found.system(t.sys).Stat(ctx, f.Path)
	if err != nil || now.Size <= f.Size {
		return 0, 0, openError(f.Path, err)
	}
	return start, whole, nil
}

// mayContinue reports whether a file of some size could prove that it has the rows of an earlier content.
func (t *table) mayContinue(before content, size int64) bool {
	_, grows := t.reading.(growingReading)
	return before.digest != 0 && (size == before.size || (size > before.size && grows && t.archive == ""))
}

// compare returns the delivery that brings the targets from an earlier content to that of a file. known is the delivery.from of
// the earlier content.
func (t *table) compare(ctx context.Context, before content, known int64, f Info) (delivery, error) {
	d := deliveryOf(f)
	d.again = true
	if !t.mayContinue(before, f.Size) {
		return d, nil
	}
	start, whole, err := t.digests(ctx, f, before.size)
	d.digest = whole
	if err != nil || start != before.digest {
		return d, err
	}
	if f.Size == before.size {
		d.again = false
		d.unchanged = true
		return d, nil
	}
	earlier := f
	earlier.Size = before.size
	growth, err := t.reading.(growingReading).NewRows(ctx, t.content(t.exactFile(earlier)), t.content(t.exactFile(f)), known)
	if err != nil || !growth.Continues {
		return d, err
	}
	d.again = false
	d.from = growth.From
	d.completes = growth.Completes
	d.base = before
	return d, nil
}

// exactFile returns an input file that ends at info.Size, whatever is appended to it.
func (t *table) exactFile(info Info) *input {
	f := t.file(info)
	f.exact = true
	return f
}
