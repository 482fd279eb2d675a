package iceberg

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"
	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/datafile"
	"seikan/engine/connector/iceberg/table"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/expr"
)

// reloadAfter is the age at which a reader loads its table again, for new storage credentials.
const reloadAfter = 5 * time.Minute

// reader keeps the table and the deletes of its last split.
type reader struct {
	*source
	task     plugin.Task
	current  *catalog.Table
	loaded   time.Time
	snapshot int64
	deletes  *datafile.Deletes
}

func (s *source) Reader(_ context.Context, task plugin.Task) (plugin.Reader, error) {
	r := &reader{source: s, task: task}
	return plugin.SequentialReader(r.open), nil
}

func (r *reader) open(ctx context.Context, split plugin.Split) (_ plugin.SplitReader, err error) {
	var data splitData
	t := r.find(split.Table)
	if t == nil || json.Unmarshal(split.Data, &data) != nil {
		return nil, retry.Permanent(fmt.Errorf("the checkpoint has the table %s, which the job no longer reads", split.Table))
	}
	if r.current == nil || r.current.Name != t.name || data.Snapshot != r.snapshot || time.Since(r.loaded) > reloadAfter {
		if r.current, err = r.load(ctx, retry.Outage(r.task.Log), t); err != nil {
			return nil, err
		}
		if r.deletes, err = deletesOf(ctx, r.current, data.Snapshot); err != nil {
			return nil, t.fail(err)
		}
		r.loaded, r.snapshot = time.Now(), data.Snapshot
	}
	s := &splitReader{sourceTable: t, task: r.task, split: split.ID}
	if s.deleted, err = r.deletes.Read(ctx, data.File, r.deletes.For(data.File)); err != nil {
		return nil, t.fail(err)
	}
	lasting, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, cancel)()
	if s.file, err = datafile.Open(lasting, r.current, data.File, t.fields); err != nil {
		cancel()
		return nil, t.fail(err)
	}
	s.file.Part(data.Part, data.Parts)
	s.start = s.file.Position
	s.cancel = cancel
	s.file.BatchRows = int64(r.task.MaxRows())
	s.file.Position += split.At.Rows
	return s, nil
}

func deletesOf(ctx context.Context, t *catalog.Table, snapshot int64) (*datafile.Deletes, error) {
	if snapshot != 0 && t.Snapshot(snapshot) == nil {
		return nil, retry.Permanent(advice.Errorf("snapshot %d has expired while the job read it; start a new job",
			advice.Plain(snapshot)))
	}
	var files []*datafile.File
	list, err := table.Manifests(ctx, t, t.Snapshot(snapshot))
	if err == nil {
		list = slices.DeleteFunc(list, func(m ice.ManifestFile) bool { return !hasDeletes(m) })
		err = table.LiveFiles(ctx, t, list, nil, func(_ ice.ManifestFile, f *datafile.File) { files = append(files, f) })
	}
	return datafile.NewDeletes(t, files), err
}

// splitReader counts deleted and filtered rows in its positions, so it can resume at any of them.
type splitReader struct {
	*sourceTable
	task    plugin.Task
	split   string
	file    *datafile.Reader
	cancel  context.CancelFunc
	deleted *datafile.Positions
	start   int64
}

func (r *splitReader) Next(ctx context.Context) (*record.Batch, error) {
	defer context.AfterFunc(ctx, r.cancel)()
	first := r.file.Position
	columns, err := r.file.Next(ctx)
	if columns == nil {
		return nil, cmp.Or(r.fail(err), plugin.ErrEnd)
	}
	rejected := map[int]error{}
	for i, stored := range columns {
		columns[i], _ = r.columns[i].Convert(stored, r.stored.Columns[i].Type, func(row int, err error) { rejected[row] = err })
		stored.Release()
		defer columns[i].Release()
	}
	b := record.NewBatch(r.read, array.NewRecordBatch(r.read.Arrow(), columns, -1))
	defer b.Release()
	b.From.Rows, b.To.Rows = first-r.start, r.file.Position-r.start
	keep := slices.Repeat([]bool{true}, b.Rows())
	if r.condition != nil {
		keep, err = r.condition.Keep(ctx, b, keep)
		failed, ok := errors.AsType[expr.RowErrors](err)
		if err != nil && !ok {
			return nil, r.fail(err)
		}
		for _, f := range failed {
			rejected[f.Row] = f.Err
		}
	}
	for row, all := 0, len(rejected) == 0 && r.deleted.IsEmpty(); row < len(keep) && !all; row++ {
		if r.deleted.Contains(uint64(first) + uint64(row)) {
			keep[row] = false
		} else if rejected[row] != nil {
			keep[row] = false
			dirty := plugin.DirtyRow{
				Raw:   b.RowText(row),
				Err:   retry.Permanent(r.fail(rejected[row])),
				Table: r.schema.Table(),
				Split: r.split,
				At:    record.Position{Rows: b.Ordinal(row)},
			}
			if err := r.task.Dirty(ctx, dirty); err != nil {
				return nil, err
			}
		}
	}
	out := b.With(r.schema, array.NewRecordBatch(r.schema.Arrow(), columns[:len(r.schema.Columns)], -1))
	defer out.Release()
	return record.Filter(out, keep)
}

func (r *splitReader) Close() error {
	defer r.cancel()
	return r.file.Close()
}
