package expr

import (
	"bytes"
	"cmp"
	"math"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

var arrayFunctions = []builtin{
	{name: "ARRAY", params: "a:any b:any*", doc: "An array of the values, in their common type.", make: arrayOf},
	{name: "MAP", params: "key:any value:any more:any*", form: "MAP(key, value, …)", doc: "A map of keys and values, each in their common type.", make: mapOf},
	{name: "SPLIT", params: "s:text sep:text", doc: "The parts of a string between separators, as an array.", make: split},
	{name: "ARRAY_MAX", params: "a:array", doc: "The greatest element; nulls are ignored.", make: extreme(1)},
	{name: "ARRAY_MIN", params: "a:array", doc: "The least element; nulls are ignored.", make: extreme(-1)},
}

// arrayOf compiles ARRAY.
func arrayOf(k *call) (*node, error) {
	values, err := k.c.elements(k, k.args)
	if err != nil {
		return nil, err
	}
	t, slot := values[0].typ, k.c.slot()
	return k.c.node(k.e, record.ArrayOf(t), values, func(f *frame, out *vec) {
		items := f.interleave(slot, t, values)
		offsets := make([]int32, f.n+1)
		for i := range offsets {
			offsets[i] = int32(i * len(values))
		}
		f.setList(out, items, offsets)
	}), nil
}

// elements converts values to the common type that they have in an array or a map.
func (c *compiler) elements(k *call, values []*node) ([]*node, error) {
	values, err := c.unify(k.e, values)
	if err != nil {
		return nil, err
	}
	switch t := values[0].typ; familyOf(t.Kind) {
	case famArray:
		return nil, at(k.e, "%s cannot hold values of type %s", k.name, t)
	case famNone:
		for i, v := range values {
			values[i] = c.nullOf(v.at, record.Of(record.String))
		}
	}
	return values, nil
}

// interleave returns the values of row 0, then those of row 1 and so on, in one column of type t.
func (f *frame) interleave(slot int, t record.Type, values []*node) *vec {
	vecs := make([]*vec, len(values))
	for k, v := range values {
		vecs[k] = v.run(f)
	}
	items, n := &f.slots[slot], f.n*len(vecs)
	items.reset(t, n)
	for i := range f.n {
		for k, v := range vecs {
			if !v.isNull(i) {
				items.copyValue(i*len(vecs)+k, v, i)
				continue
			}
			items.setNull(i*len(vecs)+k, n)
			if familyOf(t.Kind) == famText {
				items.endText()
			}
		}
	}
	return items
}

// setList makes out an array column: row i has the items from offsets[i] up to offsets[i+1].
func (f *frame) setList(out, items *vec, offsets []int32) {
	values := items.array(int(offsets[f.n]))
	defer values.Release()
	nulls, bitmap := out.bitmap(f.n)
	buffers := []*memory.Buffer{bitmap, memory.NewBufferBytes(arrow.Int32Traits.CastToBytes(offsets))}
	data := array.NewData(out.typ.Arrow(), f.n, buffers, []arrow.ArrayData{values.Data()}, nulls, 0)
	defer data.Release()
	out.arr = array.MakeFromData(data)
	f.held = append(f.held, out.arr)
}

// split compiles SPLIT. An empty separator is nowhere in a text, so the array has the text as it is.
func split(k *call) (*node, error) {
	text := k.args[0]
	separator := k.args[1]
	slot := k.c.slot()
	return k.c.node(k.e, record.ArrayOf(record.Of(record.String)), k.args, func(f *frame, out *vec) {
		s, sep := text.run(f), separator.run(f)
		out.strictNulls(f.n, s, sep)
		items := &f.slots[slot]
		items.reset(record.Of(record.String), 0)
		offsets := make([]int32, f.n+1)
		for i := range f.n {
			if !out.isNull(i) && f.wanted(i) {
				rest, by := s.text(i), sep.text(i)
				for at := 0; at >= 0; {
					part := rest
					at = -1
					if len(by) > 0 {
						at = bytes.Index(rest, by)
					}
					if at >= 0 {
						part, rest = rest[:at], rest[at+len(by):]
					}
					items.data = append(items.data, part...)
					items.endText()
				}
			}
			offsets[i+1] = int32(len(items.off) - 1)
		}
		f.setList(out, items, offsets)
	}), nil
}

// extreme makes ARRAY_MAX, for sign 1, and ARRAY_MIN, for sign -1.
func extreme(sign int) func(k *call) (*node, error) {
	return func(k *call) (*node, error) {
		arg, slot := k.args[0], k.c.slot()
		if arg.typ.Kind == record.Null {
			return arg, nil
		}
		t := *arg.typ.Elem
		if familyOf(t.Kind) == famArray {
			return nil, k.fail(0, "%s is not sortable", t)
		}
		return k.c.node(k.e, t, k.args, func(f *frame, out *vec) {
			in, items := arg.run(f), &f.slots[slot]
			index := make([]int32, f.n)
			for i := range index {
				index[i] = -1
			}
			if lists, ok := in.arr.(*array.List); ok {
				if err := items.load(lists.ListValues(), t); err != nil {
					f.fatal = err
					return
				}
				for i := range index {
					if in.isNull(i) {
						continue
					}
					from, to := lists.ValueOffsets(i)
					for j := int(from); j < int(to); j++ {
						if !items.isNull(j) && (index[i] < 0 || sign*items.order(j, int(index[i])) > 0) {
							index[i] = int32(j)
						}
					}
				}
			}
			out.take(f, items, index)
		}), nil
	}
}

// order compares values i and j of v, which are not null. NaN is greater than every other number.
func (v *vec) order(i, j int) int {
	i, j = i&v.mask, j&v.mask
	switch familyOf(v.typ.Kind) {
	case famInt:
		return cmp.Compare(v.i[i], v.i[j])
	case famFloat:
		x, y := v.f[i], v.f[j]
		if math.IsNaN(x) || math.IsNaN(y) {
			return cmp.Compare(y, x) // cmp has NaN as the least
		}
		return cmp.Compare(x, y)
	case famDecimal:
		return v.d[i].Cmp(v.d[j])
	case famBool:
		switch {
		case v.b[i] == v.b[j]:
			return 0
		case v.b[i]:
			return 1
		}
		return -1
	}
	return bytes.Compare(v.text(i), v.text(j))
}
