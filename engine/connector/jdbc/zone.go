package jdbc

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// zone returns the time zone of the connection, or nil for UTC.
func (c connection) zone() *time.Location {
	if c.Target == nil {
		return nil
	}
	return c.Target.SessionZone(true)
}

// hasOwnSQL reports whether the options of a source have SQL, whose meaning may depend on the zone of the session.
func hasOwnSQL(opts *option.Values) bool {
	query := func(block *option.Values) bool { return strings.TrimSpace(block.String("query")) != "" }
	return query(opts) || strings.TrimSpace(opts.String("where_condition")) != "" || slices.ContainsFunc(opts.Objects("table_list"), query)
}

// storesInstants reports whether a column of the connection's database converts local times by the zone of the session.
func (c connection) storesInstants(column record.Column) bool {
	return column.Type.Kind == record.TimestampTZ || c.Target.Product.MySQLProtocol() && strings.HasPrefix(column.Source, "timestamp")
}

// localZone returns the zone in which the connection reads a column of instants as local times, or nil.
func (c connection) localZone(column record.Column) *time.Location {
	if c.Target == nil || column.Type.Kind != record.Timestamp || !c.storesInstants(column) {
		return nil
	}
	return c.Target.Zone
}

// markLocalTimes notes the zone in the columns that show instants as local times.
func (s *source) markLocalTimes() {
	for _, t := range s.tables {
		for _, schema := range []*record.Schema{t.schema, cmp.Or(t.logged, t.schema)} {
			for i, c := range schema.Columns {
				schema.Columns[i].Zone = s.c.localZone(c)
			}
		}
	}
}

var _ cdc.ZoneMarker = (*Capture)(nil)

// WithZones implements cdc.ZoneMarker.
func (c *Capture) WithZones(t *record.Schema) *record.Schema {
	unmarked := func(column record.Column) bool { return column.Zone == nil && c.c.localZone(column) != nil }
	if !slices.ContainsFunc(t.Columns, unmarked) {
		return t
	}
	columns := slices.Clone(t.Columns)
	for i, column := range columns {
		columns[i].Zone = c.c.localZone(column)
	}
	return t.WithColumns(columns)
}

// warnOfZone says where the zone of a source's sessions is not exact.
func (s *source) warnOfZone(conn *sql.Conn, log *slog.Logger) {
	if log == nil || s.c.zone() == nil || !s.c.Target.OwnSQL {
		return
	}
	if reason := dialect.ZoneError(conn); reason != nil {
		log.Warn("conditions and functions in the job's SQL use the current offset of the time zone for all dates", "reason", reason)
		return
	}
	for _, t := range s.tables {
		if t.onlyNew && t.overlap < 3600 && t.columnOf(*t.column).Zone != nil && fit.OffsetVaries(s.c.zone()) {
			log.Warn("the server compares incremental_column as a local time, so rows of the hour that repeats when daylight saving time ends can be missed; "+
				"set incremental_overlap = 3600", "table", t.schema.Table())
		}
	}
}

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
	if s.c.zone() == nil || conn == nil {
		return nil
	}
	reason := dialect.ZoneError(conn)
	if reason == nil {
		return nil
	}
	refuse := func(column string) error {
		return retry.Permanent(fmt.Errorf("table %s: column %s is a timestamp, and %w", s.table(), column, reason))
	}
	if info == nil || s.schemaMode == recreateSchema {
		for i, c := range s.Input.Columns {
			if declared, err := s.Dialect.Declare(c); err == nil && strings.HasPrefix(strings.ToLower(cmp.Or(c.Sink, declared)), "timestamp") {
				return refuse(s.Columns[i])
			}
		}
		return nil
	}
	for _, c := range info.Schema.Columns {
		if s.c.storesInstants(c) && s.inputOf(c) >= 0 {
			return refuse(c.Name)
		}
	}
	return nil
}

// inputOf returns the index of the input column with the name of a column of the target, or -1.
func (s *sink) inputOf(c record.Column) int {
	return slices.IndexFunc(s.Columns, func(name string) bool { return strings.EqualFold(name, c.Name) })
}
