package warehouse

import (
	"testing"

	"seikan/engine/plugin/typemap/typemaptest"
	"seikan/engine/record"
)

// In the matrix, s marks a size that only a shared target keeps.
func TestMatrixOfSizesThatATargetKeeps(t *testing.T) {
	typemaptest.Matrix(t, "keeps_size", func(old, next record.Column) byte {
		always := keepsSize(old, next, false)
		if !always && keepsSize(old, next, true) {
			return 's'
		}
		return typemaptest.Mark(always)
	})
}
