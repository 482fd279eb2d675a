package expr

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// mapOf compiles MAP.
func mapOf(k *call) (*node, error) {
	if len(k.args)%2 != 0 {
		return nil, at(k.e, "MAP needs a value for each key; it has %d arguments", len(k.args))
	}
	var sides [2][]*node
	for i, a := range k.args {
		sides[i%2] = append(sides[i%2], a)
	}
	for i, side := range sides {
		var err error
		if sides[i], err = k.c.elements(k, side); err != nil {
			return nil, err
		}
	}
	keySlot := k.c.slot()
	valueSlot := k.c.slot()
	each := len(k.args) / 2
	key, value := sides[0][0].typ, sides[1][0].typ
	return k.c.node(k.e, record.MapOf(key, value), append(sides[0], sides[1]...), func(f *frame, out *vec) {
		keys := f.interleave(keySlot, key, sides[0])
		values := f.interleave(valueSlot, value, sides[1])
		offsets := make([]int32, f.n+1)
		for i := range f.n {
			offsets[i+1] = int32((i + 1) * each)
			if err := keys.distinct(i*each, each); err != nil {
				f.fail(i, err)
				out.setNull(i, f.n)
			}
		}
		keys.null = nil // only rows that are null have such keys
		f.setMap(out, keys, values, offsets)
	}), nil
}

// distinct checks the keys of one map, which are n values of v.
func (v *vec) distinct(from, n int) error {
	for i := from; i < from+n; i++ {
		if v.isNull(i) {
			return advice.Errorf("MAP: a key is null")
		}
		for j := from; j < i; j++ {
			if v.order(i, j) == 0 {
				return advice.Errorf("MAP: the key %s appears twice", advice.Value(quoted(string(appendText(nil, v, i)))))
			}
		}
	}
	return nil
}

// setMap makes out a MAP column: row i has the entries from offsets[i] up to offsets[i+1].
func (f *frame) setMap(out, keys, values *vec, offsets []int32) {
	n, t := int(offsets[f.n]), out.typ.Arrow().(*arrow.MapType)
	k, v := keys.array(n), values.array(n)
	defer k.Release()
	defer v.Release()
	entries := array.NewData(t.Elem(), n, []*memory.Buffer{nil}, []arrow.ArrayData{k.Data(), v.Data()}, 0, 0)
	defer entries.Release()
	nulls, bitmap := out.bitmap(f.n)
	buffers := []*memory.Buffer{bitmap, memory.NewBufferBytes(arrow.Int32Traits.CastToBytes(offsets))}
	data := array.NewData(t, f.n, buffers, []arrow.ArrayData{entries}, nulls, 0)
	defer data.Release()
	out.arr = array.MakeFromData(data)
	f.held = append(f.held, out.arr)
}
