// Package datavalidator is the DataValidator transform, which checks rows against rules.
package datavalidator

import (
	"context"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
	"seikan/engine/transform/column"
)

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{Spec: spec, New: open})
}

type transform struct {
	schema *record.Schema
	rules  []rule
	way    string // fail, skip or route
}

func open(_ context.Context, _ plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	t := &transform{schema: input, way: opts.String(wayKey)}
	for _, f := range opts.Objects("field_rules") {
		found, err := parseField(input, f, t.way != skip)
		if err != nil {
			return nil, err
		}
		t.rules = append(t.rules, found...)
	}
	if len(t.rules) == 0 {
		return nil, opts.Problem("field_rules", "at least one rule", "the list is empty")
	}
	if t.way != route {
		return t, nil
	}
	errors, err := errorTable(input, opts)
	if err != nil {
		return nil, err
	}
	return &router{t, errors}, nil
}

func (t *transform) Schema() *record.Schema { return t.schema }

// FilterColumns implements plugin.RowFilter. A row that is rejected is not filtered.
func (t *transform) FilterColumns() (columns []int) {
	for _, r := range t.rules {
		if (t.way == skip || t.way == route) && !slices.Contains(columns, r.field) {
			columns = append(columns, r.field)
		}
	}
	return columns
}

func (t *transform) Apply(ctx context.Context, task plugin.Task, in *record.Batch) (*record.Batch, error) {
	in.Retain()
	rows := column.NewRows(in)
	for row, broken := range t.broken(in) {
		if len(broken) == 0 {
			continue
		}
		if t.way == skip {
			rows.Drop(row)
			continue
		}
		reasons := broken[0].message()
		for _, r := range broken[1:] {
			reasons = advice.New("%s; %s", reasons, r.message())
		}
		if err := rows.Reject(ctx, task, row, appendRow(nil, in, row), reasons); err != nil {
			in.Release()
			return nil, err
		}
	}
	return rows.Finish(in)
}

// broken returns the rules that each row breaks, or nil if all rows keep all rules.
func (t *transform) broken(in *record.Batch) [][]*rule {
	var out [][]*rule
	for i := range t.rules {
		r := &t.rules[i]
		for row := range r.broken(in) {
			if out == nil {
				out = make([][]*rule, in.Rows())
			}
			out[row] = append(out[row], r)
		}
	}
	return out
}

func (t *transform) Close() error { return nil }

// appendRow appends a row as a JSON object.
func appendRow(dst []byte, b *record.Batch, row int) []byte {
	dst = append(dst, '{')
	for i, c := range b.Schema.Columns {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(textvalue.AppendJSONString(dst, c.Name), ':')
		dst = textvalue.AppendJSON(dst, c.Type, b.Data.Column(i), row)
	}
	return append(dst, '}')
}
