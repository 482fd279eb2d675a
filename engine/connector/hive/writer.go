package hive

import (
	"context"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/hive/metastore"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func (*sink) JoinKey() string { return "" }

func (*sink) Join(tables []plugin.Sink) plugin.JoinedSink { return joined(tables) }

type joined []plugin.Sink

func (j joined) Writer(ctx context.Context, task plugin.Task, states [][]plugin.State) (_ plugin.Writer, err error) {
	w := &writer{task: task, sinks: j}
	var outputs []file.Table
	for _, s := range j {
		t, err := s.(*sink).open(ctx, task)
		if err != nil {
			return nil, err
		}
		if len(t.unwritten) > 0 && task.Subtask == 0 && task.Replica == 0 {
			task.Log.Warn("columns are not written, because the table lacks them or the option partition sets them", "table", t.path.String(), "columns", t.unwritten)
		}
		w.targets = append(w.targets, t)
		outputs = append(outputs, t.output)
	}
	if w.Writer, err = file.JoinTables(outputs).Writer(ctx, task, states); err != nil {
		return nil, err
	}
	return w, nil
}

// writer converts rows for the writer of the file connectors.
type writer struct {
	plugin.Writer
	task    plugin.Task
	sinks   joined
	targets []*target
	warned  plugin.WarnOnce
}

func (w *writer) Write(ctx context.Context, table int, b *record.Batch) error {
	if b.Rows() == 0 {
		return nil
	}
	t := w.targets[table]
	b, err := t.conversion.apply(ctx, w.task, b)
	if err != nil {
		return err
	}
	defer b.Release()
	for i, key := range b.Data.Columns()[len(t.Storage.Columns):] {
		if texts, ok := key.(*array.String); ok && hasDefaultValue(texts) {
			w.warned.Warn(w.task.Log, t.String(), "empty values of a partition key go to "+metastore.DefaultPartition+" and become null", "table", t.path.String(), "key", t.PartitionKeys[i].Name)
		}
	}
	return w.Writer.Write(ctx, table, b)
}

func hasDefaultValue(texts *array.String) bool {
	for row := range texts.Len() {
		if text := texts.Value(row); (text == "" || text == metastore.DefaultPartition) && texts.IsValid(row) {
			return true
		}
	}
	return false
}

// Prepare refuses partitions that cannot take the files, because a commit must not fail once its checkpoint is complete.
func (w *writer) Prepare(ctx context.Context, barrier record.Barrier) ([]plugin.Prepared, error) {
	prepared, err := w.Writer.Prepare(ctx, barrier)
	for i := 0; err == nil && i < len(prepared); i++ {
		t := w.targets[i]
		var names []string
		if names, _, err = t.output.Affected(prepared[i].Commits); err == nil && !w.sinks[i].(*sink).replaceAll {
			err = retry.Outage(w.task.Log).Do(ctx, func() error { return w.sinks[i].(*sink).checkPartitions(ctx, t, names) })
		}
	}
	return prepared, err
}
