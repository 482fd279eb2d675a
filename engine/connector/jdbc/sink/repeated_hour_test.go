//go:build databases

package sink

import (
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
)

func TestInstantsThatMySQLGetsAsAmbiguousTimesAreCounted(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	env := parts.Own(t, "mariadb").Env // the shared servers know no zones
	db := env["MARIADB_JDBC_URL"] + "?user=" + env["MARIADB_USER"] + "&password=" + env["MARIADB_PASSWORD"]
	jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, at timestamp NULL)",
		"INSERT INTO mysql.time_zone VALUES (1, 'N')",
		"INSERT INTO mysql.time_zone_name VALUES ('Europe/Berlin', 1)",
		"INSERT INTO mysql.time_zone_transition_type VALUES (1, 0, 3600, 0, 'CET'), (1, 1, 7200, 1, 'CEST')",
		"INSERT INTO mysql.time_zone_transition VALUES (1, 1711846800, 1), (1, 1729990800, 0)")
	run := func(url string) []report.Difference {
		return writeAll(t, typedSink(t, true, url, jdbctest.SchemaOf("id int", "at timestamp_tz"), keyedByID),
			"+I|1|2024-10-27T00:30:00Z", "+I|2|2024-10-27T01:30:00Z", "+I|3|2024-10-27T02:30:00Z")
	}
	reporttest.Remedy(t, report.TimesShifted, run(db+"&serverTimezone=Europe/Berlin"), func(d report.Difference) []report.Difference {
		wantDifference(t, d, "at", 2, "ambiguous")
		after := run(db)
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT unix_timestamp(at) % 86400 DIV 60 FROM t ORDER BY id"), "30", "90", "150")
		return after
	})
}
