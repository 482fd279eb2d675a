// Package profile shows what the data of a source is like: types, nulls, smallest and largest values, and the first rows.
//
// Start with Of. The package only reads, and a rejected row is counted instead of failing the profile.
package profile

import (
	"context"
	"log/slog"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// FirstRows is how many rows a Table shows.
const FirstRows = 10

// Table is the profile of a table. It comes from a sample unless All is set.
type Table struct {
	Name     string
	Columns  []Column
	Rows     int64
	All      bool
	First    [][]*string // values of the first rows; nil is null
	Rejected int64       // rows that a job could not read
	Problem  error       // with the first of them
}

// Column is the profile of a column.
type Column struct {
	Name  string
	Type  record.Type
	Nulls int64
	// Min and Max are the smallest and the largest value, or nil if there is none, or no order.
	Min, Max *string

	extremes extremes
}

// Of reads about size bytes of a source and returns a profile of each table. log gets the warnings of its reader, and
// differences, which may be nil, what that reader reports.
func Of(ctx context.Context, source plugin.Source, size int64, log *slog.Logger, differences *report.Set) ([]*Table, error) {
	var tables []*Table
	byName := map[string]*Table{}
	for _, s := range source.Tables() {
		t := &Table{Name: s.Table()}
		for _, c := range s.Columns {
			t.Columns = append(t.Columns, Column{Name: c.Name, Type: c.Type, extremes: extremesOf(c.Type)})
		}
		tables = append(tables, t)
		byName[t.Name] = t
	}
	task := plugin.Task{Action: "profile", Parallelism: 1, Attempt: 1, Log: log, Now: time.Now, Differences: differences}
	task.Dirty = func(_ context.Context, row plugin.DirtyRow) error {
		if t := byName[row.Table]; t != nil {
			t.reject(row)
		}
		return nil
	}
	all, err := plugin.ReadSample(ctx, task, source, size, func(b *record.Batch) {
		if t := byName[b.Schema.Table()]; t != nil {
			t.add(b)
		}
	})
	for _, t := range tables {
		t.All = all
		for i := range t.Columns {
			c := &t.Columns[i]
			c.Min, c.Max = c.extremes.texts(c.Type)
		}
	}
	return tables, err
}

func (t *Table) reject(row plugin.DirtyRow) {
	t.Rejected++
	if t.Problem == nil {
		t.Problem = row.Err
	}
}

// textOf returns the text of a value that is not null.
func textOf(t record.Type, values arrow.Array, row int) *string {
	appendText := textvalue.Bind(t, textvalue.Options{}, values)
	return new(string(appendText(nil, row)))
}

func (t *Table) add(b *record.Batch) {
	for i := range t.Columns {
		c := &t.Columns[i]
		values := b.Data.Column(i)
		c.Nulls += int64(values.NullN())
		c.extremes.add(values)
	}
	for row := 0; row < b.Rows() && len(t.First) < FirstRows; row++ {
		cells := make([]*string, len(t.Columns))
		for i, c := range t.Columns {
			if values := b.Data.Column(i); values.IsValid(row) {
				cells[i] = textOf(c.Type, values, row)
			}
		}
		t.First = append(t.First, cells)
	}
	t.Rows += int64(b.Rows())
}
