package limit

import "github.com/apache/arrow-go/v18/arrow"

// Null is the check for columns that must not have a null.
func Null(col arrow.Array, from, to int) int {
	if col.NullN() == 0 {
		return -1
	}
	for row := from; row < to; row++ {
		if !Valid(col, row) {
			return row
		}
	}
	return -1
}

// Valid reports whether a row has a value. A column of type NULL has none, although Arrow calls its rows valid.
func Valid(col arrow.Array, row int) bool {
	return col.IsValid(row) && col.DataType().ID() != arrow.NULL
}
