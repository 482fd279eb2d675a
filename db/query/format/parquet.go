package format

import (
	"fmt"
	"io"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet"
	"github.com/apache/arrow-go/v18/parquet/compress"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"seikan/db/query"
)

// parquetWriter writes Apache Parquet. A column of SQLite may have values of several types, one of Parquet may not, so all
// rows are read before the types are chosen.
type parquetWriter struct {
	to      io.Writer
	columns []query.Column
	found   []columnStats
	rows    keptRows
}

// columnStats is what the values of a column are.
type columnStats struct {
	integer, large, real, text, blob bool // large: an integer that a float64 would change
}

func (f *columnStats) add(v any) {
	switch v := v.(type) {
	case int64:
		f.integer = true
		f.large = f.large || v > exactInJavaScript || v < -exactInJavaScript
	case float64:
		f.real = true
	case string:
		f.text = true
	case []byte:
		f.blob = true
	}
}

// kind returns the type that can hold all values. Text can hold any.
func (f *columnStats) kind(otherwise string) string {
	number := f.integer || f.real
	switch {
	case f.text, f.blob && number, f.real && f.large:
		return "text"
	case f.blob:
		return "blob"
	case f.real:
		return "real"
	case f.integer:
		return "integer"
	}
	return otherwise // there are only NULLs
}

func newParquet(to io.Writer, columns []query.Column, o Options) Writer {
	w := &parquetWriter{to: to, columns: columns, found: make([]columnStats, len(columns))}
	w.rows.spool.Dir = o.Dir
	return w
}

// Row implements Writer.
func (w *parquetWriter) Row(row []any) error {
	for i, v := range row {
		w.found[i].add(v)
	}
	return w.rows.add(row)
}

// groupRows and groupBytes are how many rows, and how much text, a row group has. A group is in memory until it is written.
const (
	groupRows  = 50_000
	groupBytes = 8 << 20
)

// End implements Writer.
func (w *parquetWriter) End() error {
	fields := make([]arrow.Field, len(w.columns))
	for i, name := range uniqueNames(w.columns) {
		t := map[string]arrow.DataType{"integer": arrow.PrimitiveTypes.Int64, "real": arrow.PrimitiveTypes.Float64, "blob": arrow.BinaryTypes.Binary}[w.found[i].kind(w.columns[i].Kind)]
		if t == nil {
			t = arrow.BinaryTypes.String
		}
		fields[i] = arrow.Field{Name: strings.ToValidUTF8(name, "\uFFFD"), Type: t, Nullable: true}
	}
	schema := arrow.NewSchema(fields, nil)
	file, err := pqarrow.NewFileWriter(schema, onlyWriter{w.to}, parquet.NewWriterProperties(parquet.WithCompression(compress.Codecs.Snappy),
		parquet.WithMaxRowGroupLength(groupRows)), pqarrow.DefaultWriterProps())
	if err != nil {
		return fmt.Errorf("write Parquet: %w", err)
	}
	group := array.NewRecordBuilder(memory.DefaultAllocator, schema)
	rows, size := 0, 0
	flush := func() error {
		if rows == 0 {
			return nil
		}
		batch := group.NewRecordBatch()
		defer batch.Release()
		rows, size = 0, 0
		return file.Write(batch)
	}
	err = w.rows.each(len(fields), func(row []any) error {
		for i, v := range row {
			size += appendTo(group.Field(i), v)
		}
		rows++
		if rows < groupRows && size < groupBytes {
			return nil
		}
		return flush()
	})
	if err == nil {
		err = flush()
	}
	if err != nil {
		return fmt.Errorf("write Parquet: %w", err)
	}
	return file.Close()
}

// onlyWriter hides that a writer can be closed, which the library would do.
type onlyWriter struct{ io.Writer }

// appendTo adds a value to a column of a type that can hold it, and returns its size.
func appendTo(to array.Builder, v any) int {
	if v == nil {
		to.AppendNull()
		return 1
	}
	switch to := to.(type) {
	case *array.Int64Builder:
		to.Append(v.(int64))
	case *array.Float64Builder:
		if n, ok := v.(int64); ok {
			v = float64(n)
		}
		to.Append(v.(float64))
	case *array.BinaryBuilder:
		to.Append(v.([]byte))
		return len(v.([]byte))
	case *array.StringBuilder:
		text := string(appendText(nil, v))
		to.Append(text)
		return len(text)
	}
	return 8
}

// Close implements Writer.
func (w *parquetWriter) Close() error { return w.rows.spool.Close() }
