// Package source is the Jdbc source, which reads tables and queries of SQL databases.
package source

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Source reads the tables and queries of one source block.
type Source struct {
	d      dialect.Dialect
	c      connection.Config
	tables []*table
	byName map[string]int // positions in tables; a copy of the source with other tables may have stale ones
	how    splitting
	// timeUnit is the unit of integers in date and time columns.
	timeUnit string
	// snapshot says that all readers see the tables as they were at one moment.
	snapshot  bool
	preferred *preferredSnapshot                                                                   // nil unless prefer_snapshot applies
	begin     func(ctx context.Context, conn *sql.Conn, table string) (snapshot string, err error) // see CaptureOptions; otherwise nil
}

// New implements plugin.SourceFactory.New. It connects to the database to describe the tables.
func New(ctx context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
	c, d, err := connection.Parse(job, opts, false)
	if err != nil {
		return nil, err
	}
	c.NarrowIntegers(opts)
	c.Readers = int(opts.Int("max_connections"))
	if c.Target != nil {
		c.Target.OwnSQL = hasOwnSQL(opts)
	}
	if err := c.Check(d, job.Log); err != nil {
		return nil, connection.Blame(opts, "url", err)
	}
	snapshot := opts.Bool("consistent_snapshot")
	if snapshot {
		if err := canShare(d, c, opts, job.Parallelism); err != nil {
			return nil, err
		}
	}
	db, conn, err := connection.Open(ctx, d, c)
	if err != nil {
		return nil, connection.Blame(opts, "url", err)
	}
	s := &Source{d: d, c: c, how: splittingOf(opts), snapshot: snapshot && job.ID != ""} // a check reads only a few rows
	s.how.parallelism = int64(max(job.Parallelism, 1))
	if s.tables, err = tablesOf(ctx, conn, d, c, opts); err == nil {
		err = s.leaveOutNewTables(ctx, job)
	}
	if err == nil {
		s.index()
		s.markLocalTimes()
		s.readIntegerTimes(job, opts)
		s.warnOfZone(conn, job.Log)
		s.readVerbatim(job.TargetSystem)
		s.allowNulls()
		s.warnOfHiddenRows(ctx, conn, job.Log)
		err = s.readInheritedOnce(ctx, conn, job.Log)
	}
	if err = errors.Join(err, connection.Release(conn, err == nil && !s.ownQuery()), db.Close()); err != nil {
		return nil, err
	}
	if opts.Bool("prefer_snapshot") && s.ownQuery() {
		opts.Ignore("prefer_snapshot", "it applies to whole tables, not to query or where_condition")
	}
	if opts.Bool("prefer_snapshot") && job.ID != "" && s.prefersSnapshot() {
		s.preferred = &preferredSnapshot{}
	}
	return s, nil
}

// Tables implements plugin.Source.
func (s *Source) Tables() []*record.Schema {
	out := make([]*record.Schema, len(s.tables))
	for i, t := range s.tables {
		out[i] = t.schema
	}
	return out
}

// Traits reports the source as Replayable if every table is read in a total order. A query without a key has no
// order: sorting its whole result could cost more than reading it. A snapshot ends with the attempt, so nothing is read from it twice.
func (s *Source) Traits() plugin.SourceTraits {
	out := plugin.SourceTraits{Replayable: true, Stored: true, Varies: true, NodeBound: plugin.NodeAffinity{Reason: s.d.NodeBound(s.c.Endpoint)}}
	for _, t := range s.tables {
		out.OnlyNew = out.OnlyNew || t.onlyNew
		if _, total := t.order(); !total && !s.snapshot {
			out.Replayable = false
		}
	}
	return out
}

// ownQuery reports whether the job has its own SQL.
func (s *Source) ownQuery() bool {
	return slices.ContainsFunc(s.tables, func(t *table) bool { return t.hasOwnQuery })
}

// index makes find fast for thousands of tables.
func (s *Source) index() {
	s.byName = make(map[string]int, len(s.tables))
	for i, t := range s.tables {
		s.byName[t.schema.Table()] = i
	}
}

func (s *Source) find(name string) (*table, error) {
	if i := s.byName[name]; i < len(s.tables) && s.tables[i].schema.Table() == name {
		return s.tables[i], nil
	}
	for _, t := range s.tables {
		if t.schema.Table() == name {
			return t, nil
		}
	}
	return nil, retry.Permanent(fmt.Errorf("a split of table %q, which the job does not read", name))
}

// enumerator divides the tables one after the other.
type enumerator struct {
	s    *Source
	task plugin.Task
	db   *connection.Lease
	conn *sql.Conn
	done map[string]bool // tables that are already planned
	at   int             // the tables before this one are done
	from *shared         // nil until the snapshot is taken
	rest *rest           // of the table that is being planned; nil if there is none

	offered   bool      // offerSnapshot has decided
	exporting *sql.Conn // holds the snapshot of prefer_snapshot; may be nil

	windows map[*table]*window // of incremental tables

	lastUsed time.Time // of conn
	failed   bool
}

// Enumerator implements plugin.Source.
func (s *Source) Enumerator(ctx context.Context, task plugin.Task, state *plugin.State) (plugin.Enumerator, error) {
	if task.First > 0 {
		whole := *s
		whole.how.whole, s = true, &whole
	}
	e := &enumerator{s: s, task: task, done: map[string]bool{}, lastUsed: time.Now()}
	if state != nil {
		var planned planned
		if err := planned.read(state); err != nil {
			return nil, err
		}
		for _, name := range planned.Tables {
			e.done[name] = true
		}
		e.rest = planned.Rest
		if s.snapshot {
			return nil, errSnapshotGone
		}
	}
	var err error
	if e.db, e.conn, err = connection.Await(ctx, s.d, s.c); err != nil {
		return nil, err
	}
	if s.snapshot {
		if err := s.d.(dialect.SnapshotSharer).Gather(ctx, e.conn, task); err != nil {
			return nil, errors.Join(err, e.Close())
		}
	}
	if err := e.findNew(ctx, state != nil); err != nil {
		return nil, errors.Join(fmt.Errorf("find the new rows: %w", err), e.Close())
	}
	return e, nil
}

// share takes the snapshot for all readers.
func (e *enumerator) share(ctx context.Context) error {
	if !e.s.snapshot || e.from != nil {
		return nil
	}
	var tables []string
	for _, t := range e.s.tables {
		if !t.hasOwnQuery {
			tables = append(tables, e.s.d.Table(t.path))
		}
	}
	id, err := e.s.d.(dialect.SnapshotSharer).Share(ctx, e.conn, tables, e.task)
	e.from = &shared{ID: id, Attempt: e.task.Attempt}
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
	for began := time.Now(); e.at < len(e.s.tables); e.at++ {
		t := e.s.tables[e.at]
		if w := e.windows[t]; w != nil && w.high == nil && !w.nulls {
			e.done[t.schema.Table()] = true
		}
		if e.done[t.schema.Table()] {
			continue
		}
		if n := len(out.Splits); n >= discoverSplits || n > 0 && (time.Since(began) > discoverFor || e.task.First > 0) {
			return out, nil
		}
		splits, err := e.divide(ctx, t)
		out.Splits = append(out.Splits, splits...)
		if err != nil || e.rest != nil {
			return out, err
		}
	}
	out.Done = true
	if e.exporting != nil { // so that the snapshot costs no additional connection while the readers work
		err = connection.Release(e.conn, true)
		e.conn, e.exporting = e.exporting, nil
	}
	return out, err
}

// holdsSnapshot reports whether conn is the session whose transaction keeps the snapshot alive.
func (e *enumerator) holdsSnapshot() bool {
	return e.s.snapshot || e.from != nil && e.from.ID != "" && e.exporting == nil
}

// reconnect exchanges the connection for one that the pool has checked. The server may close it while the readers work off their splits.
func (e *enumerator) reconnect(ctx context.Context) error {
	if e.holdsSnapshot() || !e.s.c.OnServer() || time.Since(e.lastUsed) < connection.ProbeAfter {
		return nil
	}
	if err := connection.Release(e.conn, true); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, e.s.c.Timeout)
	defer cancel()
	conn, err := e.db.Resource.Session(ctx, true)
	if err != nil {
		return dialect.Annotate(e.s.d, err, "", "connecting to %s", e.s.c.Shown())
	}
	e.conn = conn
	return nil
}

// divide returns the next splits of a table. It sets e.rest if there are more.
func (e *enumerator) divide(ctx context.Context, t *table) ([]plugin.Split, error) {
	defer func() { e.lastUsed = time.Now() }()
	name := t.schema.Table()
	p := planner{d: e.s.d, conn: e.conn, t: t, how: e.s.how, shared: e.s.snapshot}
	all, rows, first, err := e.next(ctx, &p)
	if err != nil {
		return nil, fmt.Errorf("splitting table %s: %w", name, err)
	}
	if t.column == nil && len(all) == 1 && e.s.how.parallelism > 1 && e.task.Log != nil {
		e.task.Log.Info("one reader reads the whole table, because it has no key; set partition_column to split it", "table", name)
	}
	e.rest, e.done[name] = p.rest, p.rest == nil
	return t.splits(all, rows, first, e.from)
}

// next returns the next bounds of a table, the number of their rows, and that of the first of them.
func (e *enumerator) next(ctx context.Context, p *planner) (all []bounds, rows int64, first int, err error) {
	if r := e.rest; r != nil && r.Table == p.t.schema.Table() {
		p.rest, first = r, r.Next
		all, err = p.step(ctx)
		return all, r.Size, first, err
	}
	if w := e.windows[p.t]; w != nil {
		all, rows, err = w.plan(ctx, p)
		return all, rows, 0, err
	}
	all, rows, err = p.plan(ctx)
	if errors.Is(err, dialect.ErrUnreadable) && p.t.lower+p.t.upper == "" { // the reader rejects its row
		return []bounds{{}}, 0, 0, nil
	}
	if p.rest != nil {
		rows = p.rest.Size
	}
	return all, rows, 0, err
}

func (e *enumerator) Snapshot() (plugin.State, error) {
	out := planned{Tables: []string{}, Rest: e.rest}
	for _, t := range e.s.tables {
		if e.done[t.schema.Table()] {
			out.Tables = append(out.Tables, t.schema.Table())
		}
	}
	if len(out.Tables) == len(e.s.tables) && e.s.HasPattern() {
		out.Tables = append(out.Tables, noMoreTables)
	}
	return out.write()
}

func (e *enumerator) Close() error {
	err := connection.Release(e.conn, !e.failed && !e.s.ownQuery() && !e.holdsSnapshot())
	if e.exporting != nil {
		err = errors.Join(err, connection.Release(e.exporting, false))
	}
	return errors.Join(err, e.db.Close())
}

// reader reads splits one after another, each with its own connection.
type reader struct {
	plugin.Reader
	s    *Source
	task plugin.Task
	db   *connection.Lease
	seat *snapshotSession // nil if the reader has no session of its own
}

// Reader implements plugin.Source.
func (s *Source) Reader(ctx context.Context, task plugin.Task) (plugin.Reader, error) {
	db, err := s.c.Lease(ctx, s.d)
	if err != nil {
		return nil, err
	}
	r := &reader{s: s, task: task, db: db}
	r.Reader = plugin.SequentialReader(r.open)
	if d, ok := s.d.(dialect.SnapshotSharer); ok && s.snapshot && s.d.Traits().JoinsSnapshotEarly {
		r.seat = r.takeSeat(ctx, d)
	}
	if s.preferred != nil {
		s.preferred.addReader()
	}
	return r, nil
}

// Add starts a split without a total order from the beginning, because it is not known which of its rows were read.
func (r *reader) Add(ctx context.Context, split plugin.Split) error {
	t, err := r.s.find(split.Table)
	if err != nil {
		return err
	}
	if _, total := t.order(); !total {
		split.At = record.Position{}
	}
	return r.Reader.Add(ctx, split)
}

func (r *reader) Close() error {
	err := r.Reader.Close()
	if r.seat != nil {
		err = errors.Join(err, r.seat.close())
	}
	if r.s.preferred != nil {
		err = errors.Join(err, r.s.preferred.removeReader())
	}
	return errors.Join(err, r.db.Close())
}
