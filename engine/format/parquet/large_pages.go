package parquet

import (
	"bufio"
	"io"

	"github.com/apache/arrow-go/v18/parquet/compress"
	"github.com/apache/arrow-go/v18/parquet/metadata"

	"seikan/engine/format/columnar"
	"seikan/engine/foundation/advice"
)

var _ columnar.Paged = (*file)(nil)

// LargePages implements columnar.Paged. It reads only the page headers of chunks that are large enough to have such a page, and
// leaves out what is damaged or encrypted, which OpenBlock reports.
func (f *file) LargePages(group int, columns []columnar.Column, above int64) (pages []columnar.Page, err error) {
	for _, c := range columns {
		leaves := map[int]bool{}
		collectLeaves(&f.arrow.Manifest.Fields[c.Index], leaves)
		for leaf := range leaves {
			if f.encrypted(group, leaf) {
				continue
			}
			chunk, err := f.reader.MetaData().RowGroup(group).ColumnChunk(leaf)
			if err != nil || chunk.TotalUncompressedSize()+chunk.TotalCompressedSize() <= above {
				continue
			}
			name := f.fields[c.Index].Name
			large, err := f.largePagesOf(chunk, name, above)
			if err != nil {
				return nil, advice.Errorf("column %q, row group %d: %w", advice.Column(name), advice.Plain(group), err)
			}
			pages = append(pages, large...)
		}
	}
	return pages, nil
}

func (f *file) largePagesOf(chunk *metadata.ColumnChunkMetaData, name string, above int64) (pages []columnar.Page, err error) {
	at := chunkStart(chunk)
	end := at + chunk.TotalCompressedSize()
	for at < end {
		rest := io.NewSectionReader(f.in, at, end-at)
		in := bufio.NewReader(rest)
		head, err := readHeader(in)
		if err != nil {
			return nil, err
		}
		plain, packed := head[2], head[3]
		if packed < 0 {
			return pages, nil
		}
		// Of the headers of a data page, a dictionary and a data page of version 2, the page has one.
		page := columnar.Page{Column: name, Values: head[5<<8|1] + head[7<<8|1] + head[8<<8|1], Bytes: plain, Memory: plain}
		if chunk.Compression() != compress.Codecs.Uncompressed {
			page.Memory += packed
		}
		if page.Memory > above {
			pages = append(pages, page)
		}
		fetched, _ := rest.Seek(0, io.SeekCurrent) // cannot fail
		at += fetched - int64(in.Buffered()) + packed
	}
	return pages, nil
}
