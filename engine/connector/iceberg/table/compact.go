package table

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/datafile"
)

const (
	minGroup          = 4        // small files are merged when there are this many
	smallFile         = 64 << 10 // a file of this size is merged with much smaller ones
	maxRewrittenFiles = 2000     // in one round
	deletedShare      = 10       // a file is rewritten when one of this many rows is deleted
	maxSharedDeletes  = 16       // files that apply to several data files are resolved to positions when there are this many
)

// Compact does one round of compaction, which rewrites about one file of the target size.
func (e *Edit) Compact(ctx context.Context) error {
	e.Summary["operation"] = "replace"
	data, deletes, err := e.live(ctx)
	if err != nil {
		return err
	}
	index := datafile.NewDeletes(e.Table, deletes)
	if shared := slices.DeleteFunc(deletes, func(f *datafile.File) bool { return f.Target != "" }); len(shared) >= maxSharedDeletes {
		return e.resolve(ctx, index, data, shared)
	}
	deleted := func(f *datafile.File) (rows int64) {
		for _, d := range index.For(f) {
			if d.Target != "" {
				rows += d.Rows
			}
		}
		return rows
	}
	for _, group := range planCompaction(data, deleted, e.Table.TargetFileSize()) {
		if err := e.rewrite(ctx, index, group, e.Table.Schema().Fields(), nil); err != nil {
			return err
		}
	}
	return nil
}

// resolve replaces shared delete files by those of single data files.
func (e *Edit) resolve(ctx context.Context, index *datafile.Deletes, data, shared []*datafile.File) (err error) {
	e.Summary["operation"] = "overwrite" // other engines check only this operation for deletes that conflict with their compaction
	d := newDeletion(data)
	for i, f := range data {
		if d.rows[i], err = index.Read(ctx, f, index.For(f)); err != nil {
			return err
		}
	}
	e.remove(shared...)
	return e.deleteRows(ctx, d)
}

// planCompaction returns groups of files to rewrite as one file each. A file is merged only with others that are together about as large,
// so a row is rewritten a logarithmic number of times.
func planCompaction(files []*datafile.File, deleted func(*datafile.File) int64, target int64) (groups [][]*datafile.File) {
	partitions := map[string][]*datafile.File{}
	for _, f := range files {
		if key := f.PartitionKey(); f.Format == ice.ParquetFile {
			partitions[key] = append(partitions[key], f)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(partitions)) {
		files := partitions[key]
		slices.SortFunc(files, func(a, b *datafile.File) int { return cmp.Compare(a.Size, b.Size) })
		merged, size := 0, int64(0)
		for i, f := range files[:min(len(files), maxRewrittenFiles)] {
			if i+1 >= minGroup && f.Size <= max(smallFile, size) && size+f.Size <= target {
				merged = i + 1
			}
			size += f.Size
		}
		if merged > 0 {
			groups = append(groups, files[:merged])
		}
		for _, f := range files[merged:] {
			if f.Size > smallFile && deleted(f)*deletedShare >= f.Rows {
				groups = append(groups, []*datafile.File{f})
			}
		}
	}
	n := 0
	for i, group := range groups {
		n, target = n+len(group), target-count(group)["files-size"]
		if target <= 0 || n >= maxRewrittenFiles {
			return groups[:i+1]
		}
	}
	return groups
}

// RewriteAll writes each data file again with some fields. change may replace the columns of a batch, except those that partition the table.
func (e *Edit) RewriteAll(ctx context.Context, fields []ice.NestedField, change func([]arrow.Array) error) error {
	data, deletes, err := e.live(ctx)
	index := datafile.NewDeletes(e.Table, deletes)
	for i := 0; i < len(data) && err == nil; i++ {
		err = e.rewrite(ctx, index, data[i:i+1], fields, change)
	}
	return err
}

// lineage are the columns in which a row of format version 3 keeps its identity when it moves to another file.
var lineage = []ice.NestedField{{ID: 2147483540, Name: "_row_id", Type: ice.Int64Type{}}, {ID: 2147483539, Name: "_last_updated_sequence_number", Type: ice.Int64Type{}}}

// rewrite replaces files of one partition by a file without their deleted rows.
func (e *Edit) rewrite(ctx context.Context, index *datafile.Deletes, files []*datafile.File, fields []ice.NestedField, change func([]arrow.Array) error) error {
	n := len(fields)
	if e.Table.Version >= 3 {
		fields = slices.Concat(fields, lineage)
	}
	w, err := datafile.Create(ctx, e.Table, datafile.File{Path: e.NewLocation(e.Table.DataDir(), ".parquet"), Spec: files[0].Spec, Partition: files[0].Partition}, fields)
	if err != nil {
		return err
	}
	defer w.Abort()
	slices.SortStableFunc(files, func(a, b *datafile.File) int { return cmp.Compare(a.Sequence, b.Sequence) }) // keeps the bounds of row groups narrow
	for _, f := range files {
		deleted, err := index.Read(ctx, f, index.For(f))
		if err != nil {
			return err
		}
		var kept []int32
		err = datafile.Scan(ctx, e.Table, f, fields, func(position int64, columns []arrow.Array) (err error) {
			if len(columns) > n && f.FirstRowID != nil {
				columns[n] = inherit(columns[n], *f.FirstRowID+position, 1)
				if change == nil {
					columns[n+1] = inherit(columns[n+1], f.Sequence, 0)
				}
			}
			kept = kept[:0]
			for row := range int32(columns[0].Len()) {
				if !deleted.Contains(uint64(position) + uint64(row)) {
					kept = append(kept, row)
				}
			}
			if columns, err = datafile.Take(columns, kept); err == nil && change != nil && len(kept) > 0 {
				err = change(columns)
			}
			if err != nil {
				return err
			}
			return w.Write(columns...)
		})
		if err != nil {
			return err
		}
	}
	e.remove(files...)
	if w.File.Rows == 0 {
		return nil
	}
	e.Add(w.File)
	return w.Close()
}

// inherit replaces each null by first + row*step.
func inherit(values arrow.Array, first, step int64) arrow.Array {
	out := slices.Clone(values.(*array.Int64).Int64Values())
	for row := range out {
		if values.IsNull(row) {
			out[row] = first + int64(row)*step
		}
	}
	return datafile.Longs(out)
}
