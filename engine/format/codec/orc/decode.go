package orc

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/codec/julian"
)

type streamKey struct {
	column uint64
	kind   streamKind
}

// opener creates the decoders for a stripe.
type opener struct {
	reader    *Reader
	streams   map[streamKey]*stream
	encodings []encoding
	zone      *time.Location
	nanos     bool
}

// stream returns a stream of a column. A missing stream is empty.
func (o *opener) stream(n *node, k streamKind) *stream {
	if s := o.streams[streamKey{n.id, k}]; s != nil {
		return s
	}
	return &stream{file: o.reader.file, codec: o.reader.codec}
}

// decoder decodes one column of a stripe.
type decoder interface {
	// read returns the next n values. Where parent is false, there is none; a nil parent is true everywhere.
	read(n int, parent []bool) (arrow.Array, error)
}

func (o *opener) decoder(n *node) (decoder, error) {
	if n.id >= uint64(len(o.encodings)) {
		return nil, errors.New("the file is damaged: a column has no encoding")
	}
	if err := n.supported(); err != nil {
		return nil, err
	}
	enc := o.encodings[n.id]
	v2 := enc.kind == directV2 || enc.kind == dictionaryV2
	dict := enc.kind == dictionaryV1 || enc.kind == dictionaryV2
	// Structs have no data of their own, and some writers give them an invalid encoding.
	isUnknown := enc.kind > dictionaryV2 && n.kind != kStruct
	misplacedDictionary := dict && n.kind != kString && n.kind != kVarchar && n.kind != kChar
	if isUnknown || misplacedDictionary {
		return nil, fmt.Errorf("%s columns with encoding %d cannot be read", n.kind, enc.kind)
	}
	c := core{typ: n.arrow(o.nanos)}
	if o.streams[streamKey{n.id, present}] != nil {
		c.present = &bitReader{bytes: byteReader{s: o.stream(n, present)}}
	}
	ints := func(k streamKind, signed bool) *intReader {
		return &intReader{s: o.stream(n, k), signed: signed, v2: v2}
	}
	switch n.kind {
	case kBoolean:
		return &booleans{c, bitReader{bytes: byteReader{s: o.stream(n, data)}}}, nil
	case kByte:
		return &tinyInts{c, byteReader{s: o.stream(n, data)}}, nil
	case kShort:
		return &integers[int16]{core: c, data: ints(data, true)}, nil
	case kInt:
		return &integers[int32]{core: c, data: ints(data, true)}, nil
	case kDate:
		return &integers[int32]{core: c, data: ints(data, true), calendar: o.reader.calendar, reader: o.reader}, nil
	case kLong:
		return &integers[int64]{core: c, data: ints(data, true)}, nil
	case kFloat:
		return &floats{c, o.stream(n, data), 4}, nil
	case kDouble:
		return &floats{c, o.stream(n, data), 8}, nil
	case kTimestamp, kInstant:
		zone := o.zone
		if n.kind == kInstant {
			zone = time.UTC
		}
		calendar := Gregorian
		if n.kind == kTimestamp {
			calendar = o.reader.calendar
		}
		return newTimestamps(c, ints(data, true), ints(secondary, false), zone, o.nanos, calendar, o.reader), nil
	case kDecimal:
		if o.reader.decimal64 && n.precision <= 18 {
			return &smallDecimals{core: c, data: &intReader{s: o.stream(n, data), signed: true, v2: true}}, nil
		}
		return &decimals{core: c, data: o.stream(n, data), scales: ints(secondary, true), scale: n.scale}, nil
	case kString, kVarchar, kChar, kBinary:
		if dict {
			return &dictionaryStrings{core: c, numbers: ints(data, false), bytes: o.stream(n, dictionaryData),
				lengths: ints(length, false), entries: enc.dictionary}, nil
		}
		return &byteStrings{core: c, data: o.stream(n, data), lengths: ints(length, false)}, nil
	}
	var children []decoder
	for _, child := range n.children {
		d, err := o.decoder(child)
		if err != nil {
			return nil, err
		}
		children = append(children, d)
	}
	if n.kind == kStruct {
		return &structs{c, children}, nil
	}
	return &lists{core: c, lengths: ints(length, false), children: children}, nil
}

// core has what all decoders need.
type core struct {
	typ     arrow.DataType
	present *bitReader // nil if there are no nulls
	valid   []bool
	ints    []int64
}

// nulls reads which of the next n values are not null. valid is nil if there are no nulls.
func (c *core) nulls(n int, parent []bool) (valid []bool, count int, err error) {
	if c.present == nil {
		if parent == nil {
			return nil, n, nil
		}
		for _, p := range parent {
			if p {
				count++
			}
		}
		return parent, count, nil
	}
	valid = c.valid[:0]
	for i := range n {
		v := false
		if parent == nil || parent[i] {
			if v, err = c.present.next(); err != nil {
				return nil, 0, err
			}
		}
		if v {
			count++
		}
		valid = append(valid, v)
	}
	c.valid = valid
	if count == n {
		valid = nil
	}
	return valid, count, nil
}

// values decodes n integers. It allocates memory as it decodes, because n may be wrong in a damaged file.
func (c *core) values(r *intReader, n int) ([]int64, error) {
	out := c.ints[:0]
	for len(out) < n {
		k := min(n-len(out), 4096)
		out = slices.Grow(out, k)[:len(out)+k]
		if err := r.read(out[len(out)-k:]); err != nil {
			return nil, err
		}
	}
	c.ints = out
	return out, nil
}

// build makes an array of n values.
func (c *core) build(n int, valid []bool, children []arrow.ArrayData, buffers ...*memory.Buffer) arrow.Array {
	var bits *memory.Buffer
	nulls := 0
	if valid != nil {
		b := make([]byte, (n+7)/8)
		for i, v := range valid {
			if v {
				b[i/8] |= 1 << (i % 8)
			} else {
				nulls++
			}
		}
		bits = memory.NewBufferBytes(b)
	}
	d := array.NewData(c.typ, n, append([]*memory.Buffer{bits}, buffers...), children, nulls, 0)
	defer d.Release()
	return array.MakeFromData(d)
}

// spread places values, which have no gaps, where valid is true.
func spread[T any](n int, valid []bool, value func(i int) T) []T {
	out := make([]T, n)
	if valid == nil {
		for i := range out {
			out[i] = value(i)
		}
		return out
	}
	at := 0
	for i, v := range valid {
		if v {
			out[i] = value(at)
			at++
		}
	}
	return out
}

type booleans struct {
	core
	data bitReader
}

func (d *booleans) read(n int, parent []bool) (arrow.Array, error) {
	valid, _, err := d.nulls(n, parent)
	if err != nil {
		return nil, err
	}
	bits := make([]byte, (n+7)/8)
	for i := range n {
		if valid != nil && !valid[i] {
			continue
		}
		v, err := d.data.next()
		if err != nil {
			return nil, err
		}
		if v {
			bits[i/8] |= 1 << (i % 8)
		}
	}
	return d.build(n, valid, nil, memory.NewBufferBytes(bits)), nil
}

type tinyInts struct {
	core
	data byteReader
}

func (d *tinyInts) read(n int, parent []bool) (arrow.Array, error) {
	valid, _, err := d.nulls(n, parent)
	if err != nil {
		return nil, err
	}
	out := make([]byte, n)
	for i := range out {
		if valid != nil && !valid[i] {
			continue
		}
		if out[i], err = d.data.next(); err != nil {
			return nil, err
		}
	}
	return d.build(n, valid, nil, memory.NewBufferBytes(out)), nil
}

type integers[T int16 | int32 | int64] struct {
	core
	data     *intReader
	calendar Calendar // of dates
	reader   *Reader
}

func (d *integers[T]) read(n int, parent []bool) (arrow.Array, error) {
	valid, count, err := d.nulls(n, parent)
	if err != nil {
		return nil, err
	}
	v, err := d.values(d.data, count)
	if err != nil {
		return nil, err
	}
	if d.calendar != Gregorian {
		for i, x := range v {
			if x < julian.FirstGregorian && d.calendar == UnknownCalendar {
				return nil, ErrCalendar
			}
			v[i] = julian.ToGregorian(x)
			if v[i] != x {
				d.reader.shifted = true
			}
		}
	}
	var wide int64
	for _, x := range v {
		wide |= x ^ int64(T(x))
	}
	if wide != 0 {
		return nil, fmt.Errorf("a number is too large for %s", d.typ)
	}
	out := spread(n, valid, func(i int) T { return T(v[i]) })
	return d.build(n, valid, nil, memory.NewBufferBytes(arrow.GetBytes(out))), nil
}

type floats struct {
	core
	data  *stream
	width int
}

func (d *floats) read(n int, parent []bool) (arrow.Array, error) {
	valid, _, err := d.nulls(n, parent)
	if err != nil {
		return nil, err
	}
	out := make([]byte, n*d.width) // little endian in the file and in memory
	for i := range n {
		if valid != nil && !valid[i] {
			continue
		}
		b, err := d.data.take(d.width)
		if err != nil {
			return nil, err
		}
		copy(out[i*d.width:], b)
	}
	return d.build(n, valid, nil, memory.NewBufferBytes(out)), nil
}
