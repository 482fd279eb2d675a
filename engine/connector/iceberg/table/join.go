package table

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"os"
	"slices"

	"seikan/engine/connector/iceberg/datafile"
	"seikan/engine/record/fold"
)

// keysInMemory is the size above which a join spills to a temporary file.
const keysInMemory = 400_000

// address locates a row: the number of its file in the high half, and its position in the low one.
type address int64

// NoRow is the address of a delete in a key log.
const NoRow = -1

// Address returns the value by which a key log refers to a row of Changes.Files.
func Address(file int, position int64) int64 { return int64(file)<<32 | position }

// join is a hash join of logged changes with stored rows. All changes must be added first, oldest first.
type join struct {
	superseded func(address) // gets changes that a later one with the same key replaces
	stored     func(row address, changed bool)

	latest  fold.Latest[datafile.Key, address]
	buckets []bucket // nil if all keys fit into memory
	spill   *os.File
	size    int64
	err     error
}

// bucket has the entries with some hashes, in order.
type bucket struct {
	chunks  []int64 // offsets in the spill file
	tail    []byte
	changes int // how many of the entries are changes
}

const (
	entrySize = 24
	chunkSize = 1024 * entrySize
)

func (j *join) open(changes, limit int64) (err error) {
	j.latest = fold.NewLatest[datafile.Key, address](int(min(changes, limit)))
	if changes <= limit {
		return nil
	}
	j.buckets = make([]bucket, changes/limit+1)
	if j.spill, err = os.CreateTemp("", "seikan-keys-"); err != nil {
		return fmt.Errorf("%w; set TMPDIR to a writable directory", err)
	}
	return os.Remove(j.spill.Name())
}

func (j *join) add(key datafile.Key, row address, isChange bool) {
	if j.buckets == nil {
		j.match(key, row, isChange)
		return
	}
	b := &j.buckets[key[0]%uint64(len(j.buckets))]
	le := binary.LittleEndian
	if isChange {
		b.changes++
	}
	b.tail = le.AppendUint64(le.AppendUint64(le.AppendUint64(b.tail, key[0]), key[1]), uint64(row))
	if len(b.tail) == chunkSize {
		_, err := j.spill.Write(b.tail)
		b.chunks = append(b.chunks, j.size)
		b.tail = b.tail[:0]
		j.size = j.size + chunkSize
		j.err = cmp.Or(j.err, err)
	}
}

func (j *join) match(key datafile.Key, row address, isChange bool) {
	if !isChange {
		_, changed := j.latest.Get(key)
		j.stored(row, changed)
		return
	}
	if earlier, replaced := j.latest.Put(key, row); replaced && earlier != NoRow {
		j.superseded(earlier)
	}
}

// finish matches the entries that were spilled.
func (j *join) finish(ctx context.Context) error {
	chunk, le := make([]byte, chunkSize), binary.LittleEndian
	for _, b := range j.buckets {
		j.latest.Reset()
		replay := func(entries []byte) {
			for e := range slices.Chunk(entries, entrySize) {
				j.match(datafile.Key{le.Uint64(e), le.Uint64(e[8:])}, address(le.Uint64(e[16:])), b.changes > 0)
				b.changes--
			}
		}
		for _, offset := range b.chunks {
			_, err := j.spill.ReadAt(chunk, offset)
			if err = cmp.Or(j.err, err, ctx.Err()); err != nil {
				return err
			}
			replay(chunk)
		}
		replay(b.tail)
	}
	return nil
}

func (j *join) close() {
	if j.spill != nil {
		j.spill.Close()
	}
}
