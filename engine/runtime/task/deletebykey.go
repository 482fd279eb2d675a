package task

import (
	"context"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// applyDeletingByKey is Apply for a filter with plan.TransformTable.DeletesByKey. The filter sees only new rows. Every
// delete passes, and an update whose new row does not pass becomes a delete, which is harmless if the target lacks the row.
func applyDeletingByKey(ctx context.Context, filter plugin.ResolvedTransform, task plugin.Task, in *record.Batch) (*record.Batch, error) {
	if in.Kinds == nil || in.Rows() == 0 {
		return filter.Transform.Apply(ctx, task, in)
	}
	isNew := make([]bool, in.Rows())
	for row, kind := range in.Kinds {
		isNew[row] = kind == record.Insert || kind == record.UpdateAfter
	}
	newRows, err := record.Filter(in, isNew)
	if err != nil {
		return nil, err
	}
	defer newRows.Release()
	passed, err := filter.Transform.Apply(ctx, task, newRows)
	if err != nil {
		return nil, err
	}
	defer passed.Release()
	return withDeletes(in, passed, filter.ColumnCopier)
}

// withDeletes returns the rows that have passed a filter, with the deletes in their places between them. A delete has
// the columns that the filter copies, which include the key, and nulls in the others.
func withDeletes(in, passed *record.Batch, filter plugin.ColumnCopier) (*record.Batch, error) {
	var rows []int32     // of in
	var computed []int32 // for each of rows, its place in passed, or -1 for a delete
	next := 0
	for row, kind := range in.Kinds {
		switch {
		case next < passed.Rows() && passed.Ordinal(next) == in.Ordinal(row):
			rows, computed = append(rows, int32(row)), append(computed, int32(next))
			next++
		case kind == record.Delete, kind == record.UpdateAfter:
			rows, computed = append(rows, int32(row)), append(computed, -1)
		}
	}
	columns := make([]arrow.Array, 0, len(passed.Schema.Columns))
	for c, column := range passed.Schema.Columns {
		var values arrow.Array
		var err error
		switch from := filter.CopiedFrom(c); {
		case from >= 0:
			values, err = record.Take(in.Data.Column(from), rows)
		case passed.Rows() == 0:
			values = array.MakeArrayOfNull(memory.DefaultAllocator, column.Type.Arrow(), len(rows))
		default:
			values, err = record.Take(passed.Data.Column(c), computed)
		}
		if err != nil {
			return nil, advice.Errorf("column %s: %w", advice.Column(column.Name), err)
		}
		columns = append(columns, values)
	}
	out, err := in.Expand(passed.Schema, columns, rows)
	if err != nil {
		return nil, err
	}
	for row, at := range computed {
		if at >= 0 || out.Kinds[row] == record.Delete {
			continue
		}
		if out.Notes == nil {
			out.Notes = out.CopyNotes()
		}
		out.Kinds[row] = record.Delete
		out.Notes[row].Unpaired = true // the source still has the row, so the delete must not cascade
	}
	return out, nil
}
