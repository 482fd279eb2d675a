package file

import (
	"encoding/binary"
	"iter"
	"slices"
	"strings"
	"time"
)

// files is a list of files, sorted by path when the listing is complete. Buckets may have millions of them, so it stores only how each
// file differs from the one before it: neighbors share their folder, most of their name, and often the day.
type files struct {
	blocks [][]byte // each begins without a file before it
	last   entry    // of the last block
	n      int
	size   int64 // of all files
}

const entriesInBlock = 64

// entry is a file of a block.
type entry struct {
	path     []byte
	size     int64
	modified int64 // nanoseconds since 1970; that of the file before if it has no time
	version  Version
	flags    byte
}

// The flags of an entry.
const (
	hasTime = 1 << iota
	isLink
)

func (f *files) add(i Info) {
	if f.n%entriesInBlock == 0 {
		var next []byte
		if n := len(f.blocks); n > 0 { // the full block gives up its spare room
			f.blocks[n-1], next = slices.Clone(f.blocks[n-1]), f.blocks[n-1][:0]
		}
		f.blocks = append(f.blocks, next)
		f.last = entry{path: f.last.path[:0]}
	}
	block := &f.blocks[len(f.blocks)-1]
	*block = f.last.write(*block, i)
	f.n++
	f.size += i.Size
}

// write appends how a file differs from e, and makes e that file.
func (e *entry) write(block []byte, i Info) []byte {
	most := min(len(e.path), len(i.Path))
	head := 0
	tail := 0
	for head < most && e.path[head] == i.Path[head] {
		head++
	}
	for head+tail < most && e.path[len(e.path)-1-tail] == i.Path[len(i.Path)-1-tail] {
		tail++
	}
	middle := i.Path[head : len(i.Path)-tail]
	modified := e.modified
	flags := int64(0)
	if !i.ModTime.IsZero() {
		modified, flags = i.ModTime.UnixNano(), hasTime
	}
	if i.Link {
		flags |= isLink
	}
	for _, n := range [...]int64{int64(head), int64(tail), int64(len(middle)), i.Size, modified - e.modified, flags, int64(i.Version)} {
		block = binary.AppendVarint(block, n)
	}
	e.path, e.modified = append(e.path[:0], i.Path...), modified
	return append(block, middle...)
}

// read makes e the next file of a block, and returns the rest of it.
func (e *entry) read(block []byte) []byte {
	var v [7]int64
	for i := range v {
		var n int
		v[i], n = binary.Varint(block)
		block = block[n:]
	}
	head := int(v[0])
	tail := int(v[1])
	middle := int(v[2])
	e.path = slices.Replace(e.path, head, len(e.path)-tail, block[:middle]...)
	e.size = v[3]
	e.modified = e.modified + v[4]
	e.flags = byte(v[5])
	e.version = Version(v[6])
	return block[middle:]
}

func (e *entry) info() Info {
	out := Info{Path: string(e.path), Size: e.size, Version: e.version, Link: e.flags&isLink != 0}
	if e.flags&hasTime != 0 {
		out.ModTime = time.Unix(0, e.modified)
	}
	return out
}

func (f *files) len() int { return f.n }

// at returns a file by its index.
func (f *files) at(i int) Info {
	var e entry
	block := f.blocks[i/entriesInBlock]
	for range i%entriesInBlock + 1 {
		block = e.read(block)
	}
	return e.info()
}

// all returns the files in order.
func (f *files) all() iter.Seq[Info] {
	return func(yield func(Info) bool) {
		for _, block := range f.blocks {
			for e := (entry{}); len(block) > 0; {
				block = e.read(block)
				if !yield(e.info()) {
					return
				}
			}
		}
	}
}

// sort sorts the files by path. Those of object stores come sorted.
func (f *files) sort() {
	sorted, last := true, ""
	for i := range f.all() {
		sorted = last <= i.Path
		if !sorted {
			break
		}
		last = i.Path
	}
	if sorted {
		return
	}
	infos := slices.Collect(f.all())
	slices.SortFunc(infos, func(a, b Info) int { return strings.Compare(a.Path, b.Path) })
	*f = filesOf(infos)
}

func filesOf(infos []Info) files {
	var f files
	for _, i := range infos {
		f.add(i)
	}
	return f
}

// some returns the files by which a format finds the columns: all, or of many the first ones, the last ones and others
// at equal distances.
func (f *files) some() []Info {
	const ends, between = 1000, 1000 // formats look at no more
	var out []Info
	for i := 0; i < f.n; i++ {
		if middle := f.n - 2*ends; middle > between && i == ends {
			for k := range between {
				out = append(out, f.at(ends+k*middle/between))
			}
			i = f.n - ends
		}
		out = append(out, f.at(i))
	}
	return out
}
