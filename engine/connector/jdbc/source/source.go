package source

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Source reads the tables and queries of one source block.
type Source struct {
	dialect   dialect.Dialect
	config    connection.Config
	tables    []*table
	byName    map[string]int // positions in tables; a copy of the source with other tables may have stale ones
	patterns  *patterns      // nil without patterns
	splitting splitting
	rowLimit  plugin.RowLimit

	settles        bool // the job has release.SettledCursors
	reviewsSchemas bool // the engine decides what becomes of new columns

	timeUnit string           // of integers in date and time columns
	retyped  []dialect.Misfit // the columns that have got their types from their values

	snapshot  bool               // all readers see the tables as they were at one moment
	preferred *preferredSnapshot // nil unless prefer_snapshot applies

	// begin is CaptureOptions.Begin, or nil outside a Capture.
	begin func(ctx context.Context, conn *sql.Conn, table string) (snapshot string, err error)
}

// New implements plugin.SourceFactory.New. It connects to the database to describe the tables.
func New(ctx context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
	c, d, err := connection.Parse(job, opts, false)
	if err != nil {
		return nil, err
	}
	c.NarrowIntegers(opts)
	c.Generated = !hasOwnSQL(opts)
	c.Readers = int(opts.Int("max_connections"))
	if c.Target != nil {
		c.Target.OwnSQL = hasOwnSQL(opts)
		c.Target.ServerZone = d.Traits().QueriesInServerZone && c.Target.OwnSQL && job.Has(release.ZonedInstants)
		c.Target.Sentinels = job.Sentinels
		c.Target.Rounded = roundingReporter(job)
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
	s := &Source{dialect: d, config: c, splitting: splittingOf(opts), snapshot: snapshot && job.ID != ""} // a check reads only a few rows
	s.rowLimit = job.RowLimit
	s.settles = job.Has(release.SettledCursors)
	s.reviewsSchemas = job.SchemaChanges != ""
	s.splitting.parallelism = int64(max(job.Parallelism, 1))
	if err = s.describe(ctx, conn, job, opts); err == nil && job.Checked {
		err = s.checkReadable(ctx, conn)
	}
	if err = errors.Join(err, connection.Release(conn, err == nil && !s.hasOwnQuery()), db.Close()); err != nil {
		return nil, err
	}
	if opts.Bool("prefer_snapshot") && s.hasOwnQuery() {
		opts.Ignore("prefer_snapshot", "it applies to whole tables, not to query or where_condition")
	}
	if opts.Bool("prefer_snapshot") && job.ID != "" && s.prefersSnapshot() {
		s.preferred = &preferredSnapshot{catchesUp: s.Traits().OnlyNew}
	}
	return s, nil
}

// checkReadable fails if the user may not read a table or run a query. PostgreSQL describes both without that privilege.
func (s *Source) checkReadable(ctx context.Context, conn *sql.Conn) error {
	d := s.dialect.Abilities().Native
	if d == nil || !s.config.OnServer() {
		return nil
	}
	for _, t := range s.tables {
		if t.command != "" {
			continue
		}
		if err := d.CheckStatement(ctx, conn, "SELECT 1 FROM "+t.from); err != nil {
			return err
		}
	}
	return nil
}

// describe finds the tables and decides with which types their columns are read.
func (s *Source) describe(ctx context.Context, conn *sql.Conn, job plugin.Job, opts *option.Values) (err error) {
	if s.tables, err = tablesOf(ctx, conn, s.dialect, s.config, job, opts); err != nil {
		return err
	}
	if err := s.leaveOutNewTables(ctx, job); err != nil {
		return err
	}
	if err := s.refuseOpaque(job); err != nil {
		return err
	}
	s.patterns = patternsOf(opts)
	s.index()
	s.markLocalTimes()
	s.readIntegerTimes(job, opts)
	s.reportZone(conn, job.Report)
	if err := s.reportIgnoredOffsets(ctx, conn, job.Report); err != nil {
		return err
	}
	s.reportInvisibleColumns(job.Report)
	s.reportInexactColumns(job.Report)
	if opts.Owner() == "source Jdbc" { // the sources Doris and StarRocks convert the states in their queries
		s.reportNulledStates(ctx, conn, job.Report)
	}
	s.readVerbatim(job)
	if err := s.fitTypes(ctx, conn, job); err != nil {
		return err
	}
	s.allowNulls()
	s.reportHiddenRows(ctx, conn, job)
	return s.readInheritedOnce(ctx, conn, job)
}

// reportInvisibleColumns names the columns that a driver does not return with the others.
func (s *Source) reportInvisibleColumns(to report.Reporter) {
	for _, t := range s.tables {
		if t.info == nil {
			continue
		}
		for _, name := range t.info.Invisible {
			if t.schema.Index(name) >= 0 {
				continue
			}
			to(report.Difference{
				Code:   report.ColumnOmitted,
				Table:  t.schema.Table(),
				Column: name,
				Cause:  "an invisible column is not copied",
				Remedy: "name it in a query",
			})
		}
	}
}

// Tables implements plugin.Source.
func (s *Source) Tables() []*record.Schema {
	out := make([]*record.Schema, len(s.tables))
	for i, t := range s.tables {
		out[i] = t.schema
	}
	return out
}

// GeneratedColumns returns the columns that the database computes in the table at a position of Tables.
func (s *Source) GeneratedColumns(table int) []string { return s.tables[table].generated }

// Traits reports the source as Replayable if every table is read in a total order. A query without a key has no
// order: sorting its whole result could cost more than reading it. A snapshot ends with the attempt, so nothing is read from it twice.
func (s *Source) Traits() plugin.SourceTraits {
	out := plugin.SourceTraits{Replayable: true, Stored: true, Varies: true, NodeBound: plugin.NodeAffinity{Reason: s.dialect.NodeBound(s.config.Endpoint)}}
	for _, t := range s.tables {
		out.OnlyNew = out.OnlyNew || t.onlyNew
		if _, total := t.order(); !total && !s.snapshot {
			out.Replayable = false
		}
	}
	return out
}

// hasOwnQuery reports whether the job has its own SQL.
func (s *Source) hasOwnQuery() bool {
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
