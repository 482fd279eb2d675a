package fit

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/header"
)

func toList(from, want arrow.DataType, elem record.Type) (Converter, error) {
	f, ok := from.(arrow.ListLikeType)
	if !ok || from.ID() == arrow.MAP {
		return nil, errNoConversion
	}
	convert, err := newConverter(f.Elem(), elem)
	if err != nil {
		return nil, err
	}
	return func(arr arrow.Array, reject Reject) (arrow.Array, error) {
		l, ok := arr.(array.ListLike)
		if !ok {
			return nil, fmt.Errorf("reading Arrow type %s is not supported", arr.DataType())
		}
		offsets, first, err := rebase(l)
		if err != nil {
			return nil, err
		}
		if last := first + int64(offsets[arr.Len()]); last > int64(l.ListValues().Len()) {
			return nil, fmt.Errorf("the file is damaged: lists end at element %d of %d", last, l.ListValues().Len())
		}
		part := array.NewSlice(l.ListValues(), first, first+int64(offsets[arr.Len()]))
		defer part.Release()
		values, err := convert(part, rejectingRows(offsets, reject))
		if err != nil {
			return nil, err
		}
		defer values.Release()
		return assemble(arr, want, []arrow.ArrayData{values.Data()}, offsetBuffer(offsets)), nil
	}, nil
}

// rebase returns the offsets of the lists relative to first, the index of the first value. Null lists must be empty,
// which readers ensure.
func rebase(l array.ListLike) (offsets []int32, first int64, err error) {
	offsets = make([]int32, l.Len()+1)
	if l.Len() > 0 {
		first, _ = l.ValueOffsets(0)
	}
	for i := range l.Len() {
		from, to := l.ValueOffsets(i)
		if from-first != int64(offsets[i]) || to < from || to-first > math.MaxInt32 {
			return nil, 0, errors.New("the file is damaged: list offsets are out of order")
		}
		offsets[i+1] = int32(to - first)
	}
	return offsets, first, nil
}

// rejectingRows returns a Reject for elements that rejects the rows they belong to.
func rejectingRows(offsets []int32, reject Reject) Reject {
	return func(element int, err error) {
		reject(sort.Search(len(offsets)-1, func(i int) bool { return int(offsets[i+1]) > element }), err)
	}
}

func offsetBuffer(offsets []int32) *memory.Buffer {
	return memory.NewBufferBytes(arrow.GetBytes(offsets))
}

// entryTypes returns the types of the keys and values of maps and of lists of structs with two fields.
func entryTypes(from arrow.DataType) (key, value arrow.DataType, err error) {
	if l, ok := from.(arrow.ListLikeType); ok {
		if s, ok := l.Elem().(*arrow.StructType); ok && s.NumFields() == 2 {
			return s.Field(0).Type, s.Field(1).Type, nil
		}
	}
	return nil, nil, errNoConversion
}

var errNullKey = advice.Errorf("a map has a null key")

func toMap(from, want arrow.DataType, key, value record.Type) (Converter, error) {
	k, v, err := entryTypes(from)
	if err != nil {
		return nil, err
	}
	keys, err := newConverter(k, key)
	if err != nil {
		return nil, err
	}
	items, err := newConverter(v, value)
	if err != nil {
		return nil, err
	}
	return func(arr arrow.Array, reject Reject) (arrow.Array, error) {
		m, ok := arr.(array.ListLike)
		if !ok {
			return nil, fmt.Errorf("reading Arrow type %s is not supported", arr.DataType())
		}
		entries, ok := m.ListValues().(*array.Struct)
		if !ok || entries.NumField() != 2 {
			return nil, fmt.Errorf("reading Arrow type %s is not supported", arr.DataType())
		}
		offsets, first, err := rebase(m)
		if err != nil {
			return nil, err
		}
		last := first + int64(offsets[arr.Len()])
		if n := min(entries.Field(0).Len(), entries.Field(1).Len()); last > int64(n) {
			return nil, fmt.Errorf("the file is damaged: maps end at entry %d of %d", last, n)
		}
		rejectRow := rejectingRows(offsets, reject)
		part := func(a arrow.Array, convert Converter) (arrow.Array, error) {
			s := array.NewSlice(a, first, last)
			defer s.Release()
			return convert(s, rejectRow)
		}
		k, err := part(entries.Field(0), keys)
		if err != nil {
			return nil, err
		}
		defer k.Release()
		keyData := rejectNullKeys(k, rejectRow)
		defer keyData.Release()
		v, err := part(entries.Field(1), items)
		if err != nil {
			return nil, err
		}
		defer v.Release()
		converted := array.NewData(want.(*arrow.MapType).Elem(), k.Len(), []*memory.Buffer{nil},
			[]arrow.ArrayData{keyData, v.Data()}, 0, 0)
		defer converted.Release()
		return assemble(arr, want, []arrow.ArrayData{converted}, offsetBuffer(offsets)), nil
	}, nil
}

// rejectNullKeys returns the keys of maps without their validity bitmap, because Arrow does not allow null keys even in
// rejected rows. The caller releases the result.
func rejectNullKeys(keys arrow.Array, reject Reject) arrow.ArrayData {
	data := keys.Data()
	if keys.NullN() == 0 {
		data.Retain()
		return data
	}
	for i := range keys.Len() {
		if keys.IsNull(i) {
			reject(i, errNullKey)
		}
	}
	buffers := slices.Clone(data.Buffers())
	buffers[0] = nil
	return array.NewData(keys.DataType(), keys.Len(), buffers, data.Children(), 0, data.Offset())
}

// toRow converts to a ROW. It matches the fields by name. Those that the file lacks are null.
func toRow(from arrow.DataType, t record.Type) (Converter, error) {
	f, ok := from.(*arrow.StructType)
	if !ok {
		return nil, errNoConversion
	}
	want := t.Arrow()
	type part struct {
		index   int // in the struct, or -1
		convert Converter
	}
	parts := make([]part, len(t.Fields))
	found := false
	for i, field := range t.Fields {
		at, err := FindField(f.Fields(), field.Name)
		if err != nil {
			return nil, err
		}
		parts[i] = part{index: at, convert: Nulls(field.Type)}
		if at < 0 {
			continue
		}
		found = true
		if parts[i].convert, err = newConverter(f.Field(at).Type, field.Type); err != nil {
			return nil, err
		}
	}
	if !found {
		var names []string
		for _, field := range f.Fields() {
			names = append(names, field.Name)
		}
		return nil, fmt.Errorf("the file has none of the fields of %s, only %s", t, header.List(names))
	}
	return func(arr arrow.Array, reject Reject) (arrow.Array, error) {
		s, ok := arr.(*array.Struct)
		if !ok {
			return nil, fmt.Errorf("reading Arrow type %s is not supported", arr.DataType())
		}
		children := make([]arrow.ArrayData, len(parts))
		for i, p := range parts {
			field := arr
			if p.index >= 0 {
				field = s.Field(p.index)
			}
			if n := field.Len(); n != arr.Len() {
				return nil, fmt.Errorf("the file is damaged: %d rows have %d values of field %q", arr.Len(), n, t.Fields[i].Name)
			}
			c, err := p.convert(field, reject)
			if err != nil {
				return nil, err
			}
			defer c.Release()
			children[i] = c.Data()
		}
		return assemble(arr, want, children), nil
	}, nil
}

// FindField returns the index of the field called name or, if there is none, of the only field whose name differs just in
// case. It returns -1 if there is no such field either, and an error if there are several.
func FindField(fields []arrow.Field, name string) (int, error) {
	for i, f := range fields {
		if f.Name == name {
			return i, nil
		}
	}
	found := -1
	for i, f := range fields {
		if !strings.EqualFold(f.Name, name) {
			continue
		}
		if found >= 0 {
			return -1, fmt.Errorf("column %q can be %q or %q; write the name as in the file", name, fields[found].Name, f.Name)
		}
		found = i
	}
	return found, nil
}
