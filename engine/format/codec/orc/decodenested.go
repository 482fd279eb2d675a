package orc

import (
	"fmt"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
)

// structs decodes structs.
type structs struct {
	core
	children []decoder
}

func (d *structs) read(n int, parent []bool) (arrow.Array, error) {
	valid, _, err := d.nulls(n, parent)
	if err != nil {
		return nil, err
	}
	data, release, err := readAll(d.children, n, valid)
	defer release()
	if err != nil {
		return nil, err
	}
	return d.build(n, valid, data), nil
}

// readAll reads the next n values of several columns.
func readAll(children []decoder, n int, parent []bool) (out []arrow.ArrayData, release func(), err error) {
	var arrays []arrow.Array
	release = func() {
		for _, a := range arrays {
			a.Release()
		}
	}
	for _, c := range children {
		a, err := c.read(n, parent)
		if err != nil {
			return nil, release, err
		}
		arrays = append(arrays, a)
		out = append(out, a.Data())
	}
	return out, release, nil
}

// lists decodes lists and maps.
type lists struct {
	core
	lengths  *intReader
	children []decoder
}

// maxElements limits the elements in a batch, because a damaged file may claim any number.
const maxElements = 1 << 26

func (d *lists) read(n int, parent []bool) (arrow.Array, error) {
	valid, count, err := d.nulls(n, parent)
	if err != nil {
		return nil, err
	}
	lengths, err := d.values(d.lengths, count)
	if err != nil {
		return nil, err
	}
	offsets, err := offsets(n, valid, lengths)
	if err != nil {
		return nil, err
	}
	if offsets[n] > maxElements {
		return nil, fmt.Errorf("%d rows have %d elements, more than can be read at once", n, offsets[n])
	}
	data, release, err := readAll(d.children, int(offsets[n]), nil)
	defer release()
	if err != nil {
		return nil, err
	}
	if m, ok := d.typ.(*arrow.MapType); ok {
		pairs := array.NewData(m.Elem(), int(offsets[n]), []*memory.Buffer{nil}, data, 0, 0)
		defer pairs.Release()
		data = []arrow.ArrayData{pairs}
	}
	return d.build(n, valid, data, memory.NewBufferBytes(arrow.GetBytes(offsets))), nil
}
