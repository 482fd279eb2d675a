package parquet

import (
	"encoding/binary"
	"strings"
	"sync/atomic"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	pq "github.com/apache/arrow-go/v18/parquet"
	pqfile "github.com/apache/arrow-go/v18/parquet/file"

	"seikan/engine/format/columnar"
)

// int96Type is the type of the arrays that int96Column returns.
var int96Type = &arrow.TimestampType{Unit: arrow.Microsecond}

// Truncated implements columnar.Truncator.
func (f *file) Truncated() bool { return f.truncated.Load() }

// WriterZone reports whether f is a Parquet file with int96 timestamps that Hive or Spark has converted from a time zone to UTC.
// zone is "" if the file does not record it.
func WriterZone(f columnar.File) (zone string, converted bool) {
	p, ok := f.(*file)
	if !ok || !strings.HasPrefix(p.reader.MetaData().GetCreatedBy(), "parquet-mr") {
		return "", false
	}
	leaves := p.reader.MetaData().Schema
	for i := range leaves.NumColumns() {
		converted = converted || leaves.Column(i).PhysicalType() == pq.Types.Int96
	}
	if p.writerZone != nil {
		zone = *p.writerZone
	}
	return zone, converted
}

// IsNormalized implements columnar.WallClocked. Java's writers normalize int96; others name their zone if they do.
func (f *file) IsNormalized(column int) bool {
	namesZone := f.writerZone != nil && *f.writerZone != "UTC"
	normalizesInt96 := namesZone || strings.HasPrefix(f.reader.MetaData().GetCreatedBy(), "parquet-mr")
	if f.int96(column) || (len(f.blocks) > 0 && f.hasInt96(0, column)) {
		return normalizesInt96
	}
	var instants, locals bool
	rebuild(f.arrow.Manifest.Fields[column].Field.Type, func(part arrow.DataType) arrow.DataType {
		if t, ok := part.(*arrow.TimestampType); ok {
			instants = instants || t.TimeZone != ""
			locals = locals || t.TimeZone == ""
		}
		return part
	})
	return instants && !locals
}

// int96Column reads int96 timestamps as microseconds. arrow-go reads them as nanoseconds, which cannot represent
// dates after 2262, but 9999-12-31 is common in data warehouses.
type int96Column struct {
	file   *pqfile.Reader
	leaf   int
	group  int
	maxDef int16
	chunk  *pqfile.Int96ColumnChunkReader // nil before the first value
	values []pq.Int96
	def    []int16

	truncated *atomic.Bool
}

func newInt96(file *pqfile.Reader, leaf, group int, truncated *atomic.Bool) *int96Column {
	return &int96Column{file: file, leaf: leaf, group: group, truncated: truncated, maxDef: file.MetaData().Schema.Column(leaf).MaxDefinitionLevel()}
}

func (c *int96Column) release() {}

func (c *int96Column) skip(n int64) error { return discard(c, n) }

func (c *int96Column) next(n int64) (arrow.Array, error) {
	b := array.NewTimestampBuilder(memory.DefaultAllocator, int96Type)
	defer b.Release()
	b.Reserve(int(n))
	if int64(len(c.values)) < n {
		c.values, c.def = make([]pq.Int96, n), make([]int16, n)
	}
	if c.chunk == nil {
		chunk, err := c.file.RowGroup(c.group).Column(c.leaf)
		if err != nil {
			return nil, err
		}
		c.chunk = chunk.(*pqfile.Int96ColumnChunkReader)
	}
	for int64(b.Len()) < n {
		rows, _, err := c.chunk.ReadBatch(n-int64(b.Len()), c.values, c.def, nil)
		if err != nil {
			return nil, err
		}
		if rows == 0 {
			break
		}
		at := 0
		for i := range rows {
			if c.maxDef > 0 && c.def[i] < c.maxDef {
				b.AppendNull()
				continue
			}
			b.Append(micros(c.values[at]))
			if binary.LittleEndian.Uint64(c.values[at][:8])%1000 != 0 {
				c.truncated.Store(true)
			}
			at++
		}
	}
	return b.NewArray(), nil
}

// micros converts a value: nanoseconds of the day followed by the Julian day number, both little endian. Spark computes with
// overflow for years that int96 cannot hold, and so does this.
func micros(v pq.Int96) arrow.Timestamp {
	nanos := int64(binary.LittleEndian.Uint64(v[:8]))
	days := int64(int32(binary.LittleEndian.Uint32(v[8:]))) - 2440588
	us := nanos / 1000
	if nanos%1000 < 0 {
		us--
	}
	return arrow.Timestamp(days*86_400_000_000 + us)
}

// hasInt96 reports whether a column, or one of its parts, is stored as int96.
func (f *file) hasInt96(group, column int) bool {
	leaves := map[int]bool{}
	collectLeaves(&f.arrow.Manifest.Fields[column], leaves)
	for leaf := range leaves {
		if chunk := f.reader.MetaData().RowGroups[group].Columns[leaf].MetaData; chunk != nil && pq.Type(chunk.Type) == pq.Types.Int96 {
			return true
		}
	}
	return false
}
