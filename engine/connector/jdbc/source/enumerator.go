package source

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// enumerator divides the tables one after the other.
type enumerator struct {
	source   *Source
	task     plugin.Task
	db       *connection.Lease
	conn     *sql.Conn
	done     map[string]bool // tables that are already planned
	at       int             // the tables before this one are done
	snapshot *sharedSnapshot // nil until the snapshot is taken
	rest     *remainder      // of the table that is being planned; nil if there is none

	offered   bool      // offerSnapshot has decided
	exporting *sql.Conn // holds the snapshot of prefer_snapshot; may be nil

	windows map[*table]*window  // of incremental tables
	views   map[string][]string // see viewsForFingerprints

	small    map[*table]int64 // estimated rows, see findSmall
	examined int              // findSmall has seen the tables before this one

	lastUsed time.Time // of conn
	failed   bool
}

// Enumerator implements plugin.Source.
func (s *Source) Enumerator(ctx context.Context, task plugin.Task, state *plugin.State) (plugin.Enumerator, error) {
	if task.First > 0 {
		preview := *s
		preview.splitting.preview = true
		s = &preview
	}
	e := &enumerator{source: s, task: task, done: map[string]bool{}, lastUsed: time.Now()}
	if state != nil {
		var saved enumeratorState
		if err := saved.read(state); err != nil {
			return nil, err
		}
		for _, name := range saved.Tables {
			e.done[name] = true
		}
		e.rest = saved.Rest
		if s.snapshot {
			return nil, errSnapshotGone
		}
	}
	if err := e.skipTables(ctx); err != nil {
		return nil, err
	}
	var err error
	if e.views, err = s.viewsForFingerprints(ctx, task); err != nil {
		return nil, err
	}
	if e.db, e.conn, err = connection.Await(ctx, s.dialect, s.config); err != nil {
		return nil, err
	}
	if s.snapshot {
		if err := s.dialect.Abilities().Server.Gather(ctx, e.conn, task); err != nil {
			return nil, errors.Join(err, e.Close())
		}
	}
	if err := e.findNew(ctx, state != nil); err != nil {
		return nil, errors.Join(advice.Errorf("find the new rows: %w", err), e.Close())
	}
	return e, nil
}

// share takes the snapshot for all readers.
func (e *enumerator) share(ctx context.Context) error {
	if !e.source.snapshot || e.snapshot != nil {
		return nil
	}
	var tables []string
	for _, t := range e.source.tables {
		if !t.hasOwnQuery {
			tables = append(tables, e.source.dialect.Table(t.path))
		}
	}
	id, err := e.source.dialect.Abilities().Server.Share(ctx, e.conn, tables, e.task)
	e.snapshot = &sharedSnapshot{ID: id, Attempt: e.task.Attempt}
	return err
}

// Discover returns after this time or with this many splits. Its state names every table that is done, so it must not be saved for each one.
const (
	discoverFor    = 50 * time.Millisecond
	discoverSplits = 256
)

func (e *enumerator) Discover(ctx context.Context) (out plugin.Discovery, err error) {
	defer func() { e.failed = e.failed || err != nil }()
	if err := e.reconnect(ctx); err != nil {
		return out, err
	}
	if err := e.share(ctx); err != nil {
		return out, err
	}
	e.offerSnapshot(ctx)
	began := time.Now()
	for e.at < len(e.source.tables) {
		t := e.source.tables[e.at]
		if w := e.windows[t]; w != nil && !w.hasRows() {
			e.done[t.schema.Table()] = true
		}
		if e.done[t.schema.Table()] {
			e.at++
			continue
		}
		urgent := time.Since(began) > discoverFor || e.task.First > 0
		if n := len(out.Splits); n >= discoverSplits || (n > 0 && urgent) {
			return out, nil
		}
		if err := e.findSmall(ctx); err != nil {
			return out, err
		}
		splits, err := e.divide(ctx, t)
		out.Splits = append(out.Splits, splits...)
		if err != nil || e.rest != nil {
			return out, err
		}
		e.at++
	}
	out.Done = true
	if e.exporting != nil { // so that the snapshot costs no additional connection while the readers work
		err = connection.Release(e.conn, true)
		e.conn = e.exporting
		e.exporting = nil
	}
	return out, err
}

// holdsSnapshot reports whether conn is the session whose transaction keeps the snapshot alive.
func (e *enumerator) holdsSnapshot() bool {
	return e.source.snapshot || (e.snapshot != nil && e.snapshot.ID != "" && e.exporting == nil)
}

// reconnect exchanges the connection for one that the pool has checked. The server may close it while the readers work off their splits.
func (e *enumerator) reconnect(ctx context.Context) error {
	if e.holdsSnapshot() || !e.source.config.OnServer() || time.Since(e.lastUsed) < connection.ProbeAfter {
		return nil
	}
	if err := connection.Release(e.conn, true); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, e.source.config.Timeout)
	defer cancel()
	conn, err := e.db.Resource.Session(ctx, true)
	if err != nil {
		return dialect.NotConnected(e.source.dialect, err, e.source.config.Shown())
	}
	e.conn = conn
	return nil
}

var oneReader = advice.Define("one reader reads the whole table, because it has no column to split by; %s to split it",
	advice.Set("partition_column", "COLUMN").Worded("set partition_column"))

// divide returns the next splits of a table. It sets e.rest if there are more.
func (e *enumerator) divide(ctx context.Context, t *table) ([]plugin.Split, error) {
	defer func() { e.lastUsed = time.Now() }()
	name := t.schema.Table()
	p := planner{dialect: e.source.dialect, conn: e.conn, table: t, options: e.source.splitting, shared: e.source.snapshot}
	p.estimate = e.small[t]
	p.condition = e.task.Pushdown[name].Condition
	all, rows, first, err := e.next(ctx, &p)
	if err != nil {
		return nil, advice.Errorf("splitting table %s: %w", advice.Table(name), err)
	}
	if t.column == nil && len(all) == 1 && e.source.splitting.parallelism > 1 && e.task.Log != nil {
		report.LogStep(e.task.Log, oneReader, "table", name)
	}
	p.markFiltered(all)
	if p.kept > 0 {
		rows = min(rows, p.kept)
	}
	e.rest = p.rest
	e.done[name] = p.rest == nil
	return t.splits(all, rows, first, e.snapshot)
}

// next returns the next bounds of a table, the number of their rows, and the number of the first range.
func (e *enumerator) next(ctx context.Context, p *planner) (all []bounds, rows int64, first int, err error) {
	if r := e.rest; r != nil && r.Table == p.table.schema.Table() {
		p.rest = r
		first = r.Next
		all, err = p.step(ctx)
		return all, r.Size, first, err
	}
	w := e.windows[p.table]
	if w != nil {
		all, rows, err = w.plan(ctx, p)
	} else {
		all, rows, err = p.plan(ctx)
	}
	if errors.Is(err, dialect.ErrUnreadable) && !p.table.hasBounds() && w == nil { // the reader rejects its row
		return []bounds{{}}, 0, 0, nil
	}
	if p.rest != nil {
		rows = p.rest.Size
	}
	return all, rows, 0, err
}

func (e *enumerator) Snapshot() (plugin.State, error) {
	out := enumeratorState{Tables: []string{}, Rest: e.rest, Retyped: e.source.retyped}
	for _, t := range e.source.tables {
		if e.done[t.schema.Table()] {
			out.Tables = append(out.Tables, t.schema.Table())
		}
	}
	if len(out.Tables) == len(e.source.tables) && e.source.HasPattern() {
		out.Tables = append(out.Tables, noMoreTables)
	}
	return out.write()
}

func (e *enumerator) Close() error {
	err := connection.Release(e.conn, !e.failed && !e.source.hasOwnQuery() && !e.holdsSnapshot())
	if e.exporting != nil {
		err = errors.Join(err, connection.Release(e.exporting, false))
	}
	return errors.Join(err, e.db.Close())
}
