package datafile

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/fileio"
	"seikan/engine/format/codec/parquet"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

var codecs = map[string]parquet.Codec{"zstd": parquet.Zstd, "snappy": parquet.Snappy, "gzip": parquet.Gzip, "brotli": parquet.Brotli,
	"lz4": parquet.LZ4, "lz4_raw": parquet.LZ4, "uncompressed": parquet.None, "none": parquet.None}

// Writer writes a Parquet file, which it creates when the first row group is complete.
type Writer struct {
	*parquet.Writer
	// File has the rows and bytes so far, and is complete after Close.
	File *File

	out        *fileio.Output
	fields     []ice.NestedField
	schema     *record.Schema
	properties ice.Properties
}

// Create returns the writer of a file with the path, content and partition of f. ctx must last until Close.
func Create(ctx context.Context, t *catalog.Table, f File, fields []ice.NestedField) (_ *Writer, err error) {
	f.Format = ice.ParquetFile
	w := &Writer{File: &f, out: t.Files.Create(ctx, f.Path), fields: fields, properties: t.Properties}
	name := t.Properties.Get("write.parquet.compression-codec", "zstd")
	codec, known := codecs[strings.ToLower(name)]
	if !known {
		return nil, retry.Permanent(fmt.Errorf("write.parquet.compression-codec is %q; expected one of %s", name, slices.Sorted(maps.Keys(codecs))))
	}
	if w.schema, err = Schema(fields); err == nil {
		w.Writer, err = parquet.NewWriter(w.out, w.schema, parquet.Options{Codec: codec, Message: "table", Fields: parquetFields(fields),
			Fastest: t.Properties.GetInt("write.parquet.compression-level", 1) <= 1})
	}
	return w, retry.Permanent(err)
}

// Write adds rows. The columns have the types that Schema returns.
func (w *Writer) Write(columns ...arrow.Array) error {
	rows := array.NewRecordBatch(w.schema.Arrow(), columns, -1)
	defer rows.Release()
	err := w.Writer.Write(rows)
	w.File.Rows = w.File.Rows + rows.NumRows()
	w.File.Size = w.out.Size
	return err
}

// Abort frees the writer. It does nothing after Close.
func (w *Writer) Abort() { w.out.Abort() }

// Close makes the file durable.
func (w *Writer) Close() error {
	defer w.Abort()
	if err := w.Writer.Close(); err != nil {
		return err
	}
	f := w.File
	f.Size = w.out.Size
	f.Offsets = w.GroupOffsets()
	f.Nulls = map[int]int64{}
	f.Lower = map[int][]byte{}
	f.Upper = map[int][]byte{}
	for i, field := range w.fields {
		chunks := w.Chunks(i)
		for _, c := range chunks {
			f.Nulls[field.ID] += c.Nulls
		}
		mode := strings.ToLower(w.properties.Get("write.metadata.metrics.column."+field.Name, w.properties["write.metadata.metrics.default"]))
		if lower, upper := bounds(field.Type, chunks); lower != nil && mode != "none" && mode != "counts" {
			f.Lower[field.ID], _ = lower.MarshalBinary() // values of ordered types always have an encoding
			f.Upper[field.ID], _ = upper.MarshalBinary()
		}
	}
	return w.out.Close()
}

// bounds returns nil unless all chunks with values have both bounds, in a type that Less orders.
func bounds(t ice.Type, chunks []parquet.Chunk) (lower, upper ice.Literal) {
	switch t.(type) {
	case ice.Float32Type, ice.Float64Type, ice.UUIDType:
		return nil, nil
	}
	for _, c := range chunks {
		if c.Nulls == c.Values {
			continue
		}
		if d, ok := t.(ice.DecimalType); ok && d.Precision() <= 18 { // Iceberg's decimals are big-endian
			slices.Reverse(c.Min)
			slices.Reverse(c.Max)
		}
		least, most := Decode(t, c.Min), Decode(t, c.Max)
		if least == nil || most == nil {
			return nil, nil
		}
		if lower == nil || Less(least, lower) {
			lower = least
		}
		if upper == nil || Less(upper, most) {
			upper = most
		}
	}
	return lower, upper
}

// Longs returns an array that shares the memory of values.
func Longs(values []int64) arrow.Array {
	return array.MakeFromData(array.NewData(arrow.PrimitiveTypes.Int64, len(values), []*memory.Buffer{nil, memory.NewBufferBytes(arrow.GetBytes(values))}, nil, 0, 0))
}
