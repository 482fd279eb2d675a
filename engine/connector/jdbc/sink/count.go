package sink

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
)

// tablesPerCount is how many tables one statement counts.
const tablesPerCount = 100

const (
	errOwnQuery   = plugin.Uncountable("the sink runs a query of its own, which may write any number of rows")
	errRowsHidden = plugin.Uncountable("row-level security may hide rows of the table from the user")
	errNotStaged  = plugin.Uncountable("the rows of the run are not all in a staging table")
)

// startsEmpty reports whether the save modes leave no old rows. info is the table before them, or nil if it was missing.
func (s *sink) startsEmpty(info *dialect.TableInfo) bool {
	if s.own != nil || s.runsCustomSQL() {
		return false
	}
	created := info == nil && s.modes.Creates()
	return created || s.modes.Deletes() || s.stages()
}

// CountTarget implements plugin.CountedSink.
func (s *sink) CountTarget(ctx context.Context, task plugin.Task, limit int64) (int64, error) {
	count := s.alone().CountTargets(ctx, task, []int{0}, limit)[0]
	return count.Rows, count.Err
}

// CountStaged implements plugin.StagedCounter.
func (s *sink) CountStaged(ctx context.Context, task plugin.Task) (rows int64, err error) {
	if !s.stages() {
		return 0, errNotStaged
	}
	db, conn, err := connection.Open(ctx, s.Dialect, s.c)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, connection.Release(conn, err == nil), db.Close()) }()
	staging := s.staging(task.JobID)
	info, err := s.Dialect.Describe(ctx, conn, staging.Path)
	if err != nil {
		return 0, err
	}
	if info == nil {
		return 0, errNotStaged
	}
	table := &countedTable{sink: staging, from: s.Dialect.Table(staging.Path), result: new(plugin.TargetCount)}
	if err := s.countTogether(ctx, conn, []*countedTable{table}, 0); err != nil {
		return 0, err
	}
	// The owner is read last, because the commit of an earlier checkpoint may publish rows meanwhile.
	owner, err := s.replacement(task.JobID).Owner(ctx, conn)
	if owner == task.JobID {
		return 0, errNotStaged
	}
	return table.result.Rows, err
}

// countedTable is a table that is being counted.
type countedTable struct {
	*sink
	from   string // the table, or a subquery with its rows
	result *plugin.TargetCount
}

// CountTargets implements plugin.JoinedCounter.
func (j *joined) CountTargets(ctx context.Context, task plugin.Task, tables []int, limit int64) []plugin.TargetCount {
	counts := make([]plugin.TargetCount, len(tables))
	var counted []*countedTable
	for i, index := range tables {
		s, err := j.tables[index].filled(ctx, task)
		if s.own != nil {
			err = errOwnQuery
		}
		if err != nil {
			counts[i].Err = err
			continue
		}
		counted = append(counted, &countedTable{sink: s, from: s.Dialect.Table(s.Path), result: &counts[i]})
	}
	if len(counted) == 0 || j.first.c.FileIsMissing(j.first.Dialect) {
		return counts
	}
	if err := j.first.countAll(ctx, task, counted, limit); err != nil {
		for _, t := range counted {
			t.result.Err = err
		}
	}
	return counts
}

// countAll counts tables of the sink's database on one connection. It returns only the errors that concern them all.
func (s *sink) countAll(ctx context.Context, task plugin.Task, tables []*countedTable, limit int64) (err error) {
	db, conn, err := connection.Open(ctx, s.Dialect, s.c)
	if err != nil {
		return err
	}
	clean := true
	defer func() { err = errors.Join(err, connection.Release(conn, clean && err == nil), db.Close()) }()
	if err := s.countOwnRows(ctx, conn, tables); err != nil {
		return err
	}
	if limit == 0 { // a table has held rows only at the end of a run, when it is counted in full
		if err := addHeldRows(ctx, conn, tables, task.JobID); err != nil {
			return err
		}
	}
	if tables, err = s.withoutHiddenRows(ctx, conn, tables); err != nil {
		return err
	}
	for some := range slices.Chunk(tables, tablesPerCount) {
		if s.countTogether(ctx, conn, some, limit) == nil {
			continue
		}
		clean = false
		for _, t := range some { // one table that is missing or forbidden must not keep the others from being counted
			t.result.Err = t.countAlone(ctx, conn, limit)
		}
	}
	return nil
}

// addHeldRows includes the rows that Complete has yet to move to their tables, see heldrows.go.
func addHeldRows(ctx context.Context, conn *sql.Conn, tables []*countedTable, job string) error {
	held, err := stagedTables(ctx, conn, sinksOf(tables), (*sink).holding, job)
	for _, i := range held {
		t := tables[i]
		columns := "1 AS one"
		union := "UNION ALL"
		if t.Overwrites() {
			names := t.Names(t.Keys)
			for k, name := range names {
				names[k] = t.Dialect.Quote(name)
			}
			columns = strings.Join(names, ", ")
			union = "UNION"
		}
		holding := t.Dialect.Table(t.holding(job).Path)
		t.from = fmt.Sprintf("(SELECT %[1]s FROM %[2]s %[3]s SELECT %[1]s FROM %[4]s) with_held", columns, t.from, union, holding)
	}
	return err
}

func sinksOf(tables []*countedTable) []*sink {
	sinks := make([]*sink, len(tables))
	for i, t := range tables {
		sinks[i] = t.sink
	}
	return sinks
}

// withoutHiddenRows returns the tables of which the user sees all rows, and gives the others their error.
func (s *sink) withoutHiddenRows(ctx context.Context, conn *sql.Conn, tables []*countedTable) ([]*countedTable, error) {
	d := s.Dialect.Abilities().RowSecurity
	if d == nil {
		return tables, nil
	}
	hidden, err := d.RowsHiddenInAll(ctx, conn, pathsOf(sinksOf(tables)))
	var visible []*countedTable
	for i, t := range tables {
		if hidden[i] {
			t.result.Err = errRowsHidden
			continue
		}
		visible = append(visible, t)
	}
	return visible, err
}

// countAlone counts a table, which may be missing if the sink is to create it.
func (t *countedTable) countAlone(ctx context.Context, conn *sql.Conn, limit int64) error {
	failed := t.countTogether(ctx, conn, []*countedTable{t}, limit)
	if failed == nil || !t.modes.Creates() {
		return failed
	}
	if info, err := t.Dialect.Describe(ctx, conn, t.Path); err != nil || info != nil {
		return failed
	}
	return nil
}

// countTogether counts tables with one statement where it can.
func (s *sink) countTogether(ctx context.Context, conn *sql.Conn, tables []*countedTable, limit int64) error {
	d := s.Dialect
	if dialect.IsBridged(s.Dialect) && limit > 0 {
		return countByReading(ctx, conn, tables, limit)
	}
	queries := make([]string, len(tables))
	for i, t := range tables {
		from := t.from
		if limit > 0 {
			from = "(" + d.First("SELECT 1 AS one FROM "+from, limit) + ") limited"
		}
		queries[i] = fmt.Sprintf("SELECT %d AS table_index, COUNT(*) AS row_count FROM %s", i, from)
	}
	count := func(ctx context.Context) error {
		var invalid error
		err := dialect.Texts(ctx, conn, d, strings.Join(queries, " UNION ALL "), nil, func(row []string) {
			i, err := strconv.Atoi(row[0])
			if err == nil {
				tables[i].result.Rows, err = strconv.ParseInt(row[1], 10, 64)
			}
			invalid = errors.Join(invalid, err)
		})
		return errors.Join(err, invalid)
	}
	if dialect.IsBridged(s.Dialect) || !s.c.OnServer() {
		return count(ctx)
	}
	// A proxy may send a query outside a transaction to a replica, which lags.
	return dialect.InShortTransaction(ctx, ctx, conn, d, count)
}

// countByReading counts up to limit rows of each table. A query that a JDBC driver limits cannot be a subquery.
func countByReading(ctx context.Context, conn *sql.Conn, tables []*countedTable, limit int64) error {
	for _, t := range tables {
		t.result.Rows = 0
		query := t.Dialect.First("SELECT 1 FROM "+t.from, limit)
		if err := dialect.Scan(ctx, conn, t.Dialect, query, func([]any) { t.result.Rows++ }); err != nil {
			return err
		}
	}
	return nil
}
