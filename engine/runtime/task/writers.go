package task

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

var errStreamedState = errors.New("the checkpoint has streamed state of this sink, which this version cannot restore")

// groupWriter is the writer of tables that share one, see plan.SinkGroup.
type groupWriter struct {
	tables []*sinkTable
	writer plugin.MultiTableWriter
	plugin any // the plugin's own writer, for the optional interfaces that both kinds of writers share

	// The same writer, or nil.
	ledger   plugin.MultiTableResumer
	buffered plugin.MultiTableBuffered
	changer  plugin.MultiTableSchemaChanger
}

// sinkTable is one table of a sinkRunner.
type sinkTable struct {
	name     string
	group    *groupWriter
	index    int // in the group
	position int // in the tables of the sink
	counter  *Counter

	unwritten int64        // rows that the writer has taken and that are not counted yet
	rejected  atomic.Int64 // those of them that it has rejected
	listed    bool         // in sinkRunner.unwritten
}

func (g *groupWriter) taken() int64 {
	if g.ledger == nil {
		return 0
	}
	return g.ledger.NewRows()
}

// open opens the writers with the states that those of the same sink, table and replica had in earlier attempts.
func (r *sinkRunner) open(ctx context.Context, task plugin.Task) error {
	cfg := &r.subtask.cfg
	states := map[string][]plugin.State{}
	streamed := map[string]bool{}
	r.tables = make(map[string]*sinkTable, len(r.node.Tables))
	for i, t := range r.node.Tables {
		r.tables[t.Table] = &sinkTable{name: t.Table, position: i, counter: r.counters.Table(t.Table)}
	}
	for _, w := range cfg.Writers {
		switch {
		case w.Sink != r.index || w.Replica != r.replica || w.Held != nil || r.tables[w.Table] == nil:
		case w.Streamed:
			streamed[w.Table] = true
		default:
			s, err := cfg.StateBlobs.LoadWriter(ctx, w)
			if err != nil {
				return fmt.Errorf("%s: %w", r.node.Action, err)
			}
			states[w.Table] = append(states[w.Table], s)
		}
	}
	for _, group := range r.node.Groups() {
		g, err := r.openGroup(ctx, task, group, states)
		if err != nil {
			return fmt.Errorf("%s: %w", r.node.Action, err)
		}
		r.groups = append(r.groups, g)
		if slices.ContainsFunc(g.tables, func(t *sinkTable) bool { return streamed[t.name] }) {
			return retry.Permanent(r.wrap(g, errStreamedState))
		}
	}
	return nil
}

func (r *sinkRunner) openGroup(ctx context.Context, task plugin.Task, group plan.SinkGroup, states map[string][]plugin.State) (*groupWriter, error) {
	g := &groupWriter{}
	var saved [][]plugin.State
	for index, i := range group.Tables {
		t := r.tables[r.node.Tables[i].Table]
		t.group, t.index = g, index
		g.tables = append(g.tables, t)
		saved = append(saved, states[t.name])
	}
	if group.Joined != nil {
		w, err := group.Joined.Writer(ctx, task, saved)
		g.writer, g.plugin = w, w
		g.ledger, _ = w.(plugin.MultiTableResumer)
		g.buffered, _ = w.(plugin.MultiTableBuffered)
		g.changer, _ = w.(plugin.MultiTableSchemaChanger)
		return g, err
	}
	table := r.node.Tables[group.Tables[0]]
	w, err := table.Sink.Writer(ctx, task, saved[0])
	one := &singleTable{writer: w, schema: table.Schema}
	g.writer, g.plugin = one, w
	if _, ok := w.(plugin.Resumer); ok {
		g.ledger = one
	}
	if _, ok := w.(plugin.BufferedWriter); ok {
		g.buffered = one
	}
	if _, ok := w.(plugin.SchemaChanger); ok {
		g.changer = one
	}
	return g, err
}

// bufferedRows returns how many rows of a table the writer has that are not in the target yet, as far as it tells.
func (g *groupWriter) bufferedRows(t *sinkTable) int64 {
	if g.buffered == nil {
		return 0
	}
	return g.buffered.Buffered(t.index)
}

// singleTable adapts the writer of one table to the multi-table interfaces. A method may only be called if the writer has its counterpart.
type singleTable struct {
	writer plugin.Writer
	schema *record.Schema
}

func (s *singleTable) Write(ctx context.Context, table int, b *record.Batch) error {
	if table == plugin.AllTables {
		empty := *b
		empty.Schema = s.schema
		b = &empty
	}
	return s.writer.Write(ctx, b)
}

func (s *singleTable) Prepare(ctx context.Context, barrier record.Barrier) ([]plugin.Prepared, error) {
	p, err := s.writer.Prepare(ctx, barrier)
	return []plugin.Prepared{p}, err
}

func (s *singleTable) Close() error { return s.writer.Close() }

func (s *singleTable) Resume(ctx context.Context, _ int, split string) (record.Position, bool, error) {
	return s.writer.(plugin.Resumer).Resume(ctx, split)
}

func (s *singleTable) StoredRows(split string) map[int]int64 {
	return map[int]int64{0: s.writer.(plugin.Resumer).StoredRows(split)}
}

func (s *singleTable) NewRows() int64 { return s.writer.(plugin.Resumer).NewRows() }

func (s *singleTable) Buffered(int) int64 { return s.writer.(plugin.BufferedWriter).Buffered() }

func (s *singleTable) ChangeSchema(ctx context.Context, _ int, change *record.SchemaChange) error {
	if err := s.writer.(plugin.SchemaChanger).ChangeSchema(ctx, change); err != nil {
		return err
	}
	s.schema = change.After
	return nil
}
