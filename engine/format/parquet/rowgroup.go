package parquet

import (
	"context"
	"errors"
	"fmt"
	"io"

	pqfile "github.com/apache/arrow-go/v18/parquet/file"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet/metadata"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"seikan/engine/format/codec/dictionary"
	"seikan/engine/format/columnar"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
)

// columnReader reads the values of one column of a row group.
type columnReader interface {
	// next returns the next n values, or fewer at the end.
	next(n int64) (arrow.Array, error)
	// skip skips the first n values. It must be called before next.
	skip(n int64) error
	release()
}

// rowGroup is the columnar.BlockReader.
type rowGroup struct {
	number  int
	columns []columnReader
	names   []string
	file    *file
	int96   []bool // of each column: whether its timestamps are
}

// OpenBlock implements columnar.File.
func (f *file) OpenBlock(ctx context.Context, block int, columns []columnar.Column) (columnar.BlockReader, error) {
	f.in.Prefetch(f.chunks(block, columns))
	g := &rowGroup{number: block, file: f}
	for _, c := range columns {
		name := f.fields[c.Index].Name
		r, err := f.openColumn(ctx, c, block)
		if err != nil {
			g.Close()
			return nil, advice.Errorf("column %q, row group %d: %w", advice.Column(name), advice.Plain(block), err)
		}
		g.columns, g.names = append(g.columns, r), append(g.names, name)
		g.int96 = append(g.int96, f.hasInt96(block, c.Index))
		if g.int96[len(g.int96)-1] && f.writerZone != nil && !isUTC(*f.writerZone) {
			f.shiftedFrom = fmt.Sprintf("%.60s", *f.writerZone)
		}
	}
	return g, nil
}

// chunks returns where the columns of a row group are in the file. It leaves out what is damaged, which openColumn reports.
func (f *file) chunks(group int, columns []columnar.Column) (out []plugin.Range) {
	leaves := map[int]bool{}
	for _, c := range columns {
		collectLeaves(&f.arrow.Manifest.Fields[c.Index], leaves)
	}
	for leaf := range leaves {
		if f.encrypted(group, leaf) {
			continue
		}
		if meta, err := f.reader.MetaData().RowGroup(group).ColumnChunk(leaf); err == nil {
			from := chunkStart(meta)
			out = append(out, plugin.Range{From: from, To: from + meta.TotalCompressedSize()})
		}
	}
	return out
}

func chunkStart(meta *metadata.ColumnChunkMetaData) int64 {
	if d := meta.DictionaryPageOffset(); meta.HasDictionaryPage() && d > 0 {
		return min(meta.DataPageOffset(), d)
	}
	return meta.DataPageOffset()
}

func (f *file) openColumn(ctx context.Context, c columnar.Column, group int) (columnReader, error) {
	field := &f.arrow.Manifest.Fields[c.Index]
	leaves := map[int]bool{}
	collectLeaves(field, leaves)
	for leaf := range leaves {
		if f.encrypted(group, leaf) {
			return nil, advice.Errorf("the column is encrypted, and encrypted columns cannot be read; exclude it %s", fit.WithReadColumns)
		}
	}
	reader, err := f.rewrite(group, leaves)
	if err != nil {
		return nil, err
	}
	if f.int96(c.Index) && !c.Type.Nanos() {
		return newInt96(reader, field.ColIndex, group, &f.truncated), nil
	}
	general := func() (columnReader, error) { return f.openGeneral(ctx, reader, c, group, leaves) }
	if reader == f.reader {
		if flat, err := f.openFlat(c.Index, group); flat != nil {
			return &fallbackColumn{columnReader: flat, general: general}, err
		}
	}
	return general()
}

// openGeneral opens any column with arrow-go.
func (f *file) openGeneral(ctx context.Context, reader *pqfile.Reader, c columnar.Column, group int, leaves map[int]bool) (_ columnReader, err error) {
	if len(f.arrow.Manifest.Fields[c.Index].Children) > 0 {
		// GetFieldReader opens the fields of structs in goroutines, where we cannot recover from a panic. To detect
		// damage safely, open each leaf here first.
		for leaf := range leaves {
			if _, err := reader.RowGroup(group).GetColumnPageReader(leaf); err != nil {
				return nil, err
			}
		}
	}
	columns := f.arrow
	if reader != f.reader {
		if columns, err = pqarrow.NewFileReader(reader, pqarrow.ArrowReadProperties{}, memory.DefaultAllocator); err != nil {
			return nil, err
		}
	}
	r, err := columns.GetFieldReader(ctx, c.Index, leaves, []int{group})
	if err != nil {
		return nil, err
	}
	if r == nil {
		return nil, errors.New("the column has no values in the file")
	}
	repeated := reader != f.reader // rewritten pages can only be read in order
	for leaf := range leaves {
		repeated = repeated || f.reader.MetaData().Schema.Column(leaf).MaxRepetitionLevel() > 0
	}
	return arrowColumn{r, repeated}, nil
}

func collectLeaves(f *pqarrow.SchemaField, leaves map[int]bool) {
	if len(f.Children) == 0 {
		leaves[f.ColIndex] = true
	}
	for i := range f.Children {
		collectLeaves(&f.Children[i], leaves)
	}
}

// Skip implements columnar.BlockReader.
func (g *rowGroup) Skip(_ context.Context, n int64) error {
	for i, c := range g.columns {
		if err := c.skip(n); err != nil {
			return advice.Errorf("column %q: %w", advice.Column(g.names[i]), err)
		}
	}
	return nil
}

// Next implements columnar.BlockReader.
func (g *rowGroup) Next(_ context.Context, n int64) ([]arrow.Array, error) {
	arrays := make([]arrow.Array, 0, len(g.columns))
	for i, c := range g.columns {
		a, err := c.next(n)
		if errors.Is(err, io.EOF) {
			err = io.ErrUnexpectedEOF
		}
		if err != nil {
			for _, a := range arrays {
				a.Release()
			}
			return nil, advice.Errorf("column %q, row group %d: %w", advice.Column(g.names[i]), advice.Plain(g.number), err)
		}
		if g.file.calendar.dates || g.file.calendar.int96 {
			g.file.rebase(a.Data(), g.int96[i])
		}
		arrays = append(arrays, a)
	}
	return arrays, nil
}

// Codes implements columnar.Coded.
func (g *rowGroup) Codes(column int) dictionary.Codes {
	if flat := asFlat(g.columns[column]); flat != nil {
		return flat.values.codes()
	}
	return dictionary.Codes{}
}

// Reuser implements columnar.Coded.
func (g *rowGroup) Reuser() func() {
	var all arrayMemory
	for _, c := range g.columns {
		if flat := asFlat(c); flat != nil {
			all = append(all, flat.memory...)
			flat.memory = flat.memory[:0]
		}
	}
	return all.free
}

// Close implements columnar.BlockReader.
func (g *rowGroup) Close() {
	for _, c := range g.columns {
		c.release()
	}
}

// arrowColumn reads a column with arrow-go.
type arrowColumn struct {
	reader   *pqarrow.ColumnReader
	repeated bool // has lists or maps, or cannot be skipped for another reason
}

func (c arrowColumn) next(n int64) (arrow.Array, error) {
	chunks, err := c.reader.NextBatch(n)
	if err != nil {
		return nil, err
	}
	defer chunks.Release()
	switch parts := chunks.Chunks(); len(parts) {
	case 0:
		return array.MakeArrayOfNull(memory.DefaultAllocator, chunks.DataType(), 0), nil
	case 1:
		parts[0].Retain()
		return parts[0], nil
	default:
		return array.Concatenate(parts, memory.DefaultAllocator)
	}
}

// skip uses arrow-go to skip whole pages, except in columns with lists, because arrow-go counts their values as rows.
func (c arrowColumn) skip(n int64) error {
	if !c.repeated {
		return c.reader.SeekToRow(n)
	}
	return discard(c, n)
}

// discard reads n values and discards them.
func discard(c columnReader, n int64) error {
	for n > 0 {
		a, err := c.next(min(n, plugin.BatchRows))
		if err != nil {
			return err
		}
		got := int64(a.Len())
		a.Release()
		if got == 0 {
			return fmt.Errorf("the column ends %d rows before the position to resume from", n)
		}
		n -= got
	}
	return nil
}

func (c arrowColumn) release() { c.reader.Release() }
