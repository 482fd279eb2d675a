// Package convert is the Convert transform, which gives named columns another type. It is what --type of seikan copy
// runs for a database.
//
// Start with open in convert.go. rule.go finds the columns, and column.go converts their values. The package never
// rounds or replaces a value, and never touches a column that no rule names.
package convert

import (
	"context"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/column"
)

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{
		Spec:        spec,
		Defines:     change.Types,
		New:         open,
		CheckInputs: checkInputs,
		KeepsRows:   true,
		Sentinels:   plugin.PrintsSentinels,
		Conversions: conversions,
	})
}

var spec = &option.Spec{
	Name:    "Convert",
	Summary: "Converts columns of one or several tables to other types.",
	Doc: "A row is rejected if the new type cannot hold its value exactly. " +
		"All other columns, keys and schema changes pass unchanged.",
	Options: []option.Option{{
		Key: "columns", Main: true, Type: option.Objects, Since: "0.3.0",
		Doc: "The columns and their new types. If several entries match a column, the last one applies.",
		Fields: []option.Option{
			{Key: "column", Main: true, Type: option.String, Example: "orders.valid_to",
				Doc: "`COLUMN` in any table, or `TABLE.COLUMN`. The table may have its schema and database. " +
					"Both may contain `*` and `?`."},
			{Key: "type", Main: true, Type: option.String, Example: "string",
				Doc: "A type of the schema block, `uuid` or `json`."},
		},
		Rules: []option.Rule{option.Required("column", "type")},
	}},
	Rules: []option.Rule{option.Required("columns")},
	Example: `Convert {
  columns = [ { column = "contracts.valid_to", type = string }, { column = "*.token", type = uuid } ]
}`,
}

// transform converts some columns of one table.
type transform struct {
	*column.Layout
	conversions []*conversion
}

var (
	_ plugin.ColumnCopier  = (*transform)(nil)
	_ plugin.ColumnDeriver = (*transform)(nil)
)

func open(_ context.Context, job plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	rules, err := parseRules(opts)
	if err != nil {
		return nil, err
	}
	t := &transform{}
	var converted []record.Column
	for i, c := range input.Columns {
		r := lastMatch(rules, input.Path, c.Name)
		if r == nil {
			continue
		}
		conversion, err := newConversion(job.Source, input, i, r.target)
		if err != nil {
			return nil, r.problem("", "%v", err)
		}
		t.conversions = append(t.conversions, conversion)
		converted = append(converted, conversion.to)
	}
	t.Layout = column.Put(input, converted...)
	return t, nil
}

// DerivedFrom implements plugin.ColumnDeriver.
func (*transform) DerivedFrom(column int) []int { return []int{column} }

// Apply implements plugin.Transform.
func (t *transform) Apply(ctx context.Context, task plugin.Task, in *record.Batch) (*record.Batch, error) {
	if in.Data == nil {
		return in.With(t.Schema(), nil), nil
	}
	failed := map[int]*conversion{} // by row
	arrays := make([]arrow.Array, len(t.conversions))
	for i, c := range t.conversions {
		arrays[i] = c.apply(in.Data.Column(c.index), func(row int) {
			if failed[row] == nil {
				failed[row] = c
			}
		})
	}
	out := t.Layout.Apply(in, arrays)
	if len(failed) == 0 {
		return out, nil
	}
	rows := column.NewRows(in)
	for row := range in.Rows() {
		c := failed[row]
		if c == nil {
			continue
		}
		value := c.print(nil, in.Data.Column(c.index), row)
		err := advice.Errorf("table %s, column %s: %.100q does not fit the type %s",
			advice.Table(in.Schema.Table()), advice.Column(c.to.Name), advice.Value(value), advice.Plain(c.target))
		if err := rows.Reject(ctx, task, row, in.RowText(row), err); err != nil {
			out.Release()
			return nil, err
		}
	}
	return rows.Finish(out)
}

// Close implements plugin.Transform.
func (*transform) Close() error { return nil }
