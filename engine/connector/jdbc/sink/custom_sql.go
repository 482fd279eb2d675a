package sink

import (
	"context"
	"database/sql"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/source"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// The survey refuses a custom_sql whose text shows that it deletes what the job has yet to read. The text may not show that, so a job
// that reads its own target also counts the rows of both before and after custom_sql, in a transaction that it can roll back.

// ownInput describes a job that reads some of its targets.
type ownInput struct {
	targets []record.TablePath
	reads   []string // see source.Source.FromClauses
}

// findOwnInput returns nil unless custom_sql may delete rows of a target that the source reads. It uses a connection of the source,
// so conn must hold no locks.
func (j *joined) findOwnInput(ctx context.Context, conn *sql.Conn) (*ownInput, error) {
	s, from := j.first, j.first.block.defining
	if !s.runsCustomSQL() || s.customSQLOnlyAdds() || from == nil {
		return nil, nil
	}
	v := survey{sinks: j.surveyable(), conn: conn}
	if v.sinks == nil {
		return nil, nil
	}
	read, err := v.readBy(ctx, from, source.Empties)
	if retry.IsPermanent(err) { // the user may not ask
		return nil, nil
	}
	if read == nil || err != nil {
		return nil, err
	}
	own := &ownInput{reads: from.FromClauses()}
	for _, i := range read {
		own.targets = append(own.targets, v.sinks[i].Path)
	}
	return own, nil
}

// runCustomSQL fails if custom_sql takes rows from both a target and the source.
func (s *sink) runCustomSQL(ctx context.Context, conn *sql.Conn) error {
	switch {
	case s.ownInput == nil:
		return s.execute(ctx, conn, s.customSQL)
	case s.Dialect.Traits().TransactionalDDL: // the save modes have a transaction
		return s.runCounted(ctx, conn)
	}
	if err := s.checkUndoable(ctx, conn); err != nil {
		return err
	}
	return dialect.InTransaction(ctx, context.WithoutCancel(ctx), conn, s.Dialect, func(ctx context.Context) error {
		return s.runCounted(ctx, conn)
	})
}

var keepSourceRows = advice.New("change custom_sql so that it keeps the rows that the source selects, or run it before the job instead")

// checkUndoable fails if custom_sql is known to truncate or drop one of the targets, which would commit.
func (s *sink) checkUndoable(ctx context.Context, conn *sql.Conn) error {
	d := s.Dialect
	script, err := source.Inline(ctx, conn, d, s.customSQL)
	names := sqltext.TruncatedTables(sqltext.Scan(script, d.Traits().Flavor))
	if names == nil || err != nil || d.Abilities().Server == nil {
		return err
	}
	targets := s.ownInput.targets
	paths := slices.Clone(targets)
	for _, name := range names {
		paths = append(paths, pathInSQL(d, name))
	}
	ids, err := d.Abilities().Server.TableIDs(ctx, conn, paths)
	if err != nil {
		return err
	}
	for i, target := range targets {
		if ids[i] != "" && slices.Contains(ids[len(targets):], ids[i]) {
			return retry.Permanent(advice.Errorf("custom_sql would truncate or drop %s, which the source reads; %s",
				advice.Plain(target), keepSourceRows))
		}
	}
	return nil
}

// runCounted runs custom_sql inside a transaction, which the caller rolls back after an error.
func (s *sink) runCounted(ctx context.Context, conn *sql.Conn) error {
	before, err := s.countOwnInput(ctx, conn)
	if err != nil {
		return err
	}
	if err := dialect.ExecAll(ctx, conn, s.Dialect, "SAVEPOINT seikan_custom", s.customSQL); err != nil {
		return err
	}
	after, err := s.countOwnInput(ctx, conn)
	if err != nil || !before.exceed(after) {
		return err
	}
	hasCommitted := s.execute(ctx, conn, "ROLLBACK TO SAVEPOINT seikan_custom") != nil
	restored, err := s.countOwnInput(ctx, conn)
	if err != nil {
		return err
	}
	target := advice.Plain(s.ownInput.targets[firstGreater(before.targets, after.targets)])
	mayIgnoreRollback := !s.Dialect.Traits().TransactionalDDL && firstGreater(restored.targets, after.targets) < 0 // as MyISAM does
	switch {
	case hasCommitted, mayIgnoreRollback:
		return retry.Permanent(advice.Errorf("custom_sql has deleted rows of %s that the source had yet to read, and the database "+
			"cannot roll that back; restore these rows from a backup, and %s", target, keepSourceRows))
	case restored.exceed(after):
		return retry.Permanent(advice.Errorf("custom_sql deletes rows of %s that the source has yet to read, so it was rolled back; %s",
			target, keepSourceRows))
	}
	return s.execute(ctx, conn, s.customSQL) // the source has lost its rows for another reason
}

// ownCounts has a row count for each item of an ownInput.
type ownCounts struct{ targets, reads []int64 }

// exceed reports whether both a target and a table of the source have more rows than in other.
func (c ownCounts) exceed(other ownCounts) bool {
	return firstGreater(c.targets, other.targets) >= 0 && firstGreater(c.reads, other.reads) >= 0
}

// firstGreater returns the first index at which a is greater than b, or -1.
func firstGreater(a, b []int64) int {
	for i := range a {
		if a[i] > b[i] {
			return i
		}
	}
	return -1
}

func (s *sink) countOwnInput(ctx context.Context, conn *sql.Conn) (counts ownCounts, err error) {
	var tables []string
	for _, path := range s.ownInput.targets {
		tables = append(tables, s.Dialect.Table(path))
	}
	if counts.targets, err = s.countEach(ctx, conn, tables); err != nil {
		return counts, err
	}
	counts.reads, err = s.countEach(ctx, conn, s.ownInput.reads)
	return counts, err
}

// countEach counts 0 rows for a query that the database refuses. It undoes what the functions of a query write.
func (s *sink) countEach(ctx context.Context, conn *sql.Conn, fromClauses []string) ([]int64, error) {
	counts := make([]int64, len(fromClauses))
	for i, from := range fromClauses {
		query := "SELECT COUNT(*) FROM " + from
		_ = s.execute(ctx, conn, "SAVEPOINT seikan_count") // custom_sql may have ended the transaction
		err := dialect.Failed(s.Dialect, conn.QueryRowContext(ctx, query).Scan(&counts[i]), query)
		if err != nil && !retry.IsPermanent(err) {
			return nil, err
		}
		_ = s.execute(ctx, conn, "ROLLBACK TO SAVEPOINT seikan_count")
	}
	return counts, nil
}
