package source

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/report"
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

var overlapAnHour = advice.Define("%s", advice.Set("incremental_overlap", "3600"))

// reportZone says where the zone of a source's sessions is not exact.
func (s *Source) reportZone(conn *sql.Conn, to report.Reporter) {
	if s.config.Zone() == nil || !s.config.Target.OwnSQL {
		return
	}
	if reason := dialect.ZoneError(conn); reason != nil {
		to(report.Difference{
			Code:    report.TimesShifted,
			Cause:   "conditions and functions in the job's SQL use the current offset of the time zone for all dates",
			Remedy:  "load the server's time zone tables with mysql_tzinfo_to_sql",
			Example: reason.Error(),
		})
		return
	}
	for _, t := range s.tables {
		if t.onlyNew && t.overlap < 3600 && t.columnOf(*t.column).Zone != nil && fit.OffsetVaries(s.config.Zone()) {
			to(report.Difference{
				Code:  report.ReadIncomplete,
				Table: t.schema.Table(),
				Cause: "the server compares incremental_column as a local time, so rows of the hour that repeats " +
					"when daylight saving time ends can be missed",
				Remedy: overlapAnHour,
			})
		}
	}
}

// comparedOffset matches a comparison with a time that has an offset, such as the limit of a run's period.
var comparedOffset = lazyregexp.New(`(?i)(?:[<>=]|\bbetween)\s*('\d{4}-\d\d-\d\d[ T][\d:.]+)([+-]\d\d:\d\d)'`)

// reportIgnoredOffsets reports the queries in which the server takes such a time for another instant, as MariaDB does.
func (s *Source) reportIgnoredOffsets(ctx context.Context, conn *sql.Conn, to report.Reporter) error {
	if s.dialect.Traits().Flavor != sqltext.MySQL {
		return nil
	}
	for _, t := range s.tables {
		for _, found := range comparedOffset.FindAllStringSubmatch(t.from, -1) {
			probe := fmt.Sprintf("SELECT CAST(%[1]s%[2]s' AS DATETIME) = CONVERT_TZ(CAST(%[1]s' AS DATETIME), '%[2]s', @@time_zone)",
				found[1], found[2])
			var isSame sql.NullBool
			if err := conn.QueryRowContext(ctx, probe).Scan(&isSame); err != nil {
				return dialect.Failed(s.dialect, err, probe)
			}
			if isSame.Bool {
				continue
			}
			to(report.Difference{
				Code:   report.ReadIncomplete,
				Table:  t.schema.Table(),
				Cause:  "the server ignores the offset of a time in the job's SQL, so it may select the rows of other hours",
				Remedy: "replace each such time t by CONVERT_TZ(LEFT(t, 19), RIGHT(t, 6), @@time_zone), or by LEFT(t, 19) for a local time",
			})
		}
	}
	return nil
}
