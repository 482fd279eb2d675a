package streamload

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// writer adds two-phase commit to the shared writer.
type writer struct {
	*warehouse.Writer
	server *server
	task   plugin.Task
	stages []*stage // by table; nil for those with plain loads

	follows    bool     // the job reads changes, of which earlier runs may have applied some
	tombstones sync.Map // by path, whether a table with a sequence column may have deleted rows
}

var (
	_ plugin.SchemaChanger     = (*writer)(nil)
	_ plugin.PacedFlusher      = (*writer)(nil)
	_ plugin.TableActionWriter = (*writer)(nil)
)

// stage has the loads of a table that await a checkpoint. They run one at a time.
type stage struct {
	labels   series
	prepared []transaction
}

func (s *server) Writer(ctx context.Context, task plugin.Task, tables []*warehouse.Sink, states [][]plugin.State) (plugin.Writer, error) {
	w := &writer{server: s, task: task, stages: make([]*stage, len(tables))}
	w.follows = tables[0].Job.Streaming || tables[0].Job.Captured
	for i, t := range tables {
		if !s.stages(t) {
			continue
		}
		identity := sha256.Sum256(fmt.Appendln(nil, task.RunID, task.Pipeline, task.Action, task.Subtask, task.Replica, t.Input.Path, t.Path))
		w.stages[i] = &stage{labels: series{Prefix: fmt.Sprintf("%s_%.12x", s.prefix, identity), Attempt: task.Attempt}}
		if err := s.retries(task.Log).Do(ctx, func() error { return s.abortOrphans(ctx, t.Path, w.stages[i].labels, states[i]) }); err != nil {
			return nil, err
		}
	}
	limits := warehouse.Limits{Rows: math.MaxInt, Bytes: 64 << 20, Paced: true}
	if tables[0].Job.Streaming {
		limits.Bytes /= 2
	}
	w.Writer = warehouse.NewWriter(ctx, task, tables, limits, w.load)
	return w, nil
}

// Write drops unwanted deletes first, because they would supersede earlier rows with their key.
func (w *writer) Write(ctx context.Context, table int, b *record.Batch) error {
	if w.server.deletes || b.Kinds == nil || b.Rows() == 0 {
		return w.Writer.Write(ctx, table, b)
	}
	keep := make([]bool, b.Rows())
	var dropped int64
	for row := range keep {
		keep[row] = b.Kind(row).Alone() == record.Insert
		if b.Kind(row) == record.Delete {
			dropped++
		}
	}
	if dropped > 0 {
		w.task.Report(report.Difference{Code: report.ChangesMissed, Table: b.Schema.Table(), Count: dropped,
			Cause:  "the target keeps rows that the source has deleted",
			Remedy: "remove " + w.server.deleteKey + " = false; to keep such rows on purpose, drop deletes with FilterRowKind"})
	}
	kept, err := record.Filter(b, keep)
	if err != nil {
		return err
	}
	defer kept.Release()
	return w.Writer.Write(ctx, table, kept)
}

func (w *writer) load(ctx context.Context, l warehouse.Load) error {
	s := w.server
	staging := w.stages[l.Input]
	path := l.Table.Path
	u := &upload{server: s, rows: l, task: w.task, staged: staging != nil,
		marked:      strings.Contains(s.settings[l.Target]["columns"], s.deleteMarker),
		transaction: transaction{Database: path.Database, Table: path.Table, Label: s.prefix + "_" + rand.Text()}}
	m, before := l.Table.Native.(model), 0
	if l.Key != nil && !m.replaces() {
		return retry.Permanent(advice.Errorf("the table does not have the unique key that the job was planned with; start the job again"))
	}
	for _, b := range l.Rows {
		row := slices.Index(b.Kinds, record.Delete)
		if row >= 0 && m.name != s.keyModel {
			return &warehouse.Refusal{Row: before + row, Err: advice.Errorf("deletes need a %s KEY table; %s to skip them",
				advice.Plain(s.keyModel), advice.Set(s.deleteKey, "false"))}
		}
		u.marked, before = u.marked || row >= 0, before+b.Rows()
	}
	if u.staged {
		u.transaction = staging.labels.take(path)
	}
	send := u.run
	if sequenced := m.sequenced || s.settings[l.Target].sequenced(); s.product == doris && sequenced && m.replaces() {
		send = sequencedLoad{u, w}.run
	}
	if err := send(ctx); err != nil {
		return advice.Errorf("load %s: %w", advice.Plain(u.Label), err)
	}
	u.reportEscapes()
	if u.staged {
		staging.prepared = append(staging.prepared, u.transaction)
	}
	return nil
}

// Flush does nothing if all loads are staged: they would not be visible sooner, and open transactions are limited.
func (w *writer) Flush(ctx context.Context) error {
	if !slices.Contains(w.stages, nil) {
		return nil
	}
	return w.Writer.Flush(ctx)
}

func (w *writer) Postponed() bool { return slices.Contains(w.stages, nil) && w.Writer.Postponed() }

// Quiescent implements plugin.PausableWriter. A staged load is an open transaction until a checkpoint has it.
func (w *writer) Quiescent() bool {
	isOpen := func(s *stage) bool { return s != nil && len(s.prepared) > 0 }
	return w.Writer.Quiescent() && !slices.ContainsFunc(w.stages, isOpen)
}

func (w *writer) Prepare(ctx context.Context, barrier record.Barrier) ([]plugin.Prepared, error) {
	all, err := w.Writer.Prepare(ctx, barrier)
	if err != nil {
		return nil, err
	}
	for i, staging := range w.stages {
		if staging == nil {
			continue
		}
		for _, t := range staging.prepared {
			all[i].Commits = append(all[i].Commits, encodeState(t))
		}
		all[i].Writer = encodeState(staging.labels)
		staging.prepared = nil
	}
	return all, nil
}

// ChangeSchema refuses to wait forever: ALTER TABLE would await a prepared load, whose checkpoint awaits this call.
func (w *writer) ChangeSchema(ctx context.Context, table int, change *record.SchemaChange) error {
	// Buffered counts a load until it has ended, so prepared is only read at rest.
	if staging := w.stages[table]; staging != nil && (w.Buffered(table) > 0 || len(staging.prepared) > 0) {
		return retry.Permanent(advice.Errorf("a table cannot be altered while it has uncommitted loads; restore the job with %s = false",
			advice.Option(twoPhaseKey)))
	}
	return w.Writer.ChangeSchema(ctx, table, change)
}

func (w *writer) Close() error {
	err := w.Writer.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	for _, staging := range w.stages {
		if staging != nil {
			for _, t := range staging.prepared {
				_ = w.server.abort(ctx, t) // or else the next attempt does it
			}
		}
	}
	return err
}
