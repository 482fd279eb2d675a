package verify

import (
	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/record"
)

// expectNoOtherFields makes a row differ if it has a value in a column of the target that the source lacks. See
// plugin.ReadBackConfig.OtherFields.
func (t *Table) expectNoOtherFields(index int) {
	t.columns = append(t.columns, column{name: "(other fields)"})
	t.target.add(index, record.Of(record.String), func(col arrow.Array, hashes []uint64) {
		for row := range col.Len() {
			if col.IsValid(row) {
				hashes[row] = ^hashes[row]
			}
		}
	})
	// Any column stands in for the one that the source lacks, because its values are neither hashed nor printed.
	t.source.add(t.source.index[0], record.Of(record.String), func(arrow.Array, []uint64) {})
	t.source.special[len(t.columns)-1] = func(dst []byte, _ arrow.Array, _ int) []byte { return dst }
}
