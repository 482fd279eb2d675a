//go:build databases

package source

import (
	"database/sql"
	"testing"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/report"
)

func TestMySQLQueriesRunInTheZoneOfTheURL(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (at timestamp(3) PRIMARY KEY DEFAULT '2000-01-01')",
			"INSERT INTO t VALUES ('2025-12-31 19:00:00.250'), ('2026-01-01 04:00:00'), ('2026-01-01 19:00:00'), ('2026-07-01 00:00:00')")
		const day = "where at >= '2026-01-01' and at < '2026-01-02'"
		for _, text := range []string{`query = "select * from t ` + day + `"`, "table_path = t\n where_condition = \"" + day + `"`} {
			jdbctest.WantRows(t, read(t, db+"&serverTimezone=Asia/Shanghai", text), "+I|2026-01-01T03:00:00.25", "+I|2026-01-01T12:00:00")
		}
		jdbctest.WantRows(t, read(t, db+"&serverTimezone=Europe/Berlin", `query = "select * from t where at > '2026-06-01'"`), "+I|2026-07-01T02:00:00")

		// Positions are in UTC, as earlier releases stored them.
		s := mustSource(t, db+"&serverTimezone=GMT-5", "table_path = t\n where_condition = \"where true\"").(*Source)
		lease, conn, err := connection.Open(t.Context(), s.dialect, s.config)
		if err != nil {
			t.Fatal(err)
		}
		defer lease.Close()
		defer conn.Close()
		var next string
		err = conn.QueryRowContext(t.Context(), "SELECT MIN(at) FROM t WHERE at > "+s.dialect.Compared(1, s.Tables()[0].Columns[0]), "2026-01-01 03:59:59.999").Scan(&next)
		if err != nil || next != "2026-01-01 04:00:00.000" {
			t.Errorf("got %q, %v", next, err)
		}
	})
}

func TestAnOffsetIsObeyedOrReported(t *testing.T) {
	t.Parallel()
	const start = "'2026-01-01 02:00:00+02:00'"
	check := func(t *testing.T, db, column, remedy string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (at "+column+" NULL)", "INSERT INTO t VALUES ('2026-01-01 01:00:00')")
		for _, limit := range []string{"at >= " + start, start + " <= at", "at >= " + remedy, "at >= '2026-01-01 00:00:00+00:00'"} {
			text := `query = "select * from t where ` + limit + `"`
			s := mustSource(t, db, text).(*Source)
			reported := false
			err := s.WithConnection(t.Context(), func(conn *sql.Conn) error {
				return s.reportIgnoredOffsets(t.Context(), conn, func(report.Difference) { reported = true })
			})
			if missed := len(read(t, db, text)) == 0; err != nil || missed != reported {
				t.Errorf("%s: missed: %t, reported: %t, %v", limit, missed, reported, err)
			}
		}
	}
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		check(t, db, "timestamp", "CONVERT_TZ(LEFT("+start+", 19), RIGHT("+start+", 6), @@time_zone)")
	})
	for _, column := range []string{"timestamp", "timestamptz"} {
		t.Run(column, func(t *testing.T) {
			check(t, jdbctest.PostgresDB(t), column, "("+start+"::timestamptz AT TIME ZONE 'UTC')")
		})
	}
}
