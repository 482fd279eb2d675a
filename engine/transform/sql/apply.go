package sql

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/predicate"
	"seikan/engine/transform/expr"
	"seikan/engine/transform/expr/syntax"
)

// transform is a compiled statement.
type transform struct {
	input    *record.Schema
	schema   *record.Schema
	outputs  []output
	where    *expr.Condition
	admitted *predicate.Predicate // at least the rows that where keeps
	// If there is a WHERE clause, kept has the input columns that the select list reads, and filtered their schema,
	// for which outputs are compiled.
	kept     []int
	filtered *record.Schema
	bound    bool // expressions use the task's clock

	sentinels bool // see plugin.Job.Sentinels
}

// output is an output column: an input column if column >= 0, otherwise computed.
type output struct {
	name    string
	column  int
	program *expr.Program
	written syntax.Expr // nil for a column of *
}

func (t *transform) Schema() *record.Schema { return t.schema }

func (t *transform) Close() error { return nil }

// bind makes expressions use the task's clock.
func (t *transform) bind(task plugin.Task) {
	if t.bound {
		return
	}
	t.bound = true
	env := expr.Env{Now: task.Now}
	if t.where != nil {
		t.where = t.where.WithEnv(env)
	}
	for i := range t.outputs {
		if p := t.outputs[i].program; p != nil {
			t.outputs[i].program = p.WithEnv(env)
		}
	}
}

func (t *transform) Apply(ctx context.Context, task plugin.Task, in *record.Batch) (*record.Batch, error) {
	t.bind(task)
	if in.Data == nil {
		return in.With(t.schema, nil), nil
	}
	if t.sentinels {
		ordinary, err := withoutSentinels(ctx, task, in, t.operandsOfAllRows())
		if err != nil {
			return nil, err
		}
		defer ordinary.Release()
		in = ordinary
	}
	rows := &badRows{task: task, in: in}
	b, err := t.filter(ctx, in, rows)
	if err != nil {
		return nil, err
	}
	defer b.Release()
	columns := make([]arrow.Array, len(t.outputs))
	defer func() {
		for i, c := range columns {
			if c != nil && t.outputs[i].column < 0 {
				c.Release()
			}
		}
	}()
	for i, o := range t.outputs {
		if o.column >= 0 {
			columns[i] = b.Data.Column(o.column)
			continue
		}
		columns[i], err = o.program.Eval(ctx, b)
		var bad expr.RowErrors
		switch {
		case errors.As(err, &bad):
			rows.add(bad, advice.New("column %q", advice.Column(o.name)))
		case err != nil:
			return nil, advice.Errorf("transform Sql, column %q: %w", advice.Column(o.name), err)
		}
	}
	out := b.With(t.schema, array.NewRecordBatch(t.schema.Arrow(), columns, int64(b.Rows())))
	if len(rows.found) == 0 {
		return out, nil
	}
	defer out.Release()
	keep, err := rows.report(ctx, b)
	if err != nil {
		return nil, err
	}
	return record.Filter(out, keep)
}

// filter applies the WHERE clause. The caller owns the result.
func (t *transform) filter(ctx context.Context, in *record.Batch, rows *badRows) (*record.Batch, error) {
	if t.where == nil {
		in.Retain()
		return in, nil
	}
	keep, err := t.where.Keep(ctx, in, nil)
	var bad expr.RowErrors
	switch {
	case errors.As(err, &bad):
		for _, r := range bad {
			if err := rows.dirty(ctx, r.Row, advice.Errorf("WHERE: %w", r.Err)); err != nil {
				return nil, err
			}
		}
	case err != nil:
		return nil, advice.Errorf("transform Sql, WHERE: %w", err)
	}
	rows.keep = keep
	if err := t.rejectKeptSentinels(ctx, rows); err != nil {
		return nil, err
	}
	return record.Pick(in, t.filtered, t.kept, keep)
}

// badRows collects rows that could not be computed.
type badRows struct {
	task  plugin.Task
	in    *record.Batch
	keep  []bool // rows of in that passed WHERE; nil for all
	found []expr.RowError
}

func (r *badRows) add(rows expr.RowErrors, where *advice.Message) {
	for _, e := range rows {
		r.found = append(r.found, expr.RowError{Row: e.Row, Err: advice.Errorf("%s: %w", where, e.Err)})
	}
}

// report reports the rows as rejected, in order, each with its first error. It returns which rows of b are left.
func (r *badRows) report(ctx context.Context, b *record.Batch) ([]bool, error) {
	left := make([]bool, b.Rows())
	for i := range left {
		left[i] = true
	}
	slices.SortStableFunc(r.found, func(x, y expr.RowError) int { return x.Row - y.Row })
	origin := r.origins(b.Rows())
	for _, e := range r.found {
		if !left[e.Row] {
			continue
		}
		left[e.Row] = false
		if err := r.dirty(ctx, origin[e.Row], e.Err); err != nil {
			return nil, err
		}
	}
	return left, nil
}

// origins maps the rows that passed WHERE to their indexes in the input.
func (r *badRows) origins(n int) []int {
	out := make([]int, 0, n)
	for i := range r.in.Rows() {
		if r.keep == nil || r.keep[i] {
			out = append(out, i)
		}
	}
	return out
}

// dirty rejects row i of the input.
func (r *badRows) dirty(ctx context.Context, i int, err error) error {
	err = retry.Permanent(err)
	if r.task.Dirty == nil {
		return err
	}
	return r.task.Dirty(ctx, plugin.DirtyRow{
		Raw: rowJSON(r.in.Data, i, !r.task.OmitsColumns()), Err: err, Table: r.in.Schema.Table(), Split: r.in.Split,
		At: record.Position{Rows: r.in.Ordinal(i) - 1},
	})
}

// rowJSON returns row i as a JSON object, with members in column order.
func rowJSON(data arrow.RecordBatch, i int, withNulls bool) []byte {
	var b bytes.Buffer
	b.WriteByte('{')
	for k, c := range data.Columns() {
		if !withNulls && c.IsNull(i) {
			continue
		}
		if b.Len() > 1 {
			b.WriteByte(',')
		}
		name, _ := json.Marshal(data.ColumnName(k))
		b.Write(name)
		b.WriteByte(':')
		value, err := json.Marshal(c.GetOneForMarshal(i))
		if err != nil { // for example NaN, which JSON does not have
			value, _ = json.Marshal(c.ValueStr(i))
		}
		b.Write(value)
	}
	b.WriteByte('}')
	return b.Bytes()
}
