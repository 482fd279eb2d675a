package columnar

import (
	"context"
	"maps"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// batcher builds batches from the arrays of a file.
type batcher struct {
	schema  *record.Schema
	columns []Column // one for each in schema
	file    string   // "parquet file /data/x", for messages
	task    plugin.Task
	split   string
	before  int64 // rows of the file before the split
	offset  int64 // the first byte of the split, if those rows are not known
}

// rowName returns the place in the file of the split's row n.
func (b *batcher) rowName(n int64) *advice.Message {
	if b.offset > 0 {
		return advice.New("row %d of the blocks after byte %d", advice.Plain(n), advice.Plain(b.offset))
	}
	return advice.New("row %d", advice.Plain(b.before+n))
}

// refused is the error of Task.Dirty, which names the file.
type refused struct{ error }

func (r refused) Unwrap() error { return r.error }

// batch converts n rows, which follow after at rows of the split. arrays has the columns that the file has. Rows with a
// value that does not fit the schema are rejected. The caller still owns the arrays.
func (b *batcher) batch(ctx context.Context, at, n int64, arrays []arrow.Array) (*record.Batch, error) {
	rejected := map[int]error{}
	converted := make([]arrow.Array, 0, len(b.columns))
	defer func() { release(converted) }()
	for i, c := range b.columns {
		name := b.schema.Columns[i].Name
		from := arrow.Array(array.NewNull(int(n)))
		if c.Index >= 0 {
			from, arrays = arrays[0], arrays[1:]
		}
		if int64(from.Len()) != n {
			return nil, advice.Errorf("column %q: the file is damaged: it has %d values for %d rows",
				advice.Column(name), advice.Plain(from.Len()), advice.Plain(n))
		}
		to, err := c.Convert(from, func(row int, err error) {
			rejected[row] = advice.Errorf("%s, %s, column %q: %w",
				advice.Place(b.file), b.rowName(at+int64(row)+1), advice.Column(name), err)
		})
		if err != nil {
			return nil, advice.Errorf("column %q: %w", advice.Column(name), err)
		}
		converted = append(converted, to)
	}
	out := record.NewBatch(b.schema, array.NewRecordBatch(b.schema.Arrow(), converted, n))
	out.From = record.Position{Rows: at}
	out.To = record.Position{Rows: at + n}
	if len(rejected) == 0 {
		return out, nil
	}
	defer out.Release()
	keep := make([]bool, n)
	for i := range keep {
		keep[i] = rejected[i] == nil
	}
	for _, i := range slices.Sorted(maps.Keys(rejected)) {
		err := b.task.Dirty(ctx, plugin.DirtyRow{Err: rejected[i], Table: b.schema.Table(), Split: b.split,
			At: record.Position{Rows: at + int64(i)}})
		if err != nil {
			return nil, refused{err}
		}
	}
	return record.Filter(out, keep)
}
