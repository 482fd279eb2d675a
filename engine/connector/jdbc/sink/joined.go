package sink

import (
	"context"
	"fmt"
	"sync/atomic"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// joined is the sink of all tables that have the same connection options and ledger.
type joined struct {
	// The first table stands for all in what concerns the connection, the ledger and the size of transactions.
	first  *sink
	tables []*sink

	defined atomic.Bool // what the tables need is created, see prepareDefinitions
}

// JoinKey implements plugin.JoinableSink.
func (s *sink) JoinKey() string { return fmt.Sprintf("%q %q", s.c.Identity(s.Dialect), s.ledgerOption) }

// Join implements plugin.JoinableSink.
func (s *sink) Join(tables []plugin.Sink) plugin.MultiTableSink {
	j := &joined{first: s}
	for _, t := range tables {
		j.tables = append(j.tables, t.(*sink))
	}
	return j
}

// PreparesConcurrently implements plugin.MultiTablePreparer. Transactions lock the tables that they prepare; a file has only one lock, and
// the job's own SQL runs in the order of the tables.
func (j *joined) PreparesConcurrently() bool {
	return j.first.Dialect.Guard("", false) != "" && !j.first.runsCustomSQL()
}

func (s *sink) alone() *joined { return &joined{first: s, tables: []*sink{s}} }

// PrepareTable implements plugin.TablePreparer.
func (s *sink) PrepareTable(ctx context.Context, task plugin.Task) error {
	return s.alone().PrepareTables(ctx, task, []int{0}, func() error { return nil })
}

// Writer returns a writer of this table alone, with its own connection.
func (s *sink) Writer(ctx context.Context, task plugin.Task, states []plugin.State) (plugin.Writer, error) {
	w, err := s.alone().newWriter(ctx, task, [][]plugin.State{states})
	switch {
	case err != nil:
		return nil, err
	case w.positions == nil:
		return singleWriter{w}, nil
	}
	return singleResumer{singleWriter{w}}, nil
}

// singleWriter is the plugin.Writer of a writer with one table.
type singleWriter struct{ *writer }

func (w singleWriter) Write(ctx context.Context, b *record.Batch) error {
	return w.writer.Write(ctx, 0, b)
}

func (w singleWriter) Prepare(ctx context.Context, barrier record.Barrier) (plugin.Prepared, error) {
	prepared, err := w.writer.Prepare(ctx, barrier)
	if err != nil {
		return plugin.Prepared{}, err
	}
	return prepared[0], nil
}

func (w singleWriter) Buffered() int64 { return w.writer.Buffered(0) }

func (w singleWriter) ChangeSchema(ctx context.Context, change *record.SchemaChange) error {
	return w.writer.ChangeSchema(ctx, 0, change)
}

// singleResumer is a singleWriter with a ledger.
type singleResumer struct{ singleWriter }

func (w singleResumer) Resume(ctx context.Context, split string) (record.Position, bool, error) {
	return resumer{w.writer}.Resume(ctx, 0, split)
}

func (w singleResumer) StoredRows(split string) int64 { return resumer{w.writer}.StoredRows(split)[0] }

func (w singleResumer) NewRows() int64 { return w.positions.NewRows() }
