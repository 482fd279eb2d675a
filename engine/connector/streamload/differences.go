package streamload

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// reportUnreadable reports the columns of a source table whose values the MySQL port does not deliver as such.
func (c *connection) reportUnreadable(ctx context.Context, job plugin.Job, path record.TablePath, read *record.Schema) error {
	rows, err := c.show(ctx, "DESC "+c.Quote(path.Database)+"."+c.Quote(path.Table), 2) // Field, Type
	if retry.IsPermanent(err) {                                                         // the rows can be read all the same
		job.Log.Warn("cannot check the table for BITMAP and HLL columns, which are read as null",
			"table", read.Table(), "error", err)
		return nil
	}
	if err != nil {
		return fmt.Errorf("describe table %s: %w", path, err)
	}
	for _, row := range rows {
		names := inputNames(read, row[:1])
		m := typeText.FindStringSubmatch(row[1])
		if names == nil || m == nil {
			continue
		}
		d := report.Difference{Table: read.Table(), Column: names[0], Example: row[1]}
		switch strings.ToLower(m[1]) {
		case "bitmap", "hll", "quantile_state", "percentile":
			d.Code = report.ValuesNulled
			d.Cause = "the server sends BITMAP, HLL and other aggregate states as null"
			d.Remedy = "read the table with the Jdbc source and a query that converts the column, " +
				"as bitmap_to_string does, or leave it out"
		case "array", "map", "struct":
			d.Code = report.TypePoorer
			d.Cause = "nested values are read as text"
			d.Remedy = "read the table with the Jdbc source and a query that selects the parts of the column, or leave it out"
		default:
			continue
		}
		job.Report(d)
	}
	return nil
}

// zonedFunction matches the functions whose result depends on the time zone of the session.
var zonedFunction = regexp.MustCompile(`(?i)\b((now|curdate|curtime|from_unixtime|unix_timestamp)\s*\(|` +
	`(current_(date|time|timestamp)|localtime|localtimestamp)\b)`)

// reportFilterZone reports a filter that selects other rows in the source's session, which is in UTC, than in one with the
// server's time zone.
func (c *connection) reportFilterZone(ctx context.Context, job plugin.Job, filter string, read *record.Schema) error {
	if !zonedFunction.MatchString(filter) || strings.Contains(strings.ToLower(filter), "convert_tz") {
		return nil
	}
	rows, err := c.show(ctx, "SELECT @@global.time_zone", 1)
	if err != nil && !retry.IsPermanent(err) {
		return fmt.Errorf("ask for the time zone of the server: %w", err)
	}
	zone := "unknown"
	if len(rows) > 0 {
		zone = rows[0][0]
	}
	if !slices.Contains([]string{"UTC", "Etc/UTC", "GMT", "+00:00"}, zone) {
		job.Report(report.Difference{Code: report.TimesShifted, Table: read.Table(), Example: "server_zone " + zone,
			Cause:  "functions such as now() in " + c.filterKey + " are evaluated in UTC, not in the server's time zone",
			Remedy: "name the zone in the filter, as in convert_tz(now(), '+00:00', '+08:00')"})
	}
	return nil
}

// unorderedDeletes counts the deletes of a load that have no value in the sequence column. Doris applies a delete only
// if that value is at least the stored one, and counts the row as loaded in any case.
func unorderedDeletes(l warehouse.Load, sequence string) (n int64) {
	for _, b := range l.Rows {
		names := inputNames(b.Schema, []string{sequence})
		if b.Kinds == nil || names == nil {
			continue
		}
		values := b.Data.Column(b.Schema.Index(names[0]))
		for row, kind := range b.Kinds {
			if kind == record.Delete && values.IsNull(row) {
				n++
			}
		}
	}
	return n
}

// reportIgnoredDeletes reports the deletes of a finished load that Doris has ignored.
func (u *upload) reportIgnoredDeletes(sequence string) {
	if sequence == "" {
		return
	}
	if n := unorderedDeletes(u.rows, sequence); n > 0 {
		u.report(report.Difference{Code: report.ChangesMissed, Column: sequence, Count: n,
			Cause: "deletes have no value in the sequence column, so Doris keeps their rows",
			Remedy: "let the source send whole old rows, in PostgreSQL with ALTER TABLE … REPLICA IDENTITY FULL, " +
				"and delete the rows that stayed"})
	}
}

// report reports a difference of the load's table.
func (u *upload) report(d report.Difference) {
	d.Table = u.rows.Rows[0].Schema.Table()
	u.task.Report(d)
}
