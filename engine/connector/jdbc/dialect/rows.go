package dialect

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// RowReader has the rows of a query. Only one row at a time is valid.
type RowReader interface {
	// Next moves to the next row. After the last one, it returns io.EOF.
	Next() error
	// Add collects the row for the next batch, and returns its size. A value that does not fit becomes null, and the error names
	// the first one.
	Add() (bytes int, err error)
	// Batch returns the rows that were added since the last call.
	Batch() arrow.RecordBatch
	// Key returns a value to be stored in a position. It stays valid.
	Key(column int) driver.Value
	// Text returns a value for the report of a rejected row.
	Text(column int) string
	Close() error
}

// KeyKeeper is a RowReader that keeps keys without an allocation for each row.
type KeyKeeper interface {
	// Keep copies a value into buf. It returns nil for null.
	Keep(column int, buf []byte) []byte
	// Kept returns what Key has returned for the row of v.
	Kept(column int, v []byte) driver.Value
}

// RunReader is a RowReader that collects many rows in one call, which is faster than Next and Add for each.
type RunReader interface {
	// AddRun may follow Add. It has the effect of Next and Add for those of the next rows that it has at hand, which may be none. It never
	// waits. Large rows, failures and the end of the result are left to Next.
	AddRun(RunRequest) Run
}

// RunRequest is the argument of AddRun.
type RunRequest struct {
	Rows  int   // the most rows
	Bytes int   // the run ends with the row with which it reaches this size
	Keys  []int // the columns for Run.Same
	// Invalid gets each error of Add with the index of its row in the run, in their order. That row is the current one during the call.
	Invalid func(row int, err error)
}

// Run describes the rows that AddRun has collected.
type Run struct {
	Rows  int
	Bytes int
	Same  int // how many rows at the end have the keys of the last one
}

// ReadValues reads a query through the driver's values. reader returns the function that appends them to a builder.
func ReadValues(ctx context.Context, conn *sql.Conn, d Dialect, statement string, args []any, schema *record.Schema, into *array.RecordBuilder,
	reader func(t record.Type, b array.Builder) (func(v driver.Value) error, error)) (RowReader, error) {
	r := &ValueReader{Schema: schema, Into: into}
	for i, c := range schema.Columns {
		cell, err := reader(c.Type, into.Field(i))
		if err != nil {
			return nil, retry.Permanent(advice.Errorf("column %s: %w", advice.Column(c.Name), err))
		}
		r.Cells = append(r.Cells, cell)
	}
	var err error
	if r.Rows, err = query(ctx, conn, d, statement, args); err != nil {
		return nil, err
	}
	r.Row = make([]driver.Value, len(r.Columns()))
	return r, nil
}

// ValueReader reads the rows of a driver.
type ValueReader struct {
	driver.Rows
	Schema *record.Schema
	Into   *array.RecordBuilder
	Row    []driver.Value
	Cells  []func(driver.Value) error

	hint record.SizeHint
}

// Next implements RowReader.
func (r *ValueReader) Next() error { return r.Rows.Next(r.Row) }

// Batch implements RowReader.
func (r *ValueReader) Batch() arrow.RecordBatch { return r.hint.Build(r.Into) }

// Add implements RowReader.
func (r *ValueReader) Add() (bytes int, wrong error) {
	r.hint.Reserve(r.Into)
	for i, cell := range r.Cells {
		v := r.Row[i]
		if err := cell(v); err != nil && wrong == nil {
			wrong = advice.Errorf("column %s: %w", advice.Column(r.Schema.Columns[i].Name), err)
		}
		switch x := v.(type) {
		case string:
			bytes += len(x)
		case []byte:
			bytes += len(x)
		}
		bytes += 8
	}
	return bytes, wrong
}

// Key implements RowReader.
func (r *ValueReader) Key(column int) driver.Value {
	v := r.Row[column]
	if b, ok := v.([]byte); ok {
		return append([]byte{}, b...) // drivers reuse their buffers
	}
	return v
}

// Text implements RowReader.
func (r *ValueReader) Text(column int) string {
	switch v := r.Row[column].(type) {
	case string:
		return strconv.Quote(v)
	case []byte:
		return fmt.Sprintf("x'%x'", v)
	case nil:
		return "null"
	default:
		return fmt.Sprint(v)
	}
}
