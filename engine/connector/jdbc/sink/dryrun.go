package sink

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/ledger"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/readiness"
)

// A dry run is the preparation of prepare.go with sinks that leave out their writes. This file asks the database whether those
// writes, and the first row, would be refused.

// CheckNeedsTarget implements plugin.DryPreparer.
func (s *sink) CheckNeedsTarget() bool { return s.needsTarget && s.c.OnServer() }

// prepareDry is PrepareTables for plugin.Task.DryRun.
func (j *joined) prepareDry(ctx context.Context, task plugin.Task, tables []int, allowed func() error) error {
	sinks := make([]*sink, len(tables))
	for i, t := range tables {
		sinks[i] = new(*j.tables[t])
		sinks[i].dry = true
	}
	d, c := j.first.Dialect, j.first.c
	if c.FileIsMissing(d) {
		return checkNewFile(sinks, task)
	}
	c.Pool = nil
	if d.File(c.Endpoint) != "" { // a writer would change the journal mode
		c = c.ForProbe()
	}
	db, conn, err := connection.Open(ctx, d, c)
	if err != nil && c.OnServer() {
		return readiness.Unusable(err)
	}
	if err != nil {
		return err
	}
	p := &preparation{d: d, conn: conn, task: task, allowed: allowed}
	if err = p.run(ctx, j, sinks, false); err == nil {
		err = checkWriter(ctx, conn, sinks)
	}
	return errors.Join(err, connection.Release(conn, false), db.Close())
}

// checkNewFile fails if a run could not create the missing file of a database, or would miss a table in it.
func checkNewFile(sinks []*sink, task plugin.Task) error {
	if why := sinks[0].Dialect.Unreachable(sinks[0].c.Endpoint); why != nil {
		return retry.Permanent(why)
	}
	for _, s := range sinks {
		if s.own != nil {
			continue
		}
		if (s.modes.RequiresTarget() && s.creator == nil) || (!s.modes.Creates() && !s.mayGetTable()) {
			return s.missingTable()
		}
		if err := s.checkNewTable(task); err != nil {
			return err
		}
	}
	return nil
}

// mayGetTable reports whether the job may create the table by other means than schema_save_mode of this sink.
func (s *sink) mayGetTable() bool { return s.runsCustomSQL() || s.sharing > 1 }

// checkMissing fails if the writer would miss a table that the save modes do not create.
func (s *sink) checkMissing(ctx context.Context, conn *sql.Conn) error {
	if s.mayGetTable() || s.c.Bridged { // the catalog of a bridged database lacks synonyms
		return nil
	}
	_, err := s.hasRows(ctx, conn)
	if retry.IsPermanent(err) {
		return s.missingTable()
	}
	return err
}

// checkWriter fails if the database would refuse a required ledger, or the query of a sink.
func checkWriter(ctx context.Context, conn *sql.Conn, sinks []*sink) error {
	first := sinks[0]
	if first.required && first.c.OnServer() {
		denied, err := ledger.Denied(ctx, conn, first.Dialect, first.ledger)
		if err = cmp.Or(err, retry.Permanent(denied)); err != nil {
			return err
		}
	}
	d := first.Dialect.Abilities().Native
	if d == nil || first.own == nil || first.runsCustomSQL() {
		return nil
	}
	for _, s := range sinks {
		statement := strings.Join(s.own.pieces, "NULL")
		if strings.Contains(statement, ";") { // one statement may prepare for the next
			continue
		}
		if err := d.CheckStatement(ctx, conn, statement); err != nil {
			return err
		}
	}
	return nil
}

// checkPrivileges fails if the user may not do to the table what the job does. info is nil if the table does not exist.
func (s *sink) checkPrivileges(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo) error {
	if s.own != nil || (info == nil && !s.modes.Creates()) {
		return nil
	}
	needs := s.needs(info != nil)
	if s.evolves && info != nil {
		_, statements, err := s.PlanEvolution(ctx, conn, info)
		if err != nil {
			return err
		}
		needs.Altering = len(statements) > 0
	}
	grants, err := s.missingGrants(ctx, conn, needs)
	if retry.IsPermanent(err) { // a run does not ask, so it may succeed on a server that cannot tell
		return nil
	}
	return cmp.Or(err, readiness.Unprivileged(s.table(), grants))
}

// withAdditions gives the error of CheckFits, in a dry run, the statements that add the missing columns.
func (s *sink) withAdditions(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo, misfit error) error {
	if !s.dry {
		return misfit
	}
	statements, err := s.Additions(ctx, conn, info)
	if err != nil { // misfit has other remedies
		return misfit
	}
	return readiness.Solvable{Err: misfit, Statements: statements}
}
