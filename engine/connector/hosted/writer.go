package hosted

import (
	"context"

	"seikan/engine/connector/framework/jvm"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

type joinedSink []*sink

// writer hands rows to the connector's writers, one for each table.
type writer struct {
	*block
	tables   []*sink
	session  *session
	frame    []byte
	finished bool // the last call has prepared a final barrier
}

var _ plugin.Interrupter = (*writer)(nil)

// Writer implements plugin.JoinedSink.
func (tables joinedSink) Writer(ctx context.Context, task plugin.Task, states [][]plugin.State) (_ plugin.Writer, err error) {
	if err := task.Notes.Set(ctx, notekey.HostedWriting(task.Action), task.RunID); err != nil {
		return nil, err
	}
	w := &writer{block: tables[0].block, tables: tables}
	if w.session, err = w.open(ctx, task); err != nil {
		return nil, err
	}
	for i, s := range tables {
		if err := w.openTable(ctx, s, states[i]); err != nil {
			w.session.abort()
			return nil, w.inTable(i, err)
		}
	}
	return w, nil
}

func (w *writer) openTable(ctx context.Context, s *sink, states []plugin.State) error {
	task := w.session.task
	serialized, err := s.load(ctx, task)
	if err != nil {
		return err
	}
	frame := appendTable(request(opWriter, serialized, task.Subtask, task.Parallelism, s.reopens), s.table)
	for _, state := range states {
		values, err := w.unseal(ctx, state.Data)
		if err != nil {
			return err
		}
		frame = append(frame, values...)
	}
	_, err = w.session.call(ctx, frame)
	return err
}

func (w *writer) inTable(table int, err error) error {
	if err == nil || len(w.tables) == 1 {
		return err
	}
	return advice.Errorf("table %s: %w", advice.Table(w.tables[table].table.Table()), err)
}

var errChanges = retry.Permanent(advice.Errorf("the source delivers updates or deletes, and the hosted sink is not known to apply them; " +
	"set hosted.applies_changes = true in its block if it does, or drop them with the transform FilterRowKind"))

// Write implements plugin.Writer.
func (w *writer) Write(ctx context.Context, table int, b *record.Batch) error {
	if b.Rows() == 0 {
		return nil
	}
	w.finished = false
	w.frame = append(w.frame[:0], request(opWrite, table)...)
	columns := b.Data.Columns()
	for row := range b.Rows() {
		if b.Kind(row) != record.Insert && !w.tables[table].appliesChanges {
			return w.inTable(table, errChanges)
		}
		w.frame = appendInteger(appendInteger(w.frame, b.Kind(row)), len(columns))
		for _, column := range columns {
			w.frame = appendValue(w.frame, column, row)
		}
	}
	values, err := w.session.call(ctx, w.frame)
	if err != nil {
		return w.inTable(table, err)
	}
	reportFractions(b, w.session.task.Report)
	if wasReopened := values.Number() != 0; wasReopened && !w.tables[table].keepsRows {
		w.session.task.Report(report.Difference{Code: report.TargetDiscards, Origin: report.Predicted,
			Cause:  "the hosted sink is opened again after each checkpoint, which loses rows if it then overwrites its target",
			Remedy: "set hosted.reopen_writer = false in its block if it does, and otherwise true"})
	}
	return nil
}

// Prepare implements plugin.Writer.
func (w *writer) Prepare(ctx context.Context, barrier record.Barrier) (all []plugin.Prepared, _ error) {
	for table := range w.tables {
		prepared, err := w.prepareTable(ctx, table, barrier)
		if err != nil {
			return nil, w.inTable(table, err)
		}
		all = append(all, prepared)
	}
	w.finished = barrier.Kind.Final()
	return all, nil
}

// prepareTable returns the values of the writer's states, and a commit with the values of a stagedCommit.
func (w *writer) prepareTable(ctx context.Context, table int, barrier record.Barrier) (p plugin.Prepared, _ error) {
	values, err := w.session.call(ctx, request(opPrepare, table, barrier.Checkpoint, barrier.Kind.Final()))
	if err != nil {
		return p, err
	}
	if info := values.Next(); info.Tag != jvm.Null {
		sealed, err := w.seal(ctx, appendAll(nil, w.session.task.JobID, barrier.Checkpoint, info))
		if err != nil {
			return p, err
		}
		p.Commits = []plugin.State{{Version: stateVersion, Data: sealed}}
	}
	if len(values) > 0 {
		p.Writer.Version = stateVersion
		p.Writer.Data, err = w.seal(ctx, values)
	}
	return p, err
}

// Close implements plugin.Writer.
func (w *writer) Close() error {
	if w.finished {
		w.session.close()
	} else {
		w.session.abort()
	}
	return nil
}
