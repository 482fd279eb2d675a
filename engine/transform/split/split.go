// Package split is the Split transform, which splits a text into several columns.
package split

import (
	"context"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/javacompat/regex"
	"seikan/engine/transform/column"
)

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{Spec: spec, New: open})
}

var spec = &option.Spec{
	Name:    "Split",
	Summary: "Splits a string into several columns.",
	Doc:     "The last column takes the rest of the text; columns without a part, and all columns of a null, are null.",
	Options: []option.Option{
		{Key: "separator", Main: true, Type: option.String, Doc: "The separator: text, or a Java regular expression such as `[,;]`. `|`, `.`, `||` and `~|~` are text: as regular expressions they would split at every character or inside the separator."},
		{Key: "split_field", Main: true, Type: option.String, Doc: "The column to split."},
		{Key: "output_fields", Main: true, Type: option.List, Doc: "Names of the parts; a name that exists is overwritten."},
	},
	Rules: []option.Rule{option.Required("separator", "split_field", "output_fields")},
	Example: `Split {
  plugin_input = "fake"
  plugin_output = "names"
  separator = " "
  split_field = name
  output_fields = [first_name, last_name]
}`,
}

// columnLength is the declared length of the parts.
var columnLength = int64(200)

type transform struct {
	layout *column.Layout
	field  int
	parts  int
	text   func(arrow.Array, int) string
	cut    cutter
}

func open(_ context.Context, _ plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	i, err := column.Find(input, opts, "split_field", opts.String("split_field"))
	if err != nil {
		return nil, err
	}
	var added []record.Column
	taken := map[string]bool{}
	for _, name := range opts.List("output_fields") {
		if err := column.CheckName(opts, "output_fields", name); err != nil {
			return nil, err
		}
		if taken[name] {
			return nil, opts.Problem("output_fields", "each name once", "%q appears twice", name)
		}
		taken[name] = true
		added = append(added, record.Column{Name: name, Type: record.Of(record.String), Length: &columnLength})
	}
	if len(added) == 0 {
		return nil, opts.Problem("output_fields", "at least one name", "the list is empty")
	}
	t := &transform{layout: column.Put(input, added...), field: i, parts: len(added), text: column.Text(input.Columns[i].Type)}
	separator := opts.String("separator")
	if literal(separator) {
		t.cut = plain(separator)
		return t, nil
	}
	re, err := regex.Compile(separator, 0)
	if err != nil {
		return nil, opts.Problem("separator", "a Java regular expression", "%v", err)
	}
	t.cut = pattern(re)
	return t, nil
}

func (t *transform) Schema() *record.Schema { return t.layout.Schema() }

// CopiedFrom implements plugin.ColumnCopier.
func (t *transform) CopiedFrom(column int) int { return t.layout.CopiedFrom(column) }

func (t *transform) Apply(ctx context.Context, task plugin.Task, in *record.Batch) (*record.Batch, error) {
	parts := make([]string, 0, t.parts)
	return t.layout.Compute(ctx, in, func(row int, rows *column.Rows, added []array.Builder) error {
		parts = parts[:0]
		if col := in.Data.Column(t.field); !col.IsNull(row) {
			text := t.text(col, row)
			var err error
			if parts, err = t.cut(parts, text, t.parts); err != nil {
				err = advice.Errorf("splitting column %q: %w", advice.Column(in.Schema.Columns[t.field].Name), err)
				if err = rows.Reject(ctx, task, row, []byte(text), err); err != nil {
					return err
				}
			}
		}
		for i, b := range added {
			if i < len(parts) {
				b.(*array.StringBuilder).Append(parts[i])
			} else {
				b.AppendNull()
			}
		}
		return nil
	})
}

func (t *transform) Close() error { return nil }
