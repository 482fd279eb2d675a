// Package regexextract is the RegexExtract transform, which writes the groups of a regular expression to columns.
package regexextract

import (
	"context"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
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
	Name:    "RegexExtract",
	Summary: "Extracts parts of a string into columns with a regular expression.",
	Doc: "The first match anywhere in the text counts; `^` and `$` anchor the pattern to the whole text. Each group in parentheses fills one " +
		"column. A column is null, or has its value from `default_values`, if the text is null or does not match, or if the group is not part of the match.",
	Options: []option.Option{
		{Key: "source_field", Main: true, Type: option.String, Doc: "Column with the text."},
		{Key: "regex_pattern", Main: true, Type: option.String, Placeholders: []string{option.AnyPlaceholder}, Doc: "Java regular expression with one group for each output column. Write `(?:…)` for parentheses that fill no column.", Example: `(\w+)=(\d+)`},
		{Key: "output_fields", Main: true, Type: option.List, Doc: "Names of the new columns, in the order of the groups; their type is STRING. A column with the same name is replaced."},
		{Key: "default_values", Type: option.List, Doc: "Values for columns that get none, one for each output column.", Example: `["unknown", "0"]`},
	},
	Rules: []option.Rule{option.Required("source_field", "regex_pattern", "output_fields")},
	Example: `RegexExtract {
  plugin_input = "fake"
  plugin_output = "parts"
  source_field = line
  regex_pattern = "(\\w+)=(\\d+)"
  output_fields = [name, amount]
  default_values = ["", "0"]
}`,
}

type transform struct {
	layout *column.Layout
	field  int
	text   func(arrow.Array, int) string
	re     *regex.Regexp
	none   []*string // for columns that get no value
}

func open(_ context.Context, _ plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	i, err := column.Find(input, opts, "source_field", opts.String("source_field"))
	if err != nil {
		return nil, err
	}
	re, err := regex.Compile(opts.String("regex_pattern"), 0)
	if err != nil {
		return nil, opts.Problem("regex_pattern", "a Java regular expression", "%v", err)
	}
	names := opts.List("output_fields")
	if re.Groups() != len(names) || len(names) == 0 {
		return nil, opts.Problem("regex_pattern", "one group (…) for each of output_fields", "the pattern has %d groups for %d columns", re.Groups(), len(names))
	}
	t := &transform{field: i, text: column.Text(input.Columns[i].Type), re: re}
	if t.none, err = defaults(opts, len(names)); err != nil {
		return nil, err
	}
	var added []record.Column
	taken := map[string]bool{}
	for _, name := range names {
		if err := column.CheckName(opts, "output_fields", name); err != nil {
			return nil, err
		}
		if taken[name] {
			return nil, opts.Problem("output_fields", "each name once", "%q appears twice", name)
		}
		taken[name] = true
		added = append(added, record.Column{Name: name, Type: record.Of(record.String)})
	}
	t.layout = column.Put(input, added...)
	return t, nil
}

// defaults returns the values for columns that get none; nil stands for null.
func defaults(opts *option.Values, columns int) ([]*string, error) {
	out := make([]*string, columns)
	if !opts.Given("default_values") {
		return out, nil
	}
	values := opts.List("default_values")
	if len(values) != columns {
		return nil, opts.Problem("default_values", "one value for each of output_fields", "%d values for %d columns", len(values), columns)
	}
	written := opts.Raw().Lookup("default_values").Value.Items // none if the list is written as text
	for i := range values {
		if i >= len(written) || written[i].Kind != conf.Null {
			out[i] = &values[i]
		}
	}
	return out, nil
}

func (t *transform) Schema() *record.Schema { return t.layout.Schema() }

// CopiedFrom implements plugin.ColumnCopier.
func (t *transform) CopiedFrom(column int) int { return t.layout.CopiedFrom(column) }

func (t *transform) Apply(ctx context.Context, task plugin.Task, in *record.Batch) (*record.Batch, error) {
	return t.layout.Compute(ctx, in, func(row int, rows *column.Rows, added []array.Builder) error {
		var text string
		var match []int // start and end of the match, then of each group
		if col := in.Data.Column(t.field); !col.IsNull(row) {
			text = t.text(col, row)
			found, err := t.re.Find(text, 0, 1)
			if err != nil {
				err = advice.Errorf("extracting from column %q: %w", advice.Column(in.Schema.Columns[t.field].Name), err)
				if err = rows.Reject(ctx, task, row, []byte(text), err); err != nil {
					return err
				}
			}
			if len(found) > 0 {
				match = found[0]
			}
		}
		for i, b := range added {
			b := b.(*array.StringBuilder)
			switch group := 2 * (i + 1); {
			case group < len(match) && match[group] >= 0:
				b.Append(text[match[group]:match[group+1]])
			case t.none[i] != nil:
				b.Append(*t.none[i])
			default:
				b.AppendNull()
			}
		}
		return nil
	})
}

func (t *transform) Close() error { return nil }
