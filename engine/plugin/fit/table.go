package fit

import (
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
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

// Convert returns the rows of in that fit the target, as inserts and deletes, and the errors of the others by row. It
// reports the nulls that become empty values. The caller releases the batch.
func (t *Table) Convert(in *record.Batch, to report.Reporter) (*record.Batch, map[int]error, error) {
	rejected := map[int]error{}
	columns := make([]arrow.Array, len(t.Columns))
	emptied := map[int][]int{}
	for i := range t.Columns {
		converted, lostNulls := t.Columns[i].Convert(in.Data.Column(i), in.Schema.Columns[i].Type, func(row int, err error) {
			needsValue := in.Kind(row).Alone() == record.Insert || slices.Contains(t.Key, i) // a delete needs only its key
			if needsValue && rejected[row] == nil {
				rejected[row] = t.Columns[i].Advise(err, in.Data.Column(i), in.Schema.Columns[i].Type, row)
			}
		})
		defer converted.Release()
		columns[i] = converted
		if lostNulls != nil {
			emptied[i] = lostNulls
		}
	}
	for i, rows := range emptied {
		stored := slices.DeleteFunc(rows, func(row int) bool { return rejected[row] != nil || in.Kind(row).Alone() != record.Insert })
		if len(stored) > 0 {
			to(emptiedNulls(in.Schema, i, len(stored)))
		}
	}
	out := in.With(t.Schema, array.NewRecordBatch(t.Schema.Arrow(), columns, in.Data.NumRows()))
	if in.Kinds == nil && len(rejected) == 0 {
		return out, nil, nil
	}
	defer out.Release()
	out.Kinds = insertsAndDeletes(in.Kinds)
	out.Notes = nil
	kept, err := record.Filter(out, t.rowsToKeep(in, rejected))
	return kept, rejected, err
}

func emptiedNulls(input *record.Schema, column, values int) report.Difference {
	return report.Difference{
		Code:   report.ValuesChanged,
		Table:  input.Table(),
		Column: input.Columns[column].Name,
		Count:  int64(values),
		Cause:  "the target's type cannot be null, so null is stored as an empty value",
		Remedy: allowNulls,
	}
}

// insertsAndDeletes returns kinds with each update as a delete and an insert, or nil if there are only inserts.
func insertsAndDeletes(kinds []record.RowKind) []record.RowKind {
	if !slices.ContainsFunc(kinds, func(k record.RowKind) bool { return k != record.Insert }) {
		return nil
	}
	out := make([]record.RowKind, len(kinds))
	for row, kind := range kinds {
		out[row] = kind.Alone()
	}
	return out
}

// rowsToKeep returns which rows of in go to the target. It adds to rejected the changes of a table without a key.
//
// The old row of an update becomes a delete, which a new row with the same key supersedes. If the new row does not
// arrive, the old one stays in the target, so it is neither sent nor rejected.
func (t *Table) rowsToKeep(in *record.Batch, rejected map[int]error) []bool {
	keep := make([]bool, in.Rows())
	for row := len(keep) - 1; row >= 0; row-- { // backward, because an old row depends on the next one
		kind := in.Kind(row)
		if kind == record.UpdateBefore && (in.Note(row).Unpaired || rejected[row+1] != nil) {
			delete(rejected, row)
			continue
		}
		if kind != record.Insert && t.Key == nil {
			rejected[row] = advice.Errorf("updates and deletes need a key; %s", advice.Text(t.KeyHint))
		}
		keep[row] = rejected[row] == nil
	}
	return keep
}

var allowNulls = advice.Define("create the table with a type that can be null, such as a string for JSON text, or replace the nulls %s",
	InTransform)
