package sql

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/expr"
	"seikan/engine/transform/expr/syntax"
)

// multiplied is a statement with LATERAL VIEWs, which make several rows of one. The rest of the statement is applied to
// these rows.
type multiplied struct {
	*transform
	views []view
	bound bool
}

// view is one LATERAL VIEW.
type view struct {
	name   string
	array  *expr.Program
	outer  bool
	schema *record.Schema // of the rows that it makes
	from   []int          // for each of their columns, the column of the input, or -1 for the element
}

// compileViews compiles a statement. If it has LATERAL VIEWs, it compiles them twice, because only then is it known which columns the
// later parts of the statement read. The others are not copied.
func compileViews(sel *syntax.Select, input *record.Schema, mode expr.Mode, column compileColumn) (*multiplied, error) {
	m, err := compileSteps(sel, input, mode, column, nil)
	if err != nil || len(m.views) == 0 {
		return m, err
	}
	return compileSteps(sel, input, mode, column, m.reads())
}

// compileSteps compiles the views and the rest of the statement. read says which columns are needed after each view; nil means all.
func compileSteps(sel *syntax.Select, input *record.Schema, mode expr.Mode, column compileColumn, read [][]bool) (*multiplied, error) {
	m := &multiplied{}
	number := make([]int, len(input.Columns))
	next := len(input.Columns) // columns keep their numbers through all views
	for i := range number {
		number[i] = i
	}
	for i, v := range sel.Views {
		p, err := column(v.X, input, mode)
		if err != nil {
			return nil, err
		}
		if p.Type().Kind != record.Array {
			help := ""
			if p.Type().Kind == record.String {
				help = fmt.Sprintf("; SPLIT(%s, ',') makes an array of a string", v.X)
			}
			return nil, syntax.NewError(v.X.At(), "EXPLODE takes an ARRAY; %s is %s%s", v.X, p.Type(), help)
		}
		all, at := slices.Clone(input.Columns), input.Index(v.Name)
		if at < 0 {
			at = len(all)
			all = append(all, record.Column{})
			number = append(number, next)
			next = next + 1
		}
		all[at] = record.Column{Name: v.Name, Type: *p.Type().Elem, Meaning: meaningOf(v.X, input)}
		added := view{name: v.Name, array: p, outer: v.Outer}
		var columns []record.Column
		var kept []int
		for c := range all {
			if read != nil && !read[i][number[c]] {
				continue
			}
			columns = append(columns, all[c])
			kept = append(kept, number[c])
			added.from = append(added.from, c)
			if c == at {
				added.from[len(added.from)-1] = -1
			}
		}
		added.schema = withoutKeys(input.WithColumns(columns))
		m.views = append(m.views, added)
		input = added.schema
		number = kept
	}
	var err error
	m.transform, err = compile(sel, input, mode, column)
	return m, err
}

// withoutKeys drops the keys of a table in which several rows now have the same.
func withoutKeys(s *record.Schema) *record.Schema {
	s.PrimaryKey = nil
	s.Constraints = slices.DeleteFunc(s.Constraints, func(k record.ConstraintKey) bool { return k.Kind == record.UniqueKey })
	return s
}

// reads returns which columns are needed after each view. The statement must be compiled with all of them.
func (m *multiplied) reads() [][]bool {
	last := m.views[len(m.views)-1].schema
	need := make([]bool, len(last.Columns))
	mark := func(columns []int) {
		for _, c := range columns {
			need[c] = true
		}
	}
	if m.where == nil {
		for _, o := range m.outputs {
			if o.column >= 0 {
				need[o.column] = true
			} else {
				mark(o.program.Columns())
			}
		}
	} else {
		mark(m.kept)
		mark(m.where.Columns())
	}
	out := make([][]bool, len(m.views))
	for i := len(m.views) - 1; i >= 0; i-- {
		out[i] = need
		if i == 0 {
			break
		}
		after := need
		need = make([]bool, len(m.views[i-1].schema.Columns))
		for c := range need { // a column that the view replaces keeps its place for it
			need[c] = after[c] || m.views[i].from[c] < 0
		}
		mark(m.views[i].array.Columns())
	}
	return out
}

// Apply returns all rows in one batch.
func (m *multiplied) Apply(ctx context.Context, task plugin.Task, in *record.Batch) (out *record.Batch, err error) {
	err = m.multiply(ctx, task, in, math.MaxInt, func(b *record.Batch) error {
		out = b
		return nil
	})
	return out, err
}

// Multiply implements plugin.RowMultiplier.
func (m *multiplied) Multiply(ctx context.Context, task plugin.Task, in *record.Batch, yield func(*record.Batch) error) error {
	return m.multiply(ctx, task, in, plugin.BatchRows, yield)
}

func (m *multiplied) multiply(ctx context.Context, task plugin.Task, in *record.Batch, maxRows int, yield func(*record.Batch) error) error {
	if !m.bound {
		m.bound = true
		for i := range m.views {
			m.views[i].array = m.views[i].array.WithEnv(expr.Env{Now: task.Now})
		}
	}
	if in.Data == nil {
		return yield(in.With(m.schema, nil))
	}
	return m.expand(ctx, task, in, m.views, maxRows, yield)
}

// expand applies the views, one after the other, and then the rest of the statement.
func (m *multiplied) expand(ctx context.Context, task plugin.Task, in *record.Batch, views []view, maxRows int, yield func(*record.Batch) error) error {
	if len(views) == 0 {
		out, err := m.transform.Apply(ctx, task, in)
		if err != nil {
			return err
		}
		return yield(out)
	}
	v := &views[0]
	if m.sentinels {
		ordinary, err := withoutSentinels(ctx, task, in, operandsOf(v.array))
		if err != nil {
			return err
		}
		defer ordinary.Release()
		in = ordinary
	}
	lists, bad, err := v.lists(ctx, task, in)
	if err != nil {
		return err
	}
	defer lists.Release()
	part := &expansion{view: v, in: in, lists: lists}
	sizes, maxBytes := part.sizes(), int64(plugin.BatchBytes)
	if maxRows == math.MaxInt {
		maxBytes = math.MaxInt64
	}
	next := func() error {
		b, err := part.batch()
		if err != nil {
			return advice.Errorf("transform Sql, LATERAL VIEW %s: %w", advice.Plain(v.name), err)
		}
		defer b.Release()
		part.rows = part.rows[:0]
		part.items = part.items[:0]
		part.nulls = false
		return m.expand(ctx, task, b, views[1:], maxRows, yield)
	}
	updates := make([]bool, in.Rows()) // rows of an update, which stay in one batch
	starts := make([]bool, in.Rows())
	for u := range in.Updates() {
		starts[u.Old] = true
		for i := u.Old; i < u.End; i++ {
			updates[i] = true
		}
	}
	bytes, parts := int64(0), 0
	nextIfFull := func() error {
		if len(part.rows) < maxRows && bytes < maxBytes {
			return nil
		}
		bytes, parts = 0, parts+1
		return next()
	}
	for i := range in.Rows() {
		if starts[i] {
			if err := nextIfFull(); err != nil {
				return err
			}
		}
		from, to := int64(0), int64(0)
		switch {
		case bad != nil && bad[i]:
			continue
		case !lists.IsNull(i):
			from, to = lists.ValueOffsets(i)
		}
		if from == to {
			if !v.outer {
				continue
			}
			from = -1
			to = 0
			part.nulls = true
		}
		for k := from; k < to; k++ {
			part.rows = append(part.rows, int32(i))
			part.items = append(part.items, int32(k))
			bytes += sizes[i]
			if updates[i] {
				continue
			}
			if err := nextIfFull(); err != nil {
				return err
			}
		}
	}
	if len(part.rows) == 0 && parts > 0 {
		return nil
	}
	return next()
}

// lists computes the arrays. It rejects the rows for which that fails, and marks them as bad.
func (v *view) lists(ctx context.Context, task plugin.Task, in *record.Batch) (lists *array.List, bad []bool, err error) {
	values, err := v.array.Eval(ctx, in)
	var failed expr.RowErrors
	switch {
	case errors.As(err, &failed):
		bad = make([]bool, in.Rows())
		rows := &badRows{task: task, in: in}
		for _, e := range failed {
			bad[e.Row] = true
			if err := rows.dirty(ctx, e.Row, advice.Errorf("LATERAL VIEW %s: %w", advice.Plain(v.name), e.Err)); err != nil {
				values.Release()
				return nil, nil, err
			}
		}
	case err != nil:
		return nil, nil, advice.Errorf("transform Sql, LATERAL VIEW %s: %w", advice.Plain(v.name), err)
	}
	lists, ok := values.(*array.List)
	if !ok {
		values.Release()
		return nil, nil, fmt.Errorf("transform Sql, LATERAL VIEW %s: an array came as %s", v.name, values.DataType())
	}
	return lists, bad, nil
}

// expansion is a part of the rows that a view makes of a batch.
type expansion struct {
	view  *view
	in    *record.Batch
	lists *array.List
	rows  []int32 // for each new row, the row of in
	items []int32 // and the element; -1 for null
	nulls bool    // some are null
}

// sizes returns how many bytes a new row has of each row of the input.
func (e *expansion) sizes() []int64 {
	var columns []arrow.Array
	for _, c := range e.view.from {
		if c >= 0 {
			columns = append(columns, e.in.Data.Column(c))
		}
	}
	return record.RowSizes(columns, e.in.Rows())
}

func (e *expansion) batch() (*record.Batch, error) {
	columns := make([]arrow.Array, len(e.view.from))
	for i, c := range e.view.from {
		var err error
		if c < 0 {
			columns[i], err = e.elements()
		} else {
			columns[i], err = record.Take(e.in.Data.Column(c), e.rows)
		}
		if err != nil {
			for _, c := range columns[:i] {
				c.Release()
			}
			return nil, err
		}
	}
	return e.in.Expand(e.view.schema, columns, e.rows)
}

// elements returns the new column. Elements that follow one another are not copied.
func (e *expansion) elements() (arrow.Array, error) {
	values, n := e.lists.ListValues(), len(e.items)
	if n == 0 {
		return array.NewSlice(values, 0, 0), nil
	}
	if first, last := e.items[0], e.items[n-1]; !e.nulls && int(last-first) == n-1 {
		return array.NewSlice(values, int64(first), int64(last)+1), nil
	}
	return record.Take(values, e.items)
}
