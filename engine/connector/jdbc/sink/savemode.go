package sink

import (
	"context"
	"database/sql"
	"errors"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
)

// applySaveModes carries out the plan for a table. info is nil if the table does not exist. probed may have the answer of hasRows,
// by input table.
func (s *sink) applySaveModes(ctx context.Context, conn *sql.Conn, task plugin.Task, info *dialect.TableInfo, probed map[string]bool) error {
	if s.own != nil { // the job names no table, so only custom_sql applies
		return s.runCustomSQL(ctx, conn)
	}
	exists := info != nil
	if s.dry && !exists && s.creator != nil {
		return nil
	}
	// Another sink may create the table at the same time, so a new table is not assumed to be empty.
	plan := savemode.Decide(s.modes, savemode.Facts{Exists: exists, ReplacedOnCommit: s.stages(), NewMayHaveRows: !s.dry})
	if err := s.applySchemaStep(ctx, conn, plan.Schema); err != nil {
		return err
	}
	if staysMissing := !exists && !plan.Creates(); s.dry && staysMissing {
		return s.checkMissing(ctx, conn)
	}
	keepsTable := exists && !s.modes.Recreates()
	alteredLater := s.redefined && (s.dry || !s.stages())
	alteredBefore := s.dry && s.evolvedBefore
	if keepsTable && !alteredBefore && !alteredLater {
		if err := s.CheckFits(info); err != nil {
			return retry.Permanent(s.withAdditions(ctx, conn, info, cause.TargetUnfit.Mark(err)))
		}
	}
	switch plan.Data {
	case savemode.RunCustomSQL:
		return s.runCustomSQL(ctx, conn)
	case savemode.DeleteRows:
		return s.truncate(ctx, conn)
	case savemode.RequireEmpty:
		return s.requireEmpty(ctx, conn)
	case savemode.RequireKey:
		if keepsTable { // saves a query for each table of a first copy
			return s.requireKey(ctx, conn, task, probed)
		}
	}
	return nil
}

func (s *sink) applySchemaStep(ctx context.Context, conn *sql.Conn, step savemode.SchemaStep) error {
	switch step {
	case savemode.FailMissing:
		return s.missingTable()
	case savemode.CreateTarget:
		return s.createTarget(ctx, conn)
	case savemode.RecreateTarget:
		if err := s.dropTarget(ctx, conn); err != nil {
			return err
		}
		return s.createTarget(ctx, conn)
	}
	return nil
}

// missingTable returns the error for a target that does not exist, in SeaTunnel's own words.
func (s *sink) missingTable() error {
	return retry.Permanent(cause.TargetMissing.Mark(advice.Errorf("The sink table not exist: %s; create it, or %s",
		advice.Plain(s.Path), advice.Set("schema_save_mode", savemode.CreateIfMissing))))
}

func (s *sink) createTarget(ctx context.Context, conn *sql.Conn) error {
	if s.constraints {
		return s.createIncomplete(ctx, conn)
	}
	statements, err := s.CreateStatements(ctx, conn)
	if err != nil {
		return err
	}
	for _, statement := range statements {
		if err := s.execute(ctx, conn, statement); err != nil {
			return err
		}
	}
	return nil
}

func (s *sink) requireEmpty(ctx context.Context, conn *sql.Conn) error {
	if found, err := s.hasRows(ctx, conn); !found {
		return err
	}
	// SeaTunnel's own words
	return retry.Permanent(cause.TargetNotEmpty.Mark(advice.Errorf("The target data source already has data: %s; %s, or %s",
		advice.Plain(s.Path), advice.Set("data_save_mode", savemode.AppendData), advice.Do(advice.Replace, savemode.DropData))))
}

// requireKey fails if the table has rows that new ones could not replace. If an unfinished copy has created the table,
// requireKey deletes those rows instead. A table that an incremental job has picked up is skipped, so that the others continue.
func (s *sink) requireKey(ctx context.Context, conn *sql.Conn, task plugin.Task, probed map[string]bool) (err error) {
	found, known := probed[s.Input.Table()]
	if !known || (found && !s.Overwrites()) { // the rows may have gone with those of another table
		found, err = s.hasRows(ctx, conn)
	}
	if !found {
		return err
	}
	isEmptied := s.block.mirror && s.Prunable() != "" // by the source, before it copies a table without a key
	if s.Overwrites() || isEmptied {
		return nil
	}
	if emptied, err := s.emptyIfIncomplete(ctx, conn); emptied || err != nil {
		return err
	}
	if from := s.block.defining; s.block.maySkip && from != nil && from.PicksUp(s.Input.Table()) {
		return s.skip(ctx, task)
	}
	return retry.Permanent(rowsWithoutKey(s.Path.String()))
}

// skip has the source leave the table out.
func (s *sink) skip(ctx context.Context, task plugin.Task) error {
	task.Report(report.Difference{
		Code:   report.InputSkipped,
		Table:  s.Input.Table(),
		Cause:  "the table has neither a key nor a cursor, and its target has rows, so it is not copied again",
		Remedy: "add a primary key in both the source and the target, empty the target before each run, or leave the table out with exclude_tables",
	})
	if s.dry {
		return nil
	}
	return task.Notes.Set(ctx, notekey.SkippedTable(task.Pipeline, s.Input.Table()), "true")
}

// rowsWithoutKey is the error of requireKey. A job is first offered the remedy that deletes nothing and also works with cursors.
func rowsWithoutKey(path string) *advice.Message {
	table := advice.Plain(path)
	exclude := advice.Do(advice.Exclude, "leave the table out (with exclude_tables, if use_regex finds it)")
	replace := advice.Do(advice.Replace, "replace its rows (seikan copy --replace, or data_save_mode = DROP_DATA)")
	return advice.New("table %s has rows, and no key by which the new ones could replace them; %s, or add a primary key in both "+
		"the source and the target. In a job without cursors, you can also %s, which loses the rows that the source no longer has",
		table, exclude, replace).
		For(advice.Copy, "table %s has rows, and no key by which the new ones could replace them; choose another target, or %s. "+
			"That loses the rows that the source no longer has, such as expired messages", table, replace)
}

// anyRow returns a query that has one row unless the table is empty.
func (s *sink) anyRow() string { return s.Dialect.First("SELECT 1 FROM "+s.Dialect.Table(s.Path), 1) }

// hasRows reports whether the table has a row. It returns false with an error.
func (s *sink) hasRows(ctx context.Context, conn *sql.Conn) (bool, error) {
	var one int
	statement := s.anyRow()
	err := conn.QueryRowContext(ctx, statement).Scan(&one)
	if errors.Is(err, sql.ErrNoRows) {
		return false, nil
	}
	if err != nil {
		return false, dialect.Failed(s.Dialect, err, statement)
	}
	return true, nil
}

// execute runs a statement that changes the database, except in a dry run.
func (s *sink) execute(ctx context.Context, conn *sql.Conn, statement string) error {
	if s.dry {
		return nil
	}
	if _, err := conn.ExecContext(ctx, statement); err != nil {
		return dialect.Failed(s.Dialect, err, statement)
	}
	return nil
}

func (s *sink) runsCustomSQL() bool { return s.modes.DataStep() == savemode.RunCustomSQL }
