package schemadrift

import (
	"testing"

	"seikan/engine/plugin/typemap/typemaptest"
	"seikan/engine/record"
)

func TestMatrixOfTypeChangesThatLoseData(t *testing.T) {
	typemaptest.Matrix(t, "loses_data", func(old, next record.Column) byte {
		with := func(c record.Column) *record.Schema { return (&record.Schema{Columns: []record.Column{c}}).Freeze() }
		return typemaptest.Mark(Between(with(old), with(next), nil).losesData())
	})
}
