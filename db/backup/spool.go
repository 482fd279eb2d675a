package backup

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
)

// spool receives a copy of the state and stores what will be uploaded in a temporary file: all
// pages, or only those that differ from a base, each after its number.
type spool struct {
	*pager
	ctx  context.Context
	f    *os.File
	out  *bufio.Writer
	base image // zero: keep all pages
	size int64 // kept so far, in bytes
	most int64 // maximum to keep
	over bool  // the maximum was exceeded
}

// errDeltaTooLarge ends a copy that is not worth storing as a delta.
var errDeltaTooLarge = errors.New("too much has changed for a delta")

// newSpool creates a spool in a directory. Its file is already deleted and vanishes when it is
// closed, even if the process is killed.
func newSpool(ctx context.Context, dir string, base image, most int64) (*spool, error) {
	f, err := os.CreateTemp(dir, "seikan-backup-*") // mode 0600
	if err != nil {
		return nil, err
	}
	if err := os.Remove(f.Name()); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	s := &spool{ctx: ctx, f: f, out: bufio.NewWriterSize(f, 1<<18), base: base, most: most}
	s.pager = newPager(s.keep)
	return s, nil
}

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
	return i, errors.Join(err, s.out.Flush())
}

// WriteTo writes what was kept.
func (s *spool) WriteTo(w io.Writer) (int64, error) {
	return io.Copy(w, io.NewSectionReader(s.f, 0, s.size))
}

func (s *spool) close() error { return s.f.Close() }

// copyState copies the state: only what differs from the base, if there is one and the difference
// is less than half of it, otherwise everything.
func (u *Uploader) copyState(ctx context.Context, base image) (*spool, image, error) {
	s, err := newSpool(ctx, u.Dir, base, base.size/2)
	if err != nil {
		return nil, image{}, err
	}
	err = u.Source(s)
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
