package datafile

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/fileio"
	"seikan/engine/format/columnar"
	"seikan/engine/format/parquet"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// Reader reads some fields of a Parquet file.
type Reader struct {
	// Position is that of the next row, and End that after the last one. They may be changed before the first Next, as may BatchRows.
	Position, End int64
	BatchRows     int64

	source  *columnar.Source
	file    columnar.File
	columns []columnar.Column // by field
	block   columnar.BlockReader
	left    int64 // rows of block
	step    int64
}

// input adapts a location to columnar.OpenSource.
type input struct {
	plugin.File
	files *fileio.Files
	path  string
}

func (i input) Name() string { return i.path }

func (i input) OpenAt(ctx context.Context) (plugin.ReaderAtCloser, error) {
	return i.files.Open(ctx, i.path)
}

// Open opens a file. A field that it lacks has its partition value or its initial default. ctx must last until Close.
func Open(ctx context.Context, t *catalog.Table, f *File, fields []ice.NestedField) (*Reader, error) {
	if f.Format != ice.ParquetFile {
		return nil, retry.Permanent(advice.Errorf("%s has the format %s, but only Parquet is supported; rewrite the table's data files",
			advice.Place(f.Path), advice.Plain(f.Format)))
	}
	source, err := columnar.OpenSource(ctx, "parquet", input{files: t.Files, path: f.Path})
	if err != nil {
		return nil, err
	}
	r := &Reader{source: source, BatchRows: plugin.BatchRows}
	if err := columnar.Guard(func() error { return r.open(t, f, fields) }); err != nil {
		r.Close()
		return nil, source.Fail(err)
	}
	return r, nil
}

func (r *Reader) open(t *catalog.Table, f *File, fields []ice.NestedField) (err error) {
	var stored []arrow.Field
	if r.file, stored, err = parquet.OpenWithIDs(r.source, f.Size); err != nil {
		return err
	}
	for _, b := range r.file.Blocks() {
		r.End += b.Rows
	}
	if r.End != f.Rows {
		return fmt.Errorf("the file has %d rows, but its manifest says %d", r.End, f.Rows)
	}
	var mapping []ice.MappedField
	if !slices.ContainsFunc(stored, func(s arrow.Field) bool { return fieldID(s) > 0 }) {
		if json.Unmarshal([]byte(t.Properties[catalog.NameMapping]), &mapping) != nil {
			return errors.New("the file has no field IDs; set the table property " + catalog.NameMapping)
		}
	}
	schema, err := Schema(fields)
	for i := 0; i < len(fields) && err == nil; i++ {
		at, nested := find(stored, fields[i].ID, mapping)
		c := columnar.Column{Index: at, Type: schema.Columns[i].Type}
		if at < 0 {
			c.Convert, err = constant(t, f, fields[i], c.Type)
		} else {
			c.Convert, err = converter(r.file.ReadType(at, c.Type), stored[at].Type, fields[i].Type, nested, c.Type)
		}
		r.columns = append(r.columns, c)
		if err != nil {
			err = advice.Errorf("column %s: %w", advice.Column(fields[i].Name), err)
		}
	}
	return err
}

// Part limits the reader to one of n ranges of row groups.
func (r *Reader) Part(i, n int) {
	blocks := r.file.Blocks()
	r.Position, r.End = 0, 0
	for k, b := range blocks[:(i+1)*len(blocks)/n] {
		r.End += b.Rows
		if k < i*len(blocks)/n {
			r.Position = r.End
		}
	}
}

// Next returns the next rows, in the types that Schema returns, or nil at the end. The caller may release them.
func (r *Reader) Next(ctx context.Context) (out []arrow.Array, err error) {
	if r.Position >= r.End || ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if err := columnar.Guard(func() error {
		out, err = r.next(ctx)
		return err
	}); err != nil {
		return nil, r.source.Fail(err)
	}
	return out, nil
}

func (r *Reader) next(ctx context.Context) (out []arrow.Array, err error) {
	if r.left == 0 {
		if err := r.openBlock(ctx); err != nil {
			return nil, err
		}
	}
	n := min(r.step, r.left)
	read, err := r.block.Next(ctx, n)
	for i := 0; i < len(r.columns) && err == nil; i++ {
		values := arrow.Array(array.NewNull(int(n)))
		if r.columns[i].Index >= 0 {
			values, read = read[0], read[1:]
		}
		if int64(values.Len()) != n {
			return nil, fmt.Errorf("the file is damaged: a column has %d values for %d rows", values.Len(), n)
		}
		converted, failed := r.columns[i].Convert(values, func(row int, invalid error) {
			err = advice.Errorf("row %d: %w",
				advice.Plain(r.Position+int64(row)+1), invalid)
		})
		values.Release()
		out, err = append(out, converted), cmp.Or(failed, err)
	}
	r.Position, r.left = r.Position+n, r.left-n
	return out, err
}

func (r *Reader) openBlock(ctx context.Context) (err error) {
	blocks := r.file.Blocks()
	i := 0
	skip := r.Position
	for ; skip >= blocks[i].Rows; i++ {
		skip -= blocks[i].Rows
	}
	if r.block != nil {
		r.block.Close()
	}
	r.left = blocks[i].Rows - skip
	r.step = max(1, min(r.BatchRows, blocks[i].Rows*plugin.BatchBytes/max(blocks[i].Bytes, 1)))
	r.block, err = r.file.OpenBlock(ctx, i, slices.DeleteFunc(slices.Clone(r.columns), func(c columnar.Column) bool { return c.Index < 0 }))
	if err == nil && skip > 0 {
		err = r.block.Skip(ctx, skip)
	}
	return err
}

// Close closes the file.
func (r *Reader) Close() error {
	if r.block != nil {
		r.block.Close()
	}
	return r.source.Close()
}

// Scan passes all rows of a file to visit, with the position of the first one. The arrays are valid only during the call.
func Scan(ctx context.Context, t *catalog.Table, f *File, fields []ice.NestedField, visit func(position int64, columns []arrow.Array) error) error {
	r, err := Open(ctx, t, f, fields)
	if err != nil {
		return err
	}
	defer r.Close()
	for {
		position := r.Position
		columns, err := r.Next(ctx)
		if columns == nil {
			return err
		}
		if err := visit(position, slices.Clone(columns)); err != nil {
			return err
		}
		for _, c := range columns {
			c.Release()
		}
	}
}
