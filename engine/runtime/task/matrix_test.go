package task

import (
	"testing"

	"seikan/engine/plugin/typemap/typemaptest"
	"seikan/engine/record"
)

// In the matrix, ! marks a column that is reported to keep its type.
func TestMatrixOfTypesAfterAnEdit(t *testing.T) {
	typemaptest.Matrix(t, "edited", func(old, next record.Column) byte {
		wide, differs, fits := widened(old, next)
		switch {
		case differs:
			return typemaptest.TypeMark(wide, next)
		case !fits:
			return '!'
		}
		return '.'
	})
}
