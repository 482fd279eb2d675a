package datavalidator

import (
	"context"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
	"seikan/engine/transform/column"
)

// router writes the rows that break a rule to a table of errors.
type router struct {
	*transform
	errors *record.Schema
}

// errorTable returns the table of errors for the rows of input. Without a database in its name, it is next to input.
func errorTable(input *record.Schema, opts *option.Values) (*record.Schema, error) {
	path, err := record.ParseTablePath(opts.String(tableKey), false)
	if err != nil || path.Table == "" {
		return nil, opts.Problem(tableKey, "the name of a table", "%q names no table", opts.String(tableKey))
	}
	if path.Database == "" {
		path.Database = input.Path.Database
		path.Schema = input.Path.Schema
	}
	if path == input.Path {
		return nil, opts.Problem(tableKey, "the name of another table", "%s is the table with the valid rows", path)
	}
	text := record.Of(record.String)
	return (&record.Schema{Catalog: input.Catalog, Path: path, Columns: []record.Column{
		{Name: "source_table_id", Type: text}, {Name: "source_table_path", Type: text}, {Name: "original_data", Type: text},
		{Name: "validation_errors", Type: text}, {Name: "create_time", Type: record.Of(record.Timestamp)},
	}}).Freeze(), nil
}

func (r *router) Schemas() []*record.Schema { return []*record.Schema{r.schema, r.errors} }

// Route returns the valid rows and the errors.
func (r *router) Route(_ context.Context, task plugin.Task, in *record.Batch) ([]*record.Batch, error) {
	if in.Data == nil {
		return []*record.Batch{in.With(r.schema, nil), in.With(r.errors, nil)}, nil
	}
	rows, broken := column.NewRows(in), r.broken(in)
	b := array.NewRecordBuilder(memory.DefaultAllocator, r.errors.Arrow())
	defer b.Release()
	now := wall(task.Now())
	ordinals := []int64{}
	var buf []byte
	for row, rules := range broken {
		if len(rules) == 0 {
			continue
		}
		rows.Drop(row)
		ordinals = append(ordinals, in.Ordinal(row))
		b.Field(0).(*array.StringBuilder).Append(in.Schema.Table())
		b.Field(1).(*array.StringBuilder).Append(in.Schema.Table())
		buf = appendRow(buf[:0], in, row)
		b.Field(2).(*array.StringBuilder).BinaryBuilder.Append(buf)
		buf = appendErrors(buf[:0], rules)
		b.Field(3).(*array.StringBuilder).BinaryBuilder.Append(buf)
		b.Field(4).(*array.TimestampBuilder).Append(now)
	}
	bad := record.NewBatch(r.errors, b.NewRecordBatch())
	bad.Split = in.Split
	bad.From = in.From
	bad.To = in.To
	bad.Ordinals = slices.Clip(ordinals)
	bad.Events = in.Events
	bad.FromLog = in.FromLog
	bad.Continues = in.Continues
	bad.Consistent = in.Consistent
	in.Retain()
	good, err := rows.Finish(in)
	if err != nil {
		bad.Release()
		return nil, err
	}
	return []*record.Batch{good, bad}, nil
}

// appendErrors appends the broken rules of a row as a JSON array.
func appendErrors(dst []byte, rules []*rule) []byte {
	dst = append(dst, '[')
	for i, r := range rules {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = textvalue.AppendJSONString(append(dst, `{"field_name":`...), r.column)
		dst = textvalue.AppendJSONString(append(dst, `,"error_message":`...), r.text)
		dst = append(dst, '}')
	}
	return append(dst, ']')
}

// wall returns what a clock in the local time zone shows.
func wall(t time.Time) arrow.Timestamp {
	_, offset := t.Local().Zone()
	return arrow.Timestamp(t.UnixMicro() + int64(offset)*1e6)
}
