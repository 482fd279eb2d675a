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
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// changesEngine reports whether the job copies the tables of a database, with their definitions, to another engine.
func (s *sink) changesEngine() bool {
	return s.constraints && s.block.defining.Dialect().Traits().Flavor != s.Dialect.Traits().Flavor
}

// SurveyFilling implements plugin.FillingSink. The result comes with a plugin.RefusedDeletion if a mirror could change other tables.
func (s *sink) SurveyFilling(ctx context.Context) (_ *plugin.Filling, err error) {
	if !s.changesEngine() || s.c.FileIsMissing(s.Dialect) {
		return nil, nil
	}
	db, conn, err := connection.Open(ctx, s.Dialect, s.c.ForProbe())
	if retry.IsPermanent(err) { // the job fails with a remedy
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, connection.Release(conn, false), db.Close()) }()
	sinks := s.siblings()
	filling, err := schema.ReadFilling(ctx, conn, tablesOf(sinks))
	if err != nil || len(filling.Filled) == 0 {
		return nil, err
	}
	source, err := s.block.defining.Inventory(ctx, true)
	if err != nil {
		return nil, err
	}
	found, err := filling.Survey(ctx, conn, source.Stored, s.evolves)
	if err != nil {
		return nil, err
	}
	var withRows []*sink
	for _, other := range sinks {
		if filling.Filled[&other.Table] == nil {
			continue
		}
		hasRows, err := other.hasRows(ctx, conn)
		if err != nil {
			return nil, err
		}
		if hasRows {
			found.WithRows = append(found.WithRows, other.table())
			withRows = append(withRows, other)
		}
	}
	if prunes := s.block.mirror && s.block.captured && !s.modes.Deletes(); prunes {
		return found, checkOutsideReferences(ctx, conn, sinks, withRows)
	}
	return found, nil
}

// checkOutsideReferences returns a plugin.RefusedDeletion if rows of a table that no sink writes refer to one of the parents.
func checkOutsideReferences(ctx context.Context, conn *sql.Conn, sinks, parents []*sink) error {
	keys, err := foreignKeys(ctx, conn, sinks)
	if err != nil {
		return err
	}
	d := sinks[0].Dialect
	var references []string
	for _, k := range keys {
		if k.From != dialect.Outside || k.To == dialect.Outside || !slices.Contains(parents, sinks[k.To]) {
			continue
		}
		refers := strings.Join(dialect.QuoteAll(d, k.Columns), " IS NOT NULL AND ") + " IS NOT NULL"
		err := dialect.Scan(ctx, conn, d, d.First("SELECT 1 FROM "+d.Table(k.ChildPath)+" WHERE "+refers, 1), func([]any) {
			references = append(references, k.ChildPath.String()+" to "+k.ParentPath.String())
		})
		if err != nil { // the action of a foreign key needs no privilege on its table
			return plugin.RefusedDeletion{Reason: fmt.Errorf("table %s may refer to rows that the copy deletes: %w", k.ChildPath, err)}
		}
	}
	if references == nil {
		return nil
	}
	const reason = "in the target, rows of tables outside the copy refer to rows that the copy may delete: %s"
	return plugin.RefusedDeletion{Reason: fmt.Errorf(reason, strings.Join(references, ", "))}
}

const translatedTypes = "the new tables have other types than their source; an application may expect different ones, " +
	"so let it create its tables before the copy"

// findFilled notes which tables are those of an application, and says which types the missing ones get.
func (j *joined) findFilled(ctx context.Context, conn *sql.Conn, log *slog.Logger) error {
	if !j.first.changesEngine() {
		return nil
	}
	filling, err := schema.ReadFilling(ctx, conn, tablesOf(j.tables))
	if err != nil {
		return err
	}
	for s := range filling.Filled {
		j.first.block.filled.Store(s.Input.Table(), true)
	}
	if types := schema.TranslatedTypes(filling.Missing); types != nil {
		log.Info(translatedTypes, "translated", strings.Join(types, ", "))
	}
	return nil
}

// isFilled reports whether findFilled has found the table to be that of an application.
func (s *sink) isFilled() bool {
	_, found := s.block.filled.Load(s.Input.Table())
	return found
}
