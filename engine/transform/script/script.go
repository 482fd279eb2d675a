// Package script is the Script transform, which computes columns and filters rows with short expressions. It is the
// alternative to Java and Groovy code in DynamicCompile.
package script

import (
	"context"
	"fmt"
	"slices"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/expr-lang/expr/vm"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/column"
)

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{Spec: spec, New: open})
}

var spec = &option.Spec{
	Name:    "Script",
	Summary: "Computes columns and filters rows by expressions.",
	Doc: "Seikan's own transform, for what DynamicCompile does in SeaTunnel with Java or Groovy. Expressions are in the language of " +
		"expr-lang.org: `price * 1.2`, `upper(name)`, `age >= 18 ? \"adult\" : \"minor\"`, `split(path, \"/\")[1]`, `tags | filter(# != \"\") | map(trim(#))`. " +
		"They cannot loop forever, reach files or networks, or use unbounded memory.\n\n" +
		"The row's columns are variables; a name that is not an identifier is written `$env[\"user-name\"]`. Whole numbers are int, FLOAT, DOUBLE and DECIMAL " +
		"are float (a DECIMAL of more than 15 digits is rounded), DATE and TIMESTAMP are times in UTC, TIME and BYTES are text and bytes, arrays are lists, rows and maps are " +
		"maps, null is nil: `name ?? \"none\"`. All expressions see the input row. The result is read as `dest_type` by the rules of JSON; a row is " +
		"rejected if an expression fails or its result does not fit.",
	Options: []option.Option{
		{Key: "columns", Main: true, Type: option.Objects, Doc: "Columns to compute.", Rules: []option.Rule{option.Required("dest_field", "script")},
			Fields: []option.Option{
				{Key: "dest_field", Main: true, Type: option.String, Doc: "Name of the column; one that exists is overwritten."},
				{Key: "dest_type", Main: true, Type: option.String, Default: "string", Doc: "Its type, as in a schema."},
				{Key: "script", Main: true, Type: option.String, Placeholders: []string{option.AnyPlaceholder}, Doc: "The expression.", Example: `upper(name) + "!"`},
			}},
		{Key: "filter", Main: true, Type: option.String, Placeholders: []string{option.AnyPlaceholder}, Doc: "Rows for which this is not true are dropped.", Example: "age >= 18 and name != nil"},
	},
	Example: `Script {
  plugin_input = "fake"
  plugin_output = "scripted"
  filter = "age >= 18"
  columns = [ { dest_field = initials, script = "join(map(split(name, ' '), #[0:1]))" } ]
}`,
}

type transform struct {
	layout  *column.Layout
	row     *variables
	filter  *expression // nil if there is no filter
	columns []*computed
	machine vm.VM
}

// computed is a column computed by an expression.
type computed struct {
	name   string
	typ    record.Type
	script *expression
	append appendResult
}

func open(_ context.Context, _ plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	t := &transform{row: newVariables(input), machine: vm.VM{MemoryBudget: memoryBudget}}
	var err error
	if opts.Given("filter") {
		if t.filter, err = t.row.compile(opts.String("filter")); err != nil {
			return nil, opts.Problem("filter", "an expression", "%v", err)
		}
	}
	var added []record.Column
	for _, c := range opts.Objects("columns") {
		p := &computed{name: c.String("dest_field")}
		if p.typ, err = record.ParseType(c.String("dest_type")); err != nil {
			return nil, c.Problem("dest_type", "a type", "%v", err)
		}
		if p.script, err = t.row.compile(c.String("script")); err != nil {
			return nil, c.Problem("script", "an expression", "%v", err)
		}
		p.append = resultAppender(p.typ)
		t.columns = append(t.columns, p)
		added = append(added, record.Column{Name: p.name, Type: p.typ})
	}
	if t.filter == nil && len(added) == 0 {
		return nil, opts.Problem("columns", "columns or a filter", "there is nothing to do")
	}
	t.layout = column.Put(input, added...)
	return t, nil
}

func (t *transform) Schema() *record.Schema { return t.layout.Schema() }

// CopiedFrom implements plugin.ColumnCopier.
func (t *transform) CopiedFrom(column int) int { return t.layout.CopiedFrom(column) }

// FilterColumns implements plugin.RowFilter.
func (t *transform) FilterColumns() []int {
	if t.filter == nil {
		return nil
	}
	return t.filter.columns
}

// DerivedFrom implements plugin.ColumnDeriver.
func (t *transform) DerivedFrom(column int) []int {
	for _, c := range slices.Backward(t.columns) {
		if c.name == t.Schema().Columns[column].Name {
			return c.script.columns
		}
	}
	return []int{column}
}

func (t *transform) Apply(ctx context.Context, task plugin.Task, in *record.Batch) (*record.Batch, error) {
	return t.layout.Compute(ctx, in, func(row int, rows *column.Rows, added []array.Builder) error {
		t.row.load(in.Data, row)
		if err := t.compute(row, rows, added); err != nil {
			return rows.Reject(ctx, task, row, t.row.json(in.Data, row), err)
		}
		return nil
	})
}

// compute appends exactly one value to each builder, which is null after an error. If it returns an error, the row is
// rejected.
func (t *transform) compute(row int, rows *column.Rows, builders []array.Builder) error {
	var failed error
	if t.filter != nil {
		keep, err := t.filter.run(&t.machine, t.row.env)
		failed = err
		if err == nil {
			switch keep := keep.(type) {
			case nil:
				rows.Drop(row)
			case bool:
				if !keep {
					rows.Drop(row)
				}
			default:
				failed = fmt.Errorf("filter %q gave %T, not true or false", t.filter.text, keep)
			}
		}
	}
	skip := failed != nil || rows.Dropped(row)
	for i, c := range t.columns {
		if skip || failed != nil {
			builders[i].AppendNull()
			continue
		}
		result, err := c.script.run(&t.machine, t.row.env)
		if err != nil {
			builders[i].AppendNull()
		} else {
			err = c.append(builders[i], result)
		}
		if err != nil {
			failed = advice.Errorf("computing column %q: %w", advice.Column(c.name), err)
		}
	}
	return failed
}

func (t *transform) Close() error { return nil }
