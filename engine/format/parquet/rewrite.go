package parquet

import (
	"bufio"
	"io"
	"slices"
	"strings"

	pq "github.com/apache/arrow-go/v18/parquet"
	pqcompress "github.com/apache/arrow-go/v18/parquet/compress"
	pqfile "github.com/apache/arrow-go/v18/parquet/file"
	"github.com/apache/arrow-go/v18/parquet/metadata"
)

// rewrite returns a reader for some leaves of a row group, which is f.reader unless arrow-go cannot read their pages:
//   - It does not know encoding DELTA_BYTE_ARRAY for values of fixed length, which Spark and other Java programs use for long
//     decimals with writer version v2.
//   - It reads int96 timestamps as nanoseconds, which cannot represent dates after 2262. See int96Column, which is faster, for
//     those that are not inside other columns.
//   - Arrow before version 3 said that compressed pages of version 2 are not compressed.
func (f *file) rewrite(group int, leaves map[int]bool) (*pqfile.Reader, error) {
	footer := f.reader.MetaData()
	chunks := space{file: f.in}
	for leaf := range leaves {
		meta, err := footer.RowGroup(group).ColumnChunk(leaf)
		if err != nil {
			return nil, err
		}
		r := &rewriter{file: f.in, at: chunkStart(meta), size: meta.TotalCompressedSize(), maxPlain: f.props.MaxUncompressedPageSize}
		r.truncated = &f.truncated
		r.unmarked = oldArrow(footer.GetCreatedBy()) && meta.Compression() != pqcompress.Codecs.Uncompressed && r.saysPlain()
		column := footer.Schema.Column(leaf)
		r.int96 = meta.Type() == pq.Types.Int96 && column.PhysicalType() == pq.Types.Int64
		delta := column.PhysicalType() == pq.Types.FixedLenByteArray && slices.Contains(meta.Encodings(), pq.Encodings.DeltaByteArray)
		if !r.unmarked && !r.int96 && !delta {
			continue
		}
		if r.codec, err = pqcompress.GetCodec(meta.Compression()); err != nil {
			return nil, err
		}
		r.width = column.TypeLength()
		for _, most := range []int16{column.MaxDefinitionLevel(), column.MaxRepetitionLevel()} {
			if most > 0 {
				r.levels++
			}
		}
		if chunks.leaves == nil {
			chunks.leaves = map[int]*rewriter{}
		}
		chunks.leaves[leaf] = r
	}
	if chunks.leaves == nil {
		return f.reader, nil
	}
	props := *f.props
	props.MaxCompressedPageSize = props.MaxUncompressedPageSize
	return pqfile.NewParquetReader(io.NewSectionReader(chunks, 0, 1<<62), pqfile.WithReadProps(&props), pqfile.WithMetadata(chunks.footer(footer, group)))
}

// oldArrow reports whether a file was written by a version of Arrow before 3.
func oldArrow(creator string) bool {
	for _, v := range []string{"0", "1", "2"} {
		if strings.HasPrefix(creator, "parquet-cpp-arrow version "+v+".") {
			return true
		}
	}
	return strings.HasPrefix(creator, "parquet-cpp version 1.")
}

// saysPlain reports whether the first data page is of version 2 and says that it is not compressed.
func (r *rewriter) saysPlain() bool {
	in := bufio.NewReader(io.NewSectionReader(r.file, r.at, r.size))
	for {
		head, err := readHeader(in)
		if err != nil {
			return false
		}
		if head[1] != dictionaryPage {
			compressed, ok := head[8<<8|7]
			return head[1] == dataPageV2 && ok && compressed == 0
		}
		if _, err := in.Discard(int(head[3])); err != nil {
			return false
		}
	}
}

// chunkSpace is the part of a space for each leaf. It is larger than any file, whose bytes come first.
const chunkSpace = 1 << 44

// space is a file followed by rewritten column chunks.
type space struct {
	file   io.ReaderAt
	leaves map[int]*rewriter
}

// ReadAt implements io.ReaderAt.
func (s space) ReadAt(p []byte, off int64) (int, error) {
	if off < chunkSpace {
		return s.file.ReadAt(p, off)
	}
	if r := s.leaves[int(off/chunkSpace)-1]; r != nil {
		return r.ReadAt(p, off%chunkSpace)
	}
	return 0, io.EOF
}

// footer returns a copy of a footer in which the rewritten chunks of a row group are where ReadAt has them.
func (s space) footer(old *metadata.FileMetaData, group int) *metadata.FileMetaData {
	meta := *old.FileMetaData
	meta.RowGroups = slices.Clone(meta.RowGroups)
	rows := *meta.RowGroups[group]
	rows.Columns = slices.Clone(rows.Columns)
	for leaf := range s.leaves {
		chunk := *rows.Columns[leaf]
		column := *chunk.MetaData
		column.Codec, column.DictionaryPageOffset = 0, nil
		if s.leaves[leaf].int96 {
			column.Type = 2 // int64
		}
		column.DataPageOffset = chunkSpace * int64(leaf+1)
		column.TotalCompressedSize = chunkSpace
		chunk.MetaData, chunk.OffsetIndexOffset = &column, nil
		rows.Columns[leaf] = &chunk
	}
	meta.RowGroups[group] = &rows
	out := *old
	out.FileMetaData = &meta
	out.SetSourceFileSize(1 << 62)
	return &out
}
