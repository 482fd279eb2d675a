// Package jsonpath is the JsonPath transform, which extracts parts of JSON texts into columns.
package jsonpath

import (
	"context"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/javacompat/jsonpath"
	"seikan/engine/record/textvalue"
	"seikan/engine/transform/column"
)

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{Spec: spec, New: open})
}

const (
	fail    = "FAIL"
	skip    = "SKIP"
	skipRow = "SKIP_ROW"
)

var spec = &option.Spec{
	Name:    "JsonPath",
	Summary: "Extracts values from JSON into columns.",
	Doc: "Paths are in Jayway's dialect: `$.a.b[0]`, `['a b']`, negative indexes, slices, `*`, `..`, filters `[?(@.price < 10)]` and the " +
		"functions length(), size(), keys(), first(), last(), min(), max(), sum(), avg(). A path that can match several values returns an array. " +
		"Filters support ==, !=, <, <=, >, >=, =~, in, nin, empty, &&, || and !, and cannot reference the whole document ($).\n\n" +
		"Parsing is lenient and accepts names and strings in single quotes or without quotes, extra commas, `None` and `True` from Python.\n\n" +
		"Null stays null. `column_error_handle_way` says what happens if a column gets no value, because the path is missing, the text is not JSON or " +
		"the value does not fit `dest_type`: SKIP gives null, SKIP_ROW drops the row, FAIL is an error. Without it, `row_error_handle_way` decides. " +
		"A row with an error is rejected, if the job allows rejected rows.",
	Options: []option.Option{
		{Key: "columns", Main: true, Type: option.Objects, Doc: "Values to extract.", Rules: []option.Rule{option.Required("src_field", "path", "dest_field")},
			Fields: []option.Option{
				{Key: "src_field", Main: true, Type: option.String, Doc: "Column with the JSON: STRING, BYTES in UTF-8, ARRAY, MAP, or ROW, which is read as an array of its values."},
				{Key: "path", Main: true, Type: option.String, Doc: "Path of the value. With a list of paths, `dest_field` and `dest_type` are lists of the same length.", Example: "$.data.items[0].name"},
				{Key: "dest_field", Main: true, Type: option.String, Doc: "Name of the column; one that exists is overwritten."},
				{Key: "dest_type", Main: true, Type: option.String, Default: "string", Doc: "Type of the column, as in a schema."},
				{Key: "column_error_handle_way", Group: option.Errors, Type: option.Enum, Choices: []string{fail, skip, skipRow}, Doc: "What happens if the column gets no value."},
			}},
		{Key: "row_error_handle_way", Group: option.Errors, Main: true, Type: option.Enum, Choices: []string{fail, skip}, Default: fail, Doc: "SKIP drops rows in which a column gets no value."},
	},
	Rules: []option.Rule{option.Required("columns")},
	Example: `JsonPath {
  plugin_input = "fake"
  plugin_output = "parsed"
  columns = [ { src_field = data, path = "$.user.name", dest_field = name, dest_type = string } ]
}`,
}

// columnLength is the declared length of the columns.
var columnLength = int64(200)

type transform struct {
	layout  *column.Layout
	columns []*target
}

// target describes an output column.
type target struct {
	doc     *document
	path    *jsonpath.Path
	dest    record.Type
	append  textvalue.Append
	missing string // fail, skip or skipRow
}

func open(_ context.Context, _ plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	t := &transform{}
	var added []record.Column
	docs := map[int]*document{}
	for _, c := range opts.Objects("columns") {
		all, err := extractions(c)
		if err != nil {
			return nil, err
		}
		for _, e := range all {
			p, err := newTarget(input, c, e, opts.String("row_error_handle_way"), docs)
			if err != nil {
				return nil, err
			}
			t.columns = append(t.columns, p)
			added = append(added, record.Column{Name: e.name, Type: p.dest, Length: &columnLength})
		}
	}
	if len(added) == 0 {
		return nil, opts.Problem("columns", "at least one column", "the list is empty")
	}
	t.layout = column.Put(input, added...)
	return t, nil
}

// extraction is one path of an entry of columns, with its column.
type extraction struct{ path, name, typ string }

// extractions returns what an entry of columns asks for.
func extractions(c *option.Values) ([]extraction, error) {
	var lists [3][]string
	for i, key := range []string{"path", "dest_field", "dest_type"} {
		lists[i] = oneOrSeveral(c, key)
		if len(lists[i]) != len(lists[0]) {
			return nil, c.Problem(key, "a list with an element for each path", "it has %d values for %d paths", len(lists[i]), len(lists[0]))
		}
	}
	out := make([]extraction, len(lists[0]))
	for i := range out {
		out[i] = extraction{path: lists[0][i], name: lists[1][i], typ: lists[2][i]}
		if err := column.CheckName(c, "dest_field", out[i].name); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// oneOrSeveral returns the text of an option or, if it is a list, those of its elements.
func oneOrSeveral(c *option.Values, key string) (texts []string) {
	whole := c.String(key)
	f := c.Raw().Lookup(key)
	if f == nil || f.Value.Kind != conf.List {
		return []string{whole}
	}
	for _, item := range f.Value.Items {
		text := item.Text
		if !item.Scalar() { // the type of a row
			text = string(conf.JSON(item))
		}
		texts = append(texts, text)
	}
	return texts
}

func newTarget(input *record.Schema, c *option.Values, e extraction, rowWay string, docs map[int]*document) (*target, error) {
	i, err := column.Find(input, c, "src_field", c.String("src_field"))
	if err != nil {
		return nil, err
	}
	switch t := input.Columns[i].Type; t.Kind {
	case record.String, record.Bytes, record.Array, record.Map, record.Row:
		if docs[i] == nil {
			docs[i] = &document{field: i, name: input.Columns[i].Name, typ: t}
		}
	default:
		return nil, c.Problem("src_field", "STRING, BYTES, ARRAY, MAP or ROW", "column %q of type %s holds no JSON", input.Columns[i].Name, t)
	}
	p := &target{doc: docs[i], missing: c.String("column_error_handle_way")}
	if p.path, err = jsonpath.Parse(e.path); err != nil {
		return nil, c.Problem("path", "a JSONPath", "%v", err)
	}
	if p.dest, err = record.ParseType(e.typ); err != nil {
		return nil, c.Problem("dest_type", "a type", "%v", err)
	}
	p.append = textvalue.JSONAppender(p.dest, textvalue.Options{})
	if p.missing == "" {
		p.missing = fail
		if rowWay == skip {
			p.missing = skipRow
		}
	}
	return p, nil
}

func (t *transform) Schema() *record.Schema { return t.layout.Schema() }

// CopiedFrom implements plugin.ColumnCopier.
func (t *transform) CopiedFrom(column int) int { return t.layout.CopiedFrom(column) }

func (t *transform) Apply(ctx context.Context, task plugin.Task, in *record.Batch) (*record.Batch, error) {
	return t.layout.Compute(ctx, in, func(row int, rows *column.Rows, added []array.Builder) error {
		for i, p := range t.columns {
			if i == 0 || p.doc != t.columns[i-1].doc {
				p.doc.load(in.Data, row)
			}
			if rows.Dropped(row) {
				added[i].AppendNull()
				continue
			}
			err := p.add(added[i], func() { rows.Drop(row) })
			if err == nil {
				continue
			}
			err = advice.Errorf("path %q in column %q: %w", advice.Plain(p.path), advice.Column(p.doc.name), err)
			if err := rows.Reject(ctx, task, row, p.doc.text, err); err != nil {
				return err
			}
		}
		return nil
	})
}

func (t *transform) Close() error { return nil }

// add appends one value, or null if there is none. If it returns an error, the row is rejected.
func (p *target) add(b array.Builder, drop func()) error {
	if p.doc.text == nil {
		b.AppendNull()
		return nil
	}
	found, err := p.doc.value, p.doc.err
	if err == nil {
		found, err = p.path.FindIn(found)
	}
	if err != nil {
		b.AppendNull()
	} else if err = p.append(b, found); err == nil {
		return nil
	}
	switch p.missing {
	case skip:
		b.SetNull(b.Len() - 1) // instead of the part that was converted
		return nil
	case skipRow:
		drop()
		return nil
	}
	return err
}
