package column

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Text returns a function that converts values that are not null to text. It does not copy STRING values, so they are
// only valid as long as their batch. The function is not safe for concurrent use.
func Text(t record.Type) func(col arrow.Array, row int) string {
	if t.Kind == record.String {
		return func(col arrow.Array, row int) string { return col.(*array.String).Value(row) }
	}
	print := textvalue.Printer(t, textvalue.Options{})
	var buf []byte
	return func(col arrow.Array, row int) string {
		buf = print(buf[:0], col, row)
		return string(buf)
	}
}
