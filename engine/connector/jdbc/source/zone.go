package source

import (
	"cmp"
	"database/sql"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/tables"
	"seikan/engine/record"
)

// hasOwnSQL reports whether the options of a source have SQL, whose meaning may depend on the zone of the session.
func hasOwnSQL(opts *option.Values) bool {
	hasQuery := func(entry tables.Entry) bool { return strings.TrimSpace(entry.Own.String("query")) != "" }
	return hasQuery(tables.Single(opts)) || strings.TrimSpace(opts.String("where_condition")) != "" ||
		slices.ContainsFunc(tableList.Listed(opts), hasQuery)
}

// markLocalTimes notes the zone in the columns that show instants as local times.
func (s *Source) markLocalTimes() {
	for _, t := range s.tables {
		for _, schema := range []*record.Schema{t.schema, cmp.Or(t.logged, t.schema)} {
			for i, c := range schema.Columns {
				schema.Columns[i].Zone = s.config.LocalZone(c)
			}
		}
	}
}

// WithZones implements cdc.ZoneMarker.
func (c *Capture) WithZones(t *record.Schema) *record.Schema {
	unmarked := func(column record.Column) bool { return column.Zone == nil && c.config.LocalZone(column) != nil }
	if !slices.ContainsFunc(t.Columns, unmarked) {
		return t
	}
	columns := slices.Clone(t.Columns)
	for i, column := range columns {
		columns[i].Zone = c.config.LocalZone(column)
	}
	return t.WithColumns(columns)
}

// warnOfZone says where the zone of a source's sessions is not exact.
func (s *Source) warnOfZone(conn *sql.Conn, log *slog.Logger) {
	if log == nil || s.config.Zone() == nil || !s.config.Target.OwnSQL {
		return
	}
	if reason := dialect.ZoneError(conn); reason != nil {
		log.Warn("conditions and functions in the job's SQL use the current offset of the time zone for all dates", "reason", reason)
		return
	}
	for _, t := range s.tables {
		if t.onlyNew && t.overlap < 3600 && t.columnOf(*t.column).Zone != nil && fit.OffsetVaries(s.config.Zone()) {
			log.Warn("the server compares incremental_column as a local time, so rows of the hour that repeats when daylight saving time ends can be missed; "+
				"set incremental_overlap = 3600", "table", t.schema.Table())
		}
	}
}
