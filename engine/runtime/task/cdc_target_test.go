package task

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"sync"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// simulatedTarget has a copy of the tables of a simulatedDatabase. Unless it only promises upserts, each change must fit the rows that
// it has: an insert finds no row, and an update or delete finds exactly the old one.
type simulatedTarget struct {
	guarantee plugin.Guarantee

	mu       sync.Mutex
	tables   map[string]map[int64]values
	ledger   map[string]record.Position // by split, table and replica
	done     map[string]bool            // committed transactions
	problems []string
}

// targetChange is a row, or the columns from here on.
type targetChange struct {
	Kind    record.RowKind
	Row     values
	Dropped string // a column
}

func newTarget(g plugin.Guarantee) *simulatedTarget {
	return &simulatedTarget{guarantee: g, tables: map[string]map[int64]values{}, ledger: map[string]record.Position{}, done: map[string]bool{}}
}

// apply changes a table. t.mu is held.
func (t *simulatedTarget) apply(table string, changes []targetChange) {
	rows := t.tables[table]
	if rows == nil {
		rows = map[int64]values{}
		t.tables[table] = rows
	}
	for _, c := range changes {
		if c.Dropped != "" {
			for _, row := range rows {
				delete(row, c.Dropped)
			}
			continue
		}
		id := c.Row["id"]
		old, exists := rows[id]
		gone := c.Kind == record.UpdateBefore || c.Kind == record.Delete
		if t.guarantee >= plugin.TwoPhaseCommit && (exists != gone || (gone && !maps.Equal(old, c.Row))) {
			t.problems = append(t.problems, fmt.Sprintf("%s: %s %v finds %v", table, c.Kind.Short(), c.Row, old))
		}
		switch {
		case !gone:
			rows[id] = c.Row
		case c.Kind == record.Delete || t.guarantee >= plugin.TwoPhaseCommit:
			delete(rows, id)
		}
	}
}

type simulatedWriter struct {
	target *simulatedTarget
	task   plugin.Task
	schema *record.Schema
	rows   []targetChange // not written yet
	at     map[string]record.Position
	taken  int64
}

func (t *simulatedTarget) sink(schema *record.Schema) plugin.Sink { return &simulatedSink{t, schema} }

type simulatedSink struct {
	*simulatedTarget
	schema *record.Schema
}

func (s *simulatedSink) Join([]plugin.Sink) plugin.JoinedSink { return s }

func (s *simulatedSink) Writer(_ context.Context, task plugin.Task, _ [][]plugin.State) (plugin.Writer, error) {
	w := &simulatedWriter{target: s.simulatedTarget, task: task, schema: s.schema, at: map[string]record.Position{}}
	if s.guarantee == plugin.Ledger {
		return &simulatedLedger{w}, nil
	}
	return w, nil
}

func (s *simulatedSink) Committer(context.Context, plugin.Task) (plugin.Committer, error) {
	if s.guarantee != plugin.TwoPhaseCommit {
		return nil, nil
	}
	return s, nil
}

func (w *simulatedWriter) collect(b *record.Batch) {
	for i := range b.Rows() {
		row := values{}
		for n, c := range b.Schema.Columns {
			if column := b.Data.Column(n).(*array.Int64); column.IsValid(i) {
				row[c.Name] = column.Value(i)
			}
		}
		w.rows = append(w.rows, targetChange{Kind: b.Kind(i), Row: row})
	}
	w.taken += int64(b.Rows())
}

func (w *simulatedWriter) Write(_ context.Context, table int, b *record.Batch) error {
	if table == plugin.AllTables {
		return nil
	}
	if !b.Schema.SameRow(w.schema) {
		return retry.Permanent(fmt.Errorf("rows of table %s with the columns %v, not %v", b.Schema.Table(), b.Schema.Names(), w.schema.Names()))
	}
	w.collect(b)
	if w.target.guarantee < plugin.TwoPhaseCommit && len(w.rows) > 50 {
		w.flush()
	}
	return nil
}

func (w *simulatedWriter) flush() {
	w.target.mu.Lock()
	defer w.target.mu.Unlock()
	w.target.apply(w.schema.Table(), w.rows)
	w.rows = nil
}

func (w *simulatedWriter) ChangeSchema(_ context.Context, _ int, c *record.SchemaChange) error {
	w.schema = c.After
	for _, one := range c.Changes {
		if one.Kind == record.DropColumn {
			w.rows = append(w.rows, targetChange{Dropped: one.OldName})
		}
	}
	return nil
}

type simulatedCommit struct {
	Name, Table string
	Rows        []targetChange
}

func (w *simulatedWriter) Prepare(_ context.Context, b record.Barrier) ([]plugin.Prepared, error) {
	if w.target.guarantee != plugin.TwoPhaseCommit {
		w.flush()
		return make([]plugin.Prepared, 1), nil
	}
	if len(w.rows) == 0 {
		return make([]plugin.Prepared, 1), nil
	}
	name := fmt.Sprintf("%d-%d-%d-%s", w.task.Attempt, w.task.Subtask, b.Checkpoint, w.schema.Table())
	data, err := json.Marshal(simulatedCommit{name, w.schema.Table(), w.rows})
	w.rows = nil
	return []plugin.Prepared{{Commits: []plugin.State{{Version: 1, Data: data}}}}, err
}

func (w *simulatedWriter) Close() error { return nil }

func (t *simulatedTarget) Commit(_ context.Context, commits []plugin.State) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, s := range commits {
		var c simulatedCommit
		if err := json.Unmarshal(s.Data, &c); err != nil {
			return err
		}
		if !t.done[c.Name] {
			t.done[c.Name] = true
			t.apply(c.Table, c.Rows)
		}
	}
	return nil
}

func (t *simulatedTarget) Recover(ctx context.Context, pending []plugin.State) error {
	return t.Commit(ctx, pending)
}
func (t *simulatedTarget) Close() error { return nil }

// simulatedLedger writes rows and their positions in one transaction, as the Jdbc sink does.
type simulatedLedger struct{ *simulatedWriter }

func (w *simulatedLedger) key(split string) string {
	return fmt.Sprint(split, "/", w.schema.Table(), "/", w.task.Replica)
}

func (w *simulatedLedger) Resume(_ context.Context, _ int, split string) (record.Position, bool, error) {
	w.target.mu.Lock()
	defer w.target.mu.Unlock()
	p, ok := w.target.ledger[w.key(split)]
	w.at[split] = p
	return p, ok, nil
}

func (w *simulatedLedger) TablePositions(string) []record.Position { return nil }

func (w *simulatedLedger) StoredRows(string) map[int]int64 { return nil }
func (w *simulatedLedger) NewRows() int64                  { return w.taken }

func (w *simulatedLedger) Write(ctx context.Context, _ int, b *record.Batch) error {
	at, known := w.at[b.Split]
	if !known {
		at, _, _ = w.Resume(ctx, 0, b.Split)
	}
	if !b.To.After(at) && !b.IsPart() {
		return nil
	}
	if rest := b.Skip(at.Rows); rest.Rows() > 0 {
		if !b.Schema.SameRow(w.schema) {
			return retry.Permanent(fmt.Errorf("rows of table %s with the columns %v, not %v", b.Schema.Table(), b.Schema.Names(), w.schema.Names()))
		}
		w.collect(rest)
	}
	if b.IsPart() {
		return nil
	}
	w.at[b.Split] = b.To
	if len(w.rows) > 20 {
		w.flush()
	}
	return nil
}

func (w *simulatedLedger) flush() {
	w.target.mu.Lock()
	defer w.target.mu.Unlock()
	w.target.apply(w.schema.Table(), w.rows)
	w.rows = nil
	for split, at := range w.at {
		w.target.ledger[w.key(split)] = at
	}
}

func (w *simulatedLedger) Prepare(context.Context, record.Barrier) ([]plugin.Prepared, error) {
	w.flush()
	return make([]plugin.Prepared, 1), nil
}
