package backup

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"hash"
	"hash/maphash"
	"io"
)

// pageSize is the unit in which a backup refers to its base. SQLite's pages have this size or a
// fraction of it.
const pageSize = 4096

// pageSum detects changed pages. It never leaves this process: hashes with secret seeds cost a
// tenth of SHA-256, and the SHA-256 of the whole file is checked at the end.
type pageSum [2]uint64

var seeds = [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()}

func sumOf(page []byte) pageSum {
	return pageSum{maphash.Bytes(seeds[0], page), maphash.Bytes(seeds[1], page)}
}

// pager computes the checksums of a file that is written to it and passes on each page, which is
// valid during the call only.
type pager struct {
	keep  func(n uint32, sum pageSum, page []byte) error // nil: not needed
	whole hash.Hash
	sums  []pageSum
	rest  []byte
	size  int64
}

func newPager(keep func(uint32, pageSum, []byte) error) *pager {
	return &pager{keep: keep, whole: sha256.New()}
}

func (p *pager) Write(b []byte) (int, error) {
	n := len(b)
	p.whole.Write(b)
	p.size += int64(n)
	if len(p.rest) > 0 {
		more := min(pageSize-len(p.rest), len(b))
		p.rest, b = append(p.rest, b[:more]...), b[more:]
		if len(p.rest) < pageSize {
			return n, nil
		}
		if err := p.page(p.rest); err != nil {
			return 0, err
		}
		p.rest = p.rest[:0]
	}
	for ; len(b) >= pageSize; b = b[pageSize:] {
		if err := p.page(b[:pageSize]); err != nil {
			return 0, err
		}
	}
	p.rest = append(p.rest, b...)
	return n, nil
}

func (p *pager) page(b []byte) error {
	sum := sumOf(b)
	p.sums = append(p.sums, sum)
	if p.keep == nil {
		return nil
	}
	return p.keep(uint32(len(p.sums)-1), sum, b)
}

// end handles the last page, which may be short, and returns the image of the file.
func (p *pager) end() (image, error) {
	var err error
	if len(p.rest) > 0 {
		err, p.rest = p.page(p.rest), nil
	}
	return image{size: p.size, sum: hex.EncodeToString(p.whole.Sum(nil)), sums: p.sums}, err
}

// image describes a file without its content: 16 bytes per page.
type image struct {
	size int64
	sum  string // SHA-256, hex
	sums []pageSum
}

// length is the length of a page: the last one may be short.
func (i image) length(page uint32) int64 { return pageLength(i.size, page) }

func pageLength(size int64, page uint32) int64 {
	return max(0, min(pageSize, size-int64(page)*pageSize))
}

// has reports whether the file has the same page at the same position.
func (i image) has(page uint32, sum pageSum, length int64) bool {
	return int(page) < len(i.sums) && i.sums[page] == sum && i.length(page) == length
}

// differing returns the pages that differ from base, in order.
func (i image) differing(base image) (pages []uint32) {
	for n, sum := range i.sums {
		if page := uint32(n); !base.has(page, sum, i.length(page)) {
			pages = append(pages, page)
		}
	}
	return pages
}

// deltaReader reads the pages of a delta in order.
type deltaReader struct {
	r    *bufio.Reader
	size int64 // of the restored file
	next int64 // lowest valid number of the next page
	buf  [pageSize]byte
}

func newDeltaReader(r io.Reader, size int64) *deltaReader {
	return &deltaReader{r: bufio.NewReaderSize(r, 1<<16), size: size}
}

// page returns the next page, which is valid until the next call, or EOF after the last one.
func (d *deltaReader) page() (uint32, []byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(d.r, head[:]); err == io.EOF {
		return 0, nil, io.EOF
	} else if err != nil {
		return 0, nil, damaged("a page of it ends early", err)
	}
	n := binary.BigEndian.Uint32(head[:])
	length := pageLength(d.size, n)
	if int64(n) < d.next || length == 0 {
		return 0, nil, fmt.Errorf("%w: page %d is out of place", ErrDamaged, n)
	}
	d.next = int64(n) + 1
	if _, err := io.ReadFull(d.r, d.buf[:length]); err != nil {
		if err == io.EOF {
			err = io.ErrUnexpectedEOF
		}
		return 0, nil, damaged("a page of it ends early", err)
	}
	return n, d.buf[:length], nil
}

// merge applies a delta to its base and writes the result.
func merge(w io.Writer, base io.Reader, baseSize int64, delta *deltaReader) error {
	old := bufio.NewReaderSize(base, 1<<16)
	buf := make([]byte, pageSize)
	n, page, err := delta.page()
	for at := uint32(0); int64(at)*pageSize < delta.size; at++ {
		have := buf[:pageLength(baseSize, at)]
		if _, rerr := io.ReadFull(old, have); rerr != nil {
			return damaged("its base ends early", rerr)
		}
		if err != nil && err != io.EOF {
			return err
		}
		if err == nil && n == at {
			if _, werr := w.Write(page); werr != nil {
				return werr
			}
			n, page, err = delta.page()
			continue
		}
		if int64(len(have)) != pageLength(delta.size, at) {
			return fmt.Errorf("%w: page %d is missing in the backup and in its base", ErrDamaged, at)
		}
		if _, werr := w.Write(have); werr != nil {
			return werr
		}
	}
	if err == nil {
		return fmt.Errorf("%w: page %d is out of place", ErrDamaged, n)
	}
	if err != io.EOF {
		return err
	}
	if _, err := io.Copy(io.Discard, old); err != nil {
		return err
	}
	return nil
}
