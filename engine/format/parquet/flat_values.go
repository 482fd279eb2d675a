package parquet

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/decimal128"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/codec/blocks"
	"seikan/engine/format/codec/dictionary"
)

// flatValues decodes the values of a flatColumn that are not null.
type flatValues interface {
	setDictionary(plain []byte, n int) error
	// begin starts an array of up to n rows.
	begin(n int)
	// addPlain adds n values, and returns the rest of plain.
	addPlain(plain []byte, n int) ([]byte, error)
	addIndexed(indexes []uint32) error
	// end moves the values to the rows that are valid, and returns the buffers of the array. valid is nil if all are.
	end(rows int, valid []byte) []*memory.Buffer
	// codes returns those of the last array.
	codes() dictionary.Codes
}

// flatCodes collects the codes of an array.
type flatCodes struct {
	origin  *dictionary.Origin // nil if there are too many entries for codes
	indexes []uint16           // of the values since begin or setDictionary that came from the dictionary
}

// setOrigin starts the codes of a new dictionary.
func (c *flatCodes) setOrigin(entries int) {
	*c = flatCodes{}
	if entries <= 1<<16 {
		c.origin = &dictionary.Origin{Entries: entries}
	}
}

// extendCodes returns the place for n more codes of an array that has at most the given rows.
func (c *flatCodes) extendCodes(memory *arrayMemory, n, rows int) []uint16 {
	if c.indexes == nil {
		c.indexes = allocate[uint16](memory, rows)
	}
	c.indexes = c.indexes[:len(c.indexes)+n]
	return c.indexes[len(c.indexes)-n:]
}

// codesOf returns the codes if each of the array's values has one.
func (c *flatCodes) codesOf(values int) dictionary.Codes {
	if len(c.indexes) != values {
		return dictionary.Codes{}
	}
	return dictionary.Codes{Origin: c.origin, Indexes: c.indexes}
}

// flatNumbers are values of a fixed size. addPlain is for those that Arrow stores like Parquet.
type flatNumbers[T uint32 | uint64 | decimal128.Num] struct {
	memory          *arrayMemory
	dictionary, out []T
	flatCodes
}

func (v *flatNumbers[T]) setDictionary(plain []byte, n int) error {
	entries := flatNumbers[T]{}
	_, err := entries.addPlain(plain, n)
	v.setEntries(entries.out)
	return err
}

func (v *flatNumbers[T]) setEntries(entries []T) {
	v.dictionary = entries
	v.setOrigin(len(entries))
}

func (v *flatNumbers[T]) begin(n int) {
	v.out = allocate[T](v.memory, n)
	v.indexes = nil
}

func (v *flatNumbers[T]) extend(n int) []T {
	v.out = slices.Grow(v.out, n)[:len(v.out)+n]
	return v.out[len(v.out)-n:]
}

func (v *flatNumbers[T]) addPlain(plain []byte, n int) ([]byte, error) {
	var zero T
	if n*int(unsafe.Sizeof(zero)) > len(plain) {
		return nil, errPage
	}
	return plain[copy(arrow.GetBytes(v.extend(n)), plain):], nil
}

func (v *flatNumbers[T]) addIndexed(indexes []uint32) error {
	out := v.extend(len(indexes))[:len(indexes)]
	codes := v.extendCodes(v.memory, len(indexes), cap(v.out))[:len(indexes)]
	entries := v.dictionary
	for i, index := range indexes {
		if uint(index) >= uint(len(entries)) {
			return errPage
		}
		out[i], codes[i] = entries[index], uint16(index)
	}
	return nil
}

func (v *flatNumbers[T]) end(rows int, valid []byte) []*memory.Buffer {
	var zero T
	out := v.out[:rows]
	for row, n := rows-1, len(v.out); row >= n; row-- {
		out[row] = zero
		if valid[row/8]>>(row%8)&1 != 0 {
			n--
			out[row] = out[n]
		}
	}
	return []*memory.Buffer{memory.NewBufferBytes(arrow.GetBytes(out))}
}

func (v *flatNumbers[T]) codes() dictionary.Codes { return v.codesOf(len(v.out)) }

// flatTexts are byte arrays.
type flatTexts struct {
	memory  *arrayMemory
	data    []byte
	offsets []int32

	// The dictionary.
	entries []span
	texts   []byte // followed by blocks.Slack bytes
	longest int32

	flatCodes
}

// span is where an entry of a dictionary is in its texts.
type span struct {
	from, length int32
}

var errLongTexts = errors.New("the values of one batch of rows have more than 2 GiB")

func (v *flatTexts) setDictionary(plain []byte, n int) error {
	d := &flatTexts{data: make([]byte, 0, len(plain)+blocks.Slack), offsets: make([]int32, 1, 1+min(max(n, 0), len(plain)/4))}
	_, err := d.addPlain(plain, n)
	if err != nil {
		return err
	}
	v.texts, v.longest = d.data[:cap(d.data)], 0
	v.entries = make([]span, n)
	for i := range v.entries {
		v.entries[i] = span{from: d.offsets[i], length: d.offsets[i+1] - d.offsets[i]}
		v.longest = max(v.longest, v.entries[i].length)
	}
	v.setOrigin(n)
	return nil
}

func (v *flatTexts) begin(n int) {
	v.data = allocate[byte](v.memory, len(v.data)+len(v.data)/16+blocks.Slack)
	v.offsets = append(allocate[int32](v.memory, n+1), 0)
	v.indexes = nil
}

func (v *flatTexts) addPlain(plain []byte, n int) ([]byte, error) {
	data, offsets := v.data, v.offsets
	for range n {
		if len(plain) < 4 || int(binary.LittleEndian.Uint32(plain)) > len(plain)-4 {
			return nil, errPage
		}
		end := 4 + int(binary.LittleEndian.Uint32(plain))
		data, plain = blocks.Append(data, plain, 4, end), plain[end:]
		offsets = append(offsets, int32(len(data)))
	}
	v.data, v.offsets = data, offsets
	if len(data) > math.MaxInt32 {
		return nil, errLongTexts
	}
	return plain, nil
}

func (v *flatTexts) addIndexed(indexes []uint32) error {
	first := len(v.offsets)
	v.offsets = v.offsets[:first+len(indexes)]
	codes := v.extendCodes(v.memory, len(indexes), cap(v.offsets))
	if v.longest <= blocks.Slack {
		n := v.copyShort(v.offsets[first:], codes, indexes)
		first += n
		codes, indexes = codes[n:], indexes[n:]
	}
	size := measure(v.offsets[first:], codes, indexes, v.entries, len(v.data))
	if size < 0 {
		return errPage
	} else if size > math.MaxInt32 {
		return errLongTexts
	}
	if need := size + blocks.Slack; need > cap(v.data) {
		v.data = append(allocate[byte](v.memory, max(need, len(v.data)*3/2)), v.data...)
	}
	data := v.data
	for _, index := range indexes {
		e := v.entries[index]
		data = blocks.Append(data, v.texts, int(e.from), int(e.from+e.length))
	}
	v.data = data
	return nil
}

// measure sets the end and the code of each value, where the first one starts at size. It returns the last end, or -1 for an invalid index.
func measure(ends []int32, codes []uint16, indexes []uint32, entries []span, size int) int {
	ends, codes = ends[:len(indexes)], codes[:len(indexes)]
	for i, index := range indexes {
		if uint(index) >= uint(len(entries)) {
			return -1
		}
		size += int(entries[index].length)
		ends[i], codes[i] = int32(size), uint16(index)
	}
	return size
}

// copyShort adds values of up to blocks.Slack bytes, with their ends and codes, as long as their indexes are valid and data has room.
// It returns how many these are. It always copies blocks.Slack bytes, and the next value overwrites the excess.
//
//go:noinline
func (v *flatTexts) copyShort(ends []int32, codes []uint16, indexes []uint32) int {
	type block = [blocks.Slack]byte
	ends, codes = ends[:len(indexes)], codes[:len(indexes)]
	data := unsafe.Pointer(unsafe.SliceData(v.data)) // with slices, the loop would not fit the registers
	texts := unsafe.Pointer(unsafe.SliceData(v.texts))
	entries := v.entries
	size, last := len(v.data), min(cap(v.data), math.MaxInt32)-blocks.Slack
	i := 0
	for ; i < len(indexes); i++ {
		index := indexes[i]
		if uint(index) >= uint(len(entries)) || size > last {
			break
		}
		codes[i] = uint16(index)
		blocks.CopySlack((*block)(unsafe.Add(data, size))[:], (*block)(unsafe.Add(texts, entries[index].from))[:])
		size += int(entries[index].length)
		ends[i] = int32(size)
	}
	v.data = v.data[:size]
	return i
}

func (v *flatTexts) codes() dictionary.Codes { return v.codesOf(len(v.offsets) - 1) }

func (v *flatTexts) end(rows int, valid []byte) []*memory.Buffer {
	offsets := v.offsets[:rows+1]
	for row, n := rows-1, len(v.offsets)-1; row >= n; row-- {
		offsets[row+1] = offsets[n]
		n -= int(valid[row/8] >> (row % 8) & 1)
	}
	return []*memory.Buffer{memory.NewBufferBytes(arrow.GetBytes(offsets)), memory.NewBufferBytes(v.data)}
}
