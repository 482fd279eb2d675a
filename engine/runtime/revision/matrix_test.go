package revision

import (
	"testing"

	"seikan/engine/plugin/typemap"
	"seikan/engine/plugin/typemap/typemaptest"
	"seikan/engine/record"
)

// In the matrix, ! marks a column that is reported to keep its type.
func TestMatrixOfTypesAfterAnEdit(t *testing.T) {
	typemaptest.Matrix(t, "edited", func(old, next record.Column) byte {
		step := typemap.Step{Action: typemap.Match, Stored: typemap.Describe(old), Wanted: typemap.Describe(next)}
		wide, differs := editedColumn(step)
		switch {
		case differs:
			return typemaptest.TypeMark(wide, next)
		case changesKind(step):
			return '!'
		}
		return '.'
	})
}
