package fit

import (
	"cmp"
	"errors"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
)

// Table maps the columns of an input to those of its target.
type Table struct {
	Columns []Column       // by input column
	Schema  *record.Schema // of converted batches
	Key     []int          // the input columns that identify a row, or nil
	Shifts  []Shift        // of the columns for instants
	KeyHint string         // how to get a key, for the error of an update or delete without one
}

// Convert returns the rows of in that fit the target, as inserts and deletes, and the errors of the others by row. It calls emptied for
// columns in which a null becomes an empty value.
func (t *Table) Convert(in *record.Batch, emptied func(column string)) (*record.Batch, map[int]error, error) {
	rejected := map[int]error{}
	columns := make([]arrow.Array, len(t.Columns))
	for i := range t.Columns {
		var lossy bool
		columns[i], lossy = t.Columns[i].Convert(in.Data.Column(i), in.Schema.Columns[i].Type, func(row int, err error) {
			if in.Kind(row).Alone() == record.Insert || slices.Contains(t.Key, i) {
				rejected[row] = cmp.Or(rejected[row], err)
			}
		})
		defer columns[i].Release()
		if lossy {
			emptied(t.Columns[i].Name)
		}
	}
	out := in.With(t.Schema, array.NewRecordBatch(t.Schema.Arrow(), columns, in.Data.NumRows()))
	if in.Kinds == nil && len(rejected) == 0 {
		return out, nil, nil
	}
	defer out.Release()
	keep := make([]bool, in.Rows())
	out.Kinds, out.Notes = make([]record.RowKind, len(keep)), nil
	changes := false
	for row := len(keep) - 1; row >= 0; row-- {
		kind := in.Kind(row)
		changes = changes || kind != record.Insert
		if kind != record.Insert && t.Key == nil {
			rejected[row] = errors.New("updates and deletes need a key; " + t.KeyHint)
		}
		// The old row of an update is a delete, which a new row with the same key supersedes. It stays if the new row does not arrive.
		stays := kind == record.UpdateBefore && (in.Note(row).Unpaired || rejected[row+1] != nil)
		keep[row] = rejected[row] == nil && !stays
		out.Kinds[row] = kind.Alone()
		if stays {
			delete(rejected, row)
		}
	}
	if !changes {
		out.Kinds = nil
	}
	kept, err := record.Filter(out, keep)
	return kept, rejected, err
}
