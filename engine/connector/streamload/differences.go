package streamload

import (
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/mysql"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// reportTypes reports the columns of a source table whose values the MySQL port does not deliver as such.
func (c *connection) reportTypes(job plugin.Job, stored []fit.Column, read *record.Schema) {
	for _, column := range stored {
		names := inputNames(read, []string{column.Name})
		if names == nil {
			continue
		}
		d := report.Difference{Table: read.Table(), Column: names[0], Example: column.Declared}
		switch _, isState := mysql.StateReader(c.name, column.Declared); {
		case isState && !job.Has(release.OpaqueColumns):
			d.Code = report.ValuesNulled
			d.Cause = "the server sends BITMAP, HLL and other aggregate states as null"
			d.Remedy = "read the table with the Jdbc source and a query that converts the column, " +
				"as bitmap_to_string does, or leave it out"
		case mysql.NestedType.MatchString(column.Declared):
			d.Code = report.TypePoorer
			d.Cause = "nested values are read as text"
			d.Remedy = "read the table with the Jdbc source and a query that selects the parts of the column, or leave it out"
		default:
			continue
		}
		job.Report(d)
	}
}

// zonedFunction matches the functions whose result depends on the time zone of the session.
var zonedFunction = lazyregexp.New(`(?i)\b((now|curdate|curtime|from_unixtime|unix_timestamp)\s*\(|` +
	`(current_(date|time|timestamp)|localtime|localtimestamp)\b)`)

// reportFilterZone reports a filter that depends on the time zone while sessions are in UTC, as those of older nodes are.
func reportFilterZone(job plugin.Job, filter string, read *record.Schema) {
	if !job.Has(release.ZonedInstants) && zonedFunction.MatchString(filter) && !strings.Contains(strings.ToLower(filter), "convert_tz") {
		job.Report(report.Difference{Code: report.TimesShifted, Origin: report.Predicted, Table: read.Table(),
			Cause:  "functions such as now() in the filter are evaluated in UTC, not in the server's time zone",
			Remedy: "upgrade all nodes, and run the job again"})
	}
}

// reportEscapes reports the nested values that Doris may misread.
func (u *upload) reportEscapes() {
	if u.product != doris {
		return
	}
	for i, c := range u.rows.Rows[0].Schema.Columns {
		if u.rows.Table.Find(c.Name).Children == nil {
			continue
		}
		for _, b := range u.rows.Rows {
			dialect.ReportEscapes(b, i, u.report)
		}
	}
}

// report reports a difference of the load's table.
func (u *upload) report(d report.Difference) {
	d.Table = u.rows.Rows[0].Schema.Table()
	u.task.Report(d)
}
