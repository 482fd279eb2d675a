package sink

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/savemode"
)

// The save modes.
const (
	recreateSchema     = savemode.Recreate
	createWhenNotExist = savemode.CreateIfMissing
	errorWhenNotExist  = savemode.ErrorIfMissing
	ignoreSchema       = savemode.Ignore

	dropData            = savemode.DropData
	appendData          = savemode.AppendData
	customProcessing    = "CUSTOM_PROCESSING"
	errorWhenDataExists = savemode.ErrorIfData

	upsertData = "UPSERT_DATA" // Seikan's own
)

// saveModes applies the save modes. info is nil if the table does not exist.
func (s *sink) saveModes(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo) error {
	exec := func(statement string) error {
		if _, err := conn.ExecContext(ctx, statement); err != nil {
			return dialect.Failed(s.Dialect, err, statement)
		}
		return nil
	}
	if s.own != nil {
		return exec(s.customSQL)
	}
	table := s.Dialect.Table(s.Path)
	exists := info != nil
	create := !exists
	if s.stages() && exists { // old rows are replaced when new ones are published
		if s.schemaMode == recreateSchema {
			return nil
		}
		return retry.Permanent(s.CheckFits(info))
	}
	switch s.schemaMode {
	case recreateSchema:
		if exists {
			if err := exec("DROP TABLE " + table); err != nil {
				return err
			}
		}
		create = true
	case errorWhenNotExist:
		if !exists {
			//lint:ignore ST1005 SeaTunnel's own words
			return retry.Permanent(fmt.Errorf("The sink table not exist: %s; create it, or set schema_save_mode = %s", s.Path, createWhenNotExist))
		}
	case ignoreSchema:
		create = false
	}
	switch {
	case create && s.constraints:
		if err := s.createIncomplete(ctx, conn); err != nil {
			return err
		}
	case create:
		s.warnOfDefaults()
		statements, err := s.CreateStatements(ctx, conn)
		if err != nil {
			return err
		}
		for _, ddl := range statements {
			if err := exec(ddl); err != nil {
				return err
			}
		}
	case exists && !s.redefined:
		if err := s.CheckFits(info); err != nil {
			return retry.Permanent(err)
		}
	}
	if create && s.dataMode == upsertData {
		return nil
	}
	return s.saveData(ctx, conn, exec, exists || create)
}

func (s *sink) saveData(ctx context.Context, conn *sql.Conn, exec func(string) error, exists bool) error {
	table := s.Dialect.Table(s.Path)
	switch {
	case s.dataMode == customProcessing:
		return exec(s.customSQL)
	case s.dataMode == dropData && exists:
		return exec(s.Dialect.Truncate(table))
	case !exists || s.dataMode != errorWhenDataExists && s.dataMode != upsertData:
		return nil
	}
	var one int
	statement := s.Dialect.First("SELECT 1 FROM "+table, 1)
	switch err := conn.QueryRowContext(ctx, statement).Scan(&one); {
	case errors.Is(err, sql.ErrNoRows):
		return nil
	case err != nil:
		return dialect.Failed(s.Dialect, err, statement)
	case s.dataMode == errorWhenDataExists:
		//lint:ignore ST1005 SeaTunnel's own words
		return retry.Permanent(fmt.Errorf("The target data source already has data: %s; empty it, or set data_save_mode = %s or %s", s.Path, appendData, dropData))
	case !s.Overwrites():
		if emptied, err := s.emptyIfIncomplete(ctx, conn); emptied || err != nil {
			return err
		}
		return retry.Permanent(fmt.Errorf("table %s has rows, and no key by which the new ones could replace them; empty it, or replace its rows "+
			"(seikan copy --replace, or data_save_mode = %s)", s.Path, dropData))
	}
	s.block.warnedOfRows.Do(func() {
		if s.Log != nil && s.block.mirror && s.block.captured {
			s.Log.Warn("tables already have rows: they are updated by key, and mirror deletes those that the source lacks", "first", s.table())
		} else if s.Log != nil {
			s.Log.Warn("tables already have rows: those with a key of the source are updated, and the others stay. To delete them, use seikan copy --replace, "+
				"or data_save_mode = "+dropData, "first", s.table())
		}
	})
	return nil
}
