// Package rowwise reads formats whose rows are parsed one at a time. It collects them into batches, resumes from a
// position and rejects invalid rows.
package rowwise

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Rows are the rows of one file, in order.
type Rows interface {
	// Next moves to the next row. It returns io.EOF after the last one. Any other error means that the rest of the
	// file cannot be read.
	Next() error
	// Append appends the current row, always with exactly one entry per column. If it returns an error, the row is
	// invalid and the entries are dropped.
	Append(columns []array.Builder) error
	// Bytes returns the approximate size of the current row.
	Bytes() int
	// Raw returns the current row for the report of a rejected row.
	Raw() []byte
	// Location returns the position of the current row in the file: "line 3".
	Location() string
	Close() error
}

// longest is the maximum time to fill a batch, because barriers wait for it.
const longest = 500 * time.Millisecond

// New returns a reader for rows, starting at split.At. It takes ownership of rows.
func New(task plugin.Task, split plugin.Split, file string, schema *record.Schema, rows Rows) plugin.SplitReader {
	r := &reader{task: task, split: split, file: file, schema: schema, rows: rows, skip: split.At.Rows, at: record.Position{Rows: split.At.Rows}}
	r.ended = split.At.Done
	r.builder = array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
	return r
}

type reader struct {
	task    plugin.Task
	split   plugin.Split
	file    string
	schema  *record.Schema
	rows    Rows
	builder *array.RecordBuilder
	skip    int64 // number of rows before the position
	at      record.Position
	ended   bool
}

// Next implements plugin.SplitReader.
func (r *reader) Next(ctx context.Context) (*record.Batch, error) {
	if r.ended {
		return nil, plugin.ErrEnd
	}
	began := time.Now()
	columns := r.builder.Fields()
	var dropped []int
	n, bytes := 0, 0
	for n < r.task.MaxRows() && bytes < plugin.BatchBytes {
		if n%64 == 0 || r.skip > 0 {
			if err := ctx.Err(); err != nil {
				return nil, err
			}
			if n > 0 && time.Since(began) > longest {
				break
			}
		}
		if err := r.rows.Next(); err == io.EOF {
			r.ended = true
			break
		} else if err != nil {
			return nil, advice.Errorf("reading %s, %s: %w", advice.Place(r.file), advice.Place(r.rows.Location()), err)
		}
		if r.skip > 0 {
			r.skip--
			continue
		}
		n++
		bytes += r.rows.Bytes()
		if err := r.rows.Append(columns); err != nil {
			dropped = append(dropped, n-1)
			if err := r.reject(ctx, int64(n), err); err != nil {
				return nil, err
			}
		}
	}
	if n == 0 {
		return nil, plugin.ErrEnd
	}
	return r.batch(ctx, n, dropped)
}

// reject passes row n of the batch to the task as rejected.
func (r *reader) reject(ctx context.Context, n int64, err error) error {
	err = retry.Permanent(advice.Errorf("%s, %s: %w", advice.Place(r.file), advice.Place(r.rows.Location()), err))
	if r.task.Dirty == nil {
		return err
	}
	return r.task.Dirty(ctx, plugin.DirtyRow{Raw: r.rows.Raw(), Err: err, Table: r.schema.Table(), Split: r.split.ID,
		At: record.Position{Rows: r.at.Rows + n}})
}

func (r *reader) batch(ctx context.Context, n int, dropped []int) (*record.Batch, error) {
	b := record.NewBatch(r.schema, r.builder.NewRecordBatch())
	b.Split, b.From = r.split.ID, r.at
	r.at = record.Position{Rows: r.at.Rows + int64(n)}
	b.To = r.at
	if len(dropped) == 0 {
		return b, nil
	}
	defer b.Release()
	keep := make([]bool, n)
	for i := range keep {
		keep[i] = true
	}
	for _, i := range dropped {
		keep[i] = false
	}
	return record.Filter(b, keep)
}

// Locate implements plugin.RowLocator.
func (r *reader) Locate(ctx context.Context, skip int64) (string, error) {
	if r.ended {
		return "", plugin.ErrEnd
	}
	for range r.skip + skip + 1 {
		if err := ctx.Err(); err != nil {
			return "", err
		}
		if err := r.rows.Next(); err != nil { // also io.EOF, which is plugin.ErrEnd
			return "", err
		}
	}
	return fmt.Sprintf("%s, %s", r.file, r.rows.Location()), nil
}

// Close implements plugin.SplitReader.
func (r *reader) Close() error {
	r.builder.Release()
	return r.rows.Close()
}
