package file

import (
	"cmp"
	"context"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// JoinKey implements plugin.JoinableSink. All tables share the limits of a writer, even if they are on different servers.
func (s *sink) JoinKey() string { return "" }

// Join implements plugin.Sink.
func (s *sink) Join(tables []plugin.Sink) plugin.JoinedSink {
	j := make(joined, len(tables))
	for i, t := range tables {
		j[i] = t.(*sink)
	}
	return j
}

// joined is the sink of all tables of a block.
type joined []*sink

// Writer implements plugin.JoinedSink. It examines the directory of the first table at once, so that a job that cannot write at
// all fails even without rows. Other tables access the file system when their first row arrives.
func (j joined) Writer(ctx context.Context, task plugin.Task, states [][]plugin.State) (plugin.Writer, error) {
	m := &joinedWriter{budget: newBudget(len(j)), background: context.WithoutCancel(ctx)}
	for i, s := range j {
		s, err := s.withDecidedSwitches(ctx, task)
		if err != nil {
			return nil, err
		}
		w, err := s.newWriter(task, m.budget, states[i])
		if err != nil {
			return nil, err
		}
		if len(j) > 1 { // else the engine names the table
			w.label = "table " + s.schema.Table()
		}
		m.tables = append(m.tables, w)
		m.direct = m.direct || s.direct
	}
	if err := m.tables[0].findHome(ctx); err != nil {
		return nil, m.tables[0].wrap(err)
	}
	return m, nil
}

// joinedWriter writes all tables of a subtask within one budget. Each table has its own transactions, commits and state.
type joinedWriter struct {
	tables     []*writer
	budget     *budget
	background context.Context // for Close
	direct     bool            // a table has publish_mode = direct
}

func (m *joinedWriter) Write(ctx context.Context, table int, b *record.Batch) error {
	if table == plugin.AllTables {
		return nil
	}
	w := m.tables[table]
	if err := w.write(ctx, b); err != nil {
		return w.wrap(err)
	}
	return w.wrap(m.budget.trim(w))
}

var _ plugin.PausableWriter = (*joinedWriter)(nil)

// Quiescent implements plugin.PausableWriter. Files are finished in the background, which publishes only direct ones.
func (m *joinedWriter) Quiescent() bool { return !m.direct }

var _ plugin.HoldingWriter = (*joinedWriter)(nil)

// HeldBytes implements plugin.HoldingWriter.
func (m *joinedWriter) HeldBytes() int64 { return m.budget.buffered() }

// Spill implements plugin.HoldingWriter. It ends row groups, and no files.
func (m *joinedWriter) Spill(context.Context) error {
	return m.budget.flushDownTo(m.budget.buffered() / 2)
}

// ChangeSchema implements plugin.SchemaChanger.
func (m *joinedWriter) ChangeSchema(ctx context.Context, table int, change *record.SchemaChange) error {
	return m.tables[table].wrap(m.tables[table].changeSchema(ctx, change))
}

// Prepare ends the transactions. It returns their commits only after all files are complete and durable.
func (m *joinedWriter) Prepare(ctx context.Context, barrier record.Barrier) ([]plugin.Prepared, error) {
	for _, w := range m.tables {
		if err := w.endAll(ctx, barrier); err != nil {
			return nil, w.wrap(err)
		}
	}
	if err := m.budget.syncs.Wait(); err != nil {
		return nil, err
	}
	for _, w := range m.tables {
		w.syncDirectories(ctx)
	}
	if err := m.budget.syncs.Wait(); err != nil {
		return nil, err
	}
	out := make([]plugin.Prepared, len(m.tables))
	for i, w := range m.tables {
		var err error
		if out[i], err = w.prepare(ctx, barrier); err != nil {
			return nil, w.wrap(err)
		}
	}
	return out, nil
}

// Close deletes the files of unprepared transactions.
func (m *joinedWriter) Close() error {
	m.budget.abandon()
	var first error
	for _, w := range m.tables {
		first = cmp.Or(first, w.wrap(w.discard(m.background)))
	}
	return first
}
