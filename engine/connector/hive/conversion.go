package hive

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/hive/metastore"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// conversion turns the rows of files into those of a job, or the reverse. It is not safe for concurrent use.
type conversion struct {
	schema  *record.Schema // of the result
	columns []output
	origin  string // of the rows, for messages
	writes  bool   // the result goes to files
}

// output is a column of the result: a converted input column, or a constant.
type output struct {
	fit.Column
	input    int
	from     record.Type
	constant arrow.Array // grows to the length of the longest batch
}

// constantOf returns a column with one partition value in all rows.
func constantOf(c fit.Column, value string) (output, error) {
	b := array.NewBuilder(memory.DefaultAllocator, c.Type.Arrow())
	if value == metastore.DefaultPartition {
		b.AppendNull()
	} else if err := textvalue.Appender(c.Type, textvalue.Options{})(b, []byte(value)); err != nil {
		return output{}, advice.Errorf("partition key %s: %w", advice.Column(c.Name), err)
	}
	var unfit error
	constant, _ := c.Convert(b.NewArray(), c.Type, func(_ int, err error) { unfit = err })
	return output{Column: c, constant: constant}, unfit
}

func (o *output) values(b *record.Batch, reject func(row int, err error)) (values arrow.Array, err error) {
	if o.constant == nil {
		values, _ = o.Convert(b.Data.Column(o.input), o.from, reject)
		return values, nil
	}
	if o.constant.Len() < b.Rows() {
		if o.constant, err = record.Take(o.constant, make([]int32, b.Rows())); err != nil {
			return nil, err
		}
	}
	return array.NewSlice(o.constant, 0, int64(b.Rows())), nil
}

var errChange = advice.Errorf("a Hive table cannot apply updates and deletes; to append them as rows, add the transform RowKindExtractor")

// apply converts a batch and rejects the rows that do not fit. The caller owns both batches.
func (c *conversion) apply(ctx context.Context, task plugin.Task, b *record.Batch) (_ *record.Batch, err error) {
	rejected := map[int]error{}
	columns := make([]arrow.Array, len(c.columns))
	for row, kind := range b.Kinds {
		if kind != record.Insert {
			rejected[row] = errChange
		}
	}
	for i := range c.columns {
		o := &c.columns[i]
		reject := func(row int, err error) {
			if c.writes {
				err = o.Advise(err, b.Data.Column(o.input), o.from, row)
			}
			rejected[row] = cmp.Or(rejected[row], err)
		}
		if columns[i], err = o.values(b, reject); err != nil {
			return nil, err
		}
		defer columns[i].Release()
	}
	out := b.With(c.schema, array.NewRecordBatch(c.schema.Arrow(), columns, int64(b.Rows())))
	if len(rejected) == 0 {
		return out, nil
	}
	defer out.Release()
	keep := make([]bool, b.Rows())
	for row := range keep {
		keep[row] = rejected[row] == nil
		if keep[row] {
			continue
		}
		named := bulk.WithKey(rejected[row], b, row)
		err := retry.Permanent(advice.Errorf("%s, row %d: %w", advice.Place(c.origin), advice.Plain(b.Ordinal(row)), named))
		if task.Dirty != nil {
			err = task.Dirty(ctx, plugin.DirtyRow{Raw: b.RowText(row), Err: err, Table: c.schema.Table(), Split: b.Split, At: record.Position{Rows: b.Ordinal(row) - 1}})
		}
		if err != nil {
			return nil, err
		}
	}
	return record.Filter(out, keep)
}

// mapTimestamps returns t with a change made to each TIMESTAMP in it.
func mapTimestamps(t record.Type, change func(*record.Type)) record.Type {
	if t.Kind == record.Timestamp {
		change(&t)
	}
	if t.Key != nil {
		t.Key = new(mapTimestamps(*t.Key, change))
	}
	if t.Elem != nil {
		t.Elem = new(mapTimestamps(*t.Elem, change))
	}
	t.Fields = slices.Clone(t.Fields)
	for i, f := range t.Fields {
		t.Fields[i].Type = mapTimestamps(f.Type, change)
	}
	return t
}

// adapted returns a column of a table as it exchanges values with one of the job: with its nanoseconds, and its case of field names.
func adapted(c, job fit.Column) fit.Column {
	if c.Type.Kind == record.Timestamp && job.Type.Nanos() {
		c.Type.Scale = job.Type.Scale
		c.Min = 0
		c.Max = 0
	}
	if c.Children == nil || len(c.Children) != len(job.Children) {
		return c
	}
	c.Children = slices.Clone(c.Children)
	for i, child := range job.Children {
		c.Children[i] = adapted(c.Children[i], child)
		if strings.EqualFold(c.Children[i].Name, child.Name) {
			c.Children[i].Name = child.Name
		}
	}
	c.Type = fit.Nested(c.Type.Kind, c.Children...).Type
	return c
}
