// Package column builds batches with transformed columns. It appends or replaces columns, or selects and renames
// them. Unchanged columns are shared, not copied.
package column

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"slices"

	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// Layout is the schema of a table after columns were added or replaced.
type Layout struct {
	schema *record.Schema
	added  []record.Column
	places []int // indexes of the added columns in schema
}

// Put returns the layout of input with the given columns added in order. A column replaces one with the same name,
// also among the added ones. Keys are kept.
func Put(input *record.Schema, columns ...record.Column) *Layout {
	all := append([]record.Column(nil), input.Columns...)
	l := &Layout{added: columns, places: make([]int, len(columns))}
	for i, c := range columns {
		place := -1
		for j := range all {
			if all[j].Name == c.Name {
				place = j
			}
		}
		if place < 0 {
			place = len(all)
			all = append(all, c)
		}
		all[place], l.places[i] = c, place
	}
	l.schema = input.WithColumns(all)
	return l
}

// Schema returns the schema of the batches that Apply returns.
func (l *Layout) Schema() *record.Schema { return l.schema }

// CopiedFrom implements plugin.ColumnCopier for a transform that adds columns with l.
func (l *Layout) CopiedFrom(column int) int {
	if slices.Contains(l.places, column) {
		return -1
	}
	return column
}

// Apply returns in with the added columns. It releases added, but not in.
func (l *Layout) Apply(in *record.Batch, added []arrow.Array) *record.Batch {
	columns := make([]arrow.Array, len(l.schema.Columns))
	copy(columns, in.Data.Columns())
	for i, place := range l.places {
		columns[place] = added[i]
	}
	data := array.NewRecordBatch(l.schema.Arrow(), columns, int64(in.Rows()))
	for _, a := range added {
		a.Release()
	}
	return in.With(l.schema, data)
}

// Pick returns in with only the columns at the given indexes, renamed as in schema.
func Pick(in *record.Batch, schema *record.Schema, places []int) *record.Batch {
	columns := make([]arrow.Array, len(places))
	for i, p := range places {
		columns[i] = in.Data.Column(p)
	}
	return in.With(schema, array.NewRecordBatch(schema.Arrow(), columns, int64(in.Rows())))
}

// Find returns the index of the column that the option key names, or a problem if the input does not have it.
func Find(input *record.Schema, opts *option.Values, key, name string) (int, error) {
	if i := input.Index(name); i >= 0 {
		return i, nil
	}
	problem := opts.Problem(key, "a column of the input", "can't find input field(s) [%s] in table %s", name, input.Table())
	if near := option.Nearest(name, input.Names()); near != "" {
		problem = problem.Labeled("did you mean %q?", near)
	}
	return 0, problem
}
