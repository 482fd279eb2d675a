package file

import (
	"context"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/binary"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// binaryFormat is the format whose rows contain the name of their file and the position in it.
var binaryFormat = binary.Format{}.Name()

// Appender is a System that can append to a file. It is required for binary files that span a checkpoint, because a
// later transaction commits the rest of such a file.
type Appender interface {
	// AppendAt copies the content of the file from to offset at of the file to, replacing what is there, and makes it
	// durable. It may be repeated.
	AppendAt(ctx context.Context, from, to string, at int64) error
}

// NeedsWholeSplits implements plugin.WholeSplitSink. A checkpoint ends the open files.
func (s *sink) NeedsWholeSplits() bool {
	_, appends := s.sys.(Appender)
	return s.binary() && !appends
}

// binaryName returns the file that a binary row belongs to, which must be below path.
func binaryName(data arrow.RecordBatch, column, row int) (string, error) {
	names, ok := data.Column(column).(*array.String)
	if !ok || names.IsNull(row) {
		return "", retry.Permanent(advice.Errorf("a row for a binary file has no %s", advice.Plain(binary.RelativePath)))
	}
	name := names.Value(row)
	if !filepath.IsLocal(name) || path.Clean(name) == "." {
		return "", retry.Permanent(advice.Errorf("%s %q of a binary row is outside the sink's path",
			advice.Plain(binary.RelativePath), advice.Value(name)))
	}
	return path.Clean(name), nil
}

// binaryFile returns the file for the rows of the source file called name or, after a checkpoint, for the rest of it,
// starting with row from of rows. first is the part number of that row.
func (w *writer) binaryFile(name string, rows *record.Batch, from int) (file written, first int64, err error) {
	file = (written{Partition: path.Dir(name), Name: path.Base(name)})
	if file.Partition == "." {
		file.Partition = ""
	}
	w.next[name]++
	if w.next[name] > 1 {
		return file, 0, retry.Permanent(advice.Errorf(
			"rows of the binary file %s came after those of %d others; they must be contiguous",
			advice.Value(name), maxOpen))
	}
	index := rows.Data.Column(w.sink.schema.Index(binary.PartIndex)).(*array.Int64)
	if index.IsNull(from) || index.Value(from) == 0 {
		if w.sink.naming.expression != "" {
			file.Name = w.binaryCustomName(file)
			w.renamed[name] = file.Name
		}
		return file, 0, nil
	}
	first = index.Value(from)
	known := false
	if file.At, known = w.unfinished[name]; !known {
		return file, first, retry.Permanent(advice.Errorf(
			"the first row of the binary file %s is its part %d; the parts before it are missing",
			advice.Value(name), advice.Plain(first)))
	}
	if other := w.renamed[name]; other != "" {
		file.Name = other
	}
	if _, ok := w.sink.sys.(Appender); !ok {
		return file, first, retry.Permanent(advice.Errorf(
			"a checkpoint occurred in the middle of the binary file %s and %s cannot append to files; "+
				"run the job without checkpoint.interval",
			advice.Value(name), advice.Plain(w.sink.connector.Name)))
	}
	return file, first, nil
}

// binaryCustomName returns the name by file_name_expression. Without filename_extension, the file keeps its own.
func (w *writer) binaryCustomName(file written) string {
	n := w.sink.naming
	if n.extension == "" {
		n.extension = path.Ext(file.Name)
	}
	counter := file.Partition + "/" // no file is called like this
	number := w.next[counter]
	w.next[counter]++
	return n.name(w.name, file.Partition, number, w.distinct, w.task.Now())
}

// forgetFiles keeps in next only what later transactions need.
func (w *writer) forgetFiles() {
	maps.DeleteFunc(w.next, func(name string, _ int) bool {
		return w.sink.naming.unique() || (w.sink.binary() && !strings.HasSuffix(name, "/"))
	})
}

// fromZero renumbers the parts of the rest of a file, because the encoder counts from 0. It releases rows and returns
// a new batch.
func fromZero(rows *record.Batch, first int64) *record.Batch {
	defer rows.Release()
	i := rows.Schema.Index(binary.PartIndex)
	old := rows.Data.Column(i).(*array.Int64)
	b := array.NewInt64Builder(memory.DefaultAllocator)
	defer b.Release()
	b.Reserve(old.Len())
	for row := range old.Len() {
		if old.IsNull(row) {
			b.AppendNull()
		} else {
			b.Append(old.Value(row) - first)
		}
	}
	renumbered := b.NewArray()
	defer renumbered.Release()
	columns := slices.Clone(rows.Data.Columns())
	columns[i] = renumbered
	return rows.With(rows.Schema, array.NewRecordBatch(rows.Data.Schema(), columns, rows.Data.NumRows()))
}
