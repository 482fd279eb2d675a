package mysql

import (
	"bytes"
	"slices"
	"unicode/utf8"
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/bitutil"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/codec/blocks"
)

// A builder takes longer to append a value than a parser takes to find it. So decoders collect values in slices, which become the
// buffers of the column unless the appender was needed. They allocate at the first row of a batch, as much as the last batch needed.

// column is the common part of decoders.
type column struct {
	builder  array.Builder
	nulls    []int32 // indexes among the collected values
	lastRows int     // of the last batch
}

// array returns a column with these buffers after the validity bitmap, and forgets the nulls.
func (c *column) array(rows int, contents ...[]byte) arrow.Array {
	buffers := []*memory.Buffer{nil}
	if len(c.nulls) > 0 {
		valid := bytes.Repeat([]byte{0xff}, (rows+7)/8)
		for _, row := range c.nulls {
			bitutil.ClearBit(valid, int(row))
		}
		buffers[0] = memory.NewBufferBytes(valid)
	}
	for _, content := range contents {
		buffers = append(buffers, memory.NewBufferBytes(content))
	}
	data := array.NewData(c.builder.Type(), rows, buffers, nil, len(c.nulls), 0)
	defer data.Release()
	c.nulls = c.nulls[:0]
	return array.MakeFromData(data)
}

// bytesOf returns the memory of values without pointers.
func bytesOf[T any](values []T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(values))), len(values)*int(unsafe.Sizeof(values[0])))
}

type fixedBuilder[T any] interface {
	array.Builder
	AppendValues(values []T, valid []bool)
}

// fixedDecoder decodes values of a fixed width.
type fixedDecoder[T any] struct {
	column
	parse  func(text []byte) (T, bool)
	into   fixedBuilder[T]
	values []T
}

func newFixed[T any](into fixedBuilder[T], parse func(text []byte) (T, bool)) decoder {
	return &fixedDecoder[T]{column: column{builder: into}, parse: parse, into: into}
}

func (d *fixedDecoder[T]) decode(text []byte) bool {
	var value T
	var ok bool
	if text == nil {
		d.nulls = append(d.nulls, int32(len(d.values)))
	} else if value, ok = d.parse(text); !ok {
		return false
	}
	d.begin()
	d.values = append(d.values, value)
	return true
}

func (d *fixedDecoder[T]) begin() {
	if d.values == nil {
		d.values = blocks.Unzeroed[T](d.lastRows)
	}
}

func (d *fixedDecoder[T]) decodeRun(data []byte, at []uint32) (done int) {
	d.begin()
	before := len(d.values)
	d.values = slices.Grow(d.values, len(at))
	out := d.values[before : before+len(at)]
	for ; done < len(at); done++ {
		from, to, isNull := spanAt(data, at[done])
		var value T
		var ok bool
		if isNull {
			d.nulls = append(d.nulls, int32(before+done))
		} else if value, ok = d.parse(data[from:to]); !ok {
			break
		}
		out[done] = value
		at[done] = to
	}
	d.values = d.values[:before+done]
	return done
}

func (d *fixedDecoder[T]) flush() {
	from := 0
	for _, null := range d.nulls {
		d.into.AppendValues(d.values[from:null], nil)
		d.into.AppendNull()
		from = int(null) + 1
	}
	d.into.AppendValues(d.values[from:], nil)
	d.values = d.values[:0]
	d.nulls = d.nulls[:0]
}

func (d *fixedDecoder[T]) build() (out arrow.Array) {
	if d.builder.Len() == 0 && len(d.values) > 0 {
		out = d.array(len(d.values), bytesOf(d.values))
	} else {
		d.flush()
		out = d.builder.NewArray()
	}
	d.values = nil
	d.lastRows = out.Len()
	return out
}

// maxTextHint limits the memory that a large value causes to be allocated for the next batch.
const maxTextHint = 1 << 20

// variableDecoder decodes texts and bytes.
type variableDecoder struct {
	column
	into   *array.BinaryBuilder
	isUTF8 bool
	trims  bool // see dropsZeros

	data      []byte
	offsets   []int32 // nil, or a zero and the end of each value
	lastBytes int     // of the last batch
}

func (d *variableDecoder) decode(text []byte) bool {
	if d.isUTF8 && !utf8.Valid(text) {
		return false
	}
	d.begin()
	if text == nil {
		d.nulls = append(d.nulls, int32(len(d.offsets)-1))
	}
	if d.trims {
		text = withoutTrailingZeros(text)
	}
	d.data = append(d.data, text...)
	d.offsets = append(d.offsets, int32(len(d.data)))
	return true
}

func (d *variableDecoder) begin() {
	if d.offsets == nil {
		d.offsets = append(blocks.Unzeroed[int32](d.lastRows+1), 0)
		d.data = blocks.Unzeroed[byte](min(d.lastBytes+d.lastBytes/16, maxTextHint))
	}
}

// decodeRun takes all values or none. Texts are valid UTF-8 if they are so together, and none begins within a character.
func (d *variableDecoder) decodeRun(data []byte, at []uint32) int {
	if d.trims {
		return 0
	}
	d.begin()
	var next [blockRows]uint32
	all, nulls := d.data, d.nulls
	before := len(d.offsets)
	d.offsets = slices.Grow(d.offsets, len(at))
	ends := d.offsets[before : before+len(at)]
	for row := range at {
		from, to, isNull := spanAt(data, at[row])
		switch {
		case isNull:
			nulls = append(nulls, int32(before-1+row))
		case from < to && !utf8.RuneStart(data[from]) && d.isUTF8:
			return 0
		}
		all = blocks.Append(all, data, int(from), int(to))
		ends[row] = int32(len(all))
		next[row] = to
	}
	if d.isUTF8 && !utf8.Valid(all[len(d.data):]) {
		return 0
	}
	d.data, d.nulls = all, nulls
	d.offsets = d.offsets[:before+len(at)]
	return copy(at, next[:])
}

func (d *variableDecoder) flush() {
	if d.offsets == nil {
		return
	}
	for row, end := range d.offsets[1:] {
		if _, isNull := slices.BinarySearch(d.nulls, int32(row)); isNull {
			d.into.AppendNull()
			continue
		}
		d.into.Append(d.data[d.offsets[row]:end])
	}
	d.data = d.data[:0]
	d.offsets = d.offsets[:1]
	d.nulls = d.nulls[:0]
}

func (d *variableDecoder) build() (out arrow.Array) {
	d.lastBytes = d.into.DataLen() + len(d.data)
	if d.builder.Len() == 0 && len(d.offsets) > 1 {
		out = d.array(len(d.offsets)-1, bytesOf(d.offsets), d.data)
	} else {
		d.flush()
		out = d.builder.NewArray()
	}
	d.data = nil
	d.offsets = nil
	d.lastRows = out.Len()
	return out
}
