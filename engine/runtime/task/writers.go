package task

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/rejected"
	"seikan/engine/runtime/reporting"
)

var errStreamedState = errors.New("the checkpoint has streamed state of this sink, which this version cannot restore")

// groupWriter is the writer of tables that share one, see plan.SinkGroup.
type groupWriter struct {
	plugin.ResolvedWriter

	tables    []*sinkTable
	heldBytes int64 // as last measured
	// keepsRecords indicates a SQL target, whose ledger counts serve a stream as its serial.
	keepsRecords bool
}

// sinkTable is one table of a sinkRunner.
type sinkTable struct {
	name     string
	group    *groupWriter
	index    int // in the group
	position int // in the tables of the sink
	counter  *Counter
	observed reporting.Observed
	earlier  rejected.Watch
	appended *hazard.Watch // may be nil
	adjuster *Adjuster     // nil with the default options
	judged   plan.Upsert   // the kinds of rows that keepColumns has seen

	unwritten int64        // rows that the writer has taken and that are not counted yet
	rejected  atomic.Int64 // those of them that it has rejected
	listed    bool         // in sinkRunner.unwritten
}

// newRows returns plugin.Resumer.NewRows, or 0 without a ledger.
func (g *groupWriter) newRows() int64 {
	if g.Resumer == nil {
		return 0
	}
	return g.Resumer.NewRows()
}

// open opens the writers with the states that those of the same sink, table and replica had in earlier attempts.
func (r *sinkRunner) open(ctx context.Context, task plugin.Task) error {
	cfg := &r.subtask.cfg
	states := map[string][]plugin.State{}
	streamed := map[string]bool{}
	r.tables = make(map[string]*sinkTable, len(r.node.Tables))
	for i, t := range r.node.Tables {
		r.tables[t.Table] = &sinkTable{name: t.Table, position: i, counter: r.counters.Table(t.Table), adjuster: NewAdjuster(t)}
	}
	for _, w := range cfg.Writers {
		own := w.Sink == r.index && w.Replica == r.replica && r.tables[w.Table] != nil
		if !own || w.Held != nil { // an entry with Held has no state
			continue
		}
		if w.Streamed {
			streamed[w.Table] = true
			continue
		}
		s, err := cfg.StateBlobs.LoadWriter(ctx, w)
		if err != nil {
			return inVertex(r.node.Action, err)
		}
		states[w.Table] = append(states[w.Table], s)
	}
	for _, group := range r.node.Groups() {
		g, err := r.openGroup(ctx, task, group, states)
		if err != nil {
			return inVertex(r.node.Action, err)
		}
		r.groups = append(r.groups, g)
		if slices.ContainsFunc(g.tables, func(t *sinkTable) bool { return streamed[t.name] }) {
			return retry.Permanent(r.wrap(g, errStreamedState))
		}
	}
	return nil
}

// openGroup opens the writer of a group. states has the saved states by table.
func (r *sinkRunner) openGroup(ctx context.Context, task plugin.Task, group plan.SinkGroup, states map[string][]plugin.State) (*groupWriter, error) {
	g := &groupWriter{keepsRecords: group.Surveyor != nil}
	var saved [][]plugin.State
	for index, i := range group.Tables {
		t := r.tables[r.node.Tables[i].Table]
		t.group, t.index = g, index
		g.tables = append(g.tables, t)
		saved = append(saved, states[t.name])
	}
	w, err := group.Joined.Writer(ctx, task, saved)
	if err != nil {
		return nil, err
	}
	g.ResolvedWriter = plugin.ResolveWriter(w)
	return g, nil
}

// bufferedRows returns how many rows of a table the writer has that are not in the target yet, as far as it tells.
func (g *groupWriter) bufferedRows(t *sinkTable) int64 {
	if g.BufferedWriter == nil {
		return 0
	}
	return g.BufferedWriter.Buffered(t.index)
}
