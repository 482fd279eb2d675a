package hive

import (
	"context"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/hive/ddl"
	"seikan/engine/connector/hive/metastore"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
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
		for _, name := range t.unwritten {
			task.ReportFor(t.input, report.Difference{Code: report.ColumnOmitted, Column: name, Example: t.path.String(),
				Cause:  "columns are not written, because the table lacks them or the option partition sets them",
				Remedy: "add the column to the table, or remove it from the rows with a transform"})
		}
		s.(*sink).reportTypes(t, task)
		w.targets = append(w.targets, t)
		outputs = append(outputs, t.output)
	}
	if w.Writer, err = file.JoinTables(outputs).Writer(ctx, task, states); err != nil {
		return nil, err
	}
	w.HoldingWriter = plugin.ResolveWriter(w.Writer).HoldingWriter
	return w, nil
}

// reportTypes reports the columns whose type in the files says less than that of the input. Partition keys name
// directories, so they are texts in any case.
func (s *sink) reportTypes(t *target, task plugin.Task) {
	for _, o := range t.conversion.columns[:len(t.Storage.Columns)] {
		if o.constant != nil {
			continue
		}
		o.ReportLocalForm(task.Report, s.input.Columns[o.input], t.input, t.path.String())
		if d, lost := ddl.Types.LossIn(s.input.Columns[o.input], o.Column); lost {
			task.ReportFor(t.input, d)
		}
	}
}

// writer converts rows for the writer of the file connectors.
type writer struct {
	plugin.Writer
	plugin.HoldingWriter // the same
	task                 plugin.Task
	sinks                joined
	targets              []*target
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
		if n := file.CountNullPartition(key); n > 0 {
			w.task.ReportFor(t.input, report.Difference{Code: report.ValuesNulled, Column: t.PartitionKeys[i].Name, Count: n,
				Cause:  "empty values of a partition key go to " + metastore.DefaultPartition + " and become null",
				Remedy: replaceEmptyValues})
		}
	}
	return w.Writer.Write(ctx, table, b)
}

var replaceEmptyValues = advice.Define("replace them with another text %s",
	fit.InSQL)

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
