package parquet

import (
	"cmp"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/codec/blocks"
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
}

// flatNumbers are values of four or eight bytes, which Arrow stores like Parquet.
type flatNumbers[T uint32 | uint64] struct{ dictionary, out []T }

func (v *flatNumbers[T]) setDictionary(plain []byte, n int) error {
	entries := flatNumbers[T]{}
	_, err := entries.addPlain(plain, n)
	v.dictionary = entries.out
	return err
}

func (v *flatNumbers[T]) begin(n int) { v.out = blocks.Unzeroed[T](n) }

func (v *flatNumbers[T]) extend(n int) []T {
	v.out = slices.Grow(v.out, n)[:len(v.out)+n]
	return v.out[len(v.out)-n:]
}

func (v *flatNumbers[T]) addPlain(plain []byte, n int) ([]byte, error) {
	if n*int(unsafe.Sizeof(T(0))) > len(plain) {
		return nil, errPage
	}
	return plain[copy(arrow.GetBytes(v.extend(n)), plain):], nil
}

func (v *flatNumbers[T]) addIndexed(indexes []uint32) error {
	out := v.extend(len(indexes))[:len(indexes)]
	dictionary := v.dictionary
	for i, index := range indexes {
		if uint(index) >= uint(len(dictionary)) {
			return errPage
		}
		out[i] = dictionary[index]
	}
	return nil
}

func (v *flatNumbers[T]) end(rows int, valid []byte) []*memory.Buffer {
	out := v.out[:rows]
	for row, n := rows-1, len(v.out); row >= n; row-- {
		out[row] = 0
		if valid[row/8]>>(row%8)&1 != 0 {
			n--
			out[row] = out[n]
		}
	}
	return []*memory.Buffer{memory.NewBufferBytes(arrow.GetBytes(out))}
}

// flatTexts are byte arrays.
type flatTexts struct {
	dictionary *flatTexts
	data       []byte
	offsets    []int32
}

var errLongTexts = errors.New("the values of one batch of rows have more than 2 GiB")

func (v *flatTexts) setDictionary(plain []byte, n int) error {
	d := &flatTexts{data: make([]byte, 0, len(plain)+blocks.Slack), offsets: []int32{0}}
	_, err := d.addPlain(plain, n)
	d.data, v.dictionary = d.data[:cap(d.data)], d
	return err
}

func (v *flatTexts) begin(n int) {
	v.data = blocks.Unzeroed[byte](len(v.data) + len(v.data)/16)
	v.offsets = append(blocks.Unzeroed[int32](n+1), 0)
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
	dictionary := cmp.Or(v.dictionary, &flatTexts{})
	texts := dictionary.data
	bounds := dictionary.offsets
	size := len(v.data)
	v.offsets = v.offsets[:len(v.offsets)+len(indexes)]
	ends := v.offsets[len(v.offsets)-len(indexes):]
	for i, index := range indexes {
		if int(index)+1 >= len(bounds) {
			return errPage
		}
		size += int(bounds[int(index)+1] - bounds[index])
		ends[i] = int32(size)
	}
	if size > math.MaxInt32 {
		return errLongTexts
	}
	data := slices.Grow(v.data, size-len(v.data))
	for _, index := range indexes {
		data = blocks.Append(data, texts, int(bounds[index]), int(bounds[int(index)+1]))
	}
	v.data = data
	return nil
}

func (v *flatTexts) end(rows int, valid []byte) []*memory.Buffer {
	offsets := v.offsets[:rows+1]
	for row, n := rows-1, len(v.offsets)-1; row >= n; row-- {
		offsets[row+1] = offsets[n]
		n -= int(valid[row/8] >> (row % 8) & 1)
	}
	return []*memory.Buffer{memory.NewBufferBytes(arrow.GetBytes(offsets)), memory.NewBufferBytes(v.data)}
}
