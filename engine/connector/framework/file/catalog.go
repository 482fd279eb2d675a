package file

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"path"
	"slices"
	"sync"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/format/compress"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// TableConfig describes the files of a table whose layout comes from a catalog instead of options.
type TableConfig struct {
	Connector string     // for messages
	Job       plugin.Job // says what is protected from a replacement
	System    System
	Dir       string
	Temp      string // for uncommitted files; "" for a hidden directory in Dir
	// Schema has the columns of the files. They are the first columns of a batch.
	Schema      *record.Schema
	Writing     plugin.FileWriting
	Codec       compress.Codec // of whole files; its suffix ends their names, as Hadoop requires
	RowsPerFile int64
	// Partition appends the directory of a row, relative to Dir. If it is nil, all rows go to Static, which may be "".
	Partition func(dst []byte, data arrow.RecordBatch, row int) []byte
	Static    string
	// ReplaceWritten replaces the files in the directories that the job writes, and ReplaceAll everything in Dir.
	ReplaceWritten, ReplaceAll bool
	Sharing                    int // number of the job's sinks that write to Dir
}

// Table writes and commits the files of a TableConfig, exactly once.
type Table struct{ sink *sink }

// NewTable does not access the file system.
func NewTable(c TableConfig) Table {
	s := &sink{connector: Connector{Name: c.Connector}, sys: c.System, dir: c.Dir, temp: cmp.Or(c.Temp, path.Join(c.Dir, hiddenTemp)), confined: true,
		schema: c.Schema, written: c.Schema, writing: c.Writing, codec: c.Codec,
		naming:    naming{expression: transactionVar, extension: c.Writing.Extension() + c.Codec.Suffix},
		batchSize: c.RowsPerFile, static: c.Static, sharing: c.Sharing, warned: new(plugin.WarnOnce), listable: new(sync.Once)}
	s.protect(c.Job)
	for i := range c.Schema.Columns {
		s.columns = append(s.columns, i)
	}
	if c.Partition != nil {
		s.layout = &layout{custom: c.Partition}
	}
	if c.ReplaceAll || (c.ReplaceWritten && c.Partition == nil && c.Static == "") {
		s.replaces = replacesAll
	} else if c.ReplaceWritten {
		s.replaces = replacesPartitions
	}
	return Table{s}
}

// JoinTables returns the sink that writes tables within one budget. Its writers cannot follow schema changes.
func JoinTables(tables []Table) plugin.JoinedSink {
	j := make(joined, len(tables))
	for i, t := range tables {
		j[i] = t.sink
	}
	return j
}

// Committer returns the committer of the table's files.
func (t Table) Committer(task plugin.Task) plugin.Committer {
	return &committer{sink: t.sink, task: task}
}

// Affected returns the sorted partitions that commits add to or replace, and whether they replace the whole table.
func (t Table) Affected(commits []plugin.State) (partitions []string, replacesTable bool, err error) {
	all, err := t.sink.decode(commits)
	for _, tx := range all {
		if tx.Path != t.sink.dir {
			return nil, false, retry.Permanent(fmt.Errorf("the table has moved from %s to %s since its files were written; run the job again", tx.Path, t.sink.dir))
		}
		partitions = append(partitions, tx.Replace...)
		for _, f := range tx.Files {
			partitions = append(partitions, f.Partition)
		}
	}
	slices.Sort(partitions)
	replacesTable = slices.Contains(partitions, wholePath)
	return slices.DeleteFunc(slices.Compact(partitions), func(dir string) bool { return dir == "" || dir == wholePath }), replacesTable, err
}

// DataFiles lists the files below a directory that a source would read, sorted by path.
func DataFiles(ctx context.Context, skipped report.Reporter, sys System, dir string) (iter.Seq[Info], error) {
	found, err := filter{}.list(ctx, sys, dir)
	for _, d := range found.skippedUnfinished() {
		skipped(d)
	}
	return found.files.all(), err
}

// Input returns a file as the input of a format.
func Input(sys System, info Info) plugin.File { return &input{sys: sys, info: info} }
