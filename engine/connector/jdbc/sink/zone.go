package sink

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// checkZones is checkZone for all tables that sinks write.
func checkZones(ctx context.Context, conn *sql.Conn, sinks []*sink) error {
	reason := dialect.ZoneError(conn)
	if reason == nil {
		return nil
	}
	if sinks[0].own != nil { // it may write any column
		return retry.Permanent(reason)
	}
	writers, infos, err := describeTargets(ctx, conn, sinks)
	for i := 0; i < len(infos) && err == nil; i++ {
		err = writers[i].checkZone(conn, infos[i])
	}
	return err
}

// checkZone fails if the server would convert local times by a zone that it does not know. With a nil info, the table has the input's columns.
func (s *sink) checkZone(conn *sql.Conn, info *dialect.TableInfo) error {
	if s.c.Zone() == nil || conn == nil {
		return nil
	}
	reason := dialect.ZoneError(conn)
	if reason == nil {
		return nil
	}
	refuse := func(column string) error {
		return retry.Permanent(advice.Errorf("table %s: column %s is a timestamp, and %w", s.tableName(), advice.Column(column), reason))
	}
	if info == nil || s.modes.Recreates() {
		for i, c := range s.Input.Columns {
			declared, err := s.Dialect.Declare(c, false)
			if err == nil && strings.HasPrefix(strings.ToLower(cmp.Or(c.Sink, declared)), "timestamp") {
				return refuse(s.Columns[i])
			}
		}
		return nil
	}
	for _, c := range info.Schema.Columns {
		if s.c.StoresInstants(c) && s.inputOf(c) >= 0 {
			return refuse(c.Name)
		}
	}
	return nil
}

// inputOf returns the index of the input column with the name of a column of the target, or -1.
func (s *sink) inputOf(c record.Column) int {
	return slices.IndexFunc(s.Columns, func(name string) bool { return strings.EqualFold(name, c.Name) })
}
