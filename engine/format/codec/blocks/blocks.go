// Package blocks provides byte strings that grow without copying.
package blocks

import "io"

// size is small, because the last block of each column is half empty on average, and a table may have a thousand
// columns.
const size = 32 << 10

// Free is a list of blocks for reuse.
type Free [][]byte

// Bytes is a byte string in blocks. Flush returns the blocks to a free list. It needs little more memory than its
// content.
type Bytes struct {
	list [][]byte
	size int64
}

// Len is the number of bytes.
func (b *Bytes) Len() int64 { return b.size }

// Append appends p.
func (b *Bytes) Append(free *Free, p []byte) {
	b.size += int64(len(p))
	for len(p) > 0 {
		last := len(b.list) - 1
		if last < 0 || len(b.list[last]) == size {
			if n := len(*free); n > 0 {
				b.list = append(b.list, (*free)[n-1][:0])
				*free = (*free)[:n-1]
			} else {
				b.list = append(b.list, make([]byte, 0, size))
			}
			last++
		}
		n := min(len(p), size-len(b.list[last]))
		b.list[last] = append(b.list[last], p[:n]...)
		p = p[n:]
	}
}

// Flush writes the content to w and returns the blocks to free.
func (b *Bytes) Flush(w io.Writer, free *Free) error {
	var failed error
	for _, p := range b.list {
		if failed == nil {
			_, failed = w.Write(p)
		}
		*free = append(*free, p)
	}
	b.list, b.size = b.list[:0], 0
	return failed
}
