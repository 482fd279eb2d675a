package delimited

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Content is the name of the single column if a job declares no schema.
const Content = "content"

// Project returns the schema of the rows that a source reads, and the names of the fields in a line.
func Project(opts *option.Values, declared *record.Schema, columns []string, o textvalue.Options) (rows *record.Schema, cells []string, err error) {
	if declared == nil {
		declared = &record.Schema{Columns: []record.Column{{Name: Content, Type: record.Of(record.String)}}}
		declared.Freeze()
	}
	if err := cmp.Or(Supported(declared, o), textvalue.CheckColumnFormats(opts, declared)); err != nil {
		return nil, nil, err
	}
	declared = WithContents(declared, opts)
	cells = declared.Names()
	if len(columns) == 0 {
		return declared, cells, nil
	}
	picked := make([]record.Column, len(columns))
	for i, name := range columns {
		at := declared.Index(name)
		if at < 0 {
			return nil, nil, retry.Permanent(fmt.Errorf("%s: column %q to be read is not in the schema, which has %s", opts.Owner(), name, strings.Join(cells, ", ")))
		}
		picked[i] = declared.Columns[at]
	}
	return declared.WithColumns(picked), cells, nil
}

// WithContents returns a schema in which the columns that column_formats declares as JSON have that content.
func WithContents(declared *record.Schema, opts *option.Values) *record.Schema {
	for _, block := range opts.Objects(textvalue.ColumnFormatsOption.Key) {
		at := declared.Index(block.String("column"))
		if at >= 0 && block.Bool(textvalue.ColumnJSONKey) && declared.Columns[at].Type.Kind == record.String {
			columns := slices.Clone(declared.Columns)
			columns[at].Content = record.JSON
			declared = declared.WithColumns(columns)
		}
	}
	return declared
}

// Supported returns why the values of a schema cannot be written, or nil.
func Supported(schema *record.Schema, o textvalue.Options) error {
	for _, c := range schema.Columns {
		if err := textvalue.Supports(c.Type, o); err != nil {
			return retry.Permanent(fmt.Errorf("column %q: %w", c.Name, err))
		}
	}
	return nil
}
