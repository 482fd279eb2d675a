package backup

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/klauspost/compress/s2"
)

// spool receives a copy of the state and holds what will be uploaded, compressed: all
// pages, or only those that differ from a base, each after its number.
type spool struct {
	*pager
	ctx  context.Context
	held *overflow
	out  *s2.Writer
	base image // zero: keep all pages
	size int64 // kept so far, in bytes
	most int64 // maximum to keep
	over bool  // the maximum was exceeded
}

// errDeltaTooLarge ends a copy that is not worth storing as a delta.
var errDeltaTooLarge = errors.New("too much has changed for a delta")

// spoolMemory is how many compressed bytes a spool holds before it needs a file.
const spoolMemory = 8 << 20

// newSpool creates a spool whose file, if it needs one, is in a directory.
func newSpool(ctx context.Context, dir string, base image, most int64) *spool {
	s := &spool{ctx: ctx, held: &overflow{dir: dir, limit: spoolMemory}, base: base, most: most}
	s.out = s2.NewWriter(s.held, s2.WriterConcurrency(1), s2.WriterBlockSize(spoolBlock))
	s.pager = newPager(s.keep)
	return s
}

const spoolBlock = 64 << 10

func (s *spool) keep(n uint32, sum pageSum, page []byte) error {
	if err := s.ctx.Err(); err != nil {
		return err
	}
	if s.base.sums != nil {
		if s.base.has(n, sum, int64(len(page))) {
			return nil
		}
		s.size += 4
		if s.size+int64(len(page)) > s.most {
			s.over = true
			return errDeltaTooLarge
		}
		if _, err := s.out.Write(binary.BigEndian.AppendUint32(nil, n)); err != nil {
			return err
		}
	}
	s.size += int64(len(page))
	_, err := s.out.Write(page)
	return err
}

// image finishes the copy.
func (s *spool) image() (image, error) {
	i, err := s.end()
	return i, errors.Join(err, s.out.Close())
}

// WriteTo writes what was kept.
func (s *spool) WriteTo(w io.Writer) (int64, error) {
	return io.Copy(w, s2.NewReader(s.held.reader(), s2.ReaderMaxBlockSize(spoolBlock)))
}

func (s *spool) close() error { return s.held.close() }

// overflow keeps the first bytes in memory and the rest in a file. The file is already deleted and vanishes when it is closed, even if
// the process is killed.
type overflow struct {
	dir    string
	limit  int
	memory []byte
	file   *os.File
	filed  int64
}

func (o *overflow) Write(b []byte) (int, error) {
	if o.file == nil && len(o.memory)+len(b) <= o.limit {
		o.memory = append(o.memory, b...)
		return len(b), nil
	}
	if o.file == nil {
		f, err := os.CreateTemp(o.dir, "seikan-backup-*") // mode 0600
		if err != nil {
			return 0, err
		}
		if err := os.Remove(f.Name()); err != nil {
			return 0, errors.Join(err, f.Close())
		}
		o.file = f
	}
	n, err := o.file.Write(b)
	o.filed += int64(n)
	return n, err
}

func (o *overflow) reader() io.Reader {
	if o.file == nil {
		return bytes.NewReader(o.memory)
	}
	return io.MultiReader(bytes.NewReader(o.memory), io.NewSectionReader(o.file, 0, o.filed))
}

func (o *overflow) close() error {
	if o.file == nil {
		return nil
	}
	return o.file.Close()
}

// copyState copies the state: only what differs from the base, if there is one and the difference
// is less than half of it, otherwise everything.
func (u *Uploader) copyState(ctx context.Context, base image) (*spool, image, error) {
	s := newSpool(ctx, u.Dir, base, base.size/2)
	err := u.Source(s)
	var im image
	if err == nil {
		im, err = s.image()
	}
	switch {
	case s.over: // start over, since the pages that equal the base were not kept
		if err := s.close(); err != nil {
			return nil, im, err
		}
		return u.copyState(ctx, image{})
	case ctx.Err() != nil:
		err = fmt.Errorf("copy the state: %w", ctx.Err())
	}
	if err != nil {
		return nil, im, errors.Join(err, s.close())
	}
	return s, im, nil
}
