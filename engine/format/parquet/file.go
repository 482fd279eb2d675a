package parquet

import (
	"fmt"
	"io"
	"math"
	"sync/atomic"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/memory"
	pq "github.com/apache/arrow-go/v18/parquet"
	pqfile "github.com/apache/arrow-go/v18/parquet/file"
	"github.com/apache/arrow-go/v18/parquet/metadata"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"seikan/engine/format/columnar"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// file is a columnar.File whose blocks are row groups.
type file struct {
	in     *columnar.Source
	props  *pq.ReaderProperties
	reader *pqfile.Reader
	flat   *pqfile.Reader // the same with pageMemory
	arrow  *pqarrow.FileReader
	fields []arrow.Field    // as users see them
	types  []arrow.DataType // of the arrays that arrow-go returns
	blocks []columnar.Block

	contents   []record.Content
	writerZone *string     // as Hive records it
	truncated  atomic.Bool // arrow-go reads the fields of a struct concurrently

	marks       marks
	rangeIndex  string
	calendar    calendar
	shiftedFrom string
}

// openFile reads the footer. instants says that they are not read as wall clock times.
func openFile(in *columnar.Source, size int64, instants bool) (columnar.File, error) {
	found := marks{}
	footer, contents, err := readFooter(in, size, found)
	if err != nil {
		return nil, err
	}
	keys := footer.KeyValueMetadata()
	found.addFooterKeys(keys)
	footer.FileMetaData.KeyValueMetadata = nil // arrow-go would parse ARROW:schema without validating it
	f := &file{in: in, props: properties(in, memory.DefaultAllocator, footer, size), contents: contents, marks: found,
		writerZone: keys.FindValue("writer.time.zone"), rangeIndex: rangeIndexOf(keys), calendar: calendarOf(keys)}
	open := func(props *pq.ReaderProperties) (*pqfile.Reader, error) {
		return pqfile.NewParquetReader(io.NewSectionReader(in, 0, size), pqfile.WithReadProps(props), pqfile.WithMetadata(footer))
	}
	if f.reader, err = open(f.props); err != nil {
		return nil, err
	}
	if f.flat, err = open(properties(in, pageMemory{}, footer, size)); err != nil {
		return nil, err
	}
	if f.arrow, err = pqarrow.NewFileReader(f.reader, pqarrow.ArrowReadProperties{}, memory.DefaultAllocator); err != nil {
		return nil, err
	}
	schema, err := f.arrow.Schema()
	if err != nil {
		return nil, err
	}
	for _, field := range schema.Fields() {
		t := asWallClock(field.Type)
		f.types = append(f.types, t)
		if instants {
			t = field.Type
		}
		f.fields = append(f.fields, arrow.Field{Name: field.Name, Type: asMaps(t), Nullable: true})
	}
	columnar.Distinct(f.fields)
	return f, f.readBlocks(size)
}

// OpenWithIDs reads the footer. fields describes the columns, and has the metadata PARQUET:field_id at each depth.
func OpenWithIDs(in *columnar.Source, size int64) (f columnar.File, fields []arrow.Field, err error) {
	if f, err = openFile(in, size, true); err != nil {
		return nil, nil, err
	}
	f.(*file).calendar = calendar{} // Iceberg specifies the calendar of all its files
	for _, field := range f.(*file).arrow.Manifest.Fields {
		fields = append(fields, *field.Field)
	}
	return f, fields, nil
}

func properties(in *columnar.Source, allocator memory.Allocator, footer *metadata.FileMetaData, size int64) *pq.ReaderProperties {
	props := pq.NewReaderProperties(allocator)
	props.BufferedStreamEnabled = true // otherwise arrow-go reads whole column chunks, which may have gigabytes
	props.BufferSize = 256 << 10
	if in.Local() { // reads are cheap, and a larger page bypasses the buffer
		props.BufferSize = 16 << 10
	}
	setPageLimits(props, footer, size)
	return props
}

// setPageLimits limits the memory for a page to what the footer says of its column. Parquet allows pages of up to 2 GiB,
// and writers make large ones for vectors, documents and images, but a damaged page header may claim any size.
func setPageLimits(props *pq.ReaderProperties, footer *metadata.FileMetaData, size int64) {
	props.MaxCompressedPageSize = min(size, math.MaxInt32)
	for _, g := range footer.RowGroups {
		for _, c := range g.Columns {
			if c.MetaData != nil {
				props.MaxUncompressedPageSize = max(props.MaxUncompressedPageSize, min(c.MetaData.TotalUncompressedSize, math.MaxInt32))
			}
		}
	}
}

// readBlocks reads the list of row groups. It rejects column chunks outside the file, which arrow-go does not
// check.
func (f *file) readBlocks(size int64) error {
	leaves := f.reader.MetaData().Schema.NumColumns()
	for g := range f.reader.NumRowGroups() {
		meta := f.reader.MetaData().RowGroup(g)
		if meta.NumColumns() != leaves || meta.NumRows() < 0 {
			return fmt.Errorf("the file is damaged: row group %d has %d columns, not %d, and %d rows", g, meta.NumColumns(), leaves, meta.NumRows())
		}
		for i := range leaves {
			if f.encrypted(g, i) {
				continue
			}
			c, err := meta.ColumnChunk(i)
			if err != nil {
				return fmt.Errorf("row group %d, column %d: %w", g, i, err)
			}
			from := c.DataPageOffset()
			if d := c.DictionaryPageOffset(); c.HasDictionaryPage() && d > 0 {
				from = min(from, d)
			}
			if n := c.TotalCompressedSize(); from < 0 || n < 0 || from > size || n > size-from {
				return fmt.Errorf("the file is damaged: row group %d, column %d lies outside the file", g, i)
			}
		}
		b := columnar.Block{Rows: meta.NumRows(), Bytes: meta.TotalByteSize(), Stored: meta.TotalCompressedSize()}
		if b.Stored <= 0 { // older writers do not set it
			b.Stored = b.Bytes
		}
		f.blocks = append(f.blocks, b)
	}
	return nil
}

func (f *file) encrypted(group, leaf int) bool {
	return f.reader.MetaData().RowGroups[group].Columns[leaf].CryptoMetadata != nil
}

// Fields implements columnar.File.
func (f *file) Fields() []arrow.Field { return f.fields }

// Blocks implements columnar.File.
func (f *file) Blocks() []columnar.Block { return f.blocks }

// Type implements columnar.File. int96 is read in microseconds, the precision of its writers, so that every year fits.
func (f *file) Type(column int) (record.Type, error) {
	if f.int96(column) {
		return record.Of(record.Timestamp), nil
	}
	return fit.TypeOf(f.fields[column].Type)
}

// Content implements columnar.Annotated.
func (f *file) Content(column int) record.Content { return f.contents[column] }

// StoresInstants implements columnar.WallClocked. int96 does not say what its values are.
func (f *file) StoresInstants(column int) bool {
	t, isTimestamp := f.arrow.Manifest.Fields[column].Field.Type.(*arrow.TimestampType)
	return isTimestamp && t.TimeZone != "" && !f.int96(column)
}

// ReadType implements columnar.File.
func (f *file) ReadType(column int, t record.Type) arrow.DataType {
	if f.int96(column) && !t.Nanos() {
		return int96Type
	}
	return f.types[column]
}

// int96 reports whether a column is an int96 column that is not nested.
func (f *file) int96(column int) bool {
	field := f.arrow.Manifest.Fields[column]
	if len(field.Children) > 0 {
		return false
	}
	leaf := f.reader.MetaData().Schema.Column(field.ColIndex)
	return leaf.PhysicalType() == pq.Types.Int96 && leaf.MaxRepetitionLevel() == 0
}
