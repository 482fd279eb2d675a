package limit

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Length returns a function for the length of a value that is not null: UTF-16 code units of a text, bytes of a BYTES value,
// entries of an array or map. For other types, it is the length of the value's text.
func Length(t record.Type) func(arrow.Array, int) int {
	switch t.Kind {
	case record.String:
		return func(col arrow.Array, row int) int {
			n := 0
			for _, r := range col.(*array.String).Value(row) {
				n++
				if r > 0xffff { // a surrogate pair
					n++
				}
			}
			return n
		}
	case record.Bytes, record.BinaryVector, record.Float16Vector, record.BFloat16Vector:
		return func(col arrow.Array, row int) int { return len(col.(*array.Binary).Value(row)) }
	case record.Array, record.Map, record.FloatVector, record.SparseFloatVector:
		return func(col arrow.Array, row int) int {
			from, to := col.(array.ListLike).ValueOffsets(row)
			return int(to - from)
		}
	}
	format := textvalue.Printer(t, textvalue.Options{})
	return func(col arrow.Array, row int) int { return len(format(nil, col, row)) }
}
