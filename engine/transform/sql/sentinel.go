package sql

import (
	"context"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/transform/expr"
)

// operands returns the input columns that the expressions of the select list compute with.
func (t *transform) operands() (columns []int) {
	for _, o := range t.outputs {
		if o.column < 0 {
			columns = append(columns, o.program.Columns()...)
		}
	}
	if t.where == nil {
		return columns
	}
	for i, c := range columns {
		columns[i] = t.kept[c]
	}
	return columns
}

// operandsOfAllRows returns the input columns that are computed with in each row. The select list sees only the rows that pass WHERE.
func (t *transform) operandsOfAllRows() []int {
	if t.where == nil {
		return t.operands()
	}
	return t.where.Columns()
}

// rejectKeptSentinels rejects the rows that pass WHERE and have a record.Sentinel in the operands, and removes them from rows.keep.
func (t *transform) rejectKeptSentinels(ctx context.Context, rows *badRows) error {
	if !t.sentinels {
		return nil
	}
	for _, r := range sentinelRows(rows.in, t.operands()) {
		if !rows.keep[r.Row] {
			continue
		}
		rows.keep[r.Row] = false
		if err := rows.dirty(ctx, r.Row, r.Err); err != nil {
			return err
		}
	}
	return nil
}

// operandsOf returns the columns that an expression computes with.
func operandsOf(p *expr.Program) []int {
	if _, isColumn := p.Column(); isColumn {
		return nil
	}
	return p.Columns()
}

// sentinelRows returns an error for each record.Sentinel in some columns, which an expression would take for an ordinary value.
func sentinelRows(in *record.Batch, columns []int) (found []expr.RowError) {
	for _, c := range slices.Compact(slices.Sorted(slices.Values(columns))) {
		column := in.Schema.Columns[c]
		if kind := column.Type.Kind; kind != record.Decimal && kind != record.Array && !kind.Temporal() {
			continue
		}
		values := in.Data.Column(c)
		for row := range in.Rows() {
			if fit.HasSentinel(values, row) {
				err := advice.Errorf("column %q: an expression cannot use infinity, NaN or a zero date; "+
					"replace such values in the source's query", advice.Column(column.Name))
				found = append(found, expr.RowError{Row: row, Err: err})
			}
		}
	}
	return found
}

// withoutSentinels rejects the sentinelRows. The caller releases the result.
func withoutSentinels(ctx context.Context, task plugin.Task, in *record.Batch, columns []int) (*record.Batch, error) {
	rows := &badRows{task: task, in: in, found: sentinelRows(in, columns)}
	if rows.found == nil {
		in.Retain()
		return in, nil
	}
	keep, err := rows.report(ctx, in)
	if err != nil {
		return nil, err
	}
	return record.Filter(in, keep)
}
