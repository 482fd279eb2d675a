package sink

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/schema"
	"seikan/engine/connector/jdbc/source"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// CompareDefinitions implements plugin.Completer.
func (j *joined) CompareDefinitions(ctx context.Context, pending bool) (_ []report.Difference, err error) {
	s, b := j.first, j.first.block
	if b.defining == nil || s.own != nil {
		return nil, errors.ErrUnsupported
	}
	for _, d := range []dialect.Dialect{b.defining.Dialect(), s.Dialect} {
		if d.Abilities().Native == nil {
			return nil, errors.ErrUnsupported
		}
	}
	objects := b.createdObjects()
	pending = pending && s.constraints
	if inOneDatabase := len(j.tables) == len(b.sinks); inOneDatabase && !pending { // also those that the job does not create
		objects = schema.ObjectOptions{Source: b.defining, Scope: schema.AllObjects}
	}
	migration, err := b.beginMigration(ctx, objects)
	if err != nil {
		return nil, err
	}
	db, conn, err := connection.Open(ctx, s.Dialect, s.c.ForProbe())
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, connection.Release(conn, false), db.Close()) }()
	c, err := newComparison(ctx, conn, b.defining, b.whole, migration.Definitions(), tablesOf(j.tables), s.Log)
	if err != nil {
		return nil, err
	}
	return migration.Differences(ctx, c, pending)
}

// newComparison reads the rest of the source's catalog for its definitions.
func newComparison(
	ctx context.Context, conn *sql.Conn, from *source.Source, whole bool,
	defined *schema.Definitions, tables []*schema.Table, log *slog.Logger,
) (*schema.Comparison, error) {
	inventory, err := from.Inventory(ctx, whole)
	if err != nil {
		return nil, fmt.Errorf("reading the definitions of the source's tables: %w", err)
	}
	return &schema.Comparison{Tables: tables, Definitions: defined, Source: inventory, Conn: conn, Log: log}, nil
}

// followsDefinitions reports whether the job keeps the definitions of the table in line with a source that changes.
func (s *sink) followsDefinitions() bool { return s.constraints && s.block.captured }

// comparisonNow compares the table with the catalog that the source has by now, which may be ahead of the input. It returns
// nil if the source has no such table.
func (s *sink) comparisonNow(ctx context.Context, conn *sql.Conn, log *slog.Logger) (*schema.Comparison, error) {
	from := s.block.defining.Narrowed(s.Input.Table())
	source, inputs, err := from.Definitions(ctx, false)
	if err != nil || len(inputs) == 0 {
		return nil, err
	}
	tables := []*schema.Table{&s.Table}
	defined := schema.NewDefinitions(source, from.Dialect(), tables, true)
	return newComparison(ctx, conn, from, false, defined, tables, log)
}

// precede prepares the table for a schema change within PostgreSQL, whose log has no types and no generated columns.
func (s *sink) precede(ctx context.Context, conn *sql.Conn, log *slog.Logger, change *record.SchemaChange) error {
	hasTypes := s.Dialect.Abilities().ObjectRelational != nil
	concernsColumn := func(c record.ColumnChange) bool { return c.Kind != record.DropUnique && c.Kind != record.ChangeKey }
	if !s.followsDefinitions() || !hasTypes || !s.c.Verbatim || !slices.ContainsFunc(change.Changes, concernsColumn) {
		return nil
	}
	c, err := s.comparisonNow(ctx, conn, log)
	if err != nil || c == nil {
		return err
	}
	return c.Precede(ctx, change.Changes)
}

// errMayRelax ends an attempt in which a table has refused rows, before they are rejected.
var errMayRelax = errors.New("the definitions of the source may have changed")

// mayRelax reports whether the table can still be compared with its source before the rows of this transaction are given up.
func (w *tableWriter) mayRelax() bool { return w.s.followsDefinitions() && !w.compared }

// relax answers an attempt that has failed in a table and is rolled back: the source may accept more than it did when the
// table was created. It reports whether the attempt is to be repeated.
func (w *tableWriter) relax(ctx context.Context, failed error) (bool, error) {
	refusedRows := errors.Is(failed, errMayRelax)
	if w == nil || !w.mayRelax() || (!refusedRows && !retry.IsPermanent(failed)) {
		return false, nil
	}
	w.compared = true
	changed := false
	c, err := w.target().comparisonNow(ctx, w.conn, w.task.Log)
	if c != nil {
		changed, w.forUser, err = c.Relax(ctx)
	}
	if w.forUser != nil {
		w.task.Log.Warn("the target's types refuse values of the source, and the copy may not alter them",
			"table", w.s.table(), "statement", strings.Join(w.forUser, "; "))
	}
	if retry.IsPermanent(err) { // the table fails for its own reason
		w.task.Log.Warn("cannot compare the definitions of source and target", "table", w.s.table(), "error", err)
		err = nil
	}
	return changed || refusedRows, err
}
