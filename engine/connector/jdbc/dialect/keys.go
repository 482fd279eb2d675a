package dialect

import (
	"encoding/binary"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
)

// LastOfEach keeps only the last of several rows with the same key, at the position of the first.
func LastOfEach(b *record.Batch, keys, rows []int) []int {
	if len(rows) < 2 {
		return rows
	}
	key := Keyer(b, keys)
	place := make(map[string]int, len(rows))
	out := rows[:0]
	var buf []byte
	for _, row := range rows {
		var whole bool
		if buf, whole = key(buf[:0], row); !whole {
			out = append(out, row)
			continue
		}
		if at, seen := place[string(buf)]; seen {
			out[at] = row
			continue
		}
		place[string(buf)] = len(out)
		out = append(out, row)
	}
	return out
}

// Keyer returns a function that appends the key of a row, in a form that differs for different keys. It returns false if a part of the
// key is null; such a key equals no other.
func Keyer(b *record.Batch, keys []int) func(dst []byte, row int) ([]byte, bool) {
	parts := make([]func(dst []byte, row int) []byte, len(keys))
	columns := make([]arrow.Array, len(keys))
	for i, k := range keys {
		columns[i] = b.Data.Column(k)
		parts[i] = keyPart(columns[i])
	}
	return func(dst []byte, row int) ([]byte, bool) {
		for i, part := range parts {
			if columns[i].IsNull(row) {
				return dst, false
			}
			dst = part(dst, row)
		}
		return dst, true
	}
}

func keyPart(column arrow.Array) func(dst []byte, row int) []byte {
	text := column.ValueStr
	if c, ok := column.(*array.String); ok {
		text = c.Value
	} else if t, ok := column.DataType().(arrow.FixedWidthDataType); ok && t.BitWidth()%8 == 0 && len(column.Data().Buffers()) == 2 {
		size := t.BitWidth() / 8
		values := column.Data().Buffers()[1].Bytes()[column.Data().Offset()*size:]
		return func(dst []byte, row int) []byte { return append(dst, values[row*size:(row+1)*size]...) }
	}
	return func(dst []byte, row int) []byte {
		v := text(row)
		return append(binary.AppendUvarint(dst, uint64(len(v))), v...)
	}
}
