// Package fieldmapper is the FieldMapper transform, which selects, reorders and renames columns.
package fieldmapper

import (
	"context"

	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/column"
)

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{
		Spec:         spec,
		Defines:      change.Columns,
		Sentinels:    plugin.PassesSentinels,
		PicksColumns: true,
		New:          open,
	})
}

var spec = &option.Spec{
	Name:    "FieldMapper",
	Summary: "Picks, orders and renames columns.",
	Doc:     "The output has exactly the mapped columns, in the order of the map. Keys stay when all their columns are still there under the same name.",
	Options: []option.Option{{Key: "field_mapper", Main: true, Type: option.Map, Doc: "Existing column = new name."}},
	Rules:   []option.Rule{option.Required("field_mapper")},
	Example: `FieldMapper {
  plugin_input = "fake"
  plugin_output = "mapped"
  field_mapper { id = id, name = full_name }
}`,
}

type transform struct {
	schema *record.Schema
	from   []int
}

func open(_ context.Context, _ plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	t := &transform{}
	var columns []record.Column
	taken := map[string]bool{}
	for _, p := range opts.Map("field_mapper") {
		i, err := column.Find(input, opts, "field_mapper", p.Key)
		if err != nil {
			return nil, column.At(p.KeyPos, err)
		}
		name := p.Value
		if p.Null {
			name = ""
		}
		if err := column.CheckName(opts, "field_mapper", name); err != nil {
			return nil, column.At(p.Pos, err)
		}
		if taken[name] {
			return nil, column.At(p.Pos, opts.Problem("field_mapper", "a name for each column", "two columns are mapped to %q", name))
		}
		taken[name] = true
		c := input.Columns[i]
		c.Name = name
		t.from, columns = append(t.from, i), append(columns, c)
	}
	if len(columns) == 0 {
		return nil, opts.Problem("field_mapper", "existing = new", "no column is mapped")
	}
	t.schema = input.WithColumns(columns)
	return t, nil
}

func (t *transform) Schema() *record.Schema { return t.schema }

// DerivedFrom implements plugin.ColumnDeriver.
func (t *transform) DerivedFrom(column int) []int { return []int{t.from[column]} }

// CopiedFrom implements plugin.ColumnCopier.
func (t *transform) CopiedFrom(column int) int { return t.from[column] }

func (t *transform) Apply(_ context.Context, _ plugin.Task, in *record.Batch) (*record.Batch, error) {
	if in.Data == nil {
		return in.With(t.schema, nil), nil
	}
	return column.Pick(in, t.schema, t.from), nil
}

func (t *transform) Close() error { return nil }
