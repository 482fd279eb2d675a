package fit

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
)

// HasSentinel reports whether a value is a record.Sentinel, or an array with one.
func HasSentinel(values arrow.Array, row int) bool {
	list, ok := values.(*array.List)
	if !ok || list.IsNull(row) {
		return record.SentinelAt(values, row) != record.NoSentinel
	}
	start, end := list.ValueOffsets(row)
	for i := start; i < end; i++ {
		if HasSentinel(list.ListValues(), int(i)) {
			return true
		}
	}
	return false
}
